#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "causality/history.h"

namespace bookstore::checkout {

// The clean-up of one order, at the instances of the checkers that were given it (its targets):
// seal them all, join what they answer, make that durable, clear them all (docs/adr/0023). A value
// without I/O; whoever drives it stores final_clock() before the first Clear.
class CleanUpOrder {
 public:
  enum class Seal : uint8_t {
    kNoAnswer,  // not asked yet, or nobody knows: ask again
    kLater,     // work runs there, or there is no room: ask again
    kSealed,
    kGone,  // nothing is there, and nothing will be
  };
  enum class Clear : uint8_t { kNoAnswer, kLater, kGone, kConflict };

  // `host` is ours in the clocks, `known` the outcome's clock. A non-empty `final_clock` was made
  // durable by an earlier claim, which is continued.
  CleanUpOrder(std::string host, const causality::VectorClock& known, size_t targets,
               const causality::VectorClock& final_clock);

  bool needs_seal(size_t target) const;
  // Ticks; what the Seal carries.
  causality::VectorClock send_seal();
  void on_seal(size_t target, Seal answer, const causality::VectorClock& clock);
  // Every target has sealed or has nothing.
  bool is_final() const;
  // The join of all that happened; nothing of the order ticks after it.
  const causality::VectorClock& final_clock() const { return final_; }

  bool needs_clear(size_t target) const;
  void on_clear(size_t target, Clear answer);
  bool is_cleared() const;
  // Something happened that the final clock does not know: it is void, and all is sealed again.
  bool has_conflict() const;

  // Our own events since the last call.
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
