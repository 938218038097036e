#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "contracts/methods.h"
#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/signals.h"

namespace bookstore::platform {

// The order executors bootstrap their Raft cluster and admit new members by themselves.
// `./bookstore up` waits for that, and removes members if the cluster is to shrink. Members are
// numbered from 1, and the number is also the Raft ID.
inline constexpr int kExecutorsMax = 5;
inline constexpr int kDefaultExecutors = 3;

// Returns the process name of a member: "executor" for 1, then "executor-2" and so on.
std::string executor_name(int member);

struct ObservedMember {
  std::optional<contracts::executor::StatusReply> status = {};  // unset if it did not respond
  std::string start_failure = {};  // why it exited; set only if it did not respond
  std::string address = {};
};

struct ClusterAssessment {
  enum class State {
    kFormed,    // exactly the target members are voters, and the leader accepts orders
    kPending,   // members are starting, electing a leader or catching up
    kDegraded,  // the leader accepts orders, but some member needs an operator
    kClosed,    // no orders are accepted until an operator acts
    kFailed,    // there is no quorum, because members exit at start
  };
  State state = State::kPending;
  std::vector<std::string> problems = {};  // for the operator; the most important one is last
  std::string closed_code = {};  // if set, the last problem is this closure (cluster_record.h)
  bool has_leader = false;
  uint64_t remove = 0;  // a member above the target size that can be removed now; 0 if none
};

// Assesses the cluster from one round of status calls; `members[i]` is member i + 1. A member is
// proposed for removal only if checkout is open and all target members are voters with the log.
ClusterAssessment assess_cluster(const std::vector<ObservedMember>& members, int target_size);

// Returns why the named process exited, or "" if it has not.
using StartFailureLookup = std::function<std::string(const std::string& name)>;

// Removes the members above `target_size` and blocks until the cluster has formed, needs an
// operator or the deadline passes. The result is then kFormed, kDegraded or kClosed. Returns
// Cancelled on a stop signal, and FailedPrecondition for kFailed. `start_failure` may be unset.
absl::StatusOr<ClusterAssessment> wait_for_executor_cluster(
    const Endpoints& endpoints, int target_size, const StartFailureLookup& start_failure,
    StopSignal& stop, const base::Clock& clock, base::Random& random, base::Deadline deadline);

// Renames the data folder of a removed member to NAME.left-UNIX_SECONDS, so that the member cannot
// restart with its old state. Does nothing if the folder does not exist.
absl::Status archive_member_folder(const StateDir& state, int member, const base::Clock& clock);

}  // namespace bookstore::platform
