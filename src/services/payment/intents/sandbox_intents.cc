#include "payment/intents/sandbox_intents.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "base/crash_point.h"
#include "base/ids.h"
#include "base/status.h"
#include "payment/intents/intent_operations.h"
#include "payment/provider_steps.h"

namespace bookstore::payment {
namespace {

// In the order of IntentStatus and of IntentResponse::Kind.
constexpr auto kIntentStatusNames = std::to_array<std::string_view>(
    {"requires_payment_method", "requires_confirmation", "requires_action", "processing",
     "requires_capture", "succeeded", "canceled"});
constexpr auto kHttpCodes = std::to_array<int64_t>({200, 402, 400, 500});

constexpr postgres::Statement kCreateIntent{
    "WITH first_use AS (INSERT INTO sandbox.intent_request (key, request, intent_id)"
    "  VALUES ($1, $2, $3) ON CONFLICT DO NOTHING RETURNING intent_id) "
    "INSERT INTO sandbox.intent (id, order_id, key_hash, currency, amount_minor, "
    "payment_method_id) "
    "SELECT intent_id, $4::text, $5::bytea, $6::text, $7::bigint, $8::text FROM first_use"};
constexpr postgres::Statement kReadRequest{
    "SELECT request, intent_id, http_code, code, status FROM sandbox.intent_request WHERE key = "
    "$1"};
#define SANDBOX_INTENT                                                             \
  "SELECT id, order_id, key_hash, status, currency, amount_minor, received_minor," \
  " refunded_minor, payment_method_id, decline_code FROM sandbox.intent WHERE id = $1"
constexpr postgres::Statement kReadIntent{SANDBOX_INTENT};
constexpr postgres::Statement kLockIntent{SANDBOX_INTENT " FOR UPDATE"};
constexpr postgres::Statement kUpdateIntent{
    "UPDATE sandbox.intent SET status = $2, currency = $3, amount_minor = $4, received_minor = $5,"
    " refunded_minor = $6, payment_method_id = $7, decline_code = $8 WHERE id = $1"};
constexpr postgres::Statement kStoreResponse{
    "INSERT INTO sandbox.intent_request (key, request, intent_id, http_code, code, status) "
    "VALUES ($1, $2, $3, $4, $5, $6)"};
constexpr postgres::Statement kWriteIntentOperation{
    "INSERT INTO sandbox.operation (key, kind, authorisation, currency, amount_minor, outcome,"
    " reason, closed, key_hash, intent_id) VALUES ($1, $2, $3, $4, $5, $6, $7, $8::int = 1, $9, "
    "$10) "
    "ON CONFLICT (key) DO UPDATE SET (currency, amount_minor, outcome, reason, closed, intent_id) ="
    " (excluded.currency, excluded.amount_minor, excluded.outcome, excluded.reason,"
    "  excluded.closed, excluded.intent_id)"};

// An id ends with the order's id, so that a fault is found without reading the intent.
constexpr char kOrderSeparator = '_';
std::string new_intent_id(const std::string& ulid, const std::string& order_id) {
  return "pi_" + ulid + kOrderSeparator + order_id;
}
std::string fault_key_of(const std::string& intent_id) {
  const size_t separator = intent_id.find(kOrderSeparator, std::string_view("pi_").size());
  return step_key(intent_id.substr(separator + 1), kAuthoriseStep);
}

template <class Enum, class Values, class Value>
absl::StatusOr<Enum> enum_at(const Values& values, const Value& value) {
  const auto found = std::ranges::find(values, value);
  if (found == values.end()) return absl::DataLossError("sandbox: a stored intent is invalid");
  return static_cast<Enum>(found - values.begin());
}

absl::Status read_intent_status(const postgres::Row& row, PaymentIntent& intent) {
  BOOKSTORE_ASSIGN_OR_RETURN(intent.status,
                             enum_at<IntentStatus>(kIntentStatusNames, row.raw("status")));
  intent.capturable_minor =
      intent.status == IntentStatus::kRequiresCapture ? intent.amount.minor : 0;
  return absl::OkStatus();
}

absl::StatusOr<PaymentIntent> intent_in(const postgres::Result& rows) {
  if (rows.empty()) return absl::NotFoundError("sandbox: no such intent");
  const postgres::Row row = rows[0];
  PaymentIntent intent{.id = row.text("id"),
                       .amount = {row.text("currency"), row.int64("amount_minor")},
                       .received_minor = row.int64("received_minor"),
                       .refunded_minor = row.int64("refunded_minor"),
                       .payment_method_id = row.text("payment_method_id"),
                       .decline_code = row.text("decline_code"),
                       .client_secret = sandbox_client_secret(row.text("id"))};
  BOOKSTORE_RETURN_IF_ERROR(read_intent_status(row, intent));
  return intent;
}

absl::StatusOr<IntentResponse> replayed_response(const postgres::Row& stored,
                                                 const std::string& request, PaymentIntent intent) {
  if (stored.raw("request") != request) return reused_key_response();
  IntentResponse response{.code = stored.text("code")};
  BOOKSTORE_ASSIGN_OR_RETURN(response.kind,
                             enum_at<IntentResponse::Kind>(kHttpCodes, stored.int64("http_code")));
  BOOKSTORE_RETURN_IF_ERROR(read_intent_status(stored, intent));
  if (response.kind == IntentResponse::Kind::kOk) response.intent = std::move(intent);
  return response;
}

void add_intent_writes(const PaymentIntent& intent, const postgres::Row& row,
                       postgres::Batch& batch) {
  batch.add(kUpdateIntent, {intent.id, kIntentStatusNames[static_cast<size_t>(intent.status)],
                            intent.amount.currency, intent.amount.minor, intent.received_minor,
                            intent.refunded_minor, intent.payment_method_id, intent.decline_code});
  const std::string order_id = row.text("order_id");
  for (const auto& operation : operations_of(intent, order_id, row.bytes("key_hash"), 0)) {
    batch.add(
        kWriteIntentOperation,
        {operation.key, operation.kind, step_key(order_id, kAuthoriseStep),
         operation.amount.currency, operation.amount.minor, operation.outcome, operation.reason,
         operation.closed ? 1 : 0, postgres::Bytes{operation.key_hash}, intent.id});
  }
}

bool has_kind(const std::optional<TriggeredFault>& fault, FaultKind kind) {
  return fault && fault->kind == kind;
}

IntentResponse apply_with_fault(IntentRequest request, const std::optional<TriggeredFault>& fault,
                                PaymentIntent& intent) {
  const bool confirms =
      request == IntentRequest::kConfirm && intent.status == IntentStatus::kRequiresConfirmation;
  const bool captures =
      request == IntentRequest::kCapture && intent.status == IntentStatus::kRequiresCapture;
  if (has_kind(fault, FaultKind::kDeclined)) {
    if (confirms) return decline_sandbox_intent("do_not_honor", intent);
    if (captures) return {.kind = IntentResponse::Kind::kDeclined, .code = "card_declined"};
    return {.kind = IntentResponse::Kind::kServerError};
  }
  const bool wrong_amount = has_kind(fault, FaultKind::kWrongAmount);
  if (wrong_amount && confirms) intent.amount.minor += 1;
  IntentResponse response = apply_sandbox_request(request, intent);
  if (wrong_amount && captures && intent.received_minor > 0)
    response.intent.received_minor = --intent.received_minor;
  return response;
}

constexpr base::DurableWrite intent_write_of(IntentRequest request) {
  if (request == IntentRequest::kConfirm) return base::DurableWrite::kConfirm;
  return request == IntentRequest::kCapture ? base::DurableWrite::kCapture
                                            : base::DurableWrite::kCancel;
}

}  // namespace

absl::StatusOr<std::optional<PaymentMethod>> SandboxIntents::read_payment_method(
    const std::string& id, IntentCall) {
  return sandbox_payment_method(id, pool_.clock().wall_ms());
}

absl::StatusOr<IntentResponse> SandboxIntents::create_intent(const NewPaymentIntent& intent,
                                                             const std::string& key,
                                                             IntentCall call) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto fault,
      faults_.trigger(step_key(intent.order_id, kAuthoriseStep), "create", call.deadline));
  if (has_kind(fault, FaultKind::kDeclined))
    return IntentResponse{.kind = IntentResponse::Kind::kServerError};
  return faults_.deliver<IntentResponse>(
      fault, call.deadline, [&](base::Deadline deadline) { return insert(intent, key, deadline); });
}

