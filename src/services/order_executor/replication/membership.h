#pragma once

#include <functional>
#include <optional>
#include <variant>

#include "order_executor/state_machine/admin_commands.h"
#include "raft/core.h"

// Who may belong to the group and who votes, judged by a leader on what it knows of its members.
// Pure: a plan is proposed like an order, and the consensus core judges it once more.
namespace bookstore::order_executor {

enum class GroupChange { kAdd, kRemove, kLead };

// A change of the configuration, nothing (kLead: leadership is handed to `id`), or why not.
using GroupPlan = std::variant<raft::ConfChange, std::monostate, Refusal>;

// Whoever is added gets every entry and no vote at first: a member that is still empty, or cannot
// be reached, then holds nobody up. A removal that would leave a group without a working majority
// is refused.
// `answers`: whether a member was heard of a moment ago.
using Answers = std::function<bool(raft::NodeId)>;
GroupPlan plan_change(const raft::Core& leader, const Answers& answers, GroupChange change,
                      raft::NodeId id);

// A learner that has caught up gets its vote; one at a time.
std::optional<raft::ConfChange> plan_promotion(const raft::Core& leader, const Answers& answers);

}  // namespace bookstore::order_executor
