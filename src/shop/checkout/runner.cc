#include "checkout/runner.h"

#include <algorithm>
#include <atomic>
#include <fstream>
#include <mutex>
#include <optional>
#include <utility>

#include "base/check.h"
#include "checkout/checkout.h"
#include "checkout/cleanup/worker.h"
#include "checkout/context.h"
#include "checkout/payment/payment_worker.h"
#include "checkout/quote.h"
#include "checkout/submission/review.h"
#include "checkout/submission/submit.h"
#include "orders/store.h"
#include "resilience/admission.h"
#include "resilience/cpu_limit.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::checkout {

namespace {

// How long the warning lasts after a request is shed.
constexpr base::DurationMs kOverloadWarningMs = 5'000;

struct PendingCheckout {
  std::shared_ptr<Checkout> checkout;
  std::function<void(Response)> done;
};
using Admission = resilience::Admission<PendingCheckout>;

PendingCheckout take_last(std::vector<PendingCheckout>& admitted) {
  PendingCheckout last = std::move(admitted.back());
  admitted.pop_back();
  return last;
}

// Limits queueing to a quarter of the request timeout, which leaves time for the checks.
resilience::AdmissionConfig admission_config(size_t threads, base::DurationMs request_ms) {
  resilience::AdmissionConfig config{.max_queue_ms = request_ms / 4};
  config.limit.max = static_cast<int64_t>(threads);
  config.limit.min = std::min(config.limit.min, config.limit.max);
  return config;
}

// Returns how long this thread has waited on a run queue, or 0 if the kernel does not report it
// (Documentation/scheduler/sched-stats.rst).
base::DurationMs thread_cpu_wait_ms() {
  int64_t running_ns = 0, waiting_ns = 0;
  std::ifstream("/proc/thread-self/schedstat") >> running_ns >> waiting_ns;
  return waiting_ns / 1'000'000;
}

}  // namespace

class Runner::Impl {
 public:
  Impl(Config config, Services services)
      : context_(std::move(config), services),
        admission_(admission_config(services.threads.max_threads(), context_.config.request_ms)) {
    context_.counters.concurrency_limit.set(static_cast<double>(admission_.limit()));
    // The lease must not expire while its request is still running.
    BOOKSTORE_CHECK(context_.config.lease_ms > context_.config.request_ms, "lease ",
                    context_.config.lease_ms, " request ", context_.config.request_ms);
    BOOKSTORE_CHECK(context_.config.lease_ms <= orders::kLeaseMaxMs, context_.config.lease_ms);
  }

  ~Impl() {
    stop_stock_waits();
    cleanup_worker_.reset();
    lease_recovery_.reset();
    threads().stop();
  }

  std::optional<Response> shed(std::string_view traceparent) {
    if (const std::lock_guard lock(mutex_); !admission_.try_shed(now_ms())) return std::nullopt;
    context_.counters.started.increment();
    context_.counters.unavailable.increment();
    context_.counters.shed.increment();
    warn_of_overload();
    return problem_response(make_problem("overloaded", "", telemetry::trace_id(traceparent)));
  }

  void run(CheckoutRequest request, RequestContext request_context,
           std::function<void(Response)> done) {
    context_.counters.started.increment();
    start(arrive(
        {std::make_shared<Checkout>(context_, std::move(request), std::move(request_context)),
         std::move(done)}));
  }

  absl::StatusOr<Response> quote(const PricingCall& call, std::string_view traceparent) {
    return quote_cart(context_, call, telemetry::trace_id(traceparent));
  }

  bool overloaded() const { return cpu_limited_ && now_ms() < warn_until_ms_; }

  std::string overload_warning() const {
    if (now_ms() >= warn_until_ms_) return "";
    return "checkouts arrive faster than they can be processed. Some are rejected as 'overloaded' "
           "and are not charged. No restart is needed. If this persists, check for a slow service "
           "or disk, or add CPUs (docs/deployment.md)";
  }

  void start_workers() {
    BOOKSTORE_CHECK(lease_recovery_ == nullptr, "start_workers() called twice");
    lease_recovery_ =
        std::make_unique<LeaseRecovery>(context_, context_.config.recovery_interval_ms);
    cleanup_worker_ = std::make_unique<CleanupWorker>(context_);
    payments_.start();
  }

