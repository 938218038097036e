#include "executor_client/cluster_report.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::executor_client {
namespace {

namespace executor = contracts::executor;
using Row = ClusterReport::Row;

// A healthy member may lag by up to this many in-flight entries.
constexpr uint64_t kLagWarningEntries = 1'000;

const executor::Member* find_member(const executor::StatusReply* leader, uint64_t id) {
  if (leader == nullptr) return nullptr;
  for (const executor::Member& member : leader->members()) {
    if (member.id() == id) return &member;
  }
  return nullptr;
}

// Returns the membership as reported by the leader, or else by the first responding member.
std::map<uint64_t, executor::Member> membership_of(const std::vector<MemberStatus>& members) {
  std::map<uint64_t, executor::Member> membership;
  const executor::StatusReply* newest = leader_of(members);
  for (const MemberStatus& member : members) {
    if (newest == nullptr && member.status.ok() && !member.status->non_member()) {
      newest = &*member.status;
    }
  }
  if (newest == nullptr) return membership;
  for (const executor::Member& member : newest->members()) membership[member.id()] = member;
  return membership;
}

Row row_of(const executor::StatusReply& status, const std::string& address,
           const executor::StatusReply* leader) {
  Row row{
      .id = status.member(),
      .address = address,
      .role = "follower",
      .term = status.term(),
      .last = status.last_index(),
      .committed = status.committed_index(),
      .applied = status.applied_index(),
      .snapshot = status.snapshot_index(),
      .version = status.version(),
      .max_readable_format = status.max_readable_format(),
      .state_index = status.state_index(),
      .state_hash = status.state_hash(),
      .problem = status.not_ready_reason().empty() ? status.warning() : status.not_ready_reason()};
  const executor::Member* const member = find_member(leader, row.id);
  if (member != nullptr && member->role() == executor::MEMBER_ROLE_LEARNER) row.role = "learner";
  if (leader != nullptr && leader->member() == row.id) row.role = "leader";
  if (status.non_member() || (leader != nullptr && member == nullptr)) row.role = "non_member";
  if (leader != nullptr && leader->last_index() > row.last) {
    row.lag_entries = leader->last_index() - row.last;
  }
  return row;
}

void explain_participant(ClusterReport& report, const executor::StatusReply& leader,
                         const std::string& participant, bool paused) {
  const auto breaker =
      std::ranges::find(leader.breakers(), participant, &contracts::common::Breaker::target);
  const bool has_breaker = breaker != leader.breakers().end();
  if (has_breaker && breaker->state() == "forced_open") {
    report.issues.push_back(
        absl::StrCat(participant,
                     " is disabled by a breaker override: accepted orders wait until "
                     "the override is removed (see './bookstore breakers')"));
  } else if (paused && has_breaker && breaker->state() == "closed" &&
             breaker->calls().failures() == 0) {
    report.issues.push_back(
        absl::StrCat(participant,
                     " is paused but has not failed: accepted orders resume within "
                     "seconds, once the executor can reach the database"));
  } else if (paused) {
    // The supervisor restarts a process that has exited, but not one that hangs.
    report.issues.push_back(absl::StrCat(
        participant,
        " is not responding: accepted orders wait until it recovers. ./bookstore status shows "
        "whether it "
        "has lost the database or hangs (if it hangs, kill -9 it to trigger a restart)"));
  }
}

void explain(ClusterReport& report, size_t voters, size_t responding,
             const std::string& format_version) {
  if (report.leader == 0) {
    report.issues.push_back(
        voters == 0
            ? "no order executor member responds: new orders are rejected, accepted orders wait"
            : absl::StrCat("no leader: ", responding, " of ", voters, " members respond and ",
                           voters / 2 + 1,
                           " are needed; new orders are rejected, accepted orders "
                           "wait. Restart the unreachable members"));
  }
  for (const Row& row : report.members) {
    const std::string subject = row.id == 0
                                    ? "the member at " + row.address
                                    : absl::StrCat("member ", row.id, " (", row.address, ")");
    if (row.role == "unreachable") {
      report.issues.push_back(absl::StrCat(subject, " is not responding: ", row.problem));
    } else if (row.max_readable_format != 0 && row.max_readable_format < report.format) {
      report.issues.push_back(absl::StrCat(
          subject, " is too old for this cluster: it reads formats up to ", row.max_readable_format,
          " and the cluster writes ", report.format, "; install version ",
          format_version.empty() ? "that the others run" : format_version, " or a newer one"));
    } else if (!row.problem.empty() && !row.problem.starts_with("no_leader")) {
      report.issues.push_back(absl::StrCat(subject, ": ", row.problem));
    } else if (row.lag_entries > kLagWarningEntries) {
      report.issues.push_back(absl::StrCat(subject, " is ", row.lag_entries, " entries behind"));
    }
  }
}

}  // namespace

