#include "tests/sim/dispatch_checker.h"

#include "absl/strings/str_cat.h"

namespace bookstore::sim {
namespace {

constexpr uint64_t kFairEvery = 10;
// Tolerance for orders that are canceled after being chosen, which shifts their turn to the next.
constexpr uint64_t kCancelTolerance = 3;

}  // namespace

void DispatchChecker::enqueue(const ids::OrderId& id, order_executor::ShippingClass shipping_class,
                              uint64_t index, base::WallMs time_ms) {
  const auto offset_ms = queue_.class_offset_ms[static_cast<size_t>(shipping_class)];
  waiting_[id] = {time_ms + offset_ms, index};
}

std::string DispatchChecker::begin(const std::vector<ids::OrderId>& ids, uint64_t index) {
  std::vector<SortKey> sort_keys;
  for (const ids::OrderId& id : ids) {
    if (const auto found = waiting_.find(id); found != waiting_.end()) {
      sort_keys.push_back(found->second);
      waiting_.erase(found);
    }
  }
  begun_ += ids.size();
  const std::pair<const ids::OrderId, SortKey>* next = nullptr;
  const std::pair<const ids::OrderId, SortKey>* oldest = nullptr;
  for (const auto& waiting : waiting_) {
    if (waiting.second.index > chosen_at_) continue;
    if (next == nullptr || waiting.second < next->second) next = &waiting;
    if (oldest == nullptr || waiting.second.index < oldest->second.index) oldest = &waiting;
  }
  chosen_at_ = index;
  if (next == nullptr) return "";
  for (const SortKey& sort_key : sort_keys) {
    if (sort_key < next->second) continue;
    if (sort_key.index > oldest->second.index ||
        ++begun_for_age_ > begun_ / kFairEvery + kCancelTolerance) {
      return absl::StrCat(next->first.value, " was skipped in the dispatch order");
    }
  }
  begun_before_oldest_ = oldest->first == oldest_ ? begun_before_oldest_ + ids.size() : 0;
  oldest_ = oldest->first;
  // Allow one extra batch: a batch is truncated at the executing capacity and then chosen again.
  if (begun_before_oldest_ > kFairEvery + order_executor::kBatchMax)
    return absl::StrCat(oldest_.value, " is starved");
  return "";
}

}  // namespace bookstore::sim
