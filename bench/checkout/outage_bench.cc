#include "bench/checkout/outage_bench.h"

#include <signal.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <functional>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/ids.h"
#include "base/status.h"
#include "bench/load/load.h"
#include "cli/demo/shop_client.h"
#include "json/json.h"
#include "platform/supervisor/status_file.h"

namespace bookstore::bench {
namespace {

constexpr int kPairs = 5;
constexpr int kRefusals = 50;
constexpr base::DurationMs kPatienceMs = 60'000;

// Results of the runs with suggestions healthy and down. The runs alternate because the host's
// speed drifts.
struct Outage {
  std::vector<double> well_p99_ms, dead_p99_ms;
  uint64_t posted = 0, accepted = 0;  // While suggestions was down.
  double calls = 0;  // Attempts actually sent to it, including retries.
  bool invariants_hold = true;

  double calls_a_request() const { return calls / static_cast<double>(posted); }
};

// Results for orders with a mistyped card while fraud detection and suggestions hang.
struct EarlyEnd {
  LatencyHistogram answers;  // From the POST, so it includes the card check.
  double cancelled = 0, cancelled_at_servers = 0;
};

double median(std::vector<double> values) {
  std::ranges::sort(values);
  return values[values.size() / 2];
}

double quantile_ms(const LatencyHistogram& times, double fraction) {
  return static_cast<double>(times.quantile_us(fraction)) / 1'000.0;
}

double growth(const PlatformReading& before, const PlatformReading& after,
              const std::string& service, const std::string& metric) {
  return sum_of(after.services.at(service).metrics, metric) -
         sum_of(before.services.at(service).metrics, metric);
}

double calls_to_suggestions(const BenchReport& report) {
  const auto counted = [&](const char* what) {
    return growth(report.before, report.after, "orchestrator",
                  absl::StrCat("bookstore_rpc_", what, "_total{peer=\"suggestions\"}"));
  };
  return counted("calls") - counted("rejected_by_breaker") + counted("retries");
}

// Suspends a process with SIGSTOP for the lifetime of this object.
class Frozen {
 public:
  explicit Frozen(pid_t pid) : pid_(pid) { kill(pid_, SIGSTOP); }
  ~Frozen() { kill(pid_, SIGCONT); }
  Frozen(const Frozen&) = delete;
  Frozen& operator=(const Frozen&) = delete;

 private:
  const pid_t pid_;
};

class OutageBench {
 public:
  OutageBench(BenchedPlatform& benched, const platform::Endpoints& endpoints)
      : benched_(benched),
        endpoints_(endpoints),
        shop_(endpoints, clock_),
        pool_({.conninfo = endpoints.database, .connections_max = 1}, clock_) {}

  absl::Status add_pair(const BenchOptions& options, Outage& outage) {
    BOOKSTORE_ASSIGN_OR_RETURN(const BenchReport well, benched_.measure(options));
    BOOKSTORE_ASSIGN_OR_RETURN(const BenchReport dead, measure_without_suggestions(options));
    outage.well_p99_ms.push_back(quantile_ms(well.post, 0.99));
    outage.dead_p99_ms.push_back(quantile_ms(dead.post, 0.99));
    outage.posted += dead.posted;
    outage.accepted += dead.accepted;
    outage.calls += calls_to_suggestions(dead);
    outage.invariants_hold &= well.ok() && dead.ok();
    return wait_for_suggestions();
  }

  absl::StatusOr<EarlyEnd> end_early() {
    BOOKSTORE_ASSIGN_OR_RETURN(const PlatformReading before, read());
    EarlyEnd found;
    for (int order = 0; order < kRefusals; ++order) {
      BOOKSTORE_ASSIGN_OR_RETURN(const int64_t took_us, time_refusal_us());
      found.answers.record(took_us);
    }
    // Cancellations that the servers have not counted within a second are not reported.
    wait_until(
        [&] {
          const auto after = read();
          if (!after.ok()) return false;
          constexpr char kAtServer[] = "bookstore_rpc_served_cancelled_total";
          found.cancelled =
              growth(before, *after, "orchestrator", "bookstore_checkout_steps_cancelled_total");
          found.cancelled_at_servers = growth(before, *after, "fraud", kAtServer) +
                                       growth(before, *after, "suggestions", kAtServer);
          return found.cancelled_at_servers >= found.cancelled;
        },
        1'000);
    return found;
  }

 private:
  // Kills suggestions and freezes the replacement that the supervisor starts, before it listens.
  absl::StatusOr<BenchReport> measure_without_suggestions(const BenchOptions& options) {
    BOOKSTORE_ASSIGN_OR_RETURN(const pid_t first, pid_of("suggestions", -1));
    kill(first, SIGKILL);
    BOOKSTORE_ASSIGN_OR_RETURN(const pid_t next, pid_of("suggestions", first));
    const Frozen held(next);
    return benched_.measure(options);
  }

  absl::Status wait_for_suggestions() {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book, shop_.everyday_book());
    const bool back = wait_until(
        [&] {
          const auto answer = post(cli::make_shopper(clock_, random_), book);
          return answer.ok() && answer->status == 202 &&
                 answer->body.find("\"degraded\":[]") != std::string::npos;
        },
        kPatienceMs, /*pause_ms=*/100);
    return back ? absl::OkStatus() : absl::DeadlineExceededError("suggestions did not recover in time");
  }

