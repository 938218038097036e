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

constexpr double kUsualShare = 0.7;  // Fraction of the peak throughput.
constexpr double kFloodShare = 5;

constexpr double kFirstRatePerS = 150;
constexpr double kRateGrowth = 1.25;
constexpr int kRatesMax = 20;
constexpr int64_t kEachRateS = 5;
constexpr double kKeepsUpShare = 0.85;  // Saturated below this fraction of the offered load.

constexpr std::array kStretchNames = {"baseline", "overload", "recovery"};

struct Overload {
  double peak_per_s = 0;
  size_t stretch_s = 0;
  BenchReport load;  // Covers all three phases.

  std::span<const Stretch> seconds(size_t stretch) const {
    return std::span(load.seconds).subspan(stretch * stretch_s, stretch_s);
  }
  Stretch stretch(size_t which) const { return joined(seconds(which)); }
  double per_s(uint64_t orders) const {
    return static_cast<double>(orders) / static_cast<double>(stretch_s);
  }
  double share_of_peak() const { return per_s(stretch(1).completed) / peak_per_s; }
  double p99_ratio() const { return stretch(1).p99_ms() / stretch(0).p99_ms(); }
  std::optional<size_t> normal_after_s() const {
    return seconds_until_normal(seconds(2), stretch(0));
  }
};

// Raises the offered load until the platform saturates, and returns the highest goodput.
absl::StatusOr<double> find_peak_per_s(BenchedPlatform& benched, BenchOptions options,
                                       terminal::Console& console) {
  options.rate_per_s = kFirstRatePerS;
  options.load_s = kEachRateS;
  options.warm_up_s = 0;
  double peak_per_s = 0;
  for (int tried = 0; tried < kRatesMax; ++tried, options.rate_per_s *= kRateGrowth) {
    BOOKSTORE_ASSIGN_OR_RETURN(const BenchReport report, benched.measure(options));
    // Skips the first second, in which the queues fill.
    const double completed_per_s =
        static_cast<double>(joined(std::span(report.seconds).subspan(1)).completed) /
        (kEachRateS - 1);
    console.line(absl::StrCat("finding the peak: ", std::lround(options.rate_per_s),
                              "/s offered, ", std::lround(completed_per_s), "/s completed"));
    peak_per_s = std::max(peak_per_s, completed_per_s);
    if (completed_per_s < kKeepsUpShare * options.rate_per_s) break;
  }
  if (peak_per_s == 0) return absl::UnavailableError("the platform completed no orders");
  return peak_per_s;
}

absl::StatusOr<Overload> measure(BenchOptions options, terminal::Console& console) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto benched, BenchedPlatform::open(options, console));
  Overload found{.stretch_s = static_cast<size_t>(options.load_s)};
  BOOKSTORE_ASSIGN_OR_RETURN(found.peak_per_s, find_peak_per_s(*benched, options, console));
  options.rate_per_s = kUsualShare * found.peak_per_s;
  options.flood = {.from_ms = options.load_s * 1'000,
                   .duration_ms = options.load_s * 1'000,
                   .rate_per_s = kFloodShare * found.peak_per_s};
  options.load_s *= std::ssize(kStretchNames);
  BOOKSTORE_ASSIGN_OR_RETURN(found.load, benched->measure(options));
  if (found.stretch(0).accepted.count() == 0)
    return absl::UnavailableError("the platform accepted no orders in the baseline phase");
  return found;
}

void tell(const Overload& found, terminal::Console& console) {
  const auto rate = [&](uint64_t orders) {
    return terminal::Cell{absl::StrCat(std::lround(found.per_s(orders)), "/s")};
  };
  std::vector<std::vector<terminal::Cell>> rows;
  for (size_t at = 0; at < kStretchNames.size(); ++at) {
    const Stretch stretch = found.stretch(at);
    rows.push_back({{kStretchNames[at]},
                    rate(stretch.due),
                    rate(stretch.accepted.count()),
                    rate(stretch.completed),
                    {absl::StrCat(std::lround(stretch.p99_ms()), " ms")}});
  }
  console.table({"", "offered", "accepted", "completed", "p99 of accepted orders"}, rows);
  console.line(absl::StrCat("goodput under overload: ", std::lround(100 * found.share_of_peak()),
                            " % of the peak of ", std::lround(found.peak_per_s),
                            "/s; p99 is ", std::round(100 * found.p99_ratio()) / 100,
                            " times the baseline"));
  const auto normal_after_s = found.normal_after_s();
  console.line(normal_after_s ? absl::StrCat("recovered ", *normal_after_s, " s after the overload")
                              : absl::StrCat("not recovered within ", found.stretch_s, " s"));
  console.line(verdict(found.load));
}

json::Object to_json(const Overload& found) {
  const auto normal_after_s = found.normal_after_s();
  return {{"peak_per_s", found.peak_per_s},
          {"share_of_peak", found.share_of_peak()},
          {"p99_ratio", found.p99_ratio()},
          {"recovery_s", normal_after_s ? json::Value(*normal_after_s) : json::Value()},
          {"load", to_json(found.load)}};
}

}  // namespace

int bench_overload(const BenchOptions& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto found = measure(options, console);
  if (!found.ok()) return terminal::fail(found.status());
  if (options.as_json) {
    std::puts(json::write(to_json(*found)).c_str());
  } else {
    tell(*found, console);
  }
  return found->load.exit_code();
}

}  // namespace bookstore::bench
