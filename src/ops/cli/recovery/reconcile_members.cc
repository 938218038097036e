#include "cli/recovery/reconcile_members.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "cluster_record/cluster_record.h"
#include "executor_client/cluster_report.h"

namespace bookstore::cli::reconcile {
namespace {

using cluster_record::ClusterId;
using executor_client::MemberStatus;

constexpr base::DurationMs kLogPageTimeoutMs = 10'000;

// Returns the lineage of the database or, if it predates the first bootstrap, of the first member
// that has one.
std::string lineage_of(const cluster_record::ClusterRow& cluster,
                       const std::vector<MemberStatus>& members) {
  if (const auto id = ClusterId::parse(cluster.id)) return id->lineage;
  for (const MemberStatus& member : members) {
    if (!member.status.ok()) continue;
    if (const auto id = ClusterId::parse(member.status->cluster_id())) return id->lineage;
  }
  return "";
}

void add_progress(const contracts::executor::StatusReply& status,
                  cluster_record::NewCluster& known) {
  known.highest_term = std::max(known.highest_term, status.term());
  known.highest_index =
      std::max({known.highest_index, status.last_index(), status.applied_index()});
  const auto id = ClusterId::parse(status.cluster_id());
  if (id && (!known.newest_id || id->generation > known.newest_id->generation))
    known.newest_id = id;
}

std::optional<orders::State> logged_state(contracts::executor::OrderState state) {
  switch (state) {
    case contracts::executor::ORDER_STATE_ACCEPTED:
      return orders::State::kAccepted;
    case contracts::executor::ORDER_STATE_EXECUTING:
      return orders::State::kExecuting;
    case contracts::executor::ORDER_STATE_COMPLETED:
      return orders::State::kCompleted;
    case contracts::executor::ORDER_STATE_FAILED:
      return orders::State::kFailed;
    case contracts::executor::ORDER_STATE_NEEDS_ATTENTION:
      return orders::State::kNeedsAttention;
    case contracts::executor::ORDER_STATE_CANCELED:
      return orders::State::kCanceled;
    default:
      return std::nullopt;
  }
}

absl::Status add_logged_order(const contracts::executor::LoggedOrder& order, Records& records) {
  const auto state = logged_state(order.state());
  if (!state) return absl::UnknownError(order.order_id() + " has a state unknown to this build");
  std::optional<LoggedOrder>& kept = records.orders[order.order_id()].log;
  if (!kept) kept.emplace();
  const bool abort_decided = order.decision() == contracts::executor::ORDER_DECISION_ABORT;
  // A decision does not change the order's index.
  if (order.index() > kept->index || (order.index() == kept->index && abort_decided)) {
    kept->state = *state;
    kept->reason = order.reason();
    kept->index = order.index();
    kept->abort_decided = abort_decided;
  }
  // A log drops these when the order ends, so an older log may be the only one that has them.
  if (order.has_amount()) kept->amount = {order.amount().currency(), order.amount().minor()};
  if (!kept->lines.empty()) return absl::OkStatus();
  for (const auto& line : order.lines()) kept->lines.push_back({line.book_id(), line.quantity()});
  return absl::OkStatus();
}

}  // namespace

Survey survey_members(const cluster_record::ClusterRow& cluster,
                      const std::vector<MemberStatus>& members) {
  Survey survey;
  survey.drill = cluster.closed_code == cluster_record::kDrill;
  survey.log_expected = cluster.phase == cluster_record::Phase::kActive &&
                        cluster.closed_code != cluster_record::kRestored && !survey.drill;
  const std::string lineage = lineage_of(cluster, members);
  std::vector<MemberStatus> own;
  std::set<uint64_t> ids;
  for (const MemberStatus& member : members) {
    if (!member.status.ok()) {
      survey.all_responded = false;
      survey.warnings.push_back(member.address + " is not responding, so its log is not used");
      continue;
    }
    const auto id = ClusterId::parse(member.status->cluster_id());
    const bool adoptable = !member.status->has_log() || cluster.id.empty();
    if (id ? id->lineage != lineage : !adoptable) {
      survey.warnings.push_back(member.address + " has the log of another shop, which is ignored");
      continue;
    }
    own.push_back({member.address, member.status});
    ids.insert(member.status->member());
    if (member.status->has_log()) survey.logs.push_back(member.address);
    add_progress(*member.status, survey.known);
  }
  survey.known.expected_voters = static_cast<uint32_t>(ids.size());
  // The first member of a forming cluster leads, but may wait for members that never start.
  const auto* const leader = executor_client::leader_of(own);
  for (const MemberStatus& member : own) {
    if (&*member.status != leader || cluster.phase == cluster_record::Phase::kForming) continue;
    survey.leader = member.address;
    survey.leader_closed = !leader->closed_code().empty();
  }
  survey.closed_reason = cluster.closed_code.empty()
                             ? executor_client::closure_of(own).reason
                             : cluster_record::make_closure(cluster.closed_code).reason;
  survey.database_older = !cluster.closed_code.empty() ||
                          executor_client::closure_of(own).code == cluster_record::kDatabaseOlder;
  // A leader that has not yet noticed a replaced or restored database reports no closure.
  if (survey.closed_reason.empty() && leader != nullptr && leader->cluster_id() != cluster.id)
    survey.closed_reason = "the leader and the database have different cluster ids";
  return survey;
}

absl::Status check_survey(const Survey& survey, bool force_new) {
  if (force_new && !survey.leader.empty()) {
    return absl::FailedPreconditionError(absl::StrCat(
        "the cluster has a leader (", survey.leader,
        "), so its quorum is not lost; if checkout is closed, run './bookstore reconcile'"));
  }
  // After a restore, payment can close checkout before any member has a log.
  const bool logs_found = survey.all_responded && (!survey.logs.empty() || !survey.log_expected);
  if (force_new || !survey.leader.empty() || logs_found) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("the cluster has no leader, and ",
                   survey.all_responded ? "no member has a log of this shop"
                                        : absl::StrJoin(survey.warnings, "; "),
                   ": start the members that have the log; if they are lost, run './bookstore "
                   "cluster force-new'"));
}

absl::Status add_logged_orders(const std::string& address, const base::Clock& clock,
                               base::Random& random, Records& records) {
  executor_client::Members member({address}, clock, random);
  contracts::executor::ListOrdersRequest request;
  for (;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto page,
        member.client(0).call_and_wait(
            contracts::executor::kListOrders, request,
            {.deadline = base::Deadline::after(clock, kLogPageTimeoutMs), .idempotent = true}));
    if (page.orders().empty()) return absl::OkStatus();
    for (const auto& order : page.orders())
      BOOKSTORE_RETURN_IF_ERROR(add_logged_order(order, records));
    request.set_after(page.orders().rbegin()->order_id());
  }
}

}  // namespace bookstore::cli::reconcile