ClusterReport report_cluster(const std::vector<MemberStatus>& members) {
  ClusterReport report;
  const executor::StatusReply* const leader = leader_of(members);
  if (leader != nullptr) {
    report.name = leader->cluster();
    report.leader = leader->member();
    report.term = leader->term();
    report.waiting = leader->waiting();
    report.executing = leader->executing();
    report.needs_attention = leader->needs_attention();
    report.format = leader->format();
    explain_participant(report, *leader, "inventory", leader->inventory_paused());
    explain_participant(report, *leader, "payment", leader->payment_paused());
  }
  std::map<uint64_t, executor::Member> membership = membership_of(members);
  size_t voters = 0, responding = 0;
  for (const auto& [id, member] : membership)
    voters += member.role() == executor::MEMBER_ROLE_VOTER;
  report.quorum = voters == 0 ? 0 : voters / 2 + 1;
  for (const MemberStatus& member : members) {
    if (!member.status.ok()) continue;
    report.members.push_back(row_of(*member.status, member.address, leader));
    const auto known = membership.extract(member.status->member());
    responding += !known.empty() && known.mapped().role() == executor::MEMBER_ROLE_VOTER;
  }
  // Add the unreachable members. Their ids come from the membership, where it lists their address.
  for (const MemberStatus& member : members) {
    if (member.status.ok()) continue;
    Row row{.address = member.address,
            .role = "unreachable",
            .problem = base::str(member.status.status().message())};
    for (const auto& [id, known] : membership) {
      if (known.address() == member.address) row.id = id;
    }
    membership.erase(row.id);
    report.members.push_back(std::move(row));
  }
  std::stable_sort(report.members.begin(), report.members.end(),
                   [](const Row& a, const Row& b) { return a.id < b.id; });
  explain(report, voters, responding, leader == nullptr ? "" : leader->format_version());
  return report;
}

json::Object to_json(const ClusterReport& report) {
  json::Array members;
  for (const Row& row : report.members) {
    members.push_back(
        json::Object{{"id", row.id},
                     {"address", row.address},
                     {"role", row.role},
                     {"term", row.term},
                     {"last", row.last},
                     {"committed", row.committed},
                     {"applied", row.applied},
                     {"behind", row.lag_entries},
                     {"snapshot", row.snapshot},
                     {"version", row.version},
                     {"max_readable_format", row.max_readable_format},
                     {"state_index", row.state_index},
                     {"state_hash", absl::StrCat(absl::Hex(row.state_hash, absl::kZeroPad16))},
                     {"problem", row.problem}});
  }
  json::Array issues;
  for (const std::string& message : report.issues) issues.emplace_back(message);
  const json::Object orders{{"waiting", report.waiting},
                            {"executing", report.executing},
                            {"needs_attention", report.needs_attention}};
  return {{"name", report.name},
          {"leader", report.leader == 0 ? json::Value(nullptr) : json::Value(report.leader)},
          {"term", report.term},
          {"quorum", report.quorum},
          {"format", report.format},
          {"orders", report.leader == 0 ? json::Value(nullptr) : json::Value(orders)},
          {"members", std::move(members)},
          {"issues", std::move(issues)}};
}

std::vector<std::string> undiscovered_addresses(const std::vector<MemberStatus>& members) {
  std::set<std::string> known, undiscovered;
  for (const MemberStatus& member : members) known.insert(member.address);
  for (const MemberStatus& member : members) {
    if (!member.status.ok()) continue;
    for (const executor::Member& other : member.status->members()) {
      if (!other.address().empty() && !known.contains(other.address())) {
        undiscovered.insert(other.address());
      }
    }
  }
  return {undiscovered.begin(), undiscovered.end()};
}

}  // namespace bookstore::executor_client
