#include "participant/result.h"

#include <limits>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/enum_names.h"
#include "ids/ids.h"

namespace bookstore::participant {
namespace {

constexpr std::array<std::string_view, 3> kPhaseNames = {"Prepare", "Commit", "Abort"};
static_assert(base::names_match<Phase>(kPhaseNames));
constexpr std::array<std::string_view, kResultCodes.size()> kResultCodeNames = {
    "prepared", "voted_no", "committed", "aborted", "stale_fence", "protocol_violation", "pending"};
static_assert(base::names_match<ResultCode>(kResultCodeNames));

}  // namespace

std::string_view name_of(Phase phase) {
  return kPhaseNames[static_cast<size_t>(phase)];
}
std::string_view name_of(ResultCode result) {
  return kResultCodeNames[static_cast<size_t>(result)];
}

absl::Status validate_call(uint64_t fence, const std::vector<std::string_view>& order_ids) {
  if (order_ids.size() > kBatchOrdersMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("too many orders; send at most ", kBatchOrdersMax, " per call"));
  }
  if (fence == 0 || fence > static_cast<uint64_t>(std::numeric_limits<int64_t>::max())) {
    return absl::InvalidArgumentError("fence is out of range; send the leader's Raft term");
  }
  std::set<std::string_view> seen;
  for (const std::string_view order_id : order_ids) {
    if (!ids::parse_order_id(order_id)) {
      return absl::InvalidArgumentError("the call contains a malformed order id");
    }
    if (!seen.insert(order_id).second) {
      return absl::InvalidArgumentError("duplicate order id in the call: " + std::string(order_id));
    }
  }
  return absl::OkStatus();
}

}  // namespace bookstore::participant
