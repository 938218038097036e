#include "payment/refunds/sandbox_refunds.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "ids/ids.h"
#include "payment/calls.h"
#include "payment/refunds/refund_ledger.h"
#include "postgres/decode.h"

namespace bookstore::payment {

BOOST_DESCRIBE_STRUCT(ProviderRefund, (), (id, attempt_id, amount, failure, created_ms))
BOOST_DESCRIBE_STRUCT(ProviderDispute, (), (id, reason, amount, created_ms))

namespace {

constexpr postgres::Statement kListSandboxRefunds{
    "SELECT id, attempt_id, currency, amount_minor, outcome, reason AS failure, "
    "created_at AS created "
    "FROM sandbox.refund WHERE order_id = $1 ORDER BY sequence"};
constexpr postgres::Statement kListSandboxDisputes{
    "SELECT id, status, reason, currency, amount_minor, created_at AS created "
    "FROM sandbox.dispute WHERE order_id = $1 ORDER BY sequence"};

// The intent is locked before its capture, as in SandboxProvider.
constexpr postgres::Statement kLockCapturedIntent{
    "SELECT FROM sandbox.intent WHERE id ="
    " (SELECT intent_id FROM sandbox.operation WHERE key = $1::text || ':capture') FOR UPDATE"};
constexpr postgres::Statement kLockCapture{
    "SELECT currency, amount_minor, intent_id FROM sandbox.operation "
    "WHERE key = $1::text || ':capture' AND outcome = 'approved' FOR UPDATE"};
constexpr postgres::Statement kReadRefundConditions{
    "SELECT EXISTS (SELECT FROM sandbox.refund_hold WHERE order_id = $1) AS held,"
    " EXISTS (SELECT FROM sandbox.dispute WHERE order_id = $1 AND status IN ('open', 'lost')) AS "
    "disputed"};
constexpr postgres::Statement kInsertSandboxRefund{
    "INSERT INTO sandbox.refund (key, id, order_id, intent_id, attempt_id, currency, amount_minor,"
    " outcome) VALUES ($1, $2, $3, $4, $5, $6, $7, $8)"};
// Keeps an intent and its capture as operations_of() derives them.
constexpr postgres::Statement kUpdateRefundedAmount{
    "WITH intent AS (UPDATE sandbox.intent SET refunded_minor ="
    "   (SELECT coalesce(sum(amount_minor), 0) FROM sandbox.refund"
    "    WHERE order_id = $1 AND outcome <> 'declined')"
    "  WHERE id = $2 RETURNING refunded_minor >= received_minor AS in_full) "
    "UPDATE sandbox.operation SET reason = CASE WHEN in_full THEN 'refunded' ELSE '' END "
    "FROM intent WHERE key = $1::text || ':capture'"};
constexpr postgres::Statement kReadRefundResponse{
    "SELECT request, http_code, code FROM sandbox.intent_request WHERE key = $1"};
constexpr postgres::Statement kStoreRefundResponse{
    "INSERT INTO sandbox.intent_request (key, request, intent_id, http_code, code, status) "
    "VALUES ($1, $2, $3, $4, $5, 'succeeded')"};

constexpr postgres::Statement kHoldSandboxRefunds{
    "INSERT INTO sandbox.refund_hold VALUES ($1) ON CONFLICT DO NOTHING"};
constexpr postgres::Statement kSettleSandboxRefunds{
    "WITH released AS (DELETE FROM sandbox.refund_hold WHERE order_id = $1) "
    "UPDATE sandbox.refund SET outcome = 'approved' WHERE order_id = $1 AND outcome = 'open'"};
constexpr postgres::Statement kFailSandboxRefund{
    "UPDATE sandbox.refund SET outcome = 'declined', reason = 'expired_or_canceled_card' "
    "WHERE key = (SELECT key FROM sandbox.refund WHERE order_id = $1 AND outcome <> 'declined'"
    "  ORDER BY sequence DESC LIMIT 1)"};
constexpr postgres::Statement kOpenSandboxDispute{
    "WITH escalated AS (UPDATE sandbox.dispute SET status = $5"
    " WHERE order_id = $1 AND status = 'inquiry' RETURNING 1) "
    "INSERT INTO sandbox.dispute (order_id, id, currency, amount_minor, status, reason) "
    "SELECT $1, $2, $3, $4, $5, CASE $5 WHEN 'open' THEN 'fraudulent' ELSE 'product_not_received' "
    "END "
    "WHERE NOT EXISTS (SELECT FROM escalated)"};
// As at Stripe, a lost dispute can still be won.
constexpr postgres::Statement kCloseSandboxDispute{
    "UPDATE sandbox.dispute SET status = $2 WHERE order_id = $1 AND status NOT IN ('won', $2)"};

ProviderRefund sandbox_refund_in(const postgres::Row& row) {
  using enum ProviderRefundStatus;
  auto refund = postgres::as<ProviderRefund>(row);
  const auto settled = row.raw("outcome") == "approved" ? kSucceeded : kFailed;
  refund.status = row.raw("outcome") == "open" ? kPending : settled;
  return refund;
}

ProviderDispute sandbox_dispute_in(const postgres::Row& row) {
  auto dispute = postgres::as<ProviderDispute>(row);
  for (const auto status : {DisputeStatus::kInquiry, DisputeStatus::kWon, DisputeStatus::kLost})
    if (row.raw("status") == name_of(status)) dispute.status = status;
  return dispute;
}

// A payment whose capture is locked.
struct LockedCapture {
  PaymentReference payment;
  money::Money captured;  // 0 if nothing was captured.
  int64_t left_minor = 0;
  bool held = false;
  bool disputed = false;
  std::vector<ProviderRefund> refunds;
};
BOOST_DESCRIBE_STRUCT(LockedCapture, (), (held, disputed))

absl::StatusOr<LockedCapture> lock_capture(postgres::Transaction& transaction,
                                           const std::string& order_id) {
  postgres::Batch reads = transaction.batch();
  reads.add(kLockCapturedIntent, {order_id});
  const size_t capture_index = reads.add(kLockCapture, {order_id});
  const size_t conditions_index = reads.add(kReadRefundConditions, {order_id});
  const size_t refunds_index = reads.add(kListSandboxRefunds, {order_id});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, reads.run(transaction.deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(auto locked, postgres::one<LockedCapture>(results[conditions_index]));
  BOOKSTORE_ASSIGN_OR_RETURN(locked.refunds,
                             postgres::all(results[refunds_index], sandbox_refund_in));
  locked.payment.order_id = order_id;
  BOOKSTORE_RETURN_IF_ERROR(
      postgres::read_each(results[capture_index], [&](const postgres::Row& row) {
        locked.payment.intent_id = row.text("intent_id");
        locked.captured = {row.text("currency"), row.int64("amount_minor")};
      }));
  locked.left_minor = locked.captured.minor;
  for (const ProviderRefund& refund : locked.refunds) {
    if (refund.status != ProviderRefundStatus::kFailed) locked.left_minor -= refund.amount.minor;
  }
  return locked;
}

// Returns Stripe's error code if the payment cannot be refunded by this amount, or else "".
std::string refund_error_code(const LockedCapture& locked, int64_t amount_minor) {
  if (locked.captured.minor == 0) return "charge_not_refundable";
  if (locked.disputed) return "charge_disputed";
  if (locked.left_minor == 0) return "charge_already_refunded";
  if (amount_minor <= 0) return "parameter_invalid_integer";
  return amount_minor > locked.left_minor ? "amount_too_large" : "";
}

absl::StatusOr<ProviderRefund> add_refund(postgres::Transaction& transaction,
                                          const LockedCapture& locked, const std::string& ulid,
                                          const std::string& attempt_id, int64_t amount_minor) {
  const ProviderRefund refund{
      .id = "re_" + ulid,
      .attempt_id = attempt_id,
      .amount = {locked.captured.currency, amount_minor},
      .status = locked.held ? ProviderRefundStatus::kPending : ProviderRefundStatus::kSucceeded};
  const auto& [order_id, intent_id] = locked.payment;
  const ProviderOperation operation = operation_of(refund, locked.payment);
  postgres::Batch writes = transaction.batch();
  writes.add(kInsertSandboxRefund, {operation.key, refund.id, order_id, intent_id, attempt_id,
                                    refund.amount.currency, amount_minor, operation.outcome});
  writes.add(kUpdateRefundedAmount, {order_id, intent_id});
  const size_t refunds_index = writes.add(kListSandboxRefunds, {order_id});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, writes.run(transaction.deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto refunds,
                             postgres::all(results[refunds_index], sandbox_refund_in));
  return refunds.back();
}

RefundResponse replay_refund_response(const postgres::Row& stored, const std::string& request,
                                      const std::string& attempt_id, const LockedCapture& locked) {
  using enum IntentResponse::Kind;
  if (stored.raw("request") != request) return {.kind = kInvalid, .code = "idempotency_error"};
  const int64_t http_code = stored.int64("http_code");
  const auto refund = std::ranges::find(locked.refunds, attempt_id, &ProviderRefund::attempt_id);
  if (http_code == 200 && refund != locked.refunds.end()) return {.refund = *refund};
  const auto kind = http_code == 402 ? kDeclined : kServerError;
  return {.kind = http_code == 400 ? kInvalid : kind, .code = stored.text("code")};
}

// Returns FAILED_PRECONDITION with `message` if the statement has changed no row.
absl::Status require_change(const absl::StatusOr<postgres::Result>& result, const char* message) {
  BOOKSTORE_RETURN_IF_ERROR(result.status());
  return result->affected() > 0 ? absl::OkStatus() : absl::FailedPreconditionError(message);
}

absl::Status apply_event(postgres::Transaction& transaction, const LockedCapture& locked,
                         SandboxEvent event, int64_t amount_minor, const std::string& ulid) {
  const auto& [order_id, intent_id] = locked.payment;
  switch (event) {
    case SandboxEvent::kHoldRefunds:
      return transaction.query(kHoldSandboxRefunds, {order_id}).status();
    case SandboxEvent::kSettleRefunds:
      return transaction.query(kSettleSandboxRefunds, {order_id}).status();
    case SandboxEvent::kFailRefund:
      BOOKSTORE_RETURN_IF_ERROR(require_change(transaction.query(kFailSandboxRefund, {order_id}),
                                               "the payment has no pending or succeeded refund"));
      return transaction.query(kUpdateRefundedAmount, {order_id, intent_id}).status();
    case SandboxEvent::kDashboardRefund:
      if (amount_minor == 0) amount_minor = locked.left_minor;
      if (const std::string code = refund_error_code(locked, amount_minor); !code.empty())
        return absl::FailedPreconditionError("the sandbox refuses the refund: " + code);
      return add_refund(transaction, locked, ulid, "", amount_minor).status();
    case SandboxEvent::kOpenDispute:
    case SandboxEvent::kOpenInquiry:
      if (locked.disputed) return absl::FailedPreconditionError("the payment is already disputed");
      if (amount_minor > locked.captured.minor)
        return absl::FailedPreconditionError("the amount exceeds the capture");
      if (amount_minor == 0) amount_minor = locked.captured.minor;
      return transaction
          .query(kOpenSandboxDispute,
                 {order_id, "dp_" + ulid, locked.captured.currency, amount_minor,
                  event == SandboxEvent::kOpenInquiry ? "inquiry" : "open"})
          .status();
    case SandboxEvent::kWinDispute:
    case SandboxEvent::kLoseDispute:
      break;
  }
  const char* const status = event == SandboxEvent::kWinDispute ? "won" : "lost";
  return require_change(transaction.query(kCloseSandboxDispute, {order_id, status}),
                        "the payment has no open dispute");
}

}  // namespace

absl::StatusOr<postgres::Result> SandboxRefunds::read(const postgres::Statement& statement,
                                                      const std::string& order_id,
                                                      base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto fault, faults_.trigger(step_key(order_id, kAuthoriseStep), "lookup", deadline));
  return faults_.deliver<postgres::Result>(fault, deadline, [&](base::Deadline effect_deadline) {
    return pool_.query(statement, {order_id}, effect_deadline);
  });
}

absl::StatusOr<std::vector<ProviderRefund>> SandboxRefunds::list_refunds(
    const PaymentReference& payment, IntentCall call) {
  return postgres::all(read(kListSandboxRefunds, payment.order_id, call.deadline),
                       sandbox_refund_in);
}

absl::StatusOr<std::vector<ProviderDispute>> SandboxRefunds::list_disputes(
    const PaymentReference& payment, IntentCall call) {
  return postgres::all(read(kListSandboxDisputes, payment.order_id, call.deadline),
                       sandbox_dispute_in);
}

absl::StatusOr<RefundResponse> SandboxRefunds::create_refund(const NewRefund& refund,
                                                             IntentCall call) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto fault,
      faults_.trigger(step_key(refund.payment.order_id, kAuthoriseStep), "refund", call.deadline));
  return faults_.deliver<RefundResponse>(fault, call.deadline, [&](base::Deadline deadline) {
    return insert(refund, fault && fault->kind == FaultKind::kDeclined, deadline);
  });
}