  absl::StatusOr<int64_t> time_refusal_us() {
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string book, shop_.everyday_book());
    BOOKSTORE_ASSIGN_OR_RETURN(const pid_t fraud, pid_of("fraud", -1));
    BOOKSTORE_ASSIGN_OR_RETURN(const pid_t suggestions, pid_of("suggestions", -1));
    cli::Shopper shopper = cli::make_shopper(clock_, random_);
    shopper.card_number.back() = shopper.card_number.back() == '0' ? '1' : '0';
    const Frozen one(fraud), other(suggestions);
    const int64_t began_us = steady_us();
    BOOKSTORE_ASSIGN_OR_RETURN(const http::Response answer, post(shopper, book));
    if (answer.status != 422)
      return absl::UnknownError("expected 422 for a mistyped card, got " + answer.body);
    return steady_us() - began_us;
  }

  absl::StatusOr<http::Response> post(const cli::Shopper& shopper, const std::string& book) {
    return shop_.checkout(cli::checkout_body(shopper, {book, 1}), base::make_ulid(clock_, random_));
  }

  absl::StatusOr<PlatformReading> read() {
    return read_platform(benched_.state(), endpoints_, pool_, clock_);
  }

  absl::StatusOr<pid_t> pid_of(const std::string& service, pid_t but_not) const {
    pid_t pid = -1;
    const bool runs = wait_until(
        [&] {
          pid = platform::pid_in_status_file(benched_.state().status(), service);
          return pid > 0 && pid != but_not;
        },
        kPatienceMs);
    if (!runs) return absl::DeadlineExceededError(service + " is not running");
    return pid;
  }

  bool wait_until(const std::function<bool()>& done, base::DurationMs patience_ms,
                  base::DurationMs pause_ms = 1) const {
    for (const auto deadline = base::Deadline::after(clock_, patience_ms); !done();) {
      if (deadline.passed(clock_)) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
    }
    return true;
  }

  BenchedPlatform& benched_;
  const platform::Endpoints endpoints_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  cli::Shop shop_;
  postgres::Pool pool_;
};

void tell(const Outage& outage, const EarlyEnd& early, terminal::Console& console) {
  console.line(
      absl::StrFormat("suggestions down: %d of %d accepted, %.2f calls to it per request; p99 %.1f "
                      "ms against a baseline of %.1f ms (medians of %d runs)",
                      outage.accepted, outage.posted, outage.calls_a_request(),
                      median(outage.dead_p99_ms), median(outage.well_p99_ms), kPairs));
  console.line(absl::StrFormat(
      "mistyped card while fraud and suggestions hang: rejected in %.1f ms (median), slowest of "
      "%d in %.1f ms; %.0f calls cancelled, %.0f cancellations counted by the servers",
      quantile_ms(early.answers, 0.5), kRefusals, quantile_ms(early.answers, 1), early.cancelled,
      early.cancelled_at_servers));
  console.line(outage.invariants_hold ? "all invariants hold" : "INVARIANT VIOLATED");
}

json::Object to_json(const Outage& outage, const EarlyEnd& early) {
  const auto array = [](const std::vector<double>& values) {
    return json::Array(values.begin(), values.end());
  };
  return {{"suggestions_down", json::Object{{"posted", outage.posted},
                                            {"accepted", outage.accepted},
                                            {"calls_per_request", outage.calls_a_request()},
                                            {"p99_ms", array(outage.dead_p99_ms)},
                                            {"baseline_p99_ms", array(outage.well_p99_ms)}}},
          {"early_rejection", json::Object{{"p50_ms", quantile_ms(early.answers, 0.5)},
                                     {"max_ms", quantile_ms(early.answers, 1)},
                                     {"cancelled", early.cancelled},
                                     {"cancelled_at_servers", early.cancelled_at_servers}}},
          {"invariants_hold", outage.invariants_hold}};
}

absl::StatusOr<std::pair<Outage, EarlyEnd>> measure(BenchOptions options,
                                                    terminal::Console& console) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto benched, BenchedPlatform::open(options, console));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto endpoints, platform::running_endpoints(benched->state()));
  OutageBench bench(*benched, endpoints);
  BOOKSTORE_RETURN_IF_ERROR(benched->measure(options).status());  // Warms up the caches.
  options.warm_up_s = 0;  // Include the first orders, which are the ones that detect the outage.
  Outage outage;
  for (int pair = 1; pair <= kPairs; ++pair) {
    BOOKSTORE_RETURN_IF_ERROR(bench.add_pair(options, outage));
    console.line(absl::StrFormat("%d of %d: p99 %.1f ms healthy, %.1f ms with suggestions down",
                                 pair, kPairs, outage.well_p99_ms.back(),
                                 outage.dead_p99_ms.back()));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(EarlyEnd early, bench.end_early());
  return std::pair(std::move(outage), std::move(early));
}

}  // namespace

int bench_outage(const BenchOptions& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto found = measure(options, console);
  if (!found.ok()) return terminal::fail(found.status());
  const auto& [outage, early] = *found;
  if (options.as_json) {
    std::puts(json::write(to_json(outage, early)).c_str());
  } else {
    tell(outage, early, console);
  }
  return outage.invariants_hold ? 0 : 2;
}

}  // namespace bookstore::bench
