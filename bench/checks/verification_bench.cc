#include "bench/checks/verification_bench.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/deadline.h"
#include "base/random.h"
#include "base/status.h"
#include "bench/checks/service_under_test.h"
#include "contracts/methods.h"
#include "json/json.h"
#include "rpc/client.h"
#include "terminal/console.h"
#include "validation/address.h"
#include "validation/card.h"

namespace bookstore::bench {
namespace {

namespace verification = contracts::verification;
using Clock = std::chrono::steady_clock;

constexpr base::DurationMs kCallTimeoutMs = 5'000;
constexpr int kBatch = 200;      // Checks between two clock reads.
constexpr int kBatches = 5'000;  // One million checks in total.

// Returns the nanoseconds per call of `work`, as the median over all batches.
template <class Work>
double median_ns(Work work) {
  std::vector<double> batches;
  for (int batch = 0; batch < kBatches; ++batch) {
    const auto start = Clock::now();
    for (int i = 0; i < kBatch; ++i) work(i);
    const std::chrono::duration<double, std::nano> elapsed = Clock::now() - start;
    batches.push_back(elapsed.count() / kBatch);
  }
  std::nth_element(batches.begin(), batches.begin() + kBatches / 2, batches.end());
  return batches[kBatches / 2];
}

double card_check_ns(base::WallMs now_ms) {
  constexpr std::string_view kNumbers[] = {
      "4242424242424242", "5555555555554444", "378282246310005",  "6011111111111117",
      "30569309025904",   "3566002020360505", "6304000000000000", "6243030000000001"};
  size_t errors = 0;
  const double ns = median_ns([&](int i) {
    const std::string_view number = kNumbers[i % 8];
    errors += validation::check_card({.number = number,
                                      .expiry_month = 12,
                                      .expiry_year = 2030,
                                      .cvc_length = number.size() == 15 ? 4u : 3u,
                                      .holder_name = "Ada Lovelace"},
                                     now_ms)
                  .errors.size();
  });
  BOOKSTORE_CHECK(errors == 0, "a benchmark card failed validation");
  return ns;
}

double billing_check_ns() {
  size_t errors = 0;
  const double ns = median_ns([&](int) {
    errors += validation::check_address({.line1 = "1 Main Street",
                                         .line2 = "",
                                         .city = "San Francisco",
                                         .region = "California",
                                         .postal_code = "94105",
                                         .country = "US"})
                  .size();
    errors += validation::check_customer("Ada Lovelace", "ada@example.com").size();
  });
  BOOKSTORE_CHECK(errors == 0, "the benchmark address failed validation");
  return ns;
}

// Closed-loop load. Each order calls Init and CheckCard in sequence.
class Load {
 public:
  // `name` is the prefix of the order ids.
  Load(rpc::Client& client, const base::Clock& clock, std::string name)
      : client_(client), clock_(clock), name_(std::move(name)) {}

  // Keeps `in_flight` orders in flight for `duration`, then waits for them to finish.
  void run(int64_t in_flight, std::chrono::milliseconds duration) {
    until_ = Clock::now() + duration;
    running_ = in_flight;
    for (int64_t i = 0; i < in_flight; ++i) next_order();
    std::unique_lock lock(mutex_);
    all_finished_.wait(lock, [this] { return running_ == 0; });
  }
  uint64_t calls() const { return calls_; }
  uint64_t failures() const { return failures_; }

 private:
  struct Order {
    contracts::common::OrderKey key;
    rpc::OrderScope scope;
  };
  using OrderPtr = std::shared_ptr<Order>;

  void next_order() {
    if (Clock::now() >= until_) {
      const std::lock_guard lock(mutex_);
      if (--running_ == 0) all_finished_.notify_all();
      return;
    }
    auto order = std::make_shared<Order>();
    order->key.set_order_id(name_ + std::to_string(++orders_));
    order->key.set_attempt(1);
    order->scope = {
        order->key.order_id(), {1, 0}, std::make_shared<causality::Recorder>("orchestrator-1")};
    verification::InitRequest request;
    *request.mutable_order() = order->key;
    request.set_issued_at_ms(clock_.wall_ms());
    request.set_customer_name("Ada Lovelace");
    request.set_customer_email("ada@example.com");
    auto& address = *request.mutable_billing_address();
    address.set_line1("1 Main Street");
    address.set_city("San Francisco");
    address.set_region("CA");
    address.set_postal_code("94105");
    address.set_country("US");
    call(verification::kInit, request, order, [this, order] { check_card(order); });
  }

