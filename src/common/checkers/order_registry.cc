#include "checkers/order_registry.h"

#include <utility>

#include "absl/strings/str_cat.h"

namespace bookstore::checkers {
namespace {

// A restart within an attempt starts with a new counter, so it needs its own host name in the
// clock.
std::string host_of(const std::string& host, Epoch epoch) {
  return epoch.restart == 0 ? host : absl::StrCat(host, "#", epoch.restart);
}

absl::Status capacity_error(size_t orders) {
  return absl::ResourceExhaustedError(
      absl::StrCat("registry_full: ", orders, " orders and tombstones stored; retry later"));
}

}  // namespace

OrderRegistry::Call& OrderRegistry::Call::operator=(Call&& other) noexcept {
  if (this == &other) return *this;
  end();
  registry_ = std::exchange(other.registry_, nullptr);
  order_id_ = std::move(other.order_id_);
  epoch_ = other.epoch_;
  recorder_ = std::move(other.recorder_);
  return *this;
}

void OrderRegistry::Call::end() {
  if (OrderRegistry* const registry = std::exchange(registry_, nullptr))
    registry->end(order_id_, epoch_);
}

OrderRegistry::OrderRegistry(Config config, const base::Clock& clock)
    : config_(std::move(config)), clock_(clock), started_at_ms_(clock.steady_ms()) {}

void OrderRegistry::on_dropped(std::function<void(const std::string&, Epoch)> callback) {
  on_dropped_ = std::move(callback);
}

void OrderRegistry::notify_dropped(const DroppedList& dropped) const {
  if (!on_dropped_) return;
  for (const Dropped& order : dropped) on_dropped_(order.order_id, order.epoch);
}

OrderLifecycle OrderRegistry::lifecycle_locked(const std::string& order_id) const {
  if (const auto found = states_.find(order_id); found != states_.end())
    return found->second.lifecycle;
  OrderLifecycle lifecycle;
  if (const auto covers = tombstones_.find(order_id)) {
    lifecycle.phase = Phase::kTombstone;
    lifecycle.highest = *covers;
  }
  return lifecycle;
}

bool OrderRegistry::full_locked() const {
  return states_.size() + tombstones_.size() >= config_.tombstones_max;
}

void OrderRegistry::make_tombstone_locked(const std::string& order_id,
                                          const OrderLifecycle& lifecycle, DroppedList& dropped) {
  if (const auto found = states_.find(order_id); found != states_.end()) {
    dropped.push_back({order_id, found->second.lifecycle.epoch});
    by_age_.erase(found->second.position);
    states_.erase(found);
  }
  tombstones_.put(order_id, lifecycle.highest, clock_.steady_ms() + config_.tombstone_ms);
}

void OrderRegistry::expire_locked(DroppedList& dropped) {
  const base::SteadyMs now_ms = clock_.steady_ms();
  tombstones_.drop_expired(now_ms);
  while (!by_age_.empty()) {
    State& oldest = states_.at(by_age_.front());
    if (oldest.since_ms + config_.idle_max_ms > now_ms) return;
    const std::string order_id = by_age_.front();
    OrderLifecycle tombstone = oldest.lifecycle;
    tombstone.phase = Phase::kTombstone;
    make_tombstone_locked(order_id, tombstone, dropped);
    ++counters_.idle;
  }
}

absl::StatusOr<OrderRegistry::Call> OrderRegistry::init(const std::string& order_id, Epoch epoch,
                                                        base::WallMs issued_at_ms) {
  DroppedList dropped;
  absl::Status error;
  std::shared_ptr<causality::Recorder> recorder;
  {
    const std::lock_guard lock(mutex_);
    expire_locked(dropped);
    const auto found = states_.find(order_id);
    OrderLifecycle lifecycle = lifecycle_locked(order_id);
    const Phase before = lifecycle.phase;
    // Derive the process start time from the current wall clock, which may have been adjusted
    // since.
    const base::WallMs now_ms = clock_.wall_ms();
    // Subtract 1 ms because three readings truncated to milliseconds can add up to 1 ms too late.
    // No request arrives within the first millisecond of a process.
    const base::WallMs started_ms = now_ms - (clock_.steady_ms() - started_at_ms_) - 1;
    const auto outcome =
        lifecycle.init(epoch, {issued_at_ms, now_ms, started_ms, config_.init_age_max_ms});
    if (outcome == OrderLifecycle::InitResult::kTooOld) {
      ++counters_.rejected_stale;
      error = absl::FailedPreconditionError(
          absl::StrCat("stale_init: Init of ", order_id, " was issued too long ago"));
    } else if (outcome == OrderLifecycle::InitResult::kStaleEpoch) {
      ++(before == Phase::kActive ? counters_.rejected_stale : counters_.rejected_late);
      error = absl::FailedPreconditionError(absl::StrCat(
          "stale_epoch: ", order_id, " already has attempt ", lifecycle.highest.attempt));
    } else if (found == states_.end() && (states_.size() >= config_.orders_max ||
                                          (before == Phase::kUnknown && full_locked()))) {
      ++counters_.full;
      error = capacity_error(states_.size() + tombstones_.size());
    } else {
      recorder = std::make_shared<causality::Recorder>(host_of(config_.host, epoch));
      if (found != states_.end()) {
        dropped.push_back({order_id, found->second.lifecycle.epoch});
        by_age_.erase(found->second.position);
      }
      tombstones_.remove(order_id);
      by_age_.push_back(order_id);
      states_[order_id] = {lifecycle, recorder, clock_.steady_ms(), std::prev(by_age_.end())};
    }
  }
  notify_dropped(dropped);
  if (!error.ok()) return error;
  return Call(this, order_id, epoch, std::move(recorder));
}

absl::StatusOr<OrderRegistry::Call> OrderRegistry::begin(const std::string& order_id, Epoch epoch) {
  const std::lock_guard lock(mutex_);
  const auto found = states_.find(order_id);
  OrderLifecycle stateless;
  if (found == states_.end()) stateless = lifecycle_locked(order_id);
  OrderLifecycle& lifecycle = found == states_.end() ? stateless : found->second.lifecycle;
  switch (lifecycle.begin(epoch)) {
    case OrderLifecycle::BeginResult::kBegun:
      return Call(this, order_id, epoch, found->second.recorder);
    case OrderLifecycle::BeginResult::kUnknown:
      return absl::FailedPreconditionError(
          absl::StrCat("unknown_order: ", order_id, " was not initialised here"));
    case OrderLifecycle::BeginResult::kSealed:
    case OrderLifecycle::BeginResult::kCleared:
      break;
  }
  ++counters_.rejected_late;
  return absl::FailedPreconditionError(
      absl::StrCat("sealed_order: ", order_id, " accepts no more calls for this attempt"));
}

void OrderRegistry::end(const std::string& order_id, Epoch epoch) {
  const std::lock_guard lock(mutex_);
  const auto found = states_.find(order_id);
  if (found != states_.end()) found->second.lifecycle.end(epoch);
}

absl::StatusOr<OrderRegistry::Sealed> OrderRegistry::seal(const std::string& order_id,
                                                          uint32_t attempt,
                                                          const causality::VectorClock& incoming) {
  DroppedList dropped;
  Sealed sealed;
  absl::Status error;
  {
    const std::lock_guard lock(mutex_);
    expire_locked(dropped);
    const auto found = states_.find(order_id);
    OrderLifecycle lifecycle = lifecycle_locked(order_id);
    if (lifecycle.phase == Phase::kUnknown && full_locked()) {
      ++counters_.full;
      error = capacity_error(states_.size() + tombstones_.size());
    } else if (found != states_.end()) {
      State& state = found->second;
      const Phase before = state.lifecycle.phase;
      // The sealed attempt never reached this checker. As its Init would have done, discard the
      // earlier attempt's events, whose counters collide with those of the sealed attempt.
      if (before != Phase::kSealed && state.lifecycle.epoch.attempt < attempt)
        state.recorder = std::make_shared<causality::Recorder>(state.recorder->host());
      state.recorder->locked([&](causality::History& history) {
        sealed.outcome = state.lifecycle.seal(attempt, incoming, &history);
        if (sealed.outcome != OrderLifecycle::SealResult::kSealed) return;
        sealed.clock = history.clock();
        sealed.events = history.encode();
      });
      sealed.host = state.recorder->host();
      if (sealed.outcome == OrderLifecycle::SealResult::kBusy) ++counters_.busy;
      if (sealed.outcome == OrderLifecycle::SealResult::kSealed && before != Phase::kSealed) {
        ++counters_.sealed;
        dropped.push_back({order_id, state.lifecycle.epoch});
      }
    } else {
      sealed.outcome = lifecycle.seal(attempt, incoming, nullptr);
      if (sealed.outcome == OrderLifecycle::SealResult::kUnknown) ++counters_.unknown;
      make_tombstone_locked(order_id, lifecycle, dropped);
    }
  }
  notify_dropped(dropped);
  if (!error.ok()) return error;
  return sealed;
}

absl::StatusOr<OrderRegistry::Cleared> OrderRegistry::clear(const std::string& order_id,
                                                            uint32_t attempt,
                                                            const causality::VectorClock& final) {
  DroppedList dropped;
  Cleared cleared;
  absl::Status error;
  {
    const std::lock_guard lock(mutex_);
    expire_locked(dropped);
    const auto found = states_.find(order_id);
    OrderLifecycle lifecycle = lifecycle_locked(order_id);
    if (lifecycle.phase == Phase::kUnknown && full_locked()) {
      ++counters_.full;
      error = capacity_error(states_.size() + tombstones_.size());
    } else if (found == states_.end()) {
      cleared.outcome = lifecycle.clear(attempt, final, nullptr);
    } else {
      found->second.recorder->locked([&](causality::History& history) {
        cleared.outcome = lifecycle.clear(attempt, final, &history);
        cleared.clock = history.clock();
      });
    }
    if (cleared.outcome == OrderLifecycle::ClearResult::kConflict) ++counters_.conflicts;
    if (error.ok() && cleared.outcome == OrderLifecycle::ClearResult::kUnknown) ++counters_.unknown;
    if (error.ok() && lifecycle.phase == Phase::kTombstone) {
      if (found != states_.end()) ++counters_.cleared;
      make_tombstone_locked(order_id, lifecycle, dropped);
    }
  }
  notify_dropped(dropped);
  if (!error.ok()) return error;
  return cleared;
}

size_t OrderRegistry::size() const {
  const std::lock_guard lock(mutex_);
  return states_.size();
}

size_t OrderRegistry::tombstones() const {
  const std::lock_guard lock(mutex_);
  return tombstones_.size();
}

OrderRegistry::Counters OrderRegistry::counters() const {
  const std::lock_guard lock(mutex_);
  return counters_;
}

}  // namespace bookstore::checkers
