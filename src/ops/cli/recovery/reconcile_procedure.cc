#include "cli/recovery/reconcile_procedure.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "cli/audit/damaged_orders.h"
#include "cli/recovery/reconcile_store.h"
#include "executor_client/cluster_report.h"

namespace bookstore::cli::reconcile {
namespace {

constexpr base::DurationMs kMemberTimeoutMs = 2'000;
constexpr base::DurationMs kCallTimeoutMs = 10'000;
constexpr base::DurationMs kScanTimeoutMs = 900'000;  // for statements that read every order
constexpr base::DurationMs kSettleTimeoutMs = 3'000;  // an election, or a member's next comparison
constexpr base::DurationMs kOpenTimeoutMs = 60'000;
constexpr base::DurationMs kVotersTimeoutMs = 10'000;
constexpr auto kSurveyInterval = std::chrono::milliseconds(100);
constexpr int kPlansMax = 10;

bool has_expected_voters(const contracts::executor::StatusReply& leader) {
  const auto voters = std::ranges::count(leader.members(), contracts::executor::MEMBER_ROLE_VOTER,
                                         &contracts::executor::Member::role);
  return voters >= static_cast<int64_t>(leader.expected_voters());
}

absl::Status require_undamaged_orders(postgres::Pool& pool) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto damaged, find_damaged_orders(pool, /*first_order_id=*/""));
  if (damaged.empty()) return absl::OkStatus();
  return absl::DataLossError(
      absl::StrCat(damaged.begin()->second.message(),
                   "; repair the orders that './bookstore audit' lists first"));
}

}  // namespace

Procedure::Procedure(postgres::Pool& pool, Config config)
    : pool_(pool),
      config_(std::move(config)),
      payment_({.peer = "payment", .addresses = {config_.payment}}, pool.clock(), random_) {}

absl::StatusOr<Procedure::Assessment> Procedure::assess() {
  BOOKSTORE_RETURN_IF_ERROR(check_unfinished_orders(pool_, after(kScanTimeoutMs)));
  // `force-new` must work at once, so it fails only for the rows that its plan needs.
  if (!config_.force_new) BOOKSTORE_RETURN_IF_ERROR(require_undamaged_orders(pool_));
  const auto settled = [](const Survey& survey) {
    return !survey.leader.empty() || !survey.closed_reason.empty() || survey.logs.empty();
  };
  BOOKSTORE_ASSIGN_OR_RETURN(Survey survey, survey_until(settled, kSettleTimeoutMs));
  BOOKSTORE_RETURN_IF_ERROR(check_survey(survey, config_.force_new));
  BOOKSTORE_ASSIGN_OR_RETURN(Plan plan, read_and_plan(survey));
  return Assessment{std::move(survey), std::move(plan)};
}

absl::StatusOr<std::string> Procedure::apply(Assessment& assessment) {
  auto& [survey, plan] = assessment;
  BOOKSTORE_RETURN_IF_ERROR(cluster_record::fence_cluster(pool_, after(kCallTimeoutMs)));
  // Until the leader notices the fence, it can still accept a cancellation.
  const auto stopped = [](const Survey& now) { return now.leader.empty() || now.leader_closed; };
  const bool log_expected = survey.log_expected;  // The fence has replaced the code `restored`.
  BOOKSTORE_ASSIGN_OR_RETURN(survey, survey_until(stopped, kSettleTimeoutMs));
  survey.log_expected = log_expected;
  // A leader that is elected after the start of `force-new` is fenced like the other members.
  if (!config_.force_new) BOOKSTORE_RETURN_IF_ERROR(check_survey(survey, /*force_new=*/false));
  for (int plans = 0; plans < kPlansMax; ++plans) {
    BOOKSTORE_ASSIGN_OR_RETURN(plan, read_and_plan(survey));
    BOOKSTORE_ASSIGN_OR_RETURN(const bool voided, void_authorisations(plan));
    if (voided) continue;
    const auto id = apply_plan(pool_, plan, survey.known, random_, after(kScanTimeoutMs));
    if (id.ok()) return id->to_string();
    if (!absl::IsAborted(id.status())) return id.status();
  }
  return absl::UnavailableError("orders kept changing, or an authorisation could not be voided");
}

absl::Status Procedure::wait_until_open(const std::string& cluster_id) {
  bool open = false;
  for (base::Deadline deadline = after(kOpenTimeoutMs); !deadline.passed(pool_.clock());) {
    for (const auto& member : member_statuses()) {
      const auto& status = member.status;
      if (status.ok() && status->leader() && status->cluster_id() == cluster_id &&
          status->not_ready_reason().empty()) {
        if (has_expected_voters(*status)) return absl::OkStatus();
        if (!open) deadline = after(kVotersTimeoutMs);
        open = true;
      }
    }
    std::this_thread::sleep_for(kSurveyInterval);
  }
  if (open) return absl::OkStatus();
  return absl::DeadlineExceededError(
      "the plan is applied, but the new cluster does not accept orders yet; run './bookstore "
      "cluster why'");
}

