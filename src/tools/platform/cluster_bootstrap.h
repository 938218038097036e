#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/signals.h"

namespace bookstore::platform {

// Forms the Raft cluster of order executors during `./bookstore up`. Members are numbered from 1,
// and the number is also the Raft ID. Member 1 bootstraps the cluster; the others are added one at
// a time and replicate all orders.
inline constexpr int kExecutorsMax = 5;
inline constexpr int kDefaultExecutors = 3;

// Returns the process name of a member: "executor" for 1, then "executor-2" and so on.
std::string executor_name(int member);
// Returns true if the member's data folder exists and is not empty.
bool has_raft_log(const StateDir& state, int member);
// Returns true if the member, when its folder is empty, must wait to be added to the cluster. Only
// member 1 may bootstrap, and only if no other member has data: a member that lost its folder must
// not bootstrap a second cluster.
bool executor_must_join(const StateDir& state, int member);

// Adds and removes members until the cluster consists of exactly the voters 1 to `target_size`. A
// voter that has lost its data folder is removed and added again. Blocks. Returns Cancelled on a
// stop signal, or DeadlineExceeded with the last reason; in both cases accepted orders are safe,
// and the membership changes made so far remain.
absl::Status bootstrap_executor_cluster(const Endpoints& endpoints, int target_size,
                                        StopSignal& stop, const base::Clock& clock,
                                        base::Random& random, base::Deadline deadline);

// Renames the data folder of a removed member to NAME.left-UNIX_SECONDS, so that the member cannot
// restart with its old state. Does nothing if the folder does not exist.
absl::Status archive_member_folder(const StateDir& state, int member, const base::Clock& clock);

}  // namespace bookstore::platform