absl::StatusOr<RefundResponse> SandboxRefunds::insert(const NewRefund& refund, bool declined,
                                                      base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(permit_(deadline));
  const std::string& key = refund.attempt_id;
  const std::string request =
      absl::StrCat("refund ", refund.payment.order_id, " ", refund.amount_minor);
  const std::string ulid = ids::make_ulid(pool_.clock(), random_);
  RefundResponse response;
  const auto work = [&](postgres::Transaction& transaction) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto locked,
                               lock_capture(transaction, refund.payment.order_id));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto stored, transaction.query(kReadRefundResponse, {key}));
    if (!stored.empty()) {
      return postgres::read_one(stored, [&](const postgres::Row& row) {
        response = replay_refund_response(row, request, key, locked);
      });
    }
    response = {.code = refund_error_code(locked, refund.amount_minor)};
    int http_code = 200;
    if (!response.code.empty()) {
      response.kind = IntentResponse::Kind::kInvalid;
      http_code = 400;
    } else if (declined) {
      response = {.kind = IntentResponse::Kind::kDeclined, .code = "card_declined"};
      http_code = 402;
    } else {
      BOOKSTORE_ASSIGN_OR_RETURN(response.refund,
                                 add_refund(transaction, locked, ulid, key, refund.amount_minor));
    }
    return transaction
        .query(kStoreRefundResponse,
               {key, request, locked.payment.intent_id, http_code, response.code})
        .status();
  };
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(pool_, deadline, work));
  return response;
}

absl::Status SandboxRefunds::simulate(const std::string& order_id, SandboxEvent event,
                                      int64_t amount_minor, base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(permit_(deadline));
  const std::string ulid = ids::make_ulid(pool_.clock(), random_);
  return postgres::in_transaction(
      pool_, deadline, [&](postgres::Transaction& transaction) -> absl::Status {
        BOOKSTORE_ASSIGN_OR_RETURN(const auto locked, lock_capture(transaction, order_id));
        if (locked.captured.minor == 0)
          return absl::FailedPreconditionError("the sandbox has captured nothing for this order");
        return apply_event(transaction, locked, event, amount_minor, ulid);
      });
}

}  // namespace bookstore::payment
