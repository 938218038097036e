#include "payment/ledger_check.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "payment/calls.h"
#include "postgres/decode.h"
#include "telemetry/log.h"

namespace bookstore::payment {
namespace {

constexpr std::string_view kProviderAhead = "provider_ahead";
constexpr std::string_view kProviderBehind = "provider_behind";

constexpr base::DurationMs kComparisonBackoffMinMs = 1'000;
constexpr base::DurationMs kComparisonBackoffMaxMs = 60'000;

// Order ids begin with their time, so this reads the end of the primary key's index.
constexpr postgres::Statement kReadInstance{
    "SELECT payment.database_instance() AS instance, order_id, intent_id FROM (SELECT) one "
    "LEFT JOIN (SELECT p.order_id, p.intent_id FROM ("
    "  SELECT key, order_id, step, outcome FROM payment.ledger ORDER BY key DESC LIMIT 1000) "
    "newest,"
    "  LATERAL (SELECT * FROM payment.participant"
    "    WHERE order_id = newest.order_id COLLATE \"C\" LIMIT 1) p"
    " WHERE step = 'authorise' AND outcome = 'approved' AND provider = $1"
    " ORDER BY key DESC LIMIT 1) authorised ON true"};
constexpr postgres::Statement kReadClosedCode{
    "SELECT payment.database_instance() AS instance, closed_code FROM executor.published_cluster"};
constexpr postgres::Statement kRestoreIntentIds{
    "UPDATE payment.participant p SET intent_id = listed.intent_id "
    "FROM unnest($1::text[], $2::text[]) AS listed (order_id, intent_id) "
    "WHERE p.order_id = listed.order_id AND p.order_id = ANY ($1::text[]) AND state = 'preparing'"
    "  AND p.intent_id IS NULL AND provider = $3"};
// One statement, and therefore one snapshot. `reconcile` adds the missing rows and clears the code
// in one transaction, so a snapshot that lacks those rows still has a code and closes nothing.
constexpr postgres::Statement kCompareKeys{
    "WITH missing AS MATERIALIZED (SELECT ARRAY("
    "  SELECT unnest($1::text[]) EXCEPT SELECT key FROM payment.ledger WHERE key = ANY ($1::text[])"
    "  ORDER BY 1) AS keys) "
    "SELECT keys, payment.database_instance() AS instance,"
    "  (SELECT executor.close_checkout('provider_ahead') FROM executor.published_cluster"
    "   WHERE closed_code = '' AND cardinality(keys) > 0) "
    "FROM missing"};

struct NewestApproval {
  std::string instance;
  std::optional<std::string> order_id, intent_id;
};
BOOST_DESCRIBE_STRUCT(NewestApproval, (), (instance, order_id, intent_id))

struct ClosedCode {
  std::string instance, closed_code;
};
BOOST_DESCRIBE_STRUCT(ClosedCode, (), (instance, closed_code))

struct MissingKeys {
  std::string instance;
  std::vector<std::string> keys;
};
BOOST_DESCRIBE_STRUCT(MissingKeys, (), (instance, keys))

}  // namespace

LedgerCheck::LedgerCheck(postgres::Pool& pool, ProviderLedger& provider, LedgerCheckConfig config)
    : pool_(pool), provider_(provider), config_(config) {
  task_.start({.initial_delay_ms = config.interval_ms}, [this](std::stop_token) {
    const auto deadline = base::Deadline::after(pool_.clock(), config_.timeout_ms);
    if (is_due(deadline)) compare(deadline).IgnoreError();  // See issue().
    return config_.interval_ms;
  });
}

bool LedgerCheck::is_due(base::Deadline deadline) {
  if (config_.provider_interval_ms == 0) return true;
  const auto row = postgres::one<ClosedCode>(pool_.query(kReadClosedCode, {}, deadline));
  if (!row.ok()) return false;
  const std::lock_guard lock(mutex_);
  if (pool_.clock().steady_ms() >= next_comparison_ms_) return true;
  const bool reconciled = passed_instance_.empty() && row->closed_code.empty();
  return backoff_ms_ == 0 && (reconciled || row->instance != compared_instance_);
}

absl::Status LedgerCheck::request_comparison(base::Deadline deadline) {
  if (config_.provider_interval_ms == 0) return compare(deadline);
  task_.wake();
  const base::HealthIssue last = issue();
  return absl::UnavailableError(last.empty() ? "the database is being compared with the provider"
                                             : last.reason);
}

absl::Status LedgerCheck::compare(base::Deadline deadline) {
  const base::DurationMs timeout_ms =
      std::min(config_.timeout_ms, deadline.remaining_ms(pool_.clock()));
  deadline = base::Deadline::after(pool_.clock(), timeout_ms);
  const std::unique_lock comparing(comparing_, std::chrono::milliseconds(timeout_ms));
  if (!comparing)
    return absl::UnavailableError("the comparison with the provider is still running");
  return record(run_comparison(deadline));
}

// The provider is read before the ledger, so the entries for all its operations are committed. The
// instance is read before both, because operations that follow the read of the provider could
// otherwise be lost in a restore that precedes the read of the ledger.
absl::StatusOr<LedgerCheck::Comparison> LedgerCheck::run_comparison(base::Deadline deadline) {
  const std::string_view name = selling::name_of(
      config_.intents ? config_.intents->name() : selling::PaymentProvider::kSandbox);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto before, postgres::one<NewestApproval>(
                                                    pool_.query(kReadInstance, {name}, deadline)));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto operations,
                             provider_.newest_operations(kComparedOperations, deadline));
  std::vector<std::string> keys, order_ids, intent_ids;
  for (const ProviderOperation& operation : operations) {
    if (operation.kind != kAuthoriseStep) continue;
    keys.push_back(operation.key);
    if (operation.closed) continue;
    order_ids.push_back(operation.key.substr(0, operation.key.find(':')));
    intent_ids.push_back(operation.intent_id);
  }
  if (!order_ids.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(
        pool_.query(kRestoreIntentIds, {order_ids, intent_ids, name}, deadline).status());
  }
  // A missing order is looked up again, because the wrong provider does have the later ones.
  Approval approval = unknown_;
  if (approval.order_id.empty()) {
    approval = {before.order_id.value_or(""), before.intent_id.value_or("")};
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const bool known, provider_has(approval, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto after, postgres::one<MissingKeys>(pool_.query(kCompareKeys, {keys}, deadline)));
  if (before.instance != after.instance) {
    return absl::UnavailableError("the database restarted during the comparison");
  }
  return Comparison{after.instance, after.keys, known ? Approval{} : approval};
}

