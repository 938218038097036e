#include "executor_client/cluster_report.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "json/encode.h"

namespace bookstore::executor_client {
namespace {

namespace executor = contracts::executor;
using Row = ClusterReport::Row;

const executor::Member* find_member(const executor::StatusReply* leader, uint64_t id) {
  if (leader == nullptr) return nullptr;
  for (const executor::Member& member : leader->members()) {
    if (member.id() == id) return &member;
  }
  return nullptr;
}

using Membership = std::map<uint64_t, executor::Member>;

// Returns the reply that describes the cluster best: the leader's, or else that of the first member
// with a membership, preferably an active one. Returns null if there is none.
const executor::StatusReply* best_informed(const std::vector<MemberStatus>& members) {
  if (const executor::StatusReply* const leader = leader_of(members)) return leader;
  const executor::StatusReply* inactive = nullptr;
  for (const MemberStatus& member : members) {
    if (!member.status.ok() || member.foreign || member.status->non_member() ||
        member.status->members().empty() ||
        member.status->state() == executor::MEMBER_STATE_REFUSED)
      continue;
    if (member.active()) return &*member.status;
    if (inactive == nullptr) inactive = &*member.status;
  }
  return inactive;
}

struct Voters {
  size_t total = 0;            // 0 if no member reports a membership
  size_t available = 0;        // those that respond and are active, and can therefore vote
  bool has_candidate = false;  // one of them has a log that matches the database