// Uses a new client each time, so that circuit breakers do not hide a member that has returned.
std::vector<executor_client::MemberStatus> Procedure::member_statuses() {
  if (config_.members.empty()) return {};
  const auto query = [this] {
    executor_client::Client client(
        {.members = config_.members, .probe_timeout_ms = kMemberTimeoutMs}, pool_.clock(), random_);
    return client.status({after(kMemberTimeoutMs)});
  };
  auto statuses = query();
  const auto further = executor_client::undiscovered_addresses(statuses);
  config_.members.insert(config_.members.end(), further.begin(), further.end());
  return further.empty() ? statuses : query();
}

absl::StatusOr<Survey> Procedure::survey_until(bool (*done)(const Survey&),
                                               base::DurationMs timeout_ms) {
  for (const base::Deadline deadline = after(timeout_ms);;) {
    const auto record = cluster_record::exchange(pool_, {}, after(kCallTimeoutMs));
    if (!record.ok()) return base::annotate(record.status(), "cannot read the database");
    // Read before the members, so that an election in between cannot make it look too high.
    BOOKSTORE_ASSIGN_OR_RETURN(const uint64_t fencing_token,
                               cluster_record::highest_fencing_token(pool_, after(kCallTimeoutMs)));
    Survey survey = survey_members(record->cluster, member_statuses());
    // A fenced leader is not reported as the leader. An unreachable member may have a higher term.
    const bool terms_known =
        !survey.leader.empty() || (survey.all_responded && !survey.logs.empty());
    if (survey.closed_reason.empty() && terms_known && fencing_token > survey.known.highest_term) {
      survey.closed_reason = absl::StrCat("the participants' fencing token, ", fencing_token,
                                          ", is above the term of every member");
    }
    if (done(survey) || deadline.passed(pool_.clock())) return survey;
    std::this_thread::sleep_for(kSurveyInterval);
  }
}

absl::Status Procedure::read_provider(Records& records) {
  BOOKSTORE_ASSIGN_OR_RETURN(UnmatchedApprovals unmatched,
                             count_approvals(pool_, after(kScanTimeoutMs)));
  const absl::Status provider =
      read_provider_ledger(payment_, pool_.clock(), [&](const ProviderPage& page) -> absl::Status {
        BOOKSTORE_RETURN_IF_ERROR(match_approvals(pool_, page, unmatched, after(kCallTimeoutMs)));
        return add_provider_page(pool_, page, records, after(kCallTimeoutMs));
      });
  if (!provider.ok()) {
    return absl::UnavailableError(
        "cannot read the payment provider through the payment service at " + config_.payment +
        ": " + base::describe(provider));
  }
  if (unmatched.count <= 0 || config_.accept_provider_loss) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("the payment provider lacks ", unmatched.count,
                   " operations that the database records as approved, so payment probably uses "
                   "the wrong provider or ledger. Restart it with the right one "
                   "(--sandbox-database, or the Stripe account and --stripe-shop-id). If the "
                   "provider has really "
                   "lost them, add --accept-provider-loss"));
}

absl::StatusOr<Plan> Procedure::read_and_plan(Survey& survey) {
  Records records{.checkout_open = survey.checkout_open()};
  BOOKSTORE_RETURN_IF_ERROR(read_provider(records));
  std::vector<std::string> readable;
  for (const std::string& address : survey.logs) {
    const absl::Status read = add_logged_orders(address, pool_.clock(), random_, records);
    const std::string problem = "cannot read the log of " + address + ": " + base::describe(read);
    if (read.ok()) {
      readable.push_back(address);
    } else if (config_.force_new || (!survey.leader.empty() && survey.leader != address)) {
      survey.warnings.push_back(problem);
    } else {
      return absl::UnavailableError(problem +
                                    "; if it is lost, run './bookstore cluster force-new'");
    }
  }
  survey.logs = std::move(readable);
  BOOKSTORE_RETURN_IF_ERROR(add_database_records(pool_, records, after(kScanTimeoutMs)));
  return make_plan(records);
}

absl::StatusOr<bool> Procedure::void_authorisations(const Plan& plan) {
  bool any = false;
  for (const OrderPlan& order : plan.orders) {
    if (!order.void_first) continue;
    any = true;
    contracts::payment::VoidAuthorisationRequest request;
    request.set_order_id(order.order_id);
    request.set_intent_id(order.intent_id);
    const auto reply =
        payment_.call_and_wait(contracts::payment::kVoidAuthorisation, request,
                               {.deadline = after(kCallTimeoutMs), .idempotent = true});
    // FailedPrecondition means that it was captured meanwhile, which the next plan handles.
    if (!reply.ok() && !absl::IsFailedPrecondition(reply.status()))
      return base::annotate(reply.status(), "cannot void the authorisation of " + order.order_id);
  }
  return any;
}

}  // namespace bookstore::cli::reconcile