  void stop_stock_waits() { context_.stock_queue.stop(); }

  PaymentWorker& payments() { return payments_; }

  void review(ReviewRequest call, const std::function<void(absl::StatusOr<ReviewResult>)>& done) {
    const bool taken = threads().try_submit(
        [this, call = std::move(call), done] { done(decide_review(context_, call)); });
    if (!taken) done(absl::ResourceExhaustedError("all checkout threads are busy; retry later"));
  }

  base::HealthIssue client_address_warning() const { return context_.missing_addresses.issue(); }
  const Counters& counters() const { return context_.counters; }

 private:
  base::WorkerPool& threads() { return context_.services.threads; }

  // Starts each checkout on its own pool thread. Sheds it if no thread is free.
  void start(std::vector<PendingCheckout> admitted) {
    while (!admitted.empty()) {
      PendingCheckout next = take_last(admitted);
      if (threads().try_submit([this, next]() mutable { serve(std::move(next)); })) continue;
      reject_overloaded(next);
      for (PendingCheckout& other : leave(std::nullopt)) admitted.push_back(std::move(other));
    }
  }

  // Runs `pending`, then reuses the thread for the checkouts that are admitted in its place.
  void serve(PendingCheckout pending) {
    for (;;) {
      base::WorkerPool::set_task_timeout(context_.config.request_ms);
      std::vector<PendingCheckout> next = leave(run_in_slot(pending));
      if (next.empty()) return;
      pending = take_last(next);
      start(std::move(next));
    }
  }

  // Returns the latency sample for admission_. A checkout that waits for stock has none: it gives
  // up its slot and its thread, and later arrives like a new one.
  std::optional<base::DurationMs> run_in_slot(const PendingCheckout& pending) {
    const base::SteadyMs began_ms = now_ms();
    const base::DurationMs cpu_wait_before_ms = thread_cpu_wait_ms();
    base::DurationMs provider_wait_ms = 0;
    std::optional<Response> response = pending.checkout->run(
        [&](const auto& call) { provider_wait_ms += run_without_slot(call); });
    if (!response) {
      pending.checkout->wait_for_stock([this, pending] { start(arrive(pending)); });
      return std::nullopt;
    }
    finish(pending, *std::move(response));
    record_cpu_wait({now_ms() - began_ms,
                     std::max<base::DurationMs>(0, thread_cpu_wait_ms() - cpu_wait_before_ms)});
    // A slow payment provider is no sign of overload here.
    return now_ms() - began_ms - provider_wait_ms;
  }

  // Lets another checkout use this one's slot during `call`. Returns the duration of the call.
  base::DurationMs run_without_slot(const std::function<void()>& call) {
    start(update_admission([&] { return admission_.suspend(now_ms()); }));
    const base::SteadyMs began_ms = now_ms();
    call();
    const std::lock_guard lock(mutex_);
    admission_.resume();
    return now_ms() - began_ms;
  }

  // The payment step has other threads, so a slow provider occupies no slot of admission_.
  void finish(const PendingCheckout& pending, Response response) {
    const std::optional<orders::AwaitingOrder> order = pending.checkout->awaiting_order();
    if (!order) return pending.done(std::move(response));
    const auto respond = [pending](const orders::PaymentDecision& progress) {
      pending.done(pending.checkout->respond_after_payment(progress));
    };
    payments_.run_first_step(*order, {pending.checkout->deadline(), respond});
  }

  // Returns the number of orders that checkouts have left to the payment worker and the executor.
  int64_t backlog() const {
    const size_t woken = payments_.woken_in_progress();
    // Once the worker is nearly full, any number of further orders may be due in the database.
    if (woken >= PaymentWorker::kWokenThreads * 3 / 4) return resilience::CpuLimit::kWorkMax;
    return static_cast<int64_t>(woken + payments_.requests_in_progress() +
                                context_.services.executor.findings().orders_waiting);
  }

