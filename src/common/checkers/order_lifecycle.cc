#include "checkers/order_lifecycle.h"

#include <algorithm>

#include "base/check.h"

namespace bookstore::checkers {

OrderLifecycle::InitResult OrderLifecycle::init(Epoch epoch_in, const InitTimes& times) {
  if (times.issued_at_ms < times.started_at_ms ||
      times.issued_at_ms < times.now_ms - times.age_max_ms) {
    return InitResult::kTooOld;
  }
  if (phase != Phase::kUnknown && epoch_in <= highest) return InitResult::kStaleEpoch;
  *this = OrderLifecycle();
  phase = Phase::kActive;
  epoch = highest = epoch_in;
  running = 1;
  return InitResult::kCreated;
}

OrderLifecycle::BeginResult OrderLifecycle::begin(Epoch epoch_in) {
  if (phase == Phase::kTombstone)
    return epoch_in <= highest ? BeginResult::kCleared : BeginResult::kUnknown;
  if (phase == Phase::kUnknown) return BeginResult::kUnknown;
  if (epoch_in < epoch) return BeginResult::kCleared;
  if (phase == Phase::kSealed || sealing) return BeginResult::kSealed;
  if (epoch_in != epoch) return BeginResult::kUnknown;
  ++running;
  return BeginResult::kBegun;
}

void OrderLifecycle::end(Epoch epoch_in) {
  // Ignore calls of an earlier epoch, whose state has been discarded.
  if (!has_state() || epoch_in != epoch) return;
  BOOKSTORE_CHECK(running > 0, "end() called without a matching begin()");
  --running;
}

OrderLifecycle::SealResult OrderLifecycle::seal(uint32_t attempt,
                                                const causality::VectorClock& incoming,
                                                causality::History* history) {
  if (phase == Phase::kUnknown) {
    make_tombstone(attempt);
    return SealResult::kUnknown;
  }
  if (phase == Phase::kTombstone) {
    make_tombstone(attempt);
    return SealResult::kCleared;
  }
  // A later attempt is active, so the epochs that this Seal covers are already discarded.
  if (epoch.attempt > attempt) return SealResult::kCleared;
  if (phase == Phase::kSealed) return SealResult::kSealed;
  sealing = true;
  highest = std::max(highest, last_epoch_of(attempt));
  if (running > 0) return SealResult::kBusy;
  history->receive("recv Seal", incoming);
  history->send("send Seal reply");
  sealing = false;
  phase = Phase::kSealed;
  return SealResult::kSealed;
}

OrderLifecycle::ClearResult OrderLifecycle::clear(uint32_t attempt,
                                                  const causality::VectorClock& final,
                                                  const causality::History* history) {
  if (phase == Phase::kUnknown) {
    make_tombstone(attempt);
    return ClearResult::kUnknown;
  }
  if (has_state() && epoch.attempt > attempt) return ClearResult::kCleared;
  if (has_state() && (running > 0 || !history->clock().covered_by(final)))
    return ClearResult::kConflict;
  make_tombstone(attempt);
  return ClearResult::kCleared;
}

void OrderLifecycle::make_tombstone(uint32_t attempt) {
  const Epoch until = std::max({highest, epoch, last_epoch_of(attempt)});
  *this = OrderLifecycle();
  phase = Phase::kTombstone;
  highest = until;
}

}  // namespace bookstore::checkers