absl::StatusOr<IntentResponse> SandboxIntents::insert(const NewPaymentIntent& intent,
                                                      const std::string& key,
                                                      base::Deadline deadline) {
  const std::string id = new_intent_id(base::make_ulid(pool_.clock(), random_), intent.order_id);
  if (auto response = create_sandbox_intent(intent, id); response.kind != IntentResponse::Kind::kOk)
    return response;
  const std::string request = describe_creation(intent);
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kCreateIntent, {key, request, id, intent.order_id, postgres::Bytes{intent.key_hash},
                            intent.amount.currency, intent.amount.minor, intent.payment_method_id});
  const size_t stored_index = batch.add(kReadRequest, {key});
  BOOKSTORE_CRASH_BEFORE(kCreatePaymentIntent);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  BOOKSTORE_CRASH_AFTER(kCreatePaymentIntent);
  const postgres::Result& stored = results[stored_index];
  if (stored.empty() || stored[0].raw("request") != request) return reused_key_response();
  return create_sandbox_intent(intent, stored[0].text("intent_id"));
}

absl::StatusOr<PaymentIntent> SandboxIntents::read_intent(const std::string& id, IntentCall call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto fault,
                             faults_.trigger(fault_key_of(id), "lookup", call.deadline));
  return faults_.deliver<PaymentIntent>(
      fault, call.deadline, [&](base::Deadline deadline) -> absl::StatusOr<PaymentIntent> {
        BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kReadIntent, {id}, deadline));
        return intent_in(rows);
      });
}

