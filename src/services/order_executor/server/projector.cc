#include "order_executor/server/projector.h"

#include <algorithm>
#include <chrono>

#include "base/backoff.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "telemetry/log.h"

namespace bookstore::order_executor {
namespace {

using std::chrono::milliseconds;

constexpr base::DurationMs kNoTimeoutMs = INT64_MAX / 2;

// Returns true for the transitions that every order makes on its way to a terminal state. The
// states that a new leader repeats and the results of an operator's command are not among them.
bool is_intermediate(const Transition& transition) {
  return (transition.from == State::kSubmitting && transition.to == State::kAccepted) ||
         (transition.from == State::kAccepted && transition.to == State::kExecuting);
}

}  // namespace

Projector::Projector(Config config, Write write, const base::Clock& clock,
                     telemetry::Registry& metrics)
    : config_(config), write_(std::move(write)), clock_(clock), counters_{metrics} {}

Projector::~Projector() {
  stop();
}

absl::Status Projector::start(OnDurable on_durable) {
  on_durable_ = std::move(on_durable);
  if (thread_.try_submit([this] { run(); })) return absl::OkStatus();
  return absl::ResourceExhaustedError("cannot start a thread; raise the limit on processes");
}

void Projector::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
  }
  thread_.stop();
}

void Projector::add(const std::vector<Transition>& transitions) {
  const std::lock_guard lock(mutex_);
  const base::SteadyMs now_ms = clock_.steady_ms();
  for (const Transition& transition : transitions) {
    put_locked(
        {transition.id, transition.to, transition.reason, transition.index, transition.clock},
        now_ms + (is_intermediate(transition) ? config_.intermediate_delay_ms : 0));
  }
}

void Projector::clear() {
  const std::lock_guard lock(mutex_);
  waiting_.clear();
  by_due_.clear();
}

size_t Projector::waiting() const {
  const std::lock_guard lock(mutex_);
  return waiting_.size();
}

void Projector::run() {
  while (const auto batch = next_batch()) write(*batch);
}

// Returns nullopt when stopping. The next leader projects the remaining transitions again.
std::optional<std::vector<orders::Transition>> Projector::next_batch() {
  base::WorkerPool::set_task_timeout(kNoTimeoutMs);
  std::unique_lock lock(mutex_);
  if (failures_in_a_row_ > 0) {
    const base::DurationMs pause_ms =
        base::Backoff{config_.retry_min_ms, config_.retry_max_ms}.delay_ms(failures_in_a_row_);
    changed_.wait_for(lock, milliseconds(pause_ms), [this] { return stopping_; });
  }
  while (!stopping_) {
    if (by_due_.empty()) {
      changed_.wait(lock);
      continue;
    }
    const base::DurationMs wait_ms = by_due_.begin()->first - clock_.steady_ms();
    if (wait_ms <= 0) break;
    changed_.wait_for(lock, milliseconds(wait_ms));
  }
  if (stopping_) return std::nullopt;
  // Transitions that are almost due share the transaction.
  const base::SteadyMs until_ms = clock_.steady_ms() + config_.intermediate_delay_ms / 5;
  std::vector<orders::Transition> batch;
  while (!by_due_.empty() && by_due_.begin()->first <= until_ms &&
         batch.size() < config_.batch_max) {
    batch.push_back(std::move(waiting_.extract(by_due_.begin()->second).mapped().transition));
    by_due_.erase(by_due_.begin());
  }
  return batch;
}

void Projector::write(const std::vector<orders::Transition>& batch) {
  BOOKSTORE_CRASH_BEFORE(kProjection);
  base::WorkerPool::set_task_timeout(config_.timeout_ms);
  const auto report = write_(batch, base::Deadline::after(clock_, config_.timeout_ms));
  // A damaged row delays only its own transition, which is repeated until the row is repaired.
  if (absl::IsDataLoss(report.status()) && batch.size() > 1) {
    for (const orders::Transition& transition : batch) write({transition});
    return;
  }
  if (absl::IsDataLoss(report.status())) {
    const std::lock_guard lock(mutex_);
    return put_locked(batch.front(), clock_.steady_ms() + config_.retry_max_ms);
  }
  if (!report.ok()) {
    telemetry::log(
        telemetry::Level::kWarning, "projection_failed",
        {{"orders", std::to_string(batch.size())}, {"reason", base::describe(report.status())}});
    return requeue(batch);
  }
  BOOKSTORE_CRASH_AFTER(kProjection);
  if (report->illegal + report->missing > 0) {
    telemetry::log(telemetry::Level::kError, "projection_rejected",
                   {{"illegal", std::to_string(report->illegal)},
                    {"unknown", std::to_string(report->missing)}});
  }
  std::vector<RetiredOrder> durable;
  std::map<orders::State, uint64_t> finished;
  for (const orders::SettledRow& row : report->settled) {
    durable.push_back({row.order_id, row.accept_before_ms});
    const auto transition = std::ranges::find(batch, row.order_id, &orders::Transition::order_id);
    if (transition != batch.end()) ++finished[transition->state];
  }
  {
    const std::lock_guard lock(mutex_);
    failures_in_a_row_ = 0;
    counters_.applied.increment(report->applied);
    counters_.known.increment(report->duplicate);
    counters_.older.increment(report->older);
    counters_.illegal.increment(report->illegal);
    counters_.unknown.increment(report->missing);
    counters_.completed.increment(finished[orders::State::kCompleted]);
    counters_.failed.increment(finished[orders::State::kFailed]);
    counters_.canceled.increment(finished[orders::State::kCanceled]);
  }
  if (!durable.empty()) on_durable_(std::move(durable));
}

void Projector::requeue(const std::vector<orders::Transition>& batch) {
  const std::lock_guard lock(mutex_);
  ++failures_in_a_row_;
  counters_.failures.increment();
  for (const orders::Transition& transition : batch) put_locked(transition, clock_.steady_ms());
}

// Keeps the order's newest transition and its earliest due time.
void Projector::put_locked(orders::Transition transition, base::SteadyMs due_ms) {
  const ids::OrderId id = transition.order_id;
  Pending& pending = waiting_.try_emplace(id, Pending{transition, INT64_MAX}).first->second;
  if (pending.transition.index < transition.index) pending.transition = std::move(transition);
  if (pending.due_ms <= due_ms) return;
  if (by_due_.empty() || due_ms < by_due_.begin()->first) changed_.notify_all();
  by_due_.erase({pending.due_ms, id});
  by_due_.emplace(due_ms, id);
  pending.due_ms = due_ms;
}

}  // namespace bookstore::order_executor
