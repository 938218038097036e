#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "causality/history.h"

namespace bookstore::checkout {

// State machine that frees the in-memory state that the checkers (the verification, fraud and
// suggestions services) keep for one order, without losing its event history (docs/adr/0023). The
// instances that received the order are its targets, numbered from 0. It has two phases:
// 1. Seal: each target stops accepting calls for the order and returns its vector clock. The merge
//    of these clocks is the final clock.
// 2. Clear: each target discards the order if the final clock covers its own.
//
// Does no I/O: the caller (CleanupWorker) must make final_clock() durable before the first Clear.
// Not thread-safe.
class CleanupProtocol {
 public:
  enum class Seal : uint8_t {
    kNoResponse,  // Not sent yet, or the call failed. Retry.
    kRetryLater,  // The target is still working on the order or is at capacity. Retry.
    kSealed,
    kAbsent,  // The target has no state for the order and will not accept any.
  };
  // The result of a Clear. kAbsent is success: the target no longer has the order. For kConflict,
  // see has_conflict().
  enum class Clear : uint8_t { kNoResponse, kRetryLater, kAbsent, kConflict };

  // `host` is this worker's name in vector clocks and `outcome_clock` is the clock stored with the
  // checkout's outcome. A non-empty `final_clock` was stored by an earlier run, and the protocol
  // resumes at the Clear phase.
  CleanupProtocol(const std::string& host, const causality::VectorClock& outcome_clock,
                  size_t targets, const causality::VectorClock& final_clock);

  bool needs_seal(size_t target) const;
  // Records a send event and returns the clock to put in the Seal. `peer` names the target in
  // the timeline.
  causality::VectorClock send_seal(std::string_view peer);
  void on_seal(size_t target, std::string_view peer, Seal result,
               const causality::VectorClock& clock);
  // Returns true once every target is sealed or has no state for the order.
  bool is_final() const;
  // The merge of all clocks. Once is_final(), no checker adds events for the order.
  const causality::VectorClock& final_clock() const { return final_; }

  bool needs_clear(size_t target) const;
  void on_clear(size_t target, Clear result);
  bool is_cleared() const;
  // Returns true if a target has an event that the final clock does not cover. The final clock is
  // then invalid and all targets must be sealed again.
  bool has_conflict() const;

  // Returns this worker's encoded events since the last call.
  std::string take_events() { return history_.take(); }
  const std::string& host() const { return history_.host(); }

 private:
  causality::History history_;
  std::vector<Seal> sealed_;
  std::vector<Clear> cleared_;
  causality::VectorClock final_;
  bool resumed_;
};

}  // namespace bookstore::checkout
