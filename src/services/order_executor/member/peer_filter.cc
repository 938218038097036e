#include "order_executor/member/peer_filter.h"

#include "absl/strings/str_cat.h"

namespace bookstore::order_executor {
namespace {

// Far above the size of any cluster. The map is cleared at this size, so that it stays bounded.
constexpr size_t kTrackedPeersMax = 1'024;

}  // namespace

void PeerFilter::accept(const std::string& cluster_id) {
  const std::lock_guard lock(mutex_);
  if (cluster_id != cluster_id_) newest_incarnations_.clear();
  accepting_ = true;
  cluster_id_ = cluster_id;
}

void PeerFilter::reject_all() {
  const std::lock_guard lock(mutex_);
  accepting_ = false;
}

absl::Status PeerFilter::check(raft::NodeId peer, const std::string& cluster_id,
                               uint64_t incarnation) {
  const std::lock_guard lock(mutex_);
  if (!accepting_) return absl::UnavailableError("this member does not take part in the cluster");
  if (cluster_id != cluster_id_) {
    return absl::FailedPreconditionError(absl::StrCat("member ", peer, " belongs to cluster '",
                                                      cluster_id, "', not to ", cluster_id_));
  }
  if (newest_incarnations_.size() >= kTrackedPeersMax) newest_incarnations_.clear();
  uint64_t& newest = newest_incarnations_[peer];
  if (incarnation < newest) {
    return absl::FailedPreconditionError(
        absl::StrCat("a newer process has taken over member id ", peer));
  }
  newest = incarnation;
  return absl::OkStatus();
}

}  // namespace bookstore::order_executor
