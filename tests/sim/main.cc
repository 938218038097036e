// The `./bookstore sim` command: runs the deterministic simulator for a range of seeds.
#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>
#include <thread>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "tests/sim/runner.h"

namespace bookstore::sim {
namespace {

constexpr char kHelp[] =
    "usage: ./bookstore sim [--shop] [--seeds N] [--minutes M] [--seed S] [--twice N] [--jobs N] "
    "[--trace] [--json]\n"
    "  Runs the production Raft core, log and driver in a deterministic simulation. Each seed\n"
    "  determines a cluster of 1 to 7 nodes, its network, disks, clocks and faults. Invariants\n"
    "  are checked after every step; at the end the faults stop and the cluster must recover.\n"
    "  --shop       simulate executors with shoppers, inventory and payment instead, and check\n"
    "               that every accepted order is executed exactly once, also after the loss of "
    "disks\n"
    "  --seeds N    number of seeds (default 100)\n"
    "  --minutes M  simulated minutes with faults per seed (default 2)\n"
    "  --seed S     first seed (default 1); --seeds 1 --seed S replays one seed\n"
    "  --twice N    run N of the seeds twice and check that the traces are identical\n"
    "  --jobs N     number of worker processes (default: one per core)\n"
    "  --trace      print the event trace of the first seed\n"
    "  --json       print the report as JSON\n"
    "  Exit: 0 no violation, 1 violation, 2 usage error\n";

struct Options {
  Plan plan{.seeds = 100, .jobs = std::max(1u, std::thread::hardware_concurrency())};
  bool trace = false;
  bool json = false;
};

std::string json_text(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out.push_back('\\');
    out.push_back(static_cast<unsigned char>(c) < 0x20 ? ' ' : c);
  }
  return out + "\"";
}

void print_json(const Options& options, const Report& report) {
  const Outcome& sum = report.sum;
  std::string text = absl::StrCat(
      "{\"seeds\":", report.seeds, ",\"minutes\":", options.plan.minutes,
      ",\"seconds\":", report.seconds, ",\"repeated\":", report.repeated,
      ",\"halted\":", report.halted, ",\"events\":", sum.events, ",\"committed\":", sum.committed,
      ",\"elections\":", sum.elections, ",\"reads\":", sum.reads, ",\"restarts\":", sum.restarts,
      ",\"repairs\":", sum.repairs, ",\"snapshots\":", sum.snapshots,
      ",\"replaced_logs\":", sum.replaced_logs, ",\"resent\":", sum.resent,
      ",\"recovered\":", sum.recovered, ",\"recovered_after_one\":", sum.recovered_after_one,
      ",\"faults\":{");
  const std::vector<const char*> faults = fault_names(options.plan.workload);
  for (size_t i = 0; i < faults.size(); ++i) {
    absl::StrAppend(&text, i == 0 ? "" : ",", json_text(faults[i]), ":", sum.faults[i]);
  }
  absl::StrAppend(&text, "},\"failures\":[");
  for (const Failure& failure : report.failures) {
    absl::StrAppend(&text, &failure == &report.failures.front() ? "" : ",",
                    "{\"seed\":", failure.seed, ",\"violation\":", json_text(failure.violation),
                    ",\"replay\":", json_text(replay_command(options.plan, failure.seed)), "}");
  }
  std::printf("%s]}\n", text.c_str());
}

void print_table(const Options& options, const Report& report) {
  const Outcome& sum = report.sum;
  const auto row = [](const char* name, uint64_t value) {
    std::printf("  %-32s %12llu\n", name, static_cast<unsigned long long>(value));
  };
  std::printf("%llu seeds of %g simulated minutes with faults, in %.1f s\n",
              static_cast<unsigned long long>(report.seeds), options.plan.minutes, report.seconds);
  row("run twice, same trace", report.repeated);
  row("events", sum.events);
  row("entries committed", sum.committed);
  row("elections won", sum.elections);
  row("restarts", sum.restarts);
  if (options.plan.workload == Workload::kShop) {
    row("Submits acknowledged", sum.acknowledged);
    row("lost logs replaced", sum.replaced_logs);
    row("orders recovered by a takeover", sum.resent);
    row("seeds closed and recovered", sum.recovered);
    row("  with one damaged member", sum.recovered_after_one);
  } else {
    row("reads confirmed", sum.reads);
    row("corrupt logs repaired", sum.repairs);
    row("snapshots installed", sum.snapshots);
    row("unrecoverable clusters", report.halted);
  }
  std::printf("faults\n");
  const std::vector<const char*> faults = fault_names(options.plan.workload);
  for (size_t i = 0; i < faults.size(); ++i) row(faults[i], sum.faults[i]);
  for (const Failure& failure : report.failures) {
    std::printf("seed %llu: %s\n  replay: %s\n", static_cast<unsigned long long>(failure.seed),
                failure.violation.c_str(), replay_command(options.plan, failure.seed).c_str());
  }
  std::printf("%zu violations\n", report.failures.size());
}

int trace(const Options& options) {
  std::string text;
  Outcome outcome;
  const Failure failure = run_one(options.plan.workload, options.plan.first_seed,
                                  options.plan.minutes, &text, &outcome);
  std::fputs(text.c_str(), stdout);
  std::printf("%s\n", failure.violation.empty() ? "no violation" : failure.violation.c_str());
  return failure.violation.empty() ? 0 : 1;
}

// Returns 0 if the command should run, otherwise the exit code plus 1.
int parse(int argc, char** argv, Options& options) {
  for (int i = 1; i < argc; ++i) {
    const std::string_view argument = argv[i];
    const char* value = i + 1 < argc ? argv[i + 1] : "";
    bool valid = true;
    if (argument == "--help" || argument == "-h") return std::fputs(kHelp, stdout), 1;
    if (argument == "--trace") {
      options.trace = true;
    } else if (argument == "--shop") {
      options.plan.workload = Workload::kShop;
    } else if (argument == "--json") {
      options.json = true;
    } else {
      valid = (argument == "--seeds" && absl::SimpleAtoi(value, &options.plan.seeds)) ||
              (argument == "--seed" && absl::SimpleAtoi(value, &options.plan.first_seed)) ||
              (argument == "--twice" && absl::SimpleAtoi(value, &options.plan.twice)) ||
              (argument == "--jobs" && absl::SimpleAtoi(value, &options.plan.jobs)) ||
              (argument == "--minutes" && absl::SimpleAtod(value, &options.plan.minutes));
      ++i;
    }
    const bool in_range = options.plan.seeds > 0 && options.plan.jobs > 0 &&
                          options.plan.minutes > 0 && options.plan.minutes <= 10'000;
    if (valid && in_range) continue;
    std::fprintf(stderr, "sim: %s %s: invalid argument\n%s", argv[i - 1], value, kHelp);
    return 3;
  }
  return 0;
}

int run(int argc, char** argv) {
  Options options;
  if (const int parsed = parse(argc, argv, options)) return parsed - 1;
  if (options.trace) return trace(options);
  options.plan.progress = true;
  const Report report = run_seeds(options.plan);
  options.json ? print_json(options, report) : print_table(options, report);
  return report.failures.empty() ? 0 : 1;
}

}  // namespace
}  // namespace bookstore::sim

int main(int argc, char** argv) {
  return bookstore::sim::run(argc, argv);
}
