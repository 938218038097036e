#include "checkout/cleanup/protocol.h"

#include <algorithm>
#include <utility>

#include "causality/event_names.h"

namespace bookstore::checkout {

using causality::VectorClock;

CleanupProtocol::CleanupProtocol(const std::string& host, const VectorClock& outcome_clock,
                                 size_t targets, const VectorClock& final_clock)
    : history_(host, outcome_clock),
      sealed_(targets, Seal::kNoResponse),
      cleared_(targets, Clear::kNoResponse),
      final_(final_clock),
      resumed_(final_clock.size() > 0) {}

bool CleanupProtocol::needs_seal(size_t target) const {
  return !resumed_ &&
         (sealed_[target] == Seal::kNoResponse || sealed_[target] == Seal::kRetryLater);
}

VectorClock CleanupProtocol::send_seal(std::string_view peer) {
  return history_.send(causality::with_peer("send Seal", peer));
}

void CleanupProtocol::on_seal(size_t target, std::string_view peer, Seal result,
                              const VectorClock& clock) {
  sealed_[target] = result;
  history_.receive(causality::with_peer("recv Seal reply", peer), clock);
  final_ = history_.clock();
}

bool CleanupProtocol::is_final() const {
  return resumed_ || std::all_of(sealed_.begin(), sealed_.end(), [](Seal result) {
           return result == Seal::kSealed || result == Seal::kAbsent;
         });
}

bool CleanupProtocol::needs_clear(size_t target) const {
  // A target without state needs no Clear, because the Seal left a tombstone there.
  return is_final() && cleared_[target] != Clear::kAbsent && sealed_[target] != Seal::kAbsent;
}

void CleanupProtocol::on_clear(size_t target, Clear result) {
  cleared_[target] = result;
}

bool CleanupProtocol::is_cleared() const {
  for (size_t target = 0; target < cleared_.size(); ++target) {
    if (needs_clear(target)) return false;
  }
  return is_final();
}

bool CleanupProtocol::has_conflict() const {
  return std::find(cleared_.begin(), cleared_.end(), Clear::kConflict) != cleared_.end();
}

}  // namespace bookstore::checkout
