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

constexpr base::DurationMs kStatusCallTimeoutMs = 1'000;
constexpr base::DurationMs kBootstrapRetryMs = 50;

// Returns the status of the leader with the highest term, or nullopt if there is no leader.
std::optional<executor::StatusReply> fetch_leader_status(Client& client, base::Deadline deadline) {
  std::optional<executor::StatusReply> leader;
  for (const auto& member : client.status({deadline})) {
    const bool leads = member.status.ok() && member.status->leader();
    if (leads && (!leader || member.status->term() > leader->term())) leader = *member.status;
  }
  return leader;
}

bool reports_no_cluster(Client& client, uint64_t id, base::Deadline deadline) {
  const auto members = client.status({deadline});
  return std::any_of(members.begin(), members.end(), [id](const auto& member) {
    return member.status.ok() && member.status->member() == id && member.status->non_member();
  });
}

const executor::Member* find_member(const executor::StatusReply& leader, uint64_t id) {
  for (const executor::Member& member : leader.members()) {
    if (member.id() == id) return &member;
  }
  return nullptr;
}

// Returns the next change towards the members 1 to `target_size`, or nullopt if none is needed. A
// new member may then still be waiting for promotion to voter.
std::optional<executor::ChangeClusterRequest> next_membership_change(
    const executor::StatusReply& leader, const Endpoints& endpoints, int target_size) {
  executor::ChangeClusterRequest change;
  for (int member = 1; member <= target_size; ++member) {
    if (find_member(leader, static_cast<uint64_t>(member)) != nullptr) continue;
    change.set_change(executor::CLUSTER_CHANGE_ADD);
    change.set_id(static_cast<uint64_t>(member));
    change.set_address(endpoints.grpc_address(executor_name(member)));
    return change;
  }
  for (const executor::Member& member : leader.members()) {
    if (member.id() <= static_cast<uint64_t>(target_size)) continue;
    change.set_change(executor::CLUSTER_CHANGE_REMOVE);
    change.set_id(member.id());
    return change;
  }
  return std::nullopt;
}

bool all_members_are_voters(const executor::StatusReply& leader) {
  return std::all_of(leader.members().begin(), leader.members().end(), [](const auto& member) {
    return member.role() == executor::MEMBER_ROLE_VOTER;
  });
}

// Returns a request to remove a voter that has lost its data folder, or nullopt if there is none.
// Such a member is in the leader's configuration but reports that it belongs to no cluster.
std::optional<executor::ChangeClusterRequest> removal_of_wiped_member(
    Client& client, const executor::StatusReply& leader, base::Deadline deadline) {
  for (const executor::Member& member : leader.members()) {
    const bool votes = member.role() == executor::MEMBER_ROLE_VOTER;
    if (!votes || member.match_index() != 0 || !reports_no_cluster(client, member.id(), deadline))
      continue;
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

bool has_raft_log(const StateDir& state, int member) {
  std::error_code ignored;
  const std::filesystem::path folder = state.path() / executor_name(member);
  return std::filesystem::exists(folder, ignored) && !std::filesystem::is_empty(folder, ignored);
}

bool executor_must_join(const StateDir& state, int member) {
  if (member != 1) return true;
  for (int other = 2; other <= kExecutorsMax; ++other) {
    if (has_raft_log(state, other)) return true;
  }
  return false;
}

absl::Status bootstrap_executor_cluster(const Endpoints& endpoints, int target_size,
                                        StopSignal& stop, const base::Clock& clock,
                                        base::Random& random, base::Deadline deadline) {
  Client::Config config;
  for (int member = 1; member <= endpoints.executors(); ++member) {
    config.members.push_back(endpoints.grpc_address(executor_name(member)));
  }
  Client client(config, clock, random);
  std::string failure_reason = "the cluster has no leader";
  while (!deadline.passed(clock)) {
    const base::Deadline call_deadline = deadline.at_most(clock, kStatusCallTimeoutMs);
    if (const auto leader = fetch_leader_status(client, call_deadline)) {
      auto change = removal_of_wiped_member(client, *leader, call_deadline);
      if (!change) change = next_membership_change(*leader, endpoints, target_size);
      if (!change && all_members_are_voters(*leader)) return absl::OkStatus();
      failure_reason = "a member has not caught up with the leader";
      if (change) {
        const auto changed = client.change_cluster(*change, {call_deadline});
        failure_reason =
            changed.ok() ? changed->rejection() : base::str(changed.status().message());
        if (changed.ok() && changed->outcome() == executor::ADMIN_OUTCOME_DONE) continue;
      }
    }
    if (stop.wait_ms(kBootstrapRetryMs)) return absl::CancelledError("stopped while starting");
  }
  return absl::DeadlineExceededError(
      absl::StrCat("cannot form an executor cluster of size ", target_size, ": ", failure_reason));
}

absl::Status archive_member_folder(const StateDir& state, int member, const base::Clock& clock) {
  const std::filesystem::path folder = state.path() / executor_name(member);
  std::error_code error;
  if (!std::filesystem::exists(folder, error)) return absl::OkStatus();
  std::filesystem::rename(folder, absl::StrCat(folder.string(), ".left-", clock.wall_ms() / 1'000),
                          error);
  if (!error) return absl::OkStatus();
  return absl::InternalError(
      absl::StrCat("cannot rename ", folder.string(), ": ", error.message()));
}

}  // namespace bookstore::platform