absl::StatusOr<bool> LedgerCheck::provider_has(const Approval& approval, base::Deadline deadline) {
  if (approval.order_id.empty()) return true;
  if (config_.intents != nullptr && config_.provider_interval_ms > 0) {
    // Any other error proves nothing, and must not pause payments for the sake of a warning.
    return approval.intent_id.empty() ||
           !absl::IsNotFound(
               config_.intents->read_intent(approval.intent_id, {deadline, Priority::kBackground})
                   .status());
  }
  // The sandbox lists the keys that follow the page token.
  BOOKSTORE_ASSIGN_OR_RETURN(const auto next,
                             provider_.list_operations(approval.order_id, 1, deadline));
  return !next.operations.empty() && next.operations[0].key.starts_with(approval.order_id);
}

absl::Status LedgerCheck::record(const absl::StatusOr<Comparison>& comparison) {
  const std::lock_guard lock(mutex_);
  backoff_ms_ = comparison.ok()
                    ? 0
                    : std::clamp(2 * backoff_ms_, kComparisonBackoffMinMs, kComparisonBackoffMaxMs);
  next_comparison_ms_ =
      pool_.clock().steady_ms() + (comparison.ok() ? config_.provider_interval_ms : backoff_ms_);
  if (!comparison.ok()) {
    issue_ =
        "cannot compare the database with the provider: " + base::describe(comparison.status());
    return comparison.status();
  }
  compared_instance_ = comparison->instance;
  unknown_ = comparison->unknown;
  const std::vector<std::string>& missing = comparison->missing_keys;
  if (missing.empty()) {
    if (issue_.code == kProviderAhead)
      telemetry::log(telemetry::Level::kInfo, "provider_ahead_resolved", {});
    passed_instance_ = comparison->instance;
    issue_ = {};
    if (!unknown_.order_id.empty())
      issue_ = {kProviderBehind,
                absl::StrCat("the payment provider lacks the approved authorisation of ",
                             unknown_.order_id,
                             "; restart payment with the right provider (--sandbox-database or "
                             "BOOKSTORE_SANDBOX_DATABASE; for Stripe, --stripe-secret-key-file)")};
    return absl::OkStatus();
  }
  const std::string reason = absl::StrCat(
      "the database is older than the payment provider: it lacks ", missing.size(),
      " of the provider's newest operations, such as ", missing.front(),
      "; payments are paused until './bookstore reconcile' has run. If those are from another shop "
      "on the same Stripe account, first give this one its own --stripe-shop-id");
  if (issue_.code != kProviderAhead)
    telemetry::log(telemetry::Level::kError, "provider_ahead", {{"reason", reason}});
  passed_instance_.clear();
  issue_ = {kProviderAhead, reason};
  return absl::UnavailableError(reason);
}

std::string LedgerCheck::passed_instance() const {
  const std::lock_guard lock(mutex_);
  return passed_instance_;
}

base::HealthIssue LedgerCheck::issue() const {
  const std::lock_guard lock(mutex_);
  return issue_;
}

}  // namespace bookstore::payment
