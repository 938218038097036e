#include "participant/result.h"

#include <limits>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/ids.h"

namespace bookstore::participant {
namespace {

constexpr std::array<std::string_view, 3> kAskNames = {"Prepare", "Commit", "Abort"};
constexpr std::array<std::string_view, kAnswers.size()> kAnswerNames = {
    "prepared", "refused", "committed", "aborted", "stale_fence", "contradiction", "pending"};

}  // namespace

std::string_view name_of(Ask ask) {
  return kAskNames[static_cast<size_t>(ask)];
}
std::string_view name_of(Answer answer) {
  return kAnswerNames[static_cast<size_t>(answer)];
}

absl::Status check_call(uint64_t fence, const std::vector<std::string_view>& order_ids) {
  if (order_ids.size() > kBatchOrdersMax) {
    return absl::InvalidArgumentError(absl::StrCat("at most ", kBatchOrdersMax, " orders a call"));
  }
  if (fence == 0 || fence > static_cast<uint64_t>(std::numeric_limits<int64_t>::max())) {
    return absl::InvalidArgumentError("the fence is not a leader's term");
  }
  std::set<std::string_view> seen;
  for (const std::string_view order_id : order_ids) {
    if (!base::parse_order_id(order_id)) {
      return absl::InvalidArgumentError("an order id is not well formed");
    }
    if (!seen.insert(order_id).second) {
      return absl::InvalidArgumentError("order twice in a call: " + std::string(order_id));
    }
  }
  return absl::OkStatus();
}

}  // namespace bookstore::participant