absl::StatusOr<IntentResponse> SandboxIntents::confirm_intent(const std::string& id,
                                                              const std::string& key,
                                                              IntentCall call) {
  return send(IntentRequest::kConfirm, kAuthoriseStep, id, key, call.deadline);
}

absl::StatusOr<IntentResponse> SandboxIntents::capture_intent(const std::string& id,
                                                              const std::string& key,
                                                              IntentCall call) {
  return send(IntentRequest::kCapture, kCaptureStep, id, key, call.deadline);
}

absl::StatusOr<IntentResponse> SandboxIntents::cancel_intent(const std::string& id,
                                                             const std::string& key,
                                                             IntentCall call) {
  return send(IntentRequest::kCancel, kCancelStep, id, key, call.deadline);
}

absl::Status SandboxIntents::complete_challenge(const std::string& id, bool passed,
                                                IntentCall call) {
  const auto request = passed ? IntentRequest::kPassChallenge : IntentRequest::kFailChallenge;
  return change_from_outside(
      id, [&](PaymentIntent& intent) { return apply_sandbox_request(request, intent); },
      call.deadline);
}

absl::Status SandboxIntents::change_from_outside(const std::string& id, const Change& change,
                                                 base::Deadline deadline) {
  return update(id, "", "", change, deadline).status();
}

absl::StatusOr<IntentResponse> SandboxIntents::send(IntentRequest request, std::string_view step,
                                                    const std::string& id, const std::string& key,
                                                    base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto fault, faults_.trigger(fault_key_of(id), step, deadline));
  return faults_.deliver<IntentResponse>(fault, deadline, [&](base::Deadline effect_deadline) {
    BOOKSTORE_CRASH_BEFORE_ONE(intent_write_of(request));
    auto response = update(
        id, key, absl::StrCat(std::string(step), " ", id),
        [&](PaymentIntent& intent) { return apply_with_fault(request, fault, intent); },
        effect_deadline);
    if (response.ok()) BOOKSTORE_CRASH_AFTER_ONE(intent_write_of(request));
    return response;
  });
}

absl::StatusOr<IntentResponse> SandboxIntents::update(const std::string& id, const std::string& key,
                                                      const std::string& request,
                                                      const Change& change,
                                                      base::Deadline deadline) {
  IntentResponse response;
  const auto work = [&](postgres::Transaction& transaction) -> absl::Status {
    postgres::Batch reads = transaction.batch();
    const size_t intent_index = reads.add(kLockIntent, {id});
    const size_t stored_index = reads.add(kReadRequest, {key});
    BOOKSTORE_ASSIGN_OR_RETURN(const auto results, reads.run(deadline));
    BOOKSTORE_ASSIGN_OR_RETURN(PaymentIntent intent, intent_in(results[intent_index]));
    if (!results[stored_index].empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(response,
                                 replayed_response(results[stored_index][0], request, intent));
      return absl::OkStatus();
    }
    response = change(intent);
    postgres::Batch writes = transaction.batch();
    add_intent_writes(intent, results[intent_index][0], writes);
    if (!key.empty()) {
      writes.add(kStoreResponse,
                 {key, request, id, kHttpCodes[static_cast<size_t>(response.kind)], response.code,
                  kIntentStatusNames[static_cast<size_t>(intent.status)]});
    }
    return transaction.commit(std::move(writes)).status();
  };
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(pool_, deadline, work));
  return response;
}

}  // namespace bookstore::payment
