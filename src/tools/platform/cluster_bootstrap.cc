#include "platform/cluster_bootstrap.h"

#include <algorithm>
#include <optional>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "executor_client/client.h"

namespace bookstore::platform {
namespace {

namespace executor = contracts::executor;
using executor_client::Client;

constexpr base::DurationMs kAskMs = 1'000;
constexpr base::DurationMs kAgainMs = 50;

// Returns the status of the leader with the highest term, or nullopt if there is no leader.
std::optional<executor::StatusReply> ask_leader(Client& client, base::Deadline deadline) {
  std::optional<executor::StatusReply> leader;
  for (const auto& member : client.status({deadline})) {
    const bool leads = member.status.ok() && member.status->leader();
    if (leads && (!leader || member.status->term() > leader->term())) leader = *member.status;
  }
  return leader;
}

bool is_outside(Client& client, uint64_t id, base::Deadline deadline) {
  const auto members = client.status({deadline});
  return std::any_of(members.begin(), members.end(), [id](const auto& member) {
    return member.status.ok() && member.status->member() == id && member.status->outside();
  });
}

const executor::Member* find(const executor::StatusReply& leader, uint64_t id) {
  for (const executor::Member& member : leader.members()) {
    if (member.id() == id) return &member;
  }
  return nullptr;
}

// Returns the next change towards the members 1 to `target_size`, or nullopt if none is needed. A
// new member may then still be waiting for promotion to voter.
std::optional<executor::ChangeClusterRequest> next_change(const executor::StatusReply& leader,
                                                        const Endpoints& endpoints, int wanted) {
  executor::ChangeClusterRequest change;
  for (int member = 1; member <= wanted; ++member) {
    if (find(leader, static_cast<uint64_t>(member)) != nullptr) continue;
    change.set_change(executor::CLUSTER_CHANGE_ADD);
    change.set_id(static_cast<uint64_t>(member));
    change.set_address(endpoints.grpc_address(executor_name(member)));
    return change;
  }
  for (const executor::Member& member : leader.members()) {
    if (member.id() <= static_cast<uint64_t>(wanted)) continue;
    change.set_change(executor::CLUSTER_CHANGE_REMOVE);
    change.set_id(member.id());
    return change;
  }
  return std::nullopt;
}

bool everybody_votes(const executor::StatusReply& leader) {
  return std::all_of(leader.members().begin(), leader.members().end(), [](const auto& member) {
    return member.role() == executor::MEMBER_ROLE_VOTER;
  });
}

// Returns a request to remove a voter that has lost its data folder, or nullopt if there is none.
// Such a member is in the leader's configuration but reports that it belongs to no cluster.
std::optional<executor::ChangeClusterRequest> forget_lost(Client& client,
                                                        const executor::StatusReply& leader,
                                                        base::Deadline deadline) {
  for (const executor::Member& member : leader.members()) {
    const bool votes = member.role() == executor::MEMBER_ROLE_VOTER;
    if (!votes || member.match_index() != 0 || !is_outside(client, member.id(), deadline)) continue;
    executor::ChangeClusterRequest change;
    change.set_change(executor::CLUSTER_CHANGE_REMOVE);
    change.set_id(member.id());
    return change;
  }
  return std::nullopt;
}

}  // namespace

std::string executor_name(int member) {
  return member == 1 ? "executor" : absl::StrCat("executor-", member);
}

bool has_order_log(const StateDir& state, int member) {
  std::error_code ignored;
  const std::filesystem::path folder = state.path() / executor_name(member);
  return std::filesystem::exists(folder, ignored) && !std::filesystem::is_empty(folder, ignored);
}

bool executor_joins(const StateDir& state, int member) {
  if (member != 1) return true;
  for (int other = 2; other <= kExecutorsMax; ++other) {
    if (has_order_log(state, other)) return true;
  }
  return false;
}

absl::Status form_executor_group(const Endpoints& endpoints, int wanted, StopSignal& stop,
                                 const base::Clock& clock, base::Random& random,
                                 base::Deadline deadline) {
  Client::Config config;
  for (int member = 1; member <= endpoints.executors(); ++member) {
    config.members.push_back(endpoints.grpc_address(executor_name(member)));
  }
  Client client(config, clock, random);
  std::string why = "the cluster has no leader";
  while (!deadline.passed(clock)) {
    const base::Deadline soon = deadline.at_most(clock, kAskMs);
    if (const auto leader = ask_leader(client, soon)) {
      auto change = forget_lost(client, *leader, soon);
      if (!change) change = next_change(*leader, endpoints, wanted);
      if (!change && everybody_votes(*leader)) return absl::OkStatus();
      why = "a member has not caught up with the leader";
      if (change) {
        const auto changed = client.change_group(*change, {soon});
        why = changed.ok() ? changed->refusal() : base::str(changed.status().message());
        if (changed.ok() && changed->outcome() == executor::ADMIN_OUTCOME_DONE) continue;
      }
    }
    if (stop.wait_ms(kAgainMs)) return absl::CancelledError("stopped while starting");
  }
  return absl::DeadlineExceededError(
      absl::StrCat("cannot form an executor cluster of size ", wanted, ": ", why));
}

absl::Status set_log_aside(const StateDir& state, int member, const base::Clock& clock) {
  const std::filesystem::path folder = state.path() / executor_name(member);
  std::error_code failure;
  if (!std::filesystem::exists(folder, failure)) return absl::OkStatus();
  std::filesystem::rename(folder, absl::StrCat(folder.string(), ".left-", clock.wall_ms() / 1'000),
                          failure);
  if (!failure) return absl::OkStatus();
  return absl::InternalError(
      absl::StrCat("cannot rename ", folder.string(), ": ", failure.message()));
}

}  // namespace bookstore::platform
