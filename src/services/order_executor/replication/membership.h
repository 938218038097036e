#pragma once

#include <functional>
#include <optional>
#include <variant>

#include "order_executor/state_machine/admin_commands.h"
#include "raft/core.h"

// Validation of membership changes and leader transfers, used by Replica on the leader. The
// functions are pure: the caller proposes the resulting plan, and the Raft core validates it again.
namespace bookstore::order_executor {

// kAdmit is kAdd, except that the member may be a learner already.
enum class ClusterChange { kAdd, kAdmit, kRemove, kTransferLeadership };

// A configuration change to propose, std::monostate for a permitted leader transfer, or a
// rejection.
using ClusterChangePlan = std::variant<raft::ConfChange, std::monostate, Rejection>;

// Returns true if the given member responds and stores entries in time (docs/protocol.md G14).
using IsHealthy = std::function<bool(raft::NodeId)>;
// Plans `change` for member `id`. A new member joins as a learner, so that an empty or unreachable
// member cannot block commits. The rejection codes are:
//   any       change_in_progress
//   add       bad_id, already_member, too_many (7 members at most)
//   remove    unknown_member, last_voter, no_majority (no healthy majority would remain)
//   transfer  unknown_member, already_leader, learner, unreachable
ClusterChangePlan plan_change(const raft::Core& leader, const IsHealthy& is_healthy,
                              ClusterChange change, raft::NodeId id);

// Returns the promotion of one healthy learner that is within 64 entries of the leader's log, or
// empty if there is none or the configuration is joint.
std::optional<raft::ConfChange> plan_promotion(const raft::Core& leader,
                                               const IsHealthy& is_healthy);

}  // namespace bookstore::order_executor
