#include "executor_client/cluster_report.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::executor_client {
namespace {

namespace executor = contracts::executor;
using Row = GroupReport::Row;

// A healthy member may lag by up to this many in-flight entries.
constexpr uint64_t kFarBehind = 1'000;

const executor::Member* named(const executor::StatusReply* leader, uint64_t id) {
  if (leader == nullptr) return nullptr;
  for (const executor::Member& member : leader->members()) {
    if (member.id() == id) return &member;
  }
  return nullptr;
}

// Returns the membership as reported by the leader, or else by the first responding member.
std::map<uint64_t, executor::Member> group_of(const std::vector<MemberStatus>& members) {
  std::map<uint64_t, executor::Member> group;
  const executor::StatusReply* newest = leader_of(members);
  for (const MemberStatus& member : members) {
    if (newest == nullptr && member.status.ok() && !member.status->outside()) {
      newest = &*member.status;
    }
  }
  if (newest == nullptr) return group;
  for (const executor::Member& member : newest->members()) group[member.id()] = member;
  return group;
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
      .reads = status.reads(),
      .compared = status.state_index(),
      .state = status.state_hash(),
      .problem = status.not_ready_reason().empty() ? status.warning() : status.not_ready_reason(),
      .sync_p99_ms = status.sync_p99_us() / 1'000.0};
  const executor::Member* const member = named(leader, row.id);
  if (member != nullptr && member->role() == executor::MEMBER_ROLE_LEARNER) row.role = "learner";
  if (leader != nullptr && leader->member() == row.id) row.role = "leader";
  if (status.outside() || (leader != nullptr && member == nullptr)) row.role = "non_member";
  if (leader != nullptr && leader->last_index() > row.last) {
    row.behind = leader->last_index() - row.last;
  }
  return row;
}

void explain_participant(GroupReport& report, const executor::StatusReply& leader,
                         const std::string& participant, bool paused) {
  const auto breaker =
      std::ranges::find(leader.breakers(), participant, &contracts::common::Breaker::target);
  const bool told = breaker != leader.breakers().end();
  if (told && breaker->state() == "forced_open") {
    report.why.push_back(absl::StrCat(participant,
                                      " is disabled by a breaker override: accepted orders wait until "
                                      "the override is removed (see './bookstore breakers')"));
  } else if (paused && told && breaker->state() == "closed" && breaker->calls().failures() == 0) {
    report.why.push_back(
        absl::StrCat(participant,
                     " is paused but has not failed: accepted orders resume within "
                     "seconds, once the executor can reach the database"));
  } else if (paused) {
    // The supervisor restarts a process that has exited, but not one that hangs.
    report.why.push_back(absl::StrCat(
        participant,
        " is not responding: accepted orders wait until it recovers. ./bookstore status shows whether it "
        "has lost the database or hangs (if it hangs, kill -9 it to trigger a restart)"));
  }
}

void explain(GroupReport& report, size_t voters, size_t answering,
             const std::string& format_version) {
  if (report.leader == 0) {
    report.why.push_back(
        voters == 0
            ? "no order executor member responds: new orders are rejected, accepted orders wait"
            : absl::StrCat("no leader: ", answering, " of ", voters, " members respond and ",
                           voters / 2 + 1,
                           " are needed; new orders are rejected, accepted orders "
                           "wait. Restart the unreachable members"));
  }
  for (const Row& row : report.members) {
    const std::string who = row.id == 0 ? "the member at " + row.address
                                        : absl::StrCat("member ", row.id, " (", row.address, ")");
    if (row.role == "unreachable") {
      report.why.push_back(absl::StrCat(who, " is not responding: ", row.problem));
    } else if (row.reads != 0 && row.reads < report.format) {
      report.why.push_back(absl::StrCat(
          who, " is too old for this cluster: it reads formats up to ", row.reads,
          " and the cluster writes ", report.format, "; install version ",
          format_version.empty() ? "that the others run" : format_version, " or a newer one"));
    } else if (!row.problem.empty() && !row.problem.starts_with("no_leader")) {
      report.why.push_back(absl::StrCat(who, ": ", row.problem));
    } else if (row.behind > kFarBehind) {
      report.why.push_back(absl::StrCat(who, " is ", row.behind, " entries behind"));
    }
  }
}

}  // namespace