  size_t quorum() const { return total == 0 ? 0 : total / 2 + 1; }
};

Voters count_voters(const std::vector<MemberStatus>& members) {
  Voters voters;
  const executor::StatusReply* const view = best_informed(members);
  if (view == nullptr) return voters;
  for (const executor::Member& voter : view->members()) {
    if (voter.role() != executor::MEMBER_ROLE_VOTER) continue;
    ++voters.total;
    const auto found = std::ranges::find_if(members, [&](const MemberStatus& member) {
      return member.active() && member.status->member() == voter.id() &&
             !member.status->non_member();
    });
    if (found == members.end()) continue;
    ++voters.available;
    if (found->status->closed_code().empty()) voters.has_candidate = true;
  }
  return voters;
}

// A member of an earlier version reports kLogOlder in place of kBehind.
bool is_behind(const executor::StatusReply& follower) {
  return follower.closed_code() == cluster_record::kBehind ||
         follower.closed_code() == cluster_record::kLogOlder;
}

// The database records only committed entries, which a majority must have stored. Returns a closure
// if a majority lacks them, and one of these members has a log that shows it.
cluster_record::Closure closure_by_majority(const std::vector<MemberStatus>& members,
                                            size_t quorum) {
  const executor::StatusReply* const view = best_informed(members);
  std::map<uint64_t, uint64_t> last_indexes;
  bool any_behind = false;
  for (const MemberStatus& member : members) {
    if (!member.status.ok()) continue;
    const executor::StatusReply& status = *member.status;
    const executor::Member* const listed = find_member(view, status.member());
    if (listed == nullptr || listed->role() != executor::MEMBER_ROLE_VOTER) continue;
    if (!is_behind(status) && status.closed_code() != cluster_record::kLogMissing) continue;
    any_behind = any_behind || is_behind(status);
    last_indexes[status.member()] = status.last_index();
  }
  if (!any_behind || last_indexes.size() < quorum) return {};
  return cluster_record::make_closure(
      cluster_record::kLogOlder,
      "a majority is behind: member " +
          absl::StrJoin(last_indexes, ", member ", absl::PairFormatter(" at entry ")));
}

bool have_different_ids(const executor::StatusReply& a, const executor::StatusReply& b) {
  return !a.cluster_id().empty() && !b.cluster_id().empty() && a.cluster_id() != b.cluster_id();
}

// The last condition recognises separate clusters that report the same id or none.
bool are_rival_leaders(const executor::StatusReply& a, const executor::StatusReply& b) {
  return a.leader() && b.leader() &&
         (a.term() == b.term() || have_different_ids(a, b) ||
          (find_member(&a, b.member()) == nullptr && find_member(&b, a.member()) == nullptr));
}

std::string role_of(const MemberStatus& member, const executor::StatusReply* leader) {
  const executor::StatusReply& status = *member.status;
  if (status.state() == executor::MEMBER_STATE_STARTING) return "starting";
  if (status.state() == executor::MEMBER_STATE_LOST_ENTRIES) return "lost_entries";
  if (status.state() == executor::MEMBER_STATE_REFUSED) return "refused";
  if (member.foreign) return "foreign";
  if (leader == nullptr) return status.non_member() ? "non_member" : "follower";
  if (&status == leader || are_rival_leaders(status, *leader)) return "leader";
  if (have_different_ids(status, *leader)) return "foreign";
  const executor::Member* const listed = find_member(leader, status.member());
  if (status.non_member() || listed == nullptr) return "non_member";
  return listed->role() == executor::MEMBER_ROLE_LEARNER ? "learner" : "follower";
}

Row row_of(const MemberStatus& member, const executor::StatusReply* leader) {
  const executor::StatusReply& status = *member.status;
  Row row{
      .id = status.member(),
      .address = member.address,
      .role = role_of(member, leader),
      .status = status,
      .problem = status.not_ready_reason().empty() ? status.warning() : status.not_ready_reason()};
  if (row.role == "foreign") row.problem = "its cluster id is " + status.cluster_id();
  if (leader != nullptr && leader->last_index() > status.last_index()) {
    row.lag_entries = leader->last_index() - status.last_index();
  }
  return row;
}

// Returns one row per address, and one for each further member that the leader cannot reach.
std::vector<Row> rows_of(const std::vector<MemberStatus>& members) {
  const executor::StatusReply* const leader = leader_of(members);
  Membership unseen;
  if (const executor::StatusReply* const view = best_informed(members)) {
    for (const executor::Member& member : view->members()) unseen[member.id()] = member;
  }
  std::vector<Row> rows;
  for (const MemberStatus& member : members) {
    if (!member.status.ok()) continue;
    rows.push_back(row_of(member, leader));
    if (rows.back().role != "refused" && rows.back().role != "foreign")
      unseen.erase(rows.back().id);
  }
  // The id of an unreachable member comes from the membership, where it lists the address.
  for (const MemberStatus& member : members) {
    if (member.status.ok()) continue;
    Row row{.address = member.address,
            .role = "unreachable",
            .problem = base::str(member.status.status().message())};
    for (const auto& [id, known] : unseen) {
      if (known.address() == member.address) row.id = id;
    }
    unseen.erase(row.id);
    rows.push_back(std::move(row));
  }
  // A row without an id may stand for one of the remaining members.
  const bool all_identified = std::ranges::find(rows, uint64_t{0}, &Row::id) == rows.end();
  for (const auto& [id, known] : unseen) {
    if (leader == nullptr || !all_identified || known.active() ||
        std::ranges::find(rows, known.address(), &Row::address) != rows.end())
      continue;
    rows.push_back({.id = id,
                    .address = known.address(),
                    .role = "unreachable",
                    .problem = "the leader receives no messages from it"});
  }
  std::ranges::stable_sort(rows, {}, &Row::id);
  return rows;
}

// Returns true if `member` lacks a dependency that another voter has, so that the fault is its own.
bool is_cut_off(const ClusterReport& report, const executor::StatusReply& member) {
  return !member.missing_dependency().empty() &&
         std::ranges::any_of(report.members, [](const Row& row) {
           return (row.role == "leader" || row.role == "follower") &&
                  row.status.missing_dependency().empty();
         });
}

void explain_participant(ClusterReport& report, const executor::StatusReply& leader,
                         const std::string& participant, bool paused) {
  bool has_breaker = false, forced_open = false, has_failed = false;  // over all its instances
  for (const contracts::common::Breaker& breaker : leader.breakers()) {
    if (breaker.target() != participant) continue;
    has_breaker = true;
    forced_open = forced_open || breaker.state() == "forced_open";
    has_failed = has_failed || breaker.state() != "closed" || breaker.calls().failures() > 0;
  }
  if (forced_open) {
    report.issues.push_back(
        absl::StrCat(participant,
                     " is disabled by a breaker override: accepted orders wait until "
                     "the override is removed (see './bookstore breakers')"));
  } else if (is_cut_off(report, leader)) {
    return;  // member_issue() names the leader.
  } else if (paused && has_breaker && !has_failed) {
    report.issues.push_back(
        absl::StrCat(participant,
                     " is paused but has not failed: accepted orders resume within "
                     "seconds, once the executor can reach the database"));
  } else if (paused) {
    report.issues.push_back(absl::StrCat(
        participant,
        " is not responding: accepted orders wait until it recovers. ./bookstore status shows "
        "whether it has lost the database or hangs"));
  }
}

std::string no_leader_issue(const ClusterReport& report, const Voters& voters) {
  const auto is_unreachable = [](const Row& row) { return row.role == "unreachable"; };
  constexpr char kEffect[] = "new orders are rejected, accepted orders wait";
  if (std::ranges::all_of(report.members, is_unreachable))
    return absl::StrCat("no order executor member responds: ", kEffect);
  if (voters.available > 0 && !voters.has_candidate && !report.closure.code.empty()) {
    return absl::StrCat("no leader: ", voters.available, " of ", voters.total,
                        " members respond, but none has a log that matches the database");
  }
  std::string issue =
      voters.total == 0
          ? absl::StrCat("no leader: no responding member belongs to the cluster; ", kEffect)
          : absl::StrCat("no leader: ", voters.available, " of ", voters.total,
                         " members respond and can vote, and ", voters.quorum(), " are needed; ",
                         kEffect);
  // A closure names its own remedy, and a cluster that has not been formed cannot be forced.
  if (!report.closure.code.empty() || voters.total == 0) return issue;
  if (voters.available >= voters.quorum()) {
    const auto is_slow = [](const Row& row) { return !row.status.slow_disk().empty(); };
    return issue + (std::ranges::any_of(report.members, is_slow)
                        ? ". The election waits for a slow disk"
                        : ". If the election does not end, check the network between the members");
  }
  return issue +
         ". Start the missing members; if a majority is permanently lost, run './bookstore "
         "cluster force-new'";
}

// Returns the member's most important problem, or an empty string.
std::string member_issue(const ClusterReport& report, const Row& row,
                         const std::string& format_version) {
  const std::string subject = row.id == 0 ? "the member at " + row.address
                                          : absl::StrCat("member ", row.id, " (", row.address, ")");
  // These reasons have their own line.
  const bool repeated = row.problem == report.closure.reason ||
                        (report.leader == 0 && row.problem.starts_with("no_leader"));
  const std::string cause = row.problem.empty() || repeated ? "" : ": " + row.problem;
  if (row.role == "unreachable") return absl::StrCat(subject, " is not responding", cause);
  if (row.role == "starting" && repeated && !report.closure.code.empty()) return "";
  if (row.role == "starting") return absl::StrCat(subject, " is starting and does not vote", cause);
  if (row.role == "lost_entries")
    return absl::StrCat(subject, " has lost log entries and does not vote", cause);
  if (row.role == "refused") return absl::StrCat(subject, " is refused", cause);
  if (row.role == "foreign") return absl::StrCat(subject, " belongs to another cluster", cause);
  const uint32_t readable = row.status.max_readable_format();
  if (readable != 0 && readable < report.format) {
    return absl::StrCat(subject, " is too old for this cluster: it reads formats up to ", readable,
                        " and the cluster writes ", report.format, "; install version ",
                        format_version.empty() ? "that the others run" : format_version,
                        " or a newer one");
  }
  // A removed member may know only that its log is out of date.
  if (row.role == "non_member" && (cause.empty() || (report.leader != 0 && row.status.has_log())))
    return subject + " is not in the cluster: stop it, or add it with './bookstore cluster add'";
  if (!cause.empty()) return subject + cause;
  if (is_cut_off(report, row.status))
    return absl::StrCat(subject, " cannot execute orders, although another member can: ",
                        row.status.missing_dependency());
  return "";
}

void explain_shared_ids(ClusterReport& report) {
  for (size_t i = 1; i < report.members.size(); ++i) {
    const Row &first = report.members[i - 1], &second = report.members[i];
    if (first.id == 0 || first.id != second.id || second.role == "unreachable") continue;
    report.issues.push_back(absl::StrCat("two processes use member id ", first.id, " (",
                                         first.address, " and ", second.address,
                                         "): stop one, or give it its own id and an empty "
                                         "data directory"));
  }
}

void explain_divergence(ClusterReport& report, const std::vector<MemberStatus>& members) {
  std::set<uint64_t> diverged;
  for (const MemberStatus& member : members) {
    if (!member.status.ok() || member.foreign) continue;
    for (const uint64_t id : member.status->diverged_members()) diverged.insert(id);
  }
  for (const uint64_t id : diverged) {
    report.issues.push_back(absl::StrCat("member ", id,
                                         " has diverged: its state differs from the majority's; "
                                         "see docs/runbook/diverged-member.md"));
  }
}

void add_leader(ClusterReport& report, const executor::StatusReply& leader, const Voters& voters) {
  report.name = leader.cluster();
  report.leader = leader.member();
  report.term = leader.term();
  report.waiting = leader.waiting();
  report.executing = leader.executing();
  report.needs_attention = leader.needs_attention();
  report.format = leader.format();
  explain_participant(report, leader, "inventory", leader.inventory_paused());
  explain_participant(report, leader, "payment", leader.payment_paused());
  if (voters.total >= leader.expected_voters()) return;
  report.issues.push_back(absl::StrCat("the cluster has only ", voters.total, " of ",
                                       leader.expected_voters(),
                                       " expected voters: start the missing members, add any that "
                                       "were removed, or lower the executors' --bootstrap-expect"));
}

json::Value log_tail_json(const executor::StatusReply& status) {
  if (!status.has_log_tail()) return json::Value(nullptr);
  const executor::LogTail& tail = status.log_tail();
  json::Array terms;
  for (const uint64_t term : tail.terms()) terms.emplace_back(term);
  return json::Object{{"first", tail.first_index()},
                      {"terms", std::move(terms)},
                      {"committed", tail.committed_index()}};
}

}  // namespace

cluster_record::Closure closure_of(const std::vector<MemberStatus>& members) {
  if (const executor::StatusReply* const leader = leader_of(members))
    return {leader->closed_code(), leader->closed_reason()};
  const Voters voters = count_voters(members);
  if (voters.has_candidate && voters.available >= voters.quorum()) return {};
  if (auto older = closure_by_majority(members, voters.quorum()); !older.code.empty()) return older;
  const executor::StatusReply* closed = nullptr;
  for (const MemberStatus& member : members) {
    if (!member.status.ok() || member.status->closed_code().empty() || is_behind(*member.status))
      continue;
    // Only a member that has a log can report which side is older.
    if (closed == nullptr || (member.status->has_log() && !closed->has_log()))
      closed = &*member.status;
  }
  if (closed == nullptr) return {};
  return {closed->closed_code(), closed->closed_reason()};
}

std::string leader_conflict(const std::vector<MemberStatus>& members) {
  const auto describe = [](const MemberStatus& member) {
    const std::string& id = member.status->cluster_id();
    return absl::StrCat("member ", member.status->member(), " (", member.address, ", term ",
                        member.status->term(), id.empty() ? "" : ", cluster ", id, ")");
  };
  for (auto a = members.begin(); a != members.end(); ++a) {
    for (auto b = a + 1; b != members.end(); ++b) {
      if (!a->status.ok() || !b->status.ok() || !are_rival_leaders(*a->status, *b->status))
        continue;
      return absl::StrCat("two leaders: ", describe(*a), " and ", describe(*b),
                          "; stop the one that does not belong to this shop, see "
                          "docs/runbook/two-leaders.md");
    }
  }
  return "";
}

ClusterReport report_cluster(const std::vector<MemberStatus>& members) {
  const executor::StatusReply* const leader = leader_of(members);
  const Voters voters = count_voters(members);
  ClusterReport report{
      .closure = closure_of(members), .quorum = voters.quorum(), .members = rows_of(members)};
  if (const executor::StatusReply* const view = best_informed(members))
    report.cluster_id = view->cluster_id();
  if (!report.closure.code.empty())
    report.issues.push_back("checkout is closed: " + report.closure.reason);
  if (std::string conflict = leader_conflict(members); !conflict.empty()) {
    report.leader_conflict = true;
    report.issues.push_back(std::move(conflict));
  }
  if (leader != nullptr) {
    add_leader(report, *leader, voters);
  } else {
    report.issues.push_back(no_leader_issue(report, voters));
  }
  for (const Row& row : report.members) {
    std::string issue =
        member_issue(report, row, leader == nullptr ? "" : leader->format_version());
    if (!issue.empty()) report.issues.push_back(std::move(issue));
    if (row.status.slow_disk().empty()) continue;
    report.issues.push_back(
        absl::StrCat("member ", row.id, " (", row.address, "): ", row.status.slow_disk()));
  }
  explain_shared_ids(report);
  explain_divergence(report, members);
  return report;
}

json::Object to_json(const ClusterReport& report) {
  json::Array members;
  for (const Row& row : report.members) {
    members.push_back(json::Object{
        {"id", row.id},
        {"address", row.address},
        {"role", row.role},
        {"term", row.status.term()},
        {"last", row.status.last_index()},
        {"committed", row.status.committed_index()},
        {"applied", row.status.applied_index()},
        {"behind", row.lag_entries},
        {"snapshot", row.status.snapshot_index()},
        {"log", log_tail_json(row.status)},
        {"version", row.status.version()},
        {"max_readable_format", row.status.max_readable_format()},
        {"state_index", row.status.state_index()},
        {"state_hash", absl::StrCat(absl::Hex(row.status.state_hash(), absl::kZeroPad16))},
        {"sync_ms", row.status.sync_ms()},
        {"problem", row.problem}});
  }
  const json::Object orders{{"waiting", report.waiting},
                            {"executing", report.executing},
                            {"needs_attention", report.needs_attention}};
  const json::Object closure{{"code", report.closure.code}, {"reason", report.closure.reason}};
  return {{"name", report.name},
          {"cluster_id", report.cluster_id},
          {"closed", report.closure.code.empty() ? json::Value(nullptr) : json::Value(closure)},
          {"leader_conflict", report.leader_conflict},
          {"leader", report.leader == 0 ? json::Value(nullptr) : json::Value(report.leader)},
          {"term", report.term},
          {"quorum", report.quorum},
          {"format", report.format},
          {"orders", report.leader == 0 ? json::Value(nullptr) : json::Value(orders)},
          {"members", std::move(members)},
          {"issues", json::encode(report.issues)}};
}

std::vector<std::string> undiscovered_addresses(const std::vector<MemberStatus>& members) {
  std::set<std::string> known, undiscovered;
  for (const MemberStatus& member : members) known.insert(member.address);
  for (const MemberStatus& member : members) {
    if (!member.active()) continue;
    for (const executor::Member& other : member.status->members()) {
      if (!other.address().empty() && !known.contains(other.address())) {
        undiscovered.insert(other.address());
      }
    }
  }
  return {undiscovered.begin(), undiscovered.end()};
}

}  // namespace bookstore::executor_client
