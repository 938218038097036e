#include "bench/checkout/overload_bench.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "json/json.h"

namespace bookstore::bench {
namespace {

constexpr double kBaselineShare = 0.7;  // Fraction of the peak throughput.
constexpr double kOverloadShare = 5;

constexpr double kFirstRatePerS = 50;
constexpr double kRateGrowth = 1.25;
constexpr int kRatesMax = 20;
constexpr int64_t kRateStepS = 5;
constexpr double kSaturationShare = 0.85;  // Saturated below this fraction of the offered load.

constexpr std::array kPhaseNames = {"baseline", "overload", "recovery"};

struct Overload {
  double peak_per_s = 0;
  size_t phase_s = 0;
  BenchReport load;  // Covers all three phases.

  std::span<const IntervalStats> seconds(size_t phase) const {
    return std::span(load.seconds).subspan(phase * phase_s, phase_s);
  }
  IntervalStats phase(size_t index) const { return merged(seconds(index)); }
  double per_s(uint64_t orders) const {
    return static_cast<double>(orders) / static_cast<double>(phase_s);
  }
  double share_of_peak() const { return per_s(phase(1).completed) / peak_per_s; }
  double p99_ratio() const { return phase(1).p99_ms() / phase(0).p99_ms(); }
  std::optional<size_t> recovery_s() const { return seconds_until_recovered(seconds(2), phase(0)); }
};

// Raises the offered load until the platform saturates, and returns the highest goodput.
absl::StatusOr<double> find_peak_per_s(PlatformUnderTest& target, BenchOptions options,
                                       terminal::Console& console) {
  options.rate_per_s = kFirstRatePerS;
  options.load_s = kRateStepS;
  options.warm_up_s = 0;
  double peak_per_s = 0;
  for (int step = 0; step < kRatesMax; ++step, options.rate_per_s *= kRateGrowth) {
    BOOKSTORE_ASSIGN_OR_RETURN(const BenchReport report, target.measure(options));
    // Skips the first second, in which the queues fill.
    const double completed_per_s =
        static_cast<double>(merged(std::span(report.seconds).subspan(1)).completed) /
        (kRateStepS - 1);
    console.line(absl::StrCat("finding the peak: ", std::lround(options.rate_per_s), "/s offered, ",
                              std::lround(completed_per_s), "/s completed"));
    peak_per_s = std::max(peak_per_s, completed_per_s);
    if (completed_per_s < kSaturationShare * options.rate_per_s) break;
  }
  if (peak_per_s == 0) return absl::UnavailableError("the platform completed no orders");
  return peak_per_s;
}

absl::StatusOr<Overload> measure(BenchOptions options, terminal::Console& console) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, PlatformUnderTest::open(options, console));
  Overload result{.phase_s = static_cast<size_t>(options.load_s)};
  BOOKSTORE_ASSIGN_OR_RETURN(result.peak_per_s, find_peak_per_s(*target, options, console));
  options.rate_per_s = kBaselineShare * result.peak_per_s;
  options.burst = {.from_ms = options.load_s * 1'000,
                   .duration_ms = options.load_s * 1'000,
                   .rate_per_s = kOverloadShare * result.peak_per_s};
  options.load_s *= std::ssize(kPhaseNames);
  BOOKSTORE_ASSIGN_OR_RETURN(result.load, target->measure(options));
  if (result.phase(0).accepted.count() == 0)
    return absl::UnavailableError("the platform accepted no orders in the baseline phase");
  return result;
}

void print_report(const Overload& result, terminal::Console& console) {
  const auto rate = [&](uint64_t orders) {
    return terminal::Cell{absl::StrCat(std::lround(result.per_s(orders)), "/s")};
  };
  std::vector<std::vector<terminal::Cell>> rows;
  for (size_t at = 0; at < kPhaseNames.size(); ++at) {
    const IntervalStats phase = result.phase(at);
    rows.push_back({{kPhaseNames[at]},
                    rate(phase.scheduled),
                    rate(phase.accepted.count()),
                    rate(phase.completed),
                    {absl::StrCat(std::lround(phase.p99_ms()), " ms")}});
  }
  console.table({"", "offered", "accepted", "completed", "p99 of accepted orders"}, rows);
  console.line(absl::StrCat("goodput under overload: ", std::lround(100 * result.share_of_peak()),
                            " % of the peak of ", std::lround(result.peak_per_s), "/s; p99 is ",
                            std::round(100 * result.p99_ratio()) / 100, " times the baseline"));
  const auto recovery_s = result.recovery_s();
  console.line(recovery_s ? absl::StrCat("recovered ", *recovery_s, " s after the overload")
                          : absl::StrCat("not recovered within ", result.phase_s, " s"));
  console.line(audit_summary(result.load));
}

json::Object to_json(const Overload& result) {
  const auto recovery_s = result.recovery_s();
  return {{"peak_per_s", result.peak_per_s},
          {"share_of_peak", result.share_of_peak()},
          {"p99_ratio", result.p99_ratio()},
          {"recovery_s", recovery_s ? json::Value(*recovery_s) : json::Value()},
          {"load", to_json(result.load)}};
}

}  // namespace

int bench_overload(const BenchOptions& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto result = measure(options, console);
  if (!result.ok()) return terminal::fail(result.status());
  if (options.as_json) {
    std::puts(json::write(to_json(*result)).c_str());
  } else {
    print_report(*result, console);
  }
  return result->load.exit_code();
}

}  // namespace bookstore::bench
