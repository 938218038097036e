#pragma once

#include <cstdint>

#include "base/clock.h"
#include "causality/history.h"

namespace bookstore::checkers {

// Epoch identifies one run of an order's checks at a checker (the verification, fraud or
// suggestions service). Epochs are ordered by attempt, then by restart.
struct Epoch {
  uint32_t attempt = 0;  // Increases each time an orchestrator starts the order's checks anew.
  uint32_t restart = 0;  // Repetitions within the attempt, after the checker lost the order.
  friend auto operator<=>(const Epoch&, const Epoch&) = default;
};

// Returns the highest epoch of `attempt`, which covers all its restarts and all earlier attempts.
constexpr Epoch last_epoch_of(uint32_t attempt) {
  return {attempt, UINT32_MAX};
}

// State of an order at a checker.
// - kUnknown: there is no record of the order.
// - kActive: an Init created the state, and calls are accepted.
// - kSealed: calls are rejected and the vector clock is final.
// - kTombstone: the state is deleted; only the highest epoch remains, to reject delayed calls.
enum class Phase : uint8_t { kUnknown, kActive, kSealed, kTombstone };

// OrderLifecycle decides when a checker may create and delete its state for one order, so that a
// delayed call can neither recreate deleted state nor add an unrecorded event. The Init call
// delivers the order and creates the state. Once the order's outcome is durable, the orchestrator
// cleans up in two calls: Seal stops new calls and collects the checker's events, and Clear deletes
// the state (docs/adr/0023). OrderRegistry keeps one lifecycle per order, next to the History of
// the same epoch. The model checker in tests/models explores this class.
//
// Copyable. Not thread-safe.
struct OrderLifecycle {
  enum class InitResult : uint8_t {
    kCreated,
    kTooOld,      // Issued before the process started, or more than age_max_ms ago.
    kStaleEpoch,  // The epoch is not above `highest`.
  };
  enum class BeginResult : uint8_t {
    kBegun,
    kUnknown,  // No Init created this epoch.
    kSealed,   // A Seal has completed or is waiting for running calls.
    kCleared,  // The epoch was cleared or replaced by a later one.
  };
  enum class SealResult : uint8_t {
    kSealed,   // The order's clock at this checker is final.
    kBusy,     // New calls are rejected; retry when the running calls have ended.
    kCleared,  // Already a tombstone, or superseded by a later attempt.
    kUnknown,  // There was no state. A tombstone now rejects delayed calls.
  };
  enum class ClearResult : uint8_t {
    kCleared,   // Now or already a tombstone, or superseded by a later attempt.
    kUnknown,   // There was no state. A tombstone now rejects delayed calls.
    kConflict,  // The state is unchanged; see clear().
  };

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
  // Ends a call. Does nothing if the state of `epoch_in` has been discarded.
  void end(Epoch epoch_in);

  // Seals every epoch up to and including `attempt`. The first successful call records "recv Seal"
  // and its reply in `history`; repeated calls leave it unchanged. `history` may be null unless
  // has_state().
  SealResult seal(uint32_t attempt, const causality::VectorClock& incoming,
                  causality::History* history);
  // Replaces the state of every epoch up to and including `attempt` with a tombstone, without
  // recording an event. `final` is the order's vector clock after the clean-up has collected all
  // events. Returns kConflict if calls are running or the history has an event that `final` lacks.
  ClearResult clear(uint32_t attempt, const causality::VectorClock& final,
                    const causality::History* history);

  bool has_state() const { return phase == Phase::kActive || phase == Phase::kSealed; }

  Phase phase = Phase::kUnknown;
  bool sealing = false;  // Active only: a Seal is waiting for running calls.
  Epoch epoch;           // Epoch of the current state.
  Epoch highest;         // Highest epoch seen, sealed or cleared; an Init must exceed it.
  uint32_t running = 0;  // Calls of `epoch` in flight.

 private:
  void make_tombstone(uint32_t attempt);
};

}  // namespace bookstore::checkers
