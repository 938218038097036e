#include "bench/clocks/clock_pairs_bench.h"

#include <array>
#include <cmath>
#include <cstdio>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/status.h"
#include "bench/checkout/checkout_bench.h"
#include "bench/load/temporary_platform.h"
#include "json/json.h"
#include "terminal/console.h"

namespace bookstore::bench {
namespace {

constexpr int kExitInvariantViolated = 2;
constexpr int64_t kWarmUpS = 3;

struct RunResult {
  double orders_per_s = 0;
  double cpu_ms = 0;  // Per order.
};
struct Pair {
  RunResult on, off;
  double throughput_overhead() const { return off.orders_per_s / on.orders_per_s - 1; }
  double cpu_overhead() const { return on.cpu_ms / off.cpu_ms - 1; }
};

// A relative difference and its uncertainty.
struct Change {
  double mean = 0;
  double error = 0;  // Standard error over the rounds.
};

// Returns the mean of `of` over all rounds. The second run of a pair is faster by more than the
// clocks cost, so the sample unit is a round: two pairs with opposite order.
Change change(const std::vector<Pair>& pairs, double (Pair::*metric)() const) {
  std::vector<double> rounds;
  for (size_t i = 0; i + 1 < pairs.size(); i += 2) {
    rounds.push_back(((pairs[i].*metric)() + (pairs[i + 1].*metric)()) / 2);
  }
  const auto count = static_cast<double>(rounds.size());
  Change change;
  for (const double round : rounds) change.mean += round / count;
  double squares = 0;
  for (const double round : rounds) squares += std::pow(round - change.mean, 2);
  if (rounds.size() > 1) change.error = std::sqrt(squares / (count - 1) / count);
  return change;
}

class Pairs {
 public:
  Pairs(const BenchClockPairsOptions& options, terminal::Console& console)
      : options_(options), console_(console) {}

  absl::StatusOr<std::vector<Pair>> run() {
    BOOKSTORE_ASSIGN_OR_RETURN(platform_, TemporaryPlatform::make({.model = options_.model,
                                                                   .own_model = options_.own_model,
                                                                   .orchestrators = 1},
                                                                  clock_, random_));
    std::vector<Pair> pairs;
    for (int i = 0; i < options_.pairs; ++i) {
      Pair pair;
      std::array<std::pair<const char*, RunResult*>, 2> runs = {
          {{"BOOKSTORE_CLOCKS=on", &pair.on}, {"BOOKSTORE_CLOCKS=off", &pair.off}}};
      // Alternates the order, so that drift affects both settings equally.
      if (i % 2 == 1) std::swap(runs[0], runs[1]);
      for (const auto& [clocks, result] : runs) {
        BOOKSTORE_ASSIGN_OR_RETURN(*result, measure(clocks));
      }
      console_.line(absl::StrFormat("pair %d of %d: on %.1f/s, %.2f ms; off %.1f/s, %.2f ms", i + 1,
                                    options_.pairs, pair.on.orders_per_s, pair.on.cpu_ms,
                                    pair.off.orders_per_s, pair.off.cpu_ms));
      pairs.push_back(pair);
    }
    platform_->remove();
    return pairs;
  }

  bool invariants_hold() const { return invariants_hold_; }

 private:
  // Restarts the same platform for every run. Two separate platforms would differ persistently by
  // more than the clocks cost.
  absl::StatusOr<RunResult> measure(const std::string& clocks) {
    BOOKSTORE_RETURN_IF_ERROR(platform_->up({clocks}));
    BenchOptions bench;
    bench.state = platform_->state().path();
    bench.rate_per_s = options_.rate_per_s;
    bench.load_s = options_.load_s;
    bench.warm_up_s = kWarmUpS;
    bench.connections_max = options_.connections_max;
    BOOKSTORE_ASSIGN_OR_RETURN(const BenchReport report, measure_checkout(bench, console_));
    invariants_hold_ = invariants_hold_ && report.ok();
    if (report.accepted < report.posted) {
      console_.line(absl::StrCat(report.posted - report.accepted, " of ", report.posted,
                                 " orders were not accepted"));
    }
    BOOKSTORE_RETURN_IF_ERROR(platform_->down());
    return RunResult{report.throughput_with_drain_per_s(), cpu_ms_per_order(report)};
  }

  const BenchClockPairsOptions& options_;
  terminal::Console& console_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::unique_ptr<TemporaryPlatform> platform_;
  bool invariants_hold_ = true;
};

std::string percent(const Change& change) {
  return absl::StrFormat("%+.1f %% (+- %.1f)", 100 * change.mean, 100 * change.error);
}

}  // namespace

int bench_clock_pairs(const BenchClockPairsOptions& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  Pairs run(options, console);
  const auto pairs = run.run();
  if (!pairs.ok()) return terminal::fail(pairs.status());
  const Change throughput_overhead = change(*pairs, &Pair::throughput_overhead);
  const Change cpu_overhead = change(*pairs, &Pair::cpu_overhead);
  if (options.as_json) {
    json::Array rows;
    for (const Pair& pair : *pairs) {
      rows.push_back(json::Object{{"on_orders_per_s", pair.on.orders_per_s},
                                  {"on_cpu_ms_per_order", pair.on.cpu_ms},
                                  {"off_orders_per_s", pair.off.orders_per_s},
                                  {"off_cpu_ms_per_order", pair.off.cpu_ms}});
    }
    std::puts(
        json::write(json::Object{{"pairs", std::move(rows)},
                                 {"throughput_overhead", throughput_overhead.mean},
                                 {"throughput_overhead_standard_error", throughput_overhead.error},
                                 {"cpu_overhead", cpu_overhead.mean},
                                 {"cpu_overhead_standard_error", cpu_overhead.error},
                                 {"invariants_hold", run.invariants_hold()}})
            .c_str());
  } else {
    console.table({"vector clock overhead", "mean of the rounds (standard error)"},
                  {{{"throughput gain with clocks off"}, {percent(throughput_overhead)}},
                   {{"extra CPU per order with clocks on"}, {percent(cpu_overhead)}}});
    if (!run.invariants_hold()) console.line("INVARIANT VIOLATED in the orders of a run");
  }
  return run.invariants_hold() ? 0 : kExitInvariantViolated;
}

}  // namespace bookstore::bench
