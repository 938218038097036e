#pragma once

#include <cstdint>

#include "base/clock.h"
#include "causality/history.h"

namespace bookstore::causality {

// Epoch identifies one execution of an order at a checker. Epochs are ordered by attempt, then by
// restart.
struct Epoch {
  uint32_t attempt = 0;
  uint32_t restart = 0;
  friend auto operator<=>(const Epoch&, const Epoch&) = default;
};

// Returns the highest epoch of `attempt`, which covers all its restarts and all earlier attempts.
constexpr Epoch last_epoch_of(uint32_t attempt) {
  return {attempt, UINT32_MAX};
}

enum class Phase : uint8_t { kUnknown, kActive, kSealed, kTombstone };

// OrderLifecycle is the state machine of one order at a checker: active → sealed → tombstone. It
// implements the clean-up protocol (docs/adr/0023). OrderRegistry keeps one per order, and the
// model checker in tests/models explores it. The owner keeps the History of the same epoch next to
// it.
//
// Copyable. Not thread-safe.
struct OrderLifecycle {
  enum class InitResult : uint8_t { kCreated, kTooOld, kStaleEpoch };
  enum class BeginResult : uint8_t { kBegun, kUnknown, kSealed, kCleared };
  enum class SealResult : uint8_t {
    kSealed,   // The order's clock at this checker is final.
    kBusy,     // New calls are rejected; retry when the running calls have ended.
    kCleared,  // Already a tombstone, or superseded by a later attempt.
    kUnknown,  // There was no state. A tombstone now rejects delayed calls.
  };
  enum class ClearResult : uint8_t { kCleared, kUnknown, kConflict };

  struct InitTimes {
    base::WallMs issued_at_ms = 0;
    base::WallMs now_ms = 0;
    base::WallMs started_at_ms = 0;  // Process start; earlier tombstones are lost.
    base::DurationMs age_max_ms = 0;
  };

  // Handles Init, the only call that creates state. On kCreated the order is active in `epoch_in`,
  // lower epochs count as cleared, and the Init counts as a running call. The caller must start a
  // new History and later call end().
  InitResult init(Epoch epoch_in, const InitTimes& times);
  // Begins a call in `epoch_in`. If the result is kBegun, the caller must call end().
  BeginResult begin(Epoch epoch_in);
  void end(Epoch epoch_in);

  // Seals every epoch up to and including `attempt`. The first successful call records "recv Seal"
  // and its reply in `history`; repeated calls leave it unchanged. `history` may be null unless
  // has_state().
  SealResult seal(uint32_t attempt, const VectorClock& incoming, History* history);
  // Replaces the state with a tombstone, without ticking. Returns kConflict if calls are running or
  // `final` does not cover the history's clock.
  ClearResult clear(uint32_t attempt, const VectorClock& final, const History* history);

  bool has_state() const { return phase == Phase::kActive || phase == Phase::kSealed; }

  Phase phase = Phase::kUnknown;
  bool sealing = false;  // Active only: a Seal is waiting for running calls.
  Epoch epoch;           // Epoch of the current state.
  Epoch highest;         // Highest epoch seen, sealed or cleared; an Init must exceed it.
  uint32_t running = 0;  // Calls of `epoch` in flight.

 private:
  void make_tombstone(uint32_t attempt);
};

}  // namespace bookstore::causality
