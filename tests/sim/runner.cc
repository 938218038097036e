#include "tests/sim/runner.h"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <memory>
#include <optional>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "tests/sim/shop.h"

namespace bookstore::sim {
namespace {

using Clock = std::chrono::steady_clock;

double since(Clock::time_point start) {
  return std::chrono::duration<double>(Clock::now() - start).count();
}

// A worker's report on one seed. It is sent in a single pipe write, which is atomic because it is
// smaller than PIPE_BUF.
struct SeedRecord {
  uint64_t seed = 0;
  bool begins = false;  // True at the start of the seed, false at its end.
  bool repeated = false;
  bool halted = false;
  uint64_t counters[12] = {};
  uint64_t faults[kFaults] = {};
  char violation[600] = {};
};

void fill(SeedRecord& record, const Outcome& outcome) {
  record.halted = outcome.halted;
  const uint64_t counters[] = {
      outcome.events,        outcome.acknowledged, outcome.committed, outcome.elections,
      outcome.reads,         outcome.restarts,     outcome.repairs,   outcome.snapshots,
      outcome.replaced_logs, outcome.resent,       outcome.recovered, outcome.recovered_after_one};
  std::copy(std::begin(counters), std::end(counters), record.counters);
  std::copy(std::begin(outcome.faults), std::end(outcome.faults), record.faults);
}

void add(const SeedRecord& record, Report& report) {
  ++report.seeds;
  report.halted += record.halted ? 1 : 0;
  report.repeated += record.repeated ? 1 : 0;
  uint64_t* sums[] = {
      &report.sum.events,    &report.sum.acknowledged, &report.sum.committed,
      &report.sum.elections, &report.sum.reads,        &report.sum.restarts,
      &report.sum.repairs,   &report.sum.snapshots,    &report.sum.replaced_logs,
      &report.sum.resent,    &report.sum.recovered,    &report.sum.recovered_after_one};
  for (size_t i = 0; i < std::size(sums); ++i) *sums[i] += record.counters[i];
  for (int i = 0; i < kFaults; ++i) report.sum.faults[i] += record.faults[i];
  if (record.violation[0] != '\0') report.failures.push_back({record.seed, record.violation});
}

// A forked process that runs every `jobs`-th seed. It is restarted if it crashes.
class Worker {
 public:
  Worker(const Plan& plan, unsigned number) : plan_(plan), next_(number) {}

  void begin() {
    int ends[2];
    BOOKSTORE_CHECK(::pipe(ends) == 0, "pipe() failed");
    process_ = ::fork();
    BOOKSTORE_CHECK(process_ >= 0, "fork() failed");
    if (process_ == 0) {
      ::close(ends[0]);
      work(ends[1]);
      ::_exit(0);
    }
    ::close(ends[1]);
    pipe_ = ends[0];
  }

  int pipe() const { return pipe_; }
  // Reads one record from the pipe. Returns false once the worker has finished all of its seeds.
  bool read(Report& report) {
    SeedRecord record;
    const ssize_t got = ::read(pipe_, &record, sizeof(record));
    if (got == static_cast<ssize_t>(sizeof(record))) {
      running_ = record.begins ? std::optional(record.seed) : std::nullopt;
      if (!record.begins) {
        next_ = record.seed - plan_.first_seed + plan_.jobs;
        add(record, report);
      }
      return true;
    }
    end();
    if (!running_) return false;
    // The process crashed during a seed. Report that seed and continue with the next one.
    report.failures.push_back({*running_, "the process crashed or a CHECK failed (see above)"});
    ++report.seeds;
    next_ = *std::exchange(running_, std::nullopt) - plan_.first_seed + plan_.jobs;
    if (next_ >= plan_.seeds) return false;
    begin();
    return true;
  }
  void kill() {
    ::kill(process_, SIGKILL);
    end();
  }

 private:
  void end() {
    ::close(pipe_);
    ::waitpid(process_, nullptr, 0);
  }

  void work(int out) {
    for (uint64_t i = next_; i < plan_.seeds; i += plan_.jobs) {
      SeedRecord record;
      record.seed = plan_.first_seed + i;
      record.begins = true;
      if (::write(out, &record, sizeof(record)) < 0) return;
      record.begins = false;
      // The repeated seeds are spread evenly over the range.
      record.repeated =
          plan_.twice > 0 && i % std::max<uint64_t>(plan_.seeds / plan_.twice, 1) == 0;
      Outcome outcome;
      std::string first;
      Failure failure = run_one(plan_.workload, record.seed, plan_.minutes,
                                record.repeated ? &first : nullptr, &outcome);
      if (record.repeated) {
        std::string second;
        (void)run_one(plan_.workload, record.seed, plan_.minutes, &second, nullptr);
        if (first != second && failure.violation.empty())
          failure.violation = "nondeterminism: the traces differ";
      }
      fill(record, outcome);
      std::snprintf(record.violation, sizeof(record.violation), "%s", failure.violation.c_str());
      if (::write(out, &record, sizeof(record)) < 0) return;
    }
  }