  void record_cpu_wait(resilience::CpuLimit::Sample sample) {
    const std::lock_guard lock(mutex_);
    cpu_limit_.record(sample, admission_.running() + backlog(), now_ms());
  }

  // arrive() and leave() return the checkouts that are admitted as a result.
  std::vector<PendingCheckout> arrive(PendingCheckout pending) {
    return update_admission([&] { return admission_.arrive(std::move(pending), now_ms()); });
  }
  std::vector<PendingCheckout> leave(std::optional<base::DurationMs> took_ms) {
    return update_admission([&] { return admission_.leave(took_ms, now_ms()); });
  }

  std::vector<PendingCheckout> update_admission(
      const std::function<Admission::Decision()>& change) {
    std::unique_lock lock(mutex_);
    admission_.set_ceiling(cpu_limit_.slots(backlog(), now_ms()));
    Admission::Decision turn = change();
    cpu_limited_ = admission_.at_ceiling();
    context_.counters.concurrency_limit.set(static_cast<double>(admission_.limit()));
    lock.unlock();
    for (const PendingCheckout& rejected : turn.rejected) reject_overloaded(rejected);
    return std::move(turn.run);
  }

  void reject_overloaded(const PendingCheckout& pending) {
    warn_of_overload();
    pending.done(pending.checkout->overloaded());
  }

  void warn_of_overload() {
    warn_until_ms_ = now_ms() + kOverloadWarningMs;
    telemetry::Throttle("checkouts_shed", "", 1'000)
        .log(telemetry::Level::kWarning,
             {{"max",
               std::to_string(static_cast<int64_t>(context_.counters.concurrency_limit.value()))}});
  }

  base::SteadyMs now_ms() const { return context_.services.clock.steady_ms(); }

  Context context_;
  PaymentWorker payments_{context_};
  std::atomic<base::SteadyMs> warn_until_ms_{0};
  std::atomic<bool> cpu_limited_{false};
  std::mutex mutex_;  // Guards cpu_limit_ and admission_.
  resilience::CpuLimit cpu_limit_{context_.config.request_ms};
  Admission admission_;
  std::unique_ptr<LeaseRecovery> lease_recovery_;
  std::unique_ptr<CleanupWorker> cleanup_worker_;
};

Runner::Runner(Config config, Services services)
    : impl_(std::make_unique<Impl>(std::move(config), services)) {}
Runner::~Runner() = default;

std::optional<Response> Runner::shed(std::string_view traceparent) {
  return impl_->shed(traceparent);
}

void Runner::run(CheckoutRequest request, RequestContext request_context,
                 std::function<void(Response)> done) {
  impl_->run(std::move(request), std::move(request_context), std::move(done));
}

absl::StatusOr<Response> Runner::quote(const CartRequest& cart,
                                       const RequestContext& request_context, postgres::Pool& pool,
                                       base::Deadline deadline) {
  return impl_->quote({cart, request_context.client_ip, pool, deadline},
                      request_context.traceparent);
}

void Runner::review(ReviewRequest call,
                    const std::function<void(absl::StatusOr<ReviewResult>)>& done) {
  impl_->review(std::move(call), done);
}

absl::Status Runner::mark_payment_due(const ids::OrderId& order_id, base::Deadline deadline) {
  return impl_->payments().mark_due(order_id, deadline);
}

void Runner::check_payment(PaymentCheck request,
                           const std::function<void(absl::StatusOr<PaymentCheckResult>)>& done) {
  impl_->payments().check(std::move(request), done);
}

absl::StatusOr<bool> Runner::cancel_payment(const ids::OrderId& order_id, base::Deadline deadline) {
  return impl_->payments().cancel(order_id, deadline);
}

void Runner::start_workers() {
  impl_->start_workers();
}

void Runner::stop_stock_waits() {
  impl_->stop_stock_waits();
}

bool Runner::overloaded() const {
  return impl_->overloaded();
}

std::string Runner::overload_warning() const {
  return impl_->overload_warning();
}

base::HealthIssue Runner::client_address_warning() const {
  return impl_->client_address_warning();
}

const Counters& Runner::counters() const {
  return impl_->counters();
}

}  // namespace bookstore::checkout
