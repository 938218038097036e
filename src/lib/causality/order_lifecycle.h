#pragma once

#include <cstdint>

#include "base/clock.h"
#include "causality/history.h"

namespace bookstore::causality {

// One execution of an order at a checker; a later attempt or restart is a later epoch.
struct Epoch {
  uint32_t attempt = 0;
  uint32_t restart = 0;
  friend auto operator<=>(const Epoch&, const Epoch&) = default;
};

// Every epoch of the attempts up to this one.
constexpr Epoch all_of(uint32_t attempt) {
  return {attempt, UINT32_MAX};
}

enum class Phase : uint8_t { kUnknown, kActive, kSealed, kTombstone };

// What a checker knows of one order, without its history: active → sealed → tombstone. These are
// the rules of clean-up (docs/adr/0023); the ledger keeps many of them, the model in tests/models
// explores them. A value; whoever holds it keeps the order's history of the same epoch beside it.
struct OrderLife {
  enum class Init : uint8_t { kMade, kTooOld, kStaleEpoch };
  enum class Work : uint8_t { kBegun, kUnknown, kSealed, kCleared };
  enum class Seal : uint8_t {
    kSealed,   // nothing of this order ticks here any more
    kBusy,     // no new work is taken; ask again when what runs has ended
    kCleared,  // a tombstone
    kUnknown,  // and now a tombstone: whatever is under way is refused
  };
  enum class Clear : uint8_t { kCleared, kUnknown, kConflict };

  struct InitTimes {
    base::WallMs issued_at_ms = 0;
    base::WallMs now_ms = 0;
    base::WallMs started_at_ms = 0;  // of this process: it forgot what was before
    base::DurationMs age_max_ms = 0;
  };

  // Only this makes state. kMade: the state is this epoch's, with an empty history, and the Init
  // itself runs; what was known of lower epochs is as good as a tombstone.
  Init init(Epoch epoch_in, const InitTimes& times);
  // A call of the epoch begins; kBegun must be ended.
  Work begin(Epoch epoch_in);
  void end(Epoch epoch_in);

  // Covers every epoch of the attempts up to `attempt`. Ticks once in the order's life: "recv Seal"
  // and its reply; a repeat finds the same clock and events in `history`.
  Seal seal(uint32_t attempt, const VectorClock& incoming, History* history);
  // Compares, never ticks. kConflict: something happened that `final` does not know.
  Clear clear(uint32_t attempt, const VectorClock& final, const History* history);

  bool has_state() const { return phase == Phase::kActive || phase == Phase::kSealed; }

  Phase phase = Phase::kUnknown;
  bool sealing = false;  // a Seal has come and waits for what runs; active only
  Epoch epoch;           // of the state
  Epoch highest;         // seen, sealed or buried: an Init has to be above it
  uint32_t running = 0;  // calls of `epoch` that have not been answered

 private:
  void bury(uint32_t attempt);
};

}  // namespace bookstore::causality