GroupReport report_group(const std::vector<MemberStatus>& members) {
  GroupReport report;
  const executor::StatusReply* const leader = leader_of(members);
  if (leader != nullptr) {
    report.name = leader->group();
    report.leader = leader->member();
    report.term = leader->term();
    report.waiting = leader->waiting();
    report.executing = leader->executing();
    report.parked = leader->parked();
    report.format = leader->format();
    explain_participant(report, *leader, "inventory", leader->inventory_paused());
    explain_participant(report, *leader, "payment", leader->payment_paused());
  }
  std::map<uint64_t, executor::Member> group = group_of(members);
  size_t voters = 0, answering = 0;
  for (const auto& [id, member] : group) voters += member.role() == executor::MEMBER_ROLE_VOTER;
  report.quorum = voters == 0 ? 0 : voters / 2 + 1;
  for (const MemberStatus& member : members) {
    if (!member.status.ok()) continue;
    report.members.push_back(row_of(*member.status, member.address, leader));
    const auto known = group.extract(member.status->member());
    answering += !known.empty() && known.mapped().role() == executor::MEMBER_ROLE_VOTER;
  }
  // Add the unreachable members. Their ids come from the membership, where it lists their address.
  for (const MemberStatus& member : members) {
    if (member.status.ok()) continue;
    Row row{.address = member.address,
            .role = "unreachable",
            .problem = base::str(member.status.status().message())};
    for (const auto& [id, known] : group) {
      if (known.address() == member.address) row.id = id;
    }
    group.erase(row.id);
    report.members.push_back(std::move(row));
  }
  std::stable_sort(report.members.begin(), report.members.end(),
                   [](const Row& a, const Row& b) { return a.id < b.id; });
  explain(report, voters, answering, leader == nullptr ? "" : leader->format_version());
  return report;
}

json::Object to_json(const GroupReport& report) {
  json::Array members;
  for (const Row& row : report.members) {
    members.push_back(json::Object{{"id", row.id},
                                   {"address", row.address},
                                   {"role", row.role},
                                   {"term", row.term},
                                   {"last", row.last},
                                   {"committed", row.committed},
                                   {"applied", row.applied},
                                   {"behind", row.behind},
                                   {"snapshot", row.snapshot},
                                   {"version", row.version},
                                   {"max_readable_format", row.reads},
                                   {"state_index", row.compared},
                                   {"state_hash", absl::StrCat(absl::Hex(row.state, absl::kZeroPad16))},
                                   {"problem", row.problem},
                                   {"sync_p99_ms", row.sync_p99_ms}});
  }
  json::Array why;
  for (const std::string& sentence : report.why) why.emplace_back(sentence);
  const json::Object orders{{"waiting", report.waiting},
                            {"executing", report.executing},
                            {"needs_attention", report.parked}};
  return {{"name", report.name},
          {"leader", report.leader == 0 ? json::Value(nullptr) : json::Value(report.leader)},
          {"term", report.term},
          {"quorum", report.quorum},
          {"format", report.format},
          {"orders", report.leader == 0 ? json::Value(nullptr) : json::Value(orders)},
          {"members", std::move(members)},
          {"issues", std::move(why)}};
}

std::vector<std::string> further_addresses(const std::vector<MemberStatus>& members) {
  std::set<std::string> known, further;
  for (const MemberStatus& member : members) known.insert(member.address);
  for (const MemberStatus& member : members) {
    if (!member.status.ok()) continue;
    for (const executor::Member& other : member.status->members()) {
      if (!other.address().empty() && !known.contains(other.address())) {
        further.insert(other.address());
      }
    }
  }
  return {further.begin(), further.end()};
}

}  // namespace bookstore::executor_client
