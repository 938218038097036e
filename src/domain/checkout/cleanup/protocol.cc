#include "checkout/cleanup/protocol.h"

#include <algorithm>
#include <utility>

namespace bookstore::checkout {

using causality::VectorClock;

CleanUpOrder::CleanUpOrder(std::string host, const VectorClock& known, size_t targets,
                           const VectorClock& final_clock)
    : history_(host, known),
      sealed_(targets, Seal::kNoAnswer),
      cleared_(targets, Clear::kNoAnswer),
      final_(final_clock),
      resumed_(final_clock.size() > 0) {}

bool CleanUpOrder::needs_seal(size_t target) const {
  return !resumed_ && (sealed_[target] == Seal::kNoAnswer || sealed_[target] == Seal::kLater);
}

VectorClock CleanUpOrder::send_seal() {
  return history_.send("send Seal");
}

void CleanUpOrder::on_seal(size_t target, Seal answer, const VectorClock& clock) {
  sealed_[target] = answer;
  history_.receive("recv Seal reply", clock);
  final_ = history_.clock();
}

bool CleanUpOrder::is_final() const {
  return resumed_ || std::all_of(sealed_.begin(), sealed_.end(), [](Seal answer) {
           return answer == Seal::kSealed || answer == Seal::kGone;
         });
}

bool CleanUpOrder::needs_clear(size_t target) const {
  // A target without state needs no Clear, because the Seal left a tombstone there.
  return is_final() && cleared_[target] != Clear::kGone && sealed_[target] != Seal::kGone;
}

void CleanUpOrder::on_clear(size_t target, Clear answer) {
  cleared_[target] = answer;
}

bool CleanUpOrder::is_cleared() const {
  for (size_t target = 0; target < cleared_.size(); ++target) {
    if (needs_clear(target)) return false;
  }
  return is_final();
}

bool CleanUpOrder::has_conflict() const {
  return std::find(cleared_.begin(), cleared_.end(), Clear::kConflict) != cleared_.end();
}

}  // namespace bookstore::checkout
