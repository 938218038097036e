#include "bench/checkout/outage_bench.h"

#include <signal.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <functional>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/status.h"
#include "bench/load/load_generator.h"
#include "cli/demo/shop_client.h"
#include "ids/ids.h"
#include "json/json.h"
#include "platform/supervisor/status_file.h"

namespace bookstore::bench {
namespace {

constexpr int kPairs = 5;
constexpr int kRejectedOrders = 50;
constexpr base::DurationMs kWaitTimeoutMs = 60'000;

// Results of the runs with suggestions healthy and down. The runs alternate because the host's
// speed drifts.
struct Outage {
  std::vector<double> baseline_p99_ms, down_p99_ms;
  uint64_t posted = 0, accepted = 0;  // While suggestions was down.
  double calls = 0;                   // Attempts actually sent to it, including retries.
  bool invariants_hold = true;

  double calls_per_request() const { return calls / static_cast<double>(posted); }
};

// Results for orders with a mistyped card while fraud detection and suggestions hang.
struct EarlyRejection {
  LatencyHistogram latencies;  // From the POST, so it includes the card check.
  double cancelled = 0, cancelled_at_servers = 0;
};

double median(std::vector<double> values) {
  std::ranges::sort(values);
  return values[values.size() / 2];
}

double quantile_ms(const LatencyHistogram& times, double fraction) {
  return static_cast<double>(times.quantile_us(fraction)) / 1'000.0;
}

double counter_increase(const PlatformSample& before, const PlatformSample& after,
                        const std::string& service, const std::string& metric) {
  return sum_of(after.services.at(service).metrics, metric) -
         sum_of(before.services.at(service).metrics, metric);
}

double calls_to_suggestions(const BenchReport& report) {
  const auto counted = [&](const char* what) {
    return counter_increase(report.before, report.after, "orchestrator",
                            absl::StrCat("bookstore_rpc_", what, "_total{peer=\"suggestions\"}"));
  };
  return counted("calls") - counted("rejected_by_breaker") + counted("retries");
}

// Suspends a process with SIGSTOP for the lifetime of this object.
class ScopedFreeze {
 public:
  explicit ScopedFreeze(pid_t pid) : pid_(pid) { kill(pid_, SIGSTOP); }
  ~ScopedFreeze() { kill(pid_, SIGCONT); }
  ScopedFreeze(const ScopedFreeze&) = delete;
  ScopedFreeze& operator=(const ScopedFreeze&) = delete;

 private:
  const pid_t pid_;
};

class OutageBench {
 public:
  OutageBench(PlatformUnderTest& target, const platform::Endpoints& endpoints)
      : target_(target),
        endpoints_(endpoints),
        shop_(endpoints, clock_),
        pool_({.conninfo = endpoints.database, .connections_max = 1}, clock_) {}

  absl::Status add_pair(const BenchOptions& options, Outage& outage) {
    BOOKSTORE_ASSIGN_OR_RETURN(const BenchReport baseline, target_.measure(options));
    BOOKSTORE_ASSIGN_OR_RETURN(const BenchReport down, measure_without_suggestions(options));
    outage.baseline_p99_ms.push_back(quantile_ms(baseline.post, 0.99));
    outage.down_p99_ms.push_back(quantile_ms(down.post, 0.99));
    outage.posted += down.posted;
    outage.accepted += down.accepted;
    outage.calls += calls_to_suggestions(down);
    outage.invariants_hold &= baseline.ok() && down.ok();
    return wait_for_suggestions();
  }

  absl::StatusOr<EarlyRejection> measure_early_rejection() {
    BOOKSTORE_ASSIGN_OR_RETURN(const PlatformSample before, read());
    EarlyRejection result;
    for (int order = 0; order < kRejectedOrders; ++order) {
      BOOKSTORE_ASSIGN_OR_RETURN(const int64_t elapsed_us, time_rejection_us());
      result.latencies.record(elapsed_us);
    }
    // Cancellations that the servers have not counted within a second are not reported.
    wait_until(
        [&] {
          const auto after = read();
          if (!after.ok()) return false;
          constexpr char kServerCancelledMetric[] = "bookstore_rpc_served_cancelled_total";
          result.cancelled = counter_increase(before, *after, "orchestrator",
                                              "bookstore_checkout_steps_cancelled_total");
          result.cancelled_at_servers =
              counter_increase(before, *after, "fraud", kServerCancelledMetric) +
              counter_increase(before, *after, "suggestions", kServerCancelledMetric);
          return result.cancelled_at_servers >= result.cancelled;
        },
        1'000);
    return result;
  }

 private:
  // Kills suggestions and freezes the replacement that the supervisor starts, before it listens.
  absl::StatusOr<BenchReport> measure_without_suggestions(const BenchOptions& options) {
    BOOKSTORE_ASSIGN_OR_RETURN(const pid_t first, pid_of("suggestions", -1));
    kill(first, SIGKILL);
    BOOKSTORE_ASSIGN_OR_RETURN(const pid_t next, pid_of("suggestions", first));
    const ScopedFreeze frozen(next);
    return target_.measure(options);
  }

  absl::Status wait_for_suggestions() {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book, shop_.pick_stocked_book());
    const bool recovered = wait_until(
        [&] {
          const auto response = post(cli::make_shopper(clock_, random_), book);
          return response.ok() && response->status == 202 &&
                 response->body.find("\"degraded\":[]") != std::string::npos;
        },
        kWaitTimeoutMs, /*pause_ms=*/100);
    return recovered ? absl::OkStatus()
                     : absl::DeadlineExceededError("suggestions did not recover in time");
  }

