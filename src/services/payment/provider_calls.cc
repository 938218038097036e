#include "payment/provider_calls.h"

#include <chrono>
#include <utility>

#include "absl/status/status.h"

namespace bookstore::payment {

// Guarded by ProviderCalls::mutex_.
class ProviderCalls::Ticket {
 public:
  bool ended = false;
  bool waiter_timed_out = false;  // True if a waiter timed out before the call ended.
  std::vector<StepResult> step_results;
  std::vector<Waiter*> waiters;
};

// Lives on the stack of a thread in wait(). Notified once, when the last of its tickets has ended.
struct ProviderCalls::Waiter {
  size_t remaining = 0;
  std::condition_variable all_ended;
};

ProviderCalls::ProviderCalls(const base::Clock& clock, size_t threads, size_t queue_capacity,
                             base::DurationMs call_timeout_ms, LateCallback late)
    : clock_(clock),
      call_timeout_ms_(call_timeout_ms),
      on_late_(std::move(late)),
      first_attempt_pool_("provider", threads, queue_capacity),
      retry_pool_("provider-retry", retry_thread_count(threads), queue_capacity) {}

ProviderCalls::~ProviderCalls() {
  stopping_ = true;
  first_attempt_pool_.stop();
  retry_pool_.stop();
}

std::shared_ptr<ProviderCalls::Ticket> ProviderCalls::start(const std::string& key, bool is_retry,
                                                            Job job) {
  const std::lock_guard lock(mutex_);
  if (const auto found = in_flight_.find(key); found != in_flight_.end()) return found->second;
  auto ticket = std::make_shared<Ticket>();
  const bool admitted =
      (is_retry ? retry_pool_ : first_attempt_pool_)
          .try_submit([this, key, ticket, job = std::move(job)] { run(key, ticket, job); });
  if (!admitted) {
    ++counters_.not_admitted;
    return nullptr;
  }
  ++counters_.started;
  in_flight_.emplace(key, ticket);
  return ticket;
}

void ProviderCalls::run(const std::string& key, const std::shared_ptr<Ticket>& ticket,
                        const Job& job) {
  base::WorkerPool::set_task_timeout(call_timeout_ms_);
  const auto result = stopping_ ? absl::CancelledError("payment is stopping")
                                : job(base::Deadline::after(clock_, call_timeout_ms_));
  bool late = false;
  {
    const std::lock_guard lock(mutex_);
    ticket->ended = true;
    if (result.ok()) ticket->step_results = *result;
    if (!result.ok()) ++counters_.unknown;
    late = result.ok() && ticket->waiter_timed_out;
    if (late) ++counters_.late;
    in_flight_.erase(key);
    for (Waiter* waiter : std::exchange(ticket->waiters, {})) {
      if (--waiter->remaining == 0) waiter->all_ended.notify_one();
    }
  }
  if (late) on_late_(*result);
}

std::vector<std::vector<StepResult>> ProviderCalls::wait(
    std::span<const std::shared_ptr<Ticket>> tickets, base::Deadline deadline) {
  std::unique_lock lock(mutex_);
  Waiter self;
  for (const auto& ticket : tickets) {
    if (ticket == nullptr || ticket->ended) continue;
    ticket->waiters.push_back(&self);
    ++self.remaining;
  }
  self.all_ended.wait_for(lock, std::chrono::milliseconds(deadline.remaining_ms(clock_)),
                          [&] { return self.remaining == 0; });
  std::vector<std::vector<StepResult>> step_results;
  for (const auto& ticket : tickets) {
    step_results.emplace_back();
    if (ticket == nullptr) continue;
    if (ticket->ended) {
      step_results.back() = ticket->step_results;
    } else {
      ticket->waiter_timed_out = true;
      std::erase(ticket->waiters, &self);
    }
  }
  return step_results;
}

}  // namespace bookstore::payment
