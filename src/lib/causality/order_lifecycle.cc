#include "causality/order_lifecycle.h"

#include <algorithm>

#include "base/check.h"

namespace bookstore::causality {

OrderLife::Init OrderLife::init(Epoch epoch_in, const InitTimes& times) {
  if (times.issued_at_ms < times.started_at_ms ||
      times.issued_at_ms < times.now_ms - times.age_max_ms) {
    return Init::kTooOld;
  }
  if (phase != Phase::kUnknown && epoch_in <= highest) return Init::kStaleEpoch;
  *this = OrderLife();
  phase = Phase::kActive;
  epoch = highest = epoch_in;
  running = 1;
  return Init::kMade;
}

OrderLife::Work OrderLife::begin(Epoch epoch_in) {
  if (phase == Phase::kTombstone) return epoch_in <= highest ? Work::kCleared : Work::kUnknown;
  if (phase == Phase::kUnknown) return Work::kUnknown;
  if (epoch_in < epoch) return Work::kCleared;
  if (phase == Phase::kSealed || sealing) return Work::kSealed;
  if (epoch_in != epoch) return Work::kUnknown;
  ++running;
  return Work::kBegun;
}

void OrderLife::end(Epoch epoch_in) {
  // Ignore calls of an earlier epoch, whose state has been discarded.
  if (!has_state() || epoch_in != epoch) return;
  BOOKSTORE_CHECK(running > 0, "end() called without a matching begin()");
  --running;
}

OrderLife::Seal OrderLife::seal(uint32_t attempt, const VectorClock& incoming, History* history) {
  if (phase == Phase::kUnknown) {
    bury(attempt);
    return Seal::kUnknown;
  }
  if (phase == Phase::kTombstone) {
    bury(attempt);
    return Seal::kCleared;
  }
  // A later attempt is active, so the epochs that this Seal covers are already discarded.
  if (epoch.attempt > attempt) return Seal::kCleared;
  if (phase == Phase::kSealed) return Seal::kSealed;
  sealing = true;
  highest = std::max(highest, all_of(attempt));
  if (running > 0) return Seal::kBusy;
  history->receive("recv Seal", incoming);
  history->send("send Seal reply");
  sealing = false;
  phase = Phase::kSealed;
  return Seal::kSealed;
}

OrderLife::Clear OrderLife::clear(uint32_t attempt, const VectorClock& final,
                                  const History* history) {
  if (phase == Phase::kUnknown) {
    bury(attempt);
    return Clear::kUnknown;
  }
  if (has_state() && epoch.attempt > attempt) return Clear::kCleared;
  if (has_state() && (running > 0 || !history->clock().covered_by(final))) return Clear::kConflict;
  bury(attempt);
  return Clear::kCleared;
}

void OrderLife::bury(uint32_t attempt) {
  const Epoch until = std::max({highest, epoch, all_of(attempt)});
  *this = OrderLife();
  phase = Phase::kTombstone;
  highest = until;
}

}  // namespace bookstore::causality
