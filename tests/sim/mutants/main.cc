// Mutation testing of the simulator: enables each mutant in turn and runs seeds until an invariant
// is violated. Seeds run in child processes, so a failed CHECK also counts as detection.
#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "absl/strings/numbers.h"
#include "tests/sim/mutants/mutants.h"
#include "tests/sim/runner.h"

namespace bookstore::sim {
namespace {

size_t active = 0;  // The number of the enabled mutant; 0 for none.

constexpr char kHelp[] =
    "raft_sim_mutants [--starts N] [--seeds-max N] [--mutant NUMBER] [--jobs N]\n"
    "  Enables one mutant at a time in the Raft core, its log and driver, or order execution, and\n"
    "  checks that the simulator detects it. Prints the number of seeds until detection, as the\n"
    "  median of several starts (default 3).\n"
    "  Exit: 0 every mutant was caught in every start or is marked rare, 1 a mutant was not\n"
    "  caught, 2 usage error\n";

struct Options {
  uint64_t starts = 3;
  uint64_t seeds_max = 2'000;
  int mutant = 0;
  unsigned jobs = std::max(1u, std::thread::hardware_concurrency());
};

struct Detection {
  uint64_t seeds = 0;  // 0 if the mutant was not detected.
  std::string violation;
};

// Runs batches of consecutive seeds from `first_seed` and returns the position of the first
// failure.
Detection detect(const Options& options, Workload workload, uint64_t first_seed) {
  uint64_t tried = 0;
  for (uint64_t batch = 8; tried < options.seeds_max; batch = std::min<uint64_t>(batch * 2, 128)) {
    const Report report = run_seeds({.workload = workload,
                                     .first_seed = first_seed + tried,
                                     .seeds = batch,
                                     .minutes = 1,
                                     .jobs = options.jobs});
    if (!report.failures.empty()) {
      return {report.failures.front().seed - first_seed + 1, report.failures.front().violation};
    }
    tried += batch;
  }
  return {};
}

// A rare mutant runs only a few seeds and does not fail the suite if it goes undetected.
constexpr uint64_t kRareMutantSeeds = 16;

bool run_mutant(Options options, size_t number, const MutantCase& mutant) {
  active = number;
  if (!mutant.rare.empty()) options.seeds_max = std::min(options.seeds_max, kRareMutantSeeds);
  const bool needs_shop = mutant.table == "shop.toml" || mutant.table == "recovery.toml";
  const Workload workload = needs_shop ? Workload::kShop : Workload::kRaft;
  std::vector<uint64_t> seeds;
  std::string violation;
  bool caught = true;
  for (uint64_t start = 0; start < options.starts; ++start) {
    const Detection found = detect(options, workload, 1 + start * 1'000'000);
    caught = caught && found.seeds > 0;
    seeds.push_back(found.seeds);
    if (!found.violation.empty()) violation = found.violation;
  }
  std::sort(seeds.begin(), seeds.end());
  std::printf("%2zu  %-54.*s %-30.*s %6llu  %s\n", number, static_cast<int>(mutant.name.size()),
              mutant.name.data(), static_cast<int>(mutant.seen.size()), mutant.seen.data(),
              static_cast<unsigned long long>(seeds[seeds.size() / 2]),
              caught                ? violation.substr(0, 90).c_str()
              : mutant.rare.empty() ? "NOT CAUGHT IN EVERY START"
                                    : ("rare; covered by " + std::string(mutant.rare)).c_str());
  std::fflush(stdout);
  return caught;
}

int run(int argc, char** argv) {
  Options options;
  for (int i = 1; i < argc; ++i) {
    const std::string_view argument = argv[i];
    const char* value = i + 1 < argc ? argv[i + 1] : "";
    if (argument == "--help") return std::fputs(kHelp, stdout) < 0;
    const bool valid = (argument == "--starts" && absl::SimpleAtoi(value, &options.starts)) ||
                       (argument == "--seeds-max" && absl::SimpleAtoi(value, &options.seeds_max)) ||
                       (argument == "--mutant" && absl::SimpleAtoi(value, &options.mutant)) ||
                       (argument == "--jobs" && absl::SimpleAtoi(value, &options.jobs));
    const bool mutant_exists = options.mutant >= 0 && options.mutant <= std::ssize(mutant_cases());
    if (!valid || !mutant_exists || options.starts == 0 || options.jobs == 0) {
      std::fprintf(stderr, "raft_sim_mutants: %s %s: invalid argument\n%s", argv[i], value, kHelp);
      return 2;
    }
    ++i;
  }
  std::printf("%2s  %-54s %-30s %6s  %s\n", "", "mutant", "source", "seeds", "violation");
  size_t number = 0;
  size_t caught = 0;
  size_t rare = 0;
  size_t tried = 0;
  for (const MutantCase& mutant : mutant_cases()) {
    ++number;
    if (options.mutant > 0 && static_cast<size_t>(options.mutant) != number) continue;
    ++tried;
    if (run_mutant(options, number, mutant)) {
      ++caught;
    } else if (!mutant.rare.empty()) {
      ++rare;
    }
  }
  std::printf("%zu of %zu caught, %zu are known to need more seeds\n", caught, tried, rare);
  return caught + rare == tried ? 0 : 1;
}

}  // namespace

bool mutated(size_t number) {
  return number == active;
}

}  // namespace bookstore::sim

int main(int argc, char** argv) {
  return bookstore::sim::run(argc, argv);
}
