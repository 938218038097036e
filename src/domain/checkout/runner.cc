#include "checkout/runner.h"

#include <algorithm>
#include <mutex>
#include <optional>
#include <utility>

#include "base/check.h"
#include "checkout/checkout.h"
#include "checkout/cleanup/worker.h"
#include "checkout/context.h"
#include "checkout/submission/lease_recovery.h"
#include "checkout/submission/review.h"
#include "orders/lease.h"
#include "resilience/admission.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::checkout {

namespace {

// How long the warning lasts after a request is shed.
constexpr base::DurationMs kComplainsMs = 5'000;

struct Shopper {
  std::shared_ptr<Checkout> checkout;
  std::function<void(Answer)> done;
};
using Admission = resilience::Admission<Shopper>;

Shopper take_last(std::vector<Shopper>& shoppers) {
  Shopper last = std::move(shoppers.back());
  shoppers.pop_back();
  return last;
}

// Limits queueing to half the request timeout, which leaves time for the checks.
resilience::AdmissionConfig admission_of(size_t threads, base::DurationMs request_ms) {
  resilience::AdmissionConfig config{.patience_ms = request_ms / 2};
  config.limit.max = static_cast<int64_t>(threads);
  config.limit.min = std::min(config.limit.min, config.limit.max);
  return config;
}

}  // namespace

class Runner::Impl {
 public:
  Impl(Config config, Services services)
      : shared_(std::move(config), services),
        admission_(admission_of(services.threads.threads_max(), shared_.config.request_ms)) {
    shared_.counters.at_once_max = static_cast<uint64_t>(admission_.limit());
    // The lease must not expire while its request is still running.
    BOOKSTORE_CHECK(shared_.config.lease_ms > shared_.config.request_ms, "lease ",
                    shared_.config.lease_ms, " request ", shared_.config.request_ms);
    BOOKSTORE_CHECK(shared_.config.lease_ms <= orders::kLeaseMaxMs, shared_.config.lease_ms);
  }

  ~Impl() {
    clean_up_.reset();
    takeover_.reset();
    threads().stop();
  }

  std::optional<Answer> shed(std::string_view traceparent) {
    if (const std::lock_guard lock(mutex_); !admission_.sheds(now_ms())) return std::nullopt;
    ++shared_.counters.started;
    ++shared_.counters.unavailable;
    count_shed();
    return problem_answer(make_problem("overloaded", "", telemetry::trace_id(traceparent)));
  }

  void run(CheckoutRequest request, RequestContext context, std::function<void(Answer)> done) {
    ++shared_.counters.started;
    start(arrive({std::make_shared<Checkout>(shared_, std::move(request), std::move(context)),
                  std::move(done)}));
  }

  std::string complaint() const {
    if (now_ms() >= complains_until_ms_) return "";
    return "checkouts arrive faster than they can be processed. Some are rejected as 'overloaded' "
           "and are not charged. No restart is needed. If this persists, check for a slow service "
           "or disk, or add CPUs (docs/several-machines.md)";
  }

  void start_workers() {
    BOOKSTORE_CHECK(takeover_ == nullptr, "start_workers() called twice");
    takeover_ = std::make_unique<Takeover>(shared_);
    clean_up_ = std::make_unique<CleanUp>(shared_);
  }

  void review(ReviewCall call, std::function<void(absl::StatusOr<ReviewVerdict>)> done) {
    const bool taken = threads().try_submit(
        [this, call = std::move(call), done] { done(decide_review(shared_, call)); });
    if (!taken) done(absl::ResourceExhaustedError("all checkout threads are busy; retry later"));
  }

  const Counters& counters() const { return shared_.counters; }
  DeclineReports::Counters decline_reports() const { return shared_.decline_reports.counters(); }

  void report_decline(std::string order_id) { shared_.decline_reports.report(std::move(order_id)); }

 private:
  base::WorkerPool& threads() { return shared_.services.threads; }

  // Starts each checkout on its own pool thread. Sheds it if no thread is free.
  void start(std::vector<Shopper> shoppers) {
    while (!shoppers.empty()) {
      Shopper next = take_last(shoppers);
      if (threads().try_submit([this, next]() mutable { serve(std::move(next)); })) continue;
      turn_away(next);
      for (Shopper& other : leave(std::nullopt)) shoppers.push_back(std::move(other));
    }
  }

  // Runs `pending`, then reuses the thread for the checkouts that are admitted in its place.
  void serve(Shopper shopper) {
    for (;;) {
      const base::SteadyMs began_ms = now_ms();
      shopper.done(shopper.checkout->run());
      std::vector<Shopper> next = leave(now_ms() - began_ms);
      if (next.empty()) return;
      shopper = take_last(next);
      start(std::move(next));
    }
  }

  // arrive() and leave() return the checkouts that are admitted as a result.
  std::vector<Shopper> arrive(Shopper shopper) {
    return take_turn([&] { return admission_.arrive(std::move(shopper), now_ms()); });
  }
  std::vector<Shopper> leave(std::optional<base::DurationMs> took_ms) {
    return take_turn([&] { return admission_.leave(took_ms, now_ms()); });
  }

  std::vector<Shopper> take_turn(const std::function<Admission::Turn()>& change) {
    std::unique_lock lock(mutex_);
    Admission::Turn turn = change();
    shared_.counters.at_once_max = static_cast<uint64_t>(admission_.limit());
    lock.unlock();
    for (const Shopper& refused : turn.refused) turn_away(refused);
    return std::move(turn.run);
  }

  void turn_away(const Shopper& shopper) {
    count_shed();
    shopper.done(shopper.checkout->overloaded());
  }

  void count_shed() {
    ++shared_.counters.shed;
    complains_until_ms_ = now_ms() + kComplainsMs;
    telemetry::Throttle("checkouts_shed", "", 1'000)
        .log(telemetry::Level::kWarning, {{"max", std::to_string(shared_.counters.at_once_max)}});
  }

  base::SteadyMs now_ms() const { return shared_.services.clock.steady_ms(); }

  Shared shared_;
  std::atomic<base::SteadyMs> complains_until_ms_{0};
  std::mutex mutex_;  // Guards admission_.
  Admission admission_;
  std::unique_ptr<Takeover> takeover_;
  std::unique_ptr<CleanUp> clean_up_;
};

Runner::Runner(Config config, Services services)
    : impl_(std::make_unique<Impl>(std::move(config), services)) {}
Runner::~Runner() = default;

std::optional<Answer> Runner::shed(std::string_view traceparent) {
  return impl_->shed(traceparent);
}

void Runner::run(CheckoutRequest request, RequestContext context,
                 std::function<void(Answer)> done) {
  impl_->run(std::move(request), std::move(context), std::move(done));
}

void Runner::review(ReviewCall call, std::function<void(absl::StatusOr<ReviewVerdict>)> done) {
  impl_->review(std::move(call), std::move(done));
}

void Runner::report_decline(std::string order_id) {
  impl_->report_decline(std::move(order_id));
}

void Runner::start_workers() {
  impl_->start_workers();
}

std::string Runner::complaint() const {
  return impl_->complaint();
}

const Runner::Counters& Runner::counters() const {
  return impl_->counters();
}

DeclineReports::Counters Runner::decline_reports() const {
  return impl_->decline_reports();
}

}  // namespace bookstore::checkout
