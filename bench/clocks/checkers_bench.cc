#include "bench/clocks/checkers_bench.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/status.h"
#include "bench/clocks/checker_load.h"
#include "bench/load/platform_sample.h"
#include "bench/load/temporary_platform.h"
#include "http/client.h"
#include "json/json.h"
#include "platform/os/ports.h"
#include "platform/os/procfs.h"
#include "platform/service_specs.h"
#include "terminal/console.h"

namespace bookstore::bench {
namespace {

constexpr int kExitCheckFailed = 2;
constexpr double kSpreadMax = 0.02;
constexpr base::DurationMs kRequestTimeoutMs = 5'000;
constexpr base::DurationMs kSampleIntervalMs = 1'000;

struct Row {
  std::string service;
  std::vector<uint64_t> pss_bytes;  // Median of the samples in each tombstone period.
  uint64_t pss_peak_bytes = 0;      // Calls pile up briefly when the host stalls.
  double orders_per_s = 0;
  uint64_t failures = 0;
  double tombstones = 0, orders_left = 0;  // From the service's metrics at the end.

  // Returns (max - min) / (max + min) of the PSS values, ignoring the first tombstone period.
  // Returns 1 if there are fewer than three periods.
  double spread() const {
    if (pss_bytes.size() < 3) return 1;
    const auto [lowest, highest] = std::minmax_element(pss_bytes.begin() + 1, pss_bytes.end());
    return static_cast<double>(*highest - *lowest) / static_cast<double>(*highest + *lowest);
  }
  bool passed() const { return spread() <= kSpreadMax && failures == 0 && orders_left == 0; }
};

uint64_t median(std::vector<uint64_t> values) {
  const auto middle = values.begin() + std::ssize(values) / 2;
  std::nth_element(values.begin(), middle, values.end());
  return *middle;
}

class Checkers {
 public:
  Checkers(const BenchCheckersOptions& options, terminal::Console& console)
      : options_(options), console_(console) {}

  absl::StatusOr<std::vector<Row>> run() {
    console_.line(absl::StrCat("starting a platform with a tombstone period of ",
                               options_.tombstone_s, " s"));
    BOOKSTORE_ASSIGN_OR_RETURN(
        platform_,
        TemporaryPlatform::make(
            {.model = options_.model,
             .own_model = options_.own_model,
             .orchestrators = 1,
             .environment = {absl::StrCat("BOOKSTORE_TOMBSTONE_SECONDS=", options_.tombstone_s)}},
            clock_, random_));
    BOOKSTORE_RETURN_IF_ERROR(platform_->up());
    std::vector<Row> rows;
    for (const CheckerLoad::Kind kind : CheckerLoad::kKinds) {
      const auto& chosen = options_.services;
      const std::string name(CheckerLoad::name_of(kind));
      if (!chosen.empty() && std::find(chosen.begin(), chosen.end(), name) == chosen.end())
        continue;
      BOOKSTORE_ASSIGN_OR_RETURN(Row row, measure(kind, name));
      rows.push_back(std::move(row));
    }
    BOOKSTORE_RETURN_IF_ERROR(platform_->down());
    platform_->remove();
    return rows;
  }