  absl::StatusOr<int64_t> time_rejection_us() {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book, shop_.pick_stocked_book());
    BOOKSTORE_ASSIGN_OR_RETURN(const pid_t fraud, pid_of("fraud", -1));
    BOOKSTORE_ASSIGN_OR_RETURN(const pid_t suggestions, pid_of("suggestions", -1));
    cli::Shopper shopper = cli::make_shopper(clock_, random_);
    shopper.card_number.back() = shopper.card_number.back() == '0' ? '1' : '0';
    const ScopedFreeze one(fraud), other(suggestions);
    const int64_t start_us = steady_us();
    BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response, post(shopper, book));
    if (response.status != 422)
      return absl::UnknownError("expected 422 for a mistyped card, got " + response.body);
    return steady_us() - start_us;
  }

  absl::StatusOr<http::Response> post(const cli::Shopper& shopper, const std::string& book) {
    return shop_.checkout(cli::checkout_body(shopper, {book, 1}), ids::make_ulid(clock_, random_));
  }

  absl::StatusOr<PlatformSample> read() {
    return sample_platform(target_.state(), endpoints_, pool_, clock_);
  }

  absl::StatusOr<pid_t> pid_of(const std::string& service, pid_t excluded_pid) const {
    pid_t pid = -1;
    const bool running = wait_until(
        [&] {
          pid = platform::pid_in_status_file(target_.state().status(), service);
          return pid > 0 && pid != excluded_pid;
        },
        kWaitTimeoutMs);
    if (!running) return absl::DeadlineExceededError(service + " is not running");
    return pid;
  }

  bool wait_until(const std::function<bool()>& done, base::DurationMs timeout_ms,
                  base::DurationMs pause_ms = 1) const {
    for (const auto deadline = base::Deadline::after(clock_, timeout_ms); !done();) {
      if (deadline.passed(clock_)) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
    }
    return true;
  }

  PlatformUnderTest& target_;
  const platform::Endpoints endpoints_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  cli::ShopClient shop_;
  postgres::Pool pool_;
};

void print_report(const Outage& outage, const EarlyRejection& early, terminal::Console& console) {
  console.line(
      absl::StrFormat("suggestions down: %d of %d accepted, %.2f calls to it per request; p99 %.1f "
                      "ms against a baseline of %.1f ms (medians of %d runs)",
                      outage.accepted, outage.posted, outage.calls_per_request(),
                      median(outage.down_p99_ms), median(outage.baseline_p99_ms), kPairs));
  console.line(absl::StrFormat(
      "mistyped card while fraud and suggestions hang: rejected in %.1f ms (median), slowest of "
      "%d in %.1f ms; %.0f calls cancelled, %.0f cancellations counted by the servers",
      quantile_ms(early.latencies, 0.5), kRejectedOrders, quantile_ms(early.latencies, 1),
      early.cancelled, early.cancelled_at_servers));
  console.line(outage.invariants_hold ? "all invariants hold" : "INVARIANT VIOLATED");
}

json::Object to_json(const Outage& outage, const EarlyRejection& early) {
  const auto array = [](const std::vector<double>& values) {
    return json::Array(values.begin(), values.end());
  };
  return {{"suggestions_down", json::Object{{"posted", outage.posted},
                                            {"accepted", outage.accepted},
                                            {"calls_per_request", outage.calls_per_request()},
                                            {"p99_ms", array(outage.down_p99_ms)},
                                            {"baseline_p99_ms", array(outage.baseline_p99_ms)}}},
          {"early_rejection", json::Object{{"p50_ms", quantile_ms(early.latencies, 0.5)},
                                           {"max_ms", quantile_ms(early.latencies, 1)},
                                           {"cancelled", early.cancelled},
                                           {"cancelled_at_servers", early.cancelled_at_servers}}},
          {"invariants_hold", outage.invariants_hold}};
}

absl::StatusOr<std::pair<Outage, EarlyRejection>> measure(BenchOptions options,
                                                          terminal::Console& console) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, PlatformUnderTest::open(options, console));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto endpoints, platform::running_endpoints(target->state()));
  OutageBench bench(*target, endpoints);
  BOOKSTORE_RETURN_IF_ERROR(target->measure(options).status());  // Warms up the caches.
  options.warm_up_s = 0;  // Include the first orders, which are the ones that detect the outage.
  Outage outage;
  for (int pair = 1; pair <= kPairs; ++pair) {
    BOOKSTORE_RETURN_IF_ERROR(bench.add_pair(options, outage));
    console.line(absl::StrFormat("%d of %d: p99 %.1f ms healthy, %.1f ms with suggestions down",
                                 pair, kPairs, outage.baseline_p99_ms.back(),
                                 outage.down_p99_ms.back()));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(EarlyRejection early, bench.measure_early_rejection());
  return std::pair(std::move(outage), std::move(early));
}

}  // namespace

int bench_outage(const BenchOptions& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto result = measure(options, console);
  if (!result.ok()) return terminal::fail(result.status());
  const auto& [outage, early] = *result;
  if (options.as_json) {
    std::puts(json::write(to_json(outage, early)).c_str());
  } else {
    print_report(outage, early, console);
  }
  return outage.invariants_hold ? 0 : 2;
}

}  // namespace bookstore::bench
