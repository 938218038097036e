#include "platform/cluster_startup.h"

#include <algorithm>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "executor_client/client.h"
#include "executor_client/cluster_report.h"

namespace bookstore::platform {
namespace {

namespace executor = contracts::executor;
using ClusterState = ClusterAssessment::State;

constexpr base::DurationMs kStatusCallTimeoutMs = 1'000;
constexpr base::DurationMs kClusterPollMs = 50;
// Time for which a problem must persist. A member whose address has changed is refused for 2.5 s.
constexpr base::DurationMs kProblemConfirmationMs = 4'000;

// Returns the status with the highest term among those that `matches`, or null.
const executor::StatusReply* newest_status(const std::vector<ObservedMember>& members,
                                           bool (*matches)(const executor::StatusReply&)) {
  const executor::StatusReply* newest = nullptr;
  for (const ObservedMember& member : members) {
    if (!member.status || !matches(*member.status)) continue;
    if (newest == nullptr || member.status->term() > newest->term()) newest = &*member.status;
  }
  return newest;
}

std::string closure_text(const cluster_record::Closure& closure) {
  return absl::StrCat("checkout is closed (", closure.code, "): ", closure.reason);
}

// Returns why the member cannot take part without an operator, or "".
std::string member_obstacle(const ObservedMember& member, int id) {
  if (member.start_failure.find("the data directory belongs to member") != std::string::npos)
    return absl::StrCat(member.start_failure, "\nIf the folder '", executor_name(id),
                        "' was swapped with another one, stop the platform and swap them back");
  if (!member.status) return member.start_failure;
  if (member.status->state() != executor::MEMBER_STATE_REFUSED) return "";
  return absl::StrCat(executor_name(id), " is refused: ", member.status->not_ready_reason());
}

// Returns true if the member votes, or may do so once it has started.
bool may_vote(const ObservedMember& member) {
  if (!member.status) return member.start_failure.empty();
  return member.status->closed_code().empty() &&
         member.status->state() != executor::MEMBER_STATE_REFUSED &&
         member.status->state() != executor::MEMBER_STATE_LOST_ENTRIES;
}

bool can_elect_leader(const std::vector<ObservedMember>& members) {
  const executor::StatusReply* const view = newest_status(members, [](const auto& status) {
    return status.state() != executor::MEMBER_STATE_REFUSED && !status.members().empty();
  });
  if (view == nullptr) {
    // A member that is still starting may have the log. A first bootstrap needs every member.
    return std::ranges::all_of(members, may_vote) ||
           std::ranges::any_of(members, [](const ObservedMember& member) {
             return !member.status && member.start_failure.empty();
           });
  }
  int voters = 0, able = 0;
  for (const executor::Member& member : view->members()) {
    if (member.role() != executor::MEMBER_ROLE_VOTER) continue;
    ++voters;
    if (member.id() - 1 < members.size() && may_vote(members[member.id() - 1])) ++able;
  }
  return able > voters / 2;
}

ClusterAssessment assess_without_leader(const std::vector<ObservedMember>& members) {
  ClusterAssessment result;
  std::vector<executor_client::MemberStatus> statuses;
  for (size_t i = 0; i < members.size(); ++i) {
    if (members[i].status) statuses.push_back({.status = *members[i].status});
    const std::string obstacle = member_obstacle(members[i], static_cast<int>(i + 1));
    if (!obstacle.empty()) result.problems.push_back(obstacle);
  }
  const cluster_record::Closure closure = executor_client::closure_of(statuses);
  result.problems.push_back(closure.code.empty()
                                ? "checkout is closed: the executor cluster has no leader"
                                : closure_text(closure));
  result.closed_code = closure.code;
  if (can_elect_leader(members)) return result;
  const bool exits = std::ranges::any_of(
      members, [](const ObservedMember& member) { return !member.start_failure.empty(); });
  // The recovery commands need a running platform.
  const bool needs_recovery = std::ranges::any_of(
      statuses, [](const auto& member) { return !member.status->closed_code().empty(); });
  result.state = exits && !needs_recovery ? ClusterState::kFailed : ClusterState::kClosed;
  return result;
}

// Returns kFormed if the member is a voter with the leader's log, and otherwise the reason.
std::pair<ClusterState, std::string> assess_member(const ObservedMember& member, int id,
                                                   const executor::StatusReply& leader) {
  const std::string name = executor_name(id);
  if (std::string obstacle = member_obstacle(member, id); !obstacle.empty())
    return {ClusterState::kDegraded, std::move(obstacle)};
  if (!member.status) return {ClusterState::kPending, name + " does not respond"};
  const executor::StatusReply& status = *member.status;
  const auto entry =
      std::ranges::find(leader.members(), static_cast<uint64_t>(id), &executor::Member::id);
  const bool active = status.state() == executor::MEMBER_STATE_ACTIVE;
  if (entry == leader.members().end() && active && status.has_log())
    return {ClusterState::kDegraded,
            absl::StrCat(name, " was removed from the cluster; to add it again, run './bookstore ",
                         "cluster add ", id, " ", member.address, "'")};
  if (!status.not_ready_reason().empty())
    return {status.disk_full() ? ClusterState::kDegraded : ClusterState::kPending,
            absl::StrCat(name, " is not ready: ", status.not_ready_reason())};
  const bool votes =
      active && entry != leader.members().end() && entry->role() == executor::MEMBER_ROLE_VOTER;
  if (votes && (status.leader() || entry->match_index() > 0)) return {ClusterState::kFormed, ""};
  return {ClusterState::kPending, name + " has not caught up with the leader"};
}

std::vector<ObservedMember> observe_members(executor_client::Client& client,
                                            const std::vector<std::string>& addresses,
                                            const StartFailureLookup& start_failure,
                                            base::Deadline deadline) {
  std::vector<ObservedMember> members(addresses.size());
  for (size_t i = 0; i < members.size(); ++i) members[i].address = addresses[i];
  // The client also calls addresses from the log. In a copied state folder, those belong to the
  // original platform.
  for (const executor_client::MemberStatus& reply : client.status({deadline})) {
    const auto address = std::ranges::find(addresses, reply.address);
    if (address != addresses.end() && reply.status.ok())
      members[static_cast<size_t>(address - addresses.begin())].status = *reply.status;
  }
  for (size_t i = 0; start_failure && i < members.size(); ++i) {
    if (!members[i].status)
      members[i].start_failure = start_failure(executor_name(static_cast<int>(i + 1)));
  }
  return members;
}

// Returns the reason if the member was not removed, and otherwise "".
std::string remove_member(executor_client::Client& client, uint64_t id, base::Deadline deadline) {
  executor::ChangeClusterRequest change;
  change.set_change(executor::CLUSTER_CHANGE_REMOVE);
  change.set_id(id);
  const auto changed = client.change_cluster(change, {deadline});
  return changed.ok() ? changed->rejection() : base::str(changed.status().message());
}

}  // namespace

std::string executor_name(int member) {
  return member == 1 ? "executor" : absl::StrCat("executor-", member);
}

ClusterAssessment assess_cluster(const std::vector<ObservedMember>& members, int target_size) {
  const executor::StatusReply* const leader =
      newest_status(members, [](const auto& status) { return status.leader(); });
  if (leader == nullptr) return assess_without_leader(members);
  ClusterAssessment result{
      .state = ClusterState::kFormed, .closed_code = leader->closed_code(), .has_leader = true};
  const bool closed = !leader->closed_code().empty();
  for (int id = 1; id <= target_size; ++id) {
    auto [state, problem] = assess_member(members[static_cast<size_t>(id - 1)], id, *leader);
    if (state == ClusterState::kFormed || (closed && state == ClusterState::kPending)) continue;
    result.problems.push_back(std::move(problem));
    if (result.state != ClusterState::kPending) result.state = state;
  }
  if (closed)
    result.problems.push_back(closure_text({leader->closed_code(), leader->closed_reason()}));
  if (closed || leader->disk_full()) result.state = ClusterState::kClosed;
  if (result.state != ClusterState::kFormed) return result;
  if (leader->membership_changing()) {
    result.state = ClusterState::kPending;
    result.problems = {"a membership change is in progress"};
    return result;
  }
  for (const executor::Member& member : leader->members()) {
    if (member.id() <= static_cast<uint64_t>(target_size)) continue;
    result.state = ClusterState::kPending;
    result.problems = {absl::StrCat("member ", member.id(), " has not been removed")};
    // A leader that is not ready may not have compared its log with the database yet.
    if (leader->not_ready_reason().empty()) result.remove = member.id();
  }
  return result;
}

absl::StatusOr<ClusterAssessment> wait_for_executor_cluster(
    const Endpoints& endpoints, int target_size, const StartFailureLookup& start_failure,
    StopSignal& stop, const base::Clock& clock, base::Random& random, base::Deadline deadline) {
  executor_client::Client::Config config;
  for (int member = 1; member <= endpoints.executors(); ++member)
    config.members.push_back(endpoints.grpc_address(executor_name(member)));
  executor_client::Client client(config, clock, random);
  const auto call_deadline = [&] { return base::Deadline::after(clock, kStatusCallTimeoutMs); };
  base::Deadline confirmed = base::Deadline::after(clock, kProblemConfirmationMs);
  for (;;) {
    ClusterAssessment cluster = assess_cluster(
        observe_members(client, config.members, start_failure, call_deadline()), target_size);
    if (cluster.remove != 0)
      cluster.problems.back() += ": " + remove_member(client, cluster.remove, call_deadline());
    const bool timed_out = deadline.passed(clock);
    if (cluster.state == ClusterState::kPending) {
      confirmed = base::Deadline::after(clock, kProblemConfirmationMs);
      if (timed_out)
        cluster.state = cluster.has_leader ? ClusterState::kDegraded : ClusterState::kClosed;
    }
    const bool certain = cluster.state == ClusterState::kFormed ||
                         (cluster.state == ClusterState::kClosed && cluster.has_leader);
    if (certain || confirmed.passed(clock) || timed_out) {
      if (cluster.state != ClusterState::kFailed) return cluster;
      cluster.problems.pop_back();  // The platform stops, so the state of checkout is irrelevant.
      return absl::FailedPreconditionError(absl::StrJoin(cluster.problems, "\n"));
    }
    if (stop.wait_ms(kClusterPollMs)) return absl::CancelledError("stopped while starting");
  }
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