  void check_card(const OrderPtr& order) {
    verification::CheckCardRequest request;
    *request.mutable_order() = order->key;
    request.set_number("4242424242424242");
    request.set_expiry_month(12);
    request.set_expiry_year(2030);
    request.set_cvc_length(3);
    call(verification::kCheckCard, request, order, [this] { next_order(); });
  }

  template <class M, class Then>
  void call(const M& method, const typename M::Request& request, const OrderPtr& order,
            const Then& then) {
    client_.call(method, request,
                 {.deadline = base::Deadline::after(clock_, kCallTimeoutMs), .order = order->scope},
                 [this, then](const absl::StatusOr<typename M::Reply>& reply) {
                   ++calls_;
                   if (!reply.ok()) ++failures_;
                   then();
                 });
  }

  rpc::Client& client_;
  const base::Clock& clock_;
  const std::string name_;
  Clock::time_point until_;
  std::atomic<uint64_t> orders_{0}, calls_{0}, failures_{0};
  std::mutex mutex_;  // Guards `running_`.
  std::condition_variable all_finished_;
  int64_t running_ = 0;
};

struct Report {
  double card_ns = 0, billing_ns = 0;
  double calls_per_s = 0, core_share = 0, calls_per_core_s = 0;
  uint64_t failures = 0;
};

absl::StatusOr<Report> measure(const BenchVerificationOptions& options) {
  const base::SystemClock clock;
  base::SystemRandom random;
  Report report;
  const bool two_cores = usable_cores() > 1;
  if (two_cores) BOOKSTORE_RETURN_IF_ERROR(pin_to_core(kLoadCore));
  report.card_ns = card_check_ns(clock.wall_ms());
  report.billing_ns = billing_check_ns();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto service,
                             ServiceUnderTest::start({.binary = "transaction_verification",
                                                      .arguments = {"--orders-max", "4000000"},
                                                      .environment = {},
                                                      .core = kServiceCore},
                                                     clock, random));
  rpc::Client client({"verification", {service->address()}}, clock, random);
  Load(client, clock, "warm_").run(options.in_flight, std::chrono::milliseconds(500));  // Warm-up.
  Load load(client, clock, "ord_");
  const int64_t cpu_before_us = service->cpu_us();
  const auto start = Clock::now();
  load.run(options.in_flight, std::chrono::seconds(options.seconds));
  const double seconds = std::chrono::duration<double>(Clock::now() - start).count();
  const double cpu_s = static_cast<double>(service->cpu_us() - cpu_before_us) / 1'000'000;
  const auto calls = static_cast<double>(load.calls());
  report.calls_per_s = calls / seconds;
  report.core_share = cpu_s / seconds;
  report.calls_per_core_s = cpu_s > 0 ? calls / cpu_s : 0;
  report.failures = load.failures();
  return report;
}

}  // namespace

int bench_verification(const BenchVerificationOptions& options) {
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto report = measure(options);
  if (!report.ok()) return terminal::fail(report.status());
  if (options.as_json) {
    std::puts(json::write(json::Object{{"card_check_ns", report->card_ns},
                                       {"billing_check_ns", report->billing_ns},
                                       {"calls_per_s", report->calls_per_s},
                                       {"service_core_share", report->core_share},
                                       {"calls_per_core_s", report->calls_per_core_s},
                                       {"failures", report->failures}})
                  .c_str());
  } else {
    console.table({"metric", "value"},
                  {{{"card check, median"}, {absl::StrFormat("%.0f ns", report->card_ns)}},
                   {{"billing check, median"}, {absl::StrFormat("%.0f ns", report->billing_ns)}},
                   {{"calls per second"}, {absl::StrFormat("%.0f", report->calls_per_s)}},
                   {{"core utilisation"}, {absl::StrFormat("%.0f %%", report->core_share * 100)}},
                   {{"calls per CPU second"}, {absl::StrFormat("%.0f", report->calls_per_core_s)}},
                   {{"failed calls"}, {std::to_string(report->failures)}}});
  }
  return report->failures == 0 ? 0 : 2;
}

}  // namespace bookstore::bench
