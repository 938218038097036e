#include "causality/order_registry.h"

#include <utility>

#include "absl/strings/str_cat.h"

namespace bookstore::causality {
namespace {

// A restart within an attempt starts with a new counter, so it needs its own host name in the
// clock.
std::string host_of(const std::string& host, Epoch epoch) {
  return epoch.restart == 0 ? host : absl::StrCat(host, "#", epoch.restart);
}

absl::Status full(size_t orders) {
  return absl::ResourceExhaustedError(absl::StrCat("registry_full: ", orders, " orders and tombstones stored; retry later"));
}

}  // namespace

Ledger::Work& Ledger::Work::operator=(Work&& other) noexcept {
  if (this == &other) return *this;
  end();
  ledger_ = std::exchange(other.ledger_, nullptr);
  order_id_ = std::move(other.order_id_);
  epoch_ = other.epoch_;
  recorder_ = std::move(other.recorder_);
  return *this;
}

void Ledger::Work::end() {
  if (Ledger* const ledger = std::exchange(ledger_, nullptr)) ledger->end(order_id_, epoch_);
}

Ledger::Ledger(Config config, const base::Clock& clock)
    : config_(std::move(config)), clock_(clock), started_at_ms_(clock.steady_ms()) {}

void Ledger::on_dropped(std::function<void(const std::string&, Epoch)> told) {
  told_ = std::move(told);
}

void Ledger::tell(const DroppedList& dropped) const {
  if (!told_) return;
  for (const Dropped& order : dropped) told_(order.order_id, order.epoch);
}

OrderLife Ledger::life_locked(const std::string& order_id) const {
  if (const auto found = states_.find(order_id); found != states_.end()) return found->second.life;
  OrderLife life;
  if (const auto covers = tombstones_.find(order_id)) {
    life.phase = Phase::kTombstone;
    life.highest = *covers;
  }
  return life;
}

bool Ledger::full_locked() const {
  return states_.size() + tombstones_.size() >= config_.tombstones_max;
}

void Ledger::bury_locked(const std::string& order_id, const OrderLife& life, DroppedList& dropped) {
  if (const auto found = states_.find(order_id); found != states_.end()) {
    dropped.push_back({order_id, found->second.life.epoch});
    by_age_.erase(found->second.place);
    states_.erase(found);
  }
  tombstones_.put(order_id, life.highest, clock_.steady_ms() + config_.tombstone_ms);
}

void Ledger::expire_locked(DroppedList& dropped) {
  const base::SteadyMs now_ms = clock_.steady_ms();
  tombstones_.drop_expired(now_ms);
  while (!by_age_.empty()) {
    State& oldest = states_.at(by_age_.front());
    if (oldest.since_ms + config_.idle_max_ms > now_ms) return;
    const std::string order_id = by_age_.front();
    OrderLife buried = oldest.life;
    buried.phase = Phase::kTombstone;
    bury_locked(order_id, buried, dropped);
    ++counters_.idle;
  }
}

absl::StatusOr<Ledger::Work> Ledger::init(const std::string& order_id, Epoch epoch,
                                          base::WallMs issued_at_ms) {
  DroppedList dropped;
  absl::Status refused;
  std::shared_ptr<Recorder> recorder;
  {
    const std::lock_guard lock(mutex_);
    expire_locked(dropped);
    const auto found = states_.find(order_id);
    OrderLife life = life_locked(order_id);
    const Phase before = life.phase;
    // Derive the process start time from the current wall clock, which may have been adjusted
    // since.
    const base::WallMs now_ms = clock_.wall_ms();
    // Subtract 1 ms because three readings truncated to milliseconds can add up to 1 ms too late.
    // No request arrives within the first millisecond of a process.
    const base::WallMs started_ms = now_ms - (clock_.steady_ms() - started_at_ms_) - 1;
    const auto verdict =
        life.init(epoch, {issued_at_ms, now_ms, started_ms, config_.init_age_max_ms});
    if (verdict == OrderLife::Init::kTooOld) {
      ++counters_.refused_stale;
      refused = absl::FailedPreconditionError(
          absl::StrCat("stale_init: Init of ", order_id, " was issued too long ago"));
    } else if (verdict == OrderLife::Init::kStaleEpoch) {
      ++(before == Phase::kActive ? counters_.refused_stale : counters_.refused_late);
      refused = absl::FailedPreconditionError(
          absl::StrCat("stale_epoch: ", order_id, " already has attempt ", life.highest.attempt));
    } else if (found == states_.end() && (states_.size() >= config_.orders_max ||
                                          (before == Phase::kUnknown && full_locked()))) {
      ++counters_.full;
      refused = full(states_.size() + tombstones_.size());
    } else {
      recorder = std::make_shared<Recorder>(host_of(config_.host, epoch));
      if (found != states_.end()) {
        dropped.push_back({order_id, found->second.life.epoch});
        by_age_.erase(found->second.place);
      }
      tombstones_.remove(order_id);
      by_age_.push_back(order_id);
      states_[order_id] = {life, recorder, clock_.steady_ms(), std::prev(by_age_.end())};
    }
  }
  tell(dropped);
  if (!refused.ok()) return refused;
  return Work(this, order_id, epoch, std::move(recorder));
}

absl::StatusOr<Ledger::Work> Ledger::begin(const std::string& order_id, Epoch epoch) {
  const std::lock_guard lock(mutex_);
  const auto found = states_.find(order_id);
  OrderLife none;
  if (found == states_.end()) none = life_locked(order_id);
  OrderLife& life = found == states_.end() ? none : found->second.life;
  switch (life.begin(epoch)) {
    case OrderLife::Work::kBegun:
      return Work(this, order_id, epoch, found->second.recorder);
    case OrderLife::Work::kUnknown:
      return absl::FailedPreconditionError(
          absl::StrCat("unknown_order: ", order_id, " was not initialised here"));
    case OrderLife::Work::kSealed:
    case OrderLife::Work::kCleared:
      break;
  }
  ++counters_.refused_late;
  return absl::FailedPreconditionError(
      absl::StrCat("sealed_order: ", order_id, " accepts no more calls for this attempt"));
}

void Ledger::end(const std::string& order_id, Epoch epoch) {
  const std::lock_guard lock(mutex_);
  const auto found = states_.find(order_id);
  if (found != states_.end()) found->second.life.end(epoch);
}

absl::StatusOr<Ledger::Sealed> Ledger::seal(const std::string& order_id, uint32_t attempt,
                                            const VectorClock& incoming) {
  DroppedList dropped;
  Sealed sealed;
  absl::Status refused;
  {
    const std::lock_guard lock(mutex_);
    expire_locked(dropped);
    const auto found = states_.find(order_id);
    OrderLife life = life_locked(order_id);
    if (life.phase == Phase::kUnknown && full_locked()) {
      ++counters_.full;
      refused = full(states_.size() + tombstones_.size());
    } else if (found != states_.end()) {
      State& state = found->second;
      const Phase before = state.life.phase;
      state.recorder->locked([&](History& history) {
        sealed.verdict = state.life.seal(attempt, incoming, &history);
        if (sealed.verdict != OrderLife::Seal::kSealed) return;
        sealed.clock = history.clock();
        sealed.events = history.encode();
      });
      sealed.host = state.recorder->host();
      if (sealed.verdict == OrderLife::Seal::kBusy) ++counters_.busy;
      if (sealed.verdict == OrderLife::Seal::kSealed && before != Phase::kSealed) {
        ++counters_.sealed;
        dropped.push_back({order_id, state.life.epoch});
      }
    } else {
      sealed.verdict = life.seal(attempt, incoming, nullptr);
      if (sealed.verdict == OrderLife::Seal::kUnknown) ++counters_.unknown;
      bury_locked(order_id, life, dropped);
    }
  }
  tell(dropped);
  if (!refused.ok()) return refused;
  return sealed;
}

absl::StatusOr<Ledger::Cleared> Ledger::clear(const std::string& order_id, uint32_t attempt,
                                              const VectorClock& final) {
  DroppedList dropped;
  Cleared cleared;
  absl::Status refused;
  {
    const std::lock_guard lock(mutex_);
    expire_locked(dropped);
    const auto found = states_.find(order_id);
    OrderLife life = life_locked(order_id);
    if (life.phase == Phase::kUnknown && full_locked()) {
      ++counters_.full;
      refused = full(states_.size() + tombstones_.size());
    } else if (found == states_.end()) {
      cleared.verdict = life.clear(attempt, final, nullptr);
    } else {
      found->second.recorder->locked([&](History& history) {
        cleared.verdict = life.clear(attempt, final, &history);
        cleared.clock = history.clock();
      });
    }
    if (cleared.verdict == OrderLife::Clear::kConflict) ++counters_.conflicts;
    if (refused.ok() && cleared.verdict == OrderLife::Clear::kUnknown) ++counters_.unknown;
    if (refused.ok() && life.phase == Phase::kTombstone) {
      if (found != states_.end()) ++counters_.cleared;
      bury_locked(order_id, life, dropped);
    }
  }
  tell(dropped);
  if (!refused.ok()) return refused;
  return cleared;
}

size_t Ledger::size() const {
  const std::lock_guard lock(mutex_);
  return states_.size();
}

size_t Ledger::tombstones() const {
  const std::lock_guard lock(mutex_);
  return tombstones_.size();
}

Ledger::Counters Ledger::counters() const {
  const std::lock_guard lock(mutex_);
  return counters_;
}

}  // namespace bookstore::causality