 private:
  absl::StatusOr<Row> measure(CheckerLoad::Kind kind, const std::string& name) {
    BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints, platform_->endpoints());
    const pid_t pid = platform_->pid_of(name);
    rpc::Client client({name, {endpoints.grpc_address(name)}}, clock_, random_);
    CheckerLoad load(kind, client, clock_, random_);
    Row row{.service = name};
    const base::SteadyMs started_ms = clock_.steady_ms();
    std::vector<uint64_t> samples;
    base::DurationMs next_sample_ms = 0;
    load.run(options_.orders, options_.rate_per_s, [&](int64_t finished) {
      const base::DurationMs elapsed_ms = clock_.steady_ms() - started_ms;
      if (elapsed_ms >= next_sample_ms) {
        next_sample_ms += kSampleIntervalMs;
        samples.push_back(platform::memory_use(pid).bytes);
        row.pss_peak_bytes = std::max(row.pss_peak_bytes, samples.back());
      }
      if (std::ssize(samples) == options_.tombstone_s) {
        row.pss_bytes.push_back(median(std::exchange(samples, {})));
      }
      console_.progress({name, static_cast<uint64_t>(finished),
                         static_cast<uint64_t>(options_.orders), elapsed_ms});
    });
    console_.end_progress();
    row.orders_per_s = static_cast<double>(options_.orders) * 1'000 /
                       static_cast<double>(clock_.steady_ms() - started_ms);
    row.failures = load.failures();
    http::Client metrics_client(
        "127.0.0.1", static_cast<uint16_t>(endpoints.grpc.at(name) + platform::kMetricsPortOffset),
        clock_);
    BOOKSTORE_ASSIGN_OR_RETURN(
        const http::Response metrics,
        metrics_client.request("GET", "/metrics", {}, "",
                               base::Deadline::after(clock_, kRequestTimeoutMs)));
    const MetricValues values = parse_metrics(metrics.body);
    row.tombstones = sum_of(values, "bookstore_order_registry_tombstones");
    row.orders_left = sum_of(values, "bookstore_order_registry_orders");
    if (platform_->pid_of(name) != pid)
      return absl::AbortedError(name + " restarted during the run");
    return row;
  }

  const BenchCheckersOptions& options_;
  terminal::Console& console_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::unique_ptr<TemporaryPlatform> platform_;
};

std::string sizes(const Row& row) {
  std::string text;
  for (const uint64_t bytes : row.pss_bytes)
    absl::StrAppendFormat(&text, "%s%.1f", text.empty() ? "" : " ",
                          static_cast<double>(bytes) / (1 << 20));
  return text;
}

void print_report(const std::vector<Row>& rows, int64_t orders, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> cells;
  cells.reserve(rows.size());
  for (const Row& row : rows) {
    cells.push_back(
        {{row.service},
         {std::to_string(orders)},
         {absl::StrFormat("%.0f", row.orders_per_s)},
         {absl::StrFormat("+-%.2f %%", 100 * row.spread()),
          row.spread() <= kSpreadMax ? terminal::Colour::kPlain : terminal::Colour::kRed},
         {absl::StrFormat("%.0f", row.tombstones)},
         {absl::StrFormat("%.0f", row.orders_left)},
         {std::to_string(row.failures)}});
  }
  console.table({"service", "orders", "orders/s", "steady-state PSS spread", "tombstones",
                 "orders left", "failed calls"},
                cells);
  for (const Row& row : rows)
    console.line(absl::StrFormat("%s, MiB per tombstone period: %s; peak %.1f", row.service,
                                 sizes(row), static_cast<double>(row.pss_peak_bytes) / (1 << 20)));
}

json::Object to_json(const Row& row) {
  json::Array pss;
  for (const uint64_t bytes : row.pss_bytes) pss.emplace_back(bytes);
  return {{"service", row.service},         {"orders_per_s", row.orders_per_s},
          {"pss_bytes", std::move(pss)},    {"pss_peak_bytes", row.pss_peak_bytes},
          {"spread", row.spread()},         {"tombstones", row.tombstones},
          {"orders_left", row.orders_left}, {"failures", row.failures}};
}

}  // namespace

int bench_checkers(const BenchCheckersOptions& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto rows = Checkers(options, console).run();
  if (!rows.ok()) return terminal::fail(rows.status());
  if (options.as_json) {
    json::Array all;
    for (const Row& row : *rows) all.push_back(to_json(row));
    std::puts(json::write(all).c_str());
  } else {
    print_report(*rows, options.orders, console);
  }
  return std::all_of(rows->begin(), rows->end(), [](const Row& row) { return row.passed(); })
             ? 0
             : kExitCheckFailed;
}

}  // namespace bookstore::bench