  const Plan& plan_;
  uint64_t next_;                    // Offset of the next seed from first_seed.
  std::optional<uint64_t> running_;  // The seed in progress.
  pid_t process_ = -1;
  int pipe_ = -1;
};

// Prints progress to stderr: one updating line on a terminal, otherwise a line for every tenth of
// the seeds and every ten seconds. Failures are printed immediately, because a long run may be
// interrupted before its report.
class Progress {
  static constexpr double kPrintIntervalS = 10;

 public:
  Progress(const Plan& plan, Clock::time_point start)
      : plan_(plan), start_(start), is_terminal_(::isatty(STDERR_FILENO) != 0) {}

  void show(const Report& report) {
    for (; printed_failures_ < report.failures.size(); ++printed_failures_) {
      const Failure& failure = report.failures[printed_failures_];
      std::fprintf(stderr, "%sseed %llu: %s\n  replay: %s\n", is_terminal_ ? "\n" : "",
                   static_cast<unsigned long long>(failure.seed), failure.violation.c_str(),
                   replay_command(plan_, failure.seed).c_str());
    }
    const uint64_t tenth = 10 * report.seeds / plan_.seeds;
    const double now_s = since(start_);
    if (!is_terminal_ && tenth == tenth_ && now_s < printed_at_s_ + kPrintIntervalS) return;
    tenth_ = tenth;
    printed_at_s_ = now_s;
    std::fprintf(stderr, "%s%llu of %llu seeds, %zu failed, %.0f s%s", is_terminal_ ? "\r" : "",
                 static_cast<unsigned long long>(report.seeds),
                 static_cast<unsigned long long>(plan_.seeds), report.failures.size(), now_s,
                 is_terminal_ ? " " : "\n");
  }
  void end() const {
    if (is_terminal_) std::fputs("\n", stderr);
  }

 private:
  const Plan& plan_;
  const Clock::time_point start_;
  const bool is_terminal_;
  uint64_t tenth_ = 0;
  double printed_at_s_ = 0;
  size_t printed_failures_ = 0;  // Failures already printed.
};

}  // namespace

template <class Simulator>
Failure run_simulator(uint64_t seed, double minutes, std::string* text, Outcome* outcome) {
  Simulator simulator(seed, static_cast<uint64_t>(minutes * 60e6), text != nullptr);
  const Outcome result = simulator.run();
  if (outcome != nullptr) *outcome = result;
  if (text != nullptr) *text = simulator.trace_text();
  return {seed, result.violation};
}

Failure run_one(Workload workload, uint64_t seed, double minutes, std::string* text,
                Outcome* outcome) {
  if (workload == Workload::kShop)
    return run_simulator<ShopSimulation>(seed, minutes, text, outcome);
  return run_simulator<Simulation>(seed, minutes, text, outcome);
}

std::vector<const char*> fault_names(Workload workload) {
  if (workload == Workload::kShop) return {std::begin(kShopFaultNames), std::end(kShopFaultNames)};
  std::vector<const char*> names;
  names.reserve(kFaults);
  for (int i = 0; i < kFaults; ++i) names.push_back(name_of(static_cast<Fault>(i)));
  return names;
}

std::string replay_command(const Plan& plan, uint64_t seed) {
  return absl::StrCat("./bookstore sim ", plan.workload == Workload::kShop ? "--shop " : "",
                      "--seeds 1 --seed ", seed, " --minutes ", plan.minutes, " --trace");
}

Report run_seeds(const Plan& plan) {
  const auto start = Clock::now();
  Report report;
  Progress progress(plan, start);
  std::fflush(nullptr);  // Otherwise each forked worker would inherit the buffered output.
  std::vector<std::unique_ptr<Worker>> workers;
  for (unsigned i = 0; i < std::min<uint64_t>(plan.jobs, plan.seeds); ++i) {
    workers.push_back(std::make_unique<Worker>(plan, i));
    workers.back()->begin();
  }
  while (!workers.empty()) {
    std::vector<pollfd> waiting;
    waiting.reserve(workers.size());
    for (const auto& worker : workers) waiting.push_back({worker->pipe(), POLLIN, 0});
    ::poll(waiting.data(), waiting.size(), 500);
    for (size_t i = workers.size(); i-- > 0;) {
      if (waiting[i].revents == 0) continue;
      if (!workers[i]->read(report))
        workers.erase(workers.begin() + static_cast<std::ptrdiff_t>(i));
    }
    if (plan.progress) progress.show(report);
    if (plan.stop_at_first && !report.failures.empty()) {
      for (const auto& worker : workers) worker->kill();
      break;
    }
  }
  if (plan.progress) progress.end();
  report.seconds = since(start);
  std::sort(report.failures.begin(), report.failures.end(),
            [](const Failure& a, const Failure& b) { return a.seed < b.seed; });
  return report;
}

}  // namespace bookstore::sim
