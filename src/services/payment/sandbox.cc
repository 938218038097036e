#include "payment/sandbox.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/enum_names.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "ids/ids.h"
#include "payment/calls.h"
#include "payment/intents/intent_operations.h"
#include "postgres/decode.h"
#include "postgres/error.h"

namespace bookstore::payment {

BOOST_DESCRIBE_STRUCT(PaymentIntent, (),
                      (id, amount, received_minor, refunded_minor, payment_method_id, decline_code))
BOOST_DESCRIBE_STRUCT(ProviderOperation, (),
                      (key, kind, outcome, reason, amount, closed, key_hash, created_ms, intent_id,
                       attempt_id))

namespace {

// In the order of IntentStatus and of IntentResponse::Kind.
constexpr auto kIntentStatusNames = std::to_array<std::string_view>(
    {"requires_payment_method", "requires_confirmation", "requires_action", "processing",
     "requires_capture", "succeeded", "canceled"});
static_assert(base::names_match<IntentStatus>(kIntentStatusNames));
constexpr auto kHttpCodes = std::to_array<int64_t>({200, 402, 400, 500});
static_assert(std::size(kHttpCodes) == base::enumerator_count<IntentResponse::Kind>());

constexpr postgres::Statement kReadIntent{
    "SELECT id, status, currency, amount_minor, received_minor, refunded_minor,"
    " payment_method_id, decline_code FROM sandbox.intent WHERE id = $1"};
constexpr postgres::Statement kLockIntents{
    "SELECT id, key_hash, status, currency, amount_minor, received_minor, refunded_minor,"
    " payment_method_id, decline_code FROM sandbox.intent "
    "WHERE id = ANY ($1::text[]) ORDER BY id FOR UPDATE"};
constexpr postgres::Statement kReadResponses{
    "SELECT key, request, intent_id, http_code, code, status FROM sandbox.intent_request "
    "WHERE key = ANY ($1::text[])"};
constexpr postgres::Statement kReadFaults{
    "SELECT authorisation FROM sandbox.fault WHERE authorisation = ANY ($1::text[]) AND calls > 0"};
constexpr postgres::Statement kWriteIntents{
    "INSERT INTO sandbox.intent (id, order_id, key_hash, status, currency, amount_minor,"
    " received_minor, refunded_minor, payment_method_id, decline_code) "
    "SELECT * FROM unnest($1::text[], $2::text[], $3::bytea[], $4::text[], $5::text[],"
    " $6::bigint[], $7::bigint[], $8::bigint[], $9::text[], $10::text[]) "
    "ON CONFLICT (id) DO UPDATE SET (status, currency, amount_minor, received_minor,"
    " refunded_minor, payment_method_id, decline_code) = (excluded.status, excluded.currency,"
    " excluded.amount_minor, excluded.received_minor, excluded.refunded_minor,"
    " excluded.payment_method_id, excluded.decline_code)"};
constexpr postgres::Statement kStoreResponses{
    "INSERT INTO sandbox.intent_request (key, request, intent_id, http_code, code, status) "
    "SELECT * FROM unnest($1::text[], $2::text[], $3::text[], $4::int[], $5::text[], $6::text[])"};
constexpr postgres::Statement kWriteOperations{
    "INSERT INTO sandbox.operation (key, kind, currency, amount_minor, outcome, reason, key_hash,"
    " intent_id) SELECT * FROM unnest($1::text[], $2::text[], $3::text[], $4::bigint[],"
    " $5::text[], $6::text[], $7::bytea[], $8::text[]) "
    "ON CONFLICT (key) DO UPDATE SET (currency, amount_minor, outcome, reason, intent_id) ="
    " (excluded.currency, excluded.amount_minor, excluded.outcome, excluded.reason,"
    "  excluded.intent_id)"};

// An id ends with the order's id, so that a fault is found without reading the intent.
constexpr char kOrderSeparator = '_';
std::string new_intent_id(const std::string& ulid, const std::string& order_id) {
  return "pi_" + ulid + kOrderSeparator + order_id;
}
std::string order_id_of(const std::string& intent_id) {
  return intent_id.substr(intent_id.find(kOrderSeparator, std::string_view("pi_").size()) + 1);
}
std::string fault_key_of(const std::string& intent_id) {
  return step_key(order_id_of(intent_id), kAuthoriseStep);
}

template <class Enum, class Values, class Value>
absl::StatusOr<Enum> enum_at(const Values& values, const Value& value) {
  const auto found = std::ranges::find(values, value);
  if (found == values.end()) return absl::DataLossError("sandbox: a stored intent is invalid");
  return static_cast<Enum>(found - values.begin());
}

absl::Status read_intent_status(std::string_view name, PaymentIntent& intent) {
  BOOKSTORE_ASSIGN_OR_RETURN(intent.status, enum_at<IntentStatus>(kIntentStatusNames, name));
  intent.capturable_minor =
      intent.status == IntentStatus::kRequiresCapture ? intent.amount.minor : 0;
  return absl::OkStatus();
}

PaymentIntent intent_in(const postgres::Row& row) {
  auto intent = postgres::as<PaymentIntent>(row);
  intent.client_secret = sandbox_client_secret(intent.id);
  if (!read_intent_status(row.raw("status"), intent).ok())
    row.reject("status", "has an invalid value");
  return intent;
}

// A row of sandbox.intent_request.
struct KeyResponse {
  std::string key, request, intent_id;
  int64_t http_code = 0;
  std::string code, status;
};
BOOST_DESCRIBE_STRUCT(KeyResponse, (), (key, request, intent_id, http_code, code, status))

absl::StatusOr<IntentResponse> replayed_response(const KeyResponse& stored, PaymentIntent intent) {
  IntentResponse response{.code = stored.code};
  BOOKSTORE_ASSIGN_OR_RETURN(response.kind,
                             enum_at<IntentResponse::Kind>(kHttpCodes, stored.http_code));
  BOOKSTORE_RETURN_IF_ERROR(read_intent_status(stored.status, intent));
  intent.id = stored.intent_id;  // A repeated creation has chosen another id.
  intent.client_secret = sandbox_client_secret(intent.id);
  if (response.kind == IntentResponse::Kind::kOk) response.intent = std::move(intent);
  return response;
}

std::string status_name(const PaymentIntent& intent) {
  return std::string(kIntentStatusNames[static_cast<size_t>(intent.status)]);
}

// Adds `statement` with one array parameter for each of `fields`, unless there are no rows.
template <class Row>
void add_rows(postgres::Batch& batch, const postgres::Statement& statement,
              const std::map<std::string, Row>& rows, auto... fields) {
  std::vector<const Row*> values;
  values.reserve(rows.size());
  for (const auto& [key, row] : rows) values.push_back(&row);
  if (!values.empty()) batch.add(statement, {postgres::column(values, fields)...});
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
  if (!captures || intent.received_minor == 0) return response;
  if (wrong_amount) --intent.received_minor;
  if (has_kind(fault, FaultKind::kExcessCapture)) ++intent.received_minor;
  response.intent = intent;
  return response;
}

constexpr crash::DurableWrite intent_write_of(IntentRequest request) {
  if (request == IntentRequest::kConfirm) return crash::DurableWrite::kConfirm;
  return request == IntentRequest::kCapture ? crash::DurableWrite::kCapture
                                            : crash::DurableWrite::kCancel;
}

constexpr postgres::Statement kNewestOperations{R"(
  SELECT key, kind, outcome, reason, currency, amount_minor, intent_id, created_at AS created,
    outcome = 'closed' AS closed, key_hash, '' AS attempt_id
  FROM sandbox.operation ORDER BY sequence DESC LIMIT $1)"};
constexpr postgres::Statement kOperationsAfter{R"(
  (SELECT key, kind, outcome, reason, currency, amount_minor, intent_id, created_at AS created,
     outcome = 'closed' AS closed, key_hash, '' AS attempt_id
   FROM sandbox.operation WHERE key > $1 ORDER BY key LIMIT $2)
  UNION ALL
  (SELECT key, kind, outcome, reason, currency, amount_minor, intent_id, created_at,
     false, '', attempt_id
   FROM sandbox.published_refunds WHERE key > $1 ORDER BY key LIMIT $2)
  ORDER BY key LIMIT $2)"};

absl::StatusOr<std::vector<ProviderOperation>> to_operations(
    const absl::StatusOr<postgres::Result>& rows) {
  const std::string state = postgres::sqlstate(rows.status());
  if (state == "42P01" || state == "42703") {  // undefined table or column
    return absl::FailedPreconditionError(absl::StrCat(
        "the sandbox provider's database (--sandbox-database) has a missing or outdated schema; "
        "apply the files in db/migrations that it lacks: ",
        rows.status().message()));
  }
  return postgres::all<ProviderOperation>(rows);
}

}  // namespace

struct SandboxProvider::Request {
  std::string intent_id;
  std::string key = {};          // If empty, the request is executed every time.
  std::string description = {};  // Another request with the same key is rejected.
  const NewPaymentIntent* creation = nullptr;
  std::function<IntentResponse(const std::optional<TriggeredFault>&, PaymentIntent&)> apply;
  bool fault_known = false;  // `fault` has been looked up.
  std::optional<TriggeredFault> fault = {};
};

// The rows that one transaction reads and writes.
class SandboxProvider::Rows {
 public:
  absl::Status lock(postgres::Transaction& transaction, std::span<const Request* const> requests) {
    postgres::Batch reads = transaction.batch();
    const size_t intents =
        reads.add(kLockIntents, {postgres::column(requests, &Request::intent_id)});
    const size_t responses = reads.add(kReadResponses, {postgres::column(requests, &Request::key)});
    const auto fault_key = [](const Request& request) { return fault_key_of(request.intent_id); };
    const size_t faults = reads.add(kReadFaults, {postgres::column(requests, fault_key)});
    BOOKSTORE_ASSIGN_OR_RETURN(const auto results, reads.run(transaction.deadline()));
    BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(results[intents], [&](const postgres::Row& row) {
      intents_[row.text("id")] = {intent_in(row), row.text("key_hash")};
    }));
    BOOKSTORE_ASSIGN_OR_RETURN(responses_, postgres::by_key<KeyResponse>(results[responses]));
    return postgres::read_each(results[faults], [&](const postgres::Row& row) {
      faults_.insert(row.text("authorisation"));
    });
  }

  Reply apply(const Request& request) {
    const std::string& id = request.intent_id;
    if (!request.fault_known && faults_.contains(fault_key_of(id))) return {.skipped = true};
    if (const NewPaymentIntent* creation = request.creation)
      intents_[id] = {create_sandbox_intent(*creation, id).intent, creation->key_hash};
    if (!intents_.contains(id)) return {absl::NotFoundError("sandbox: no such intent")};
    Intent& intent = intents_[id];
    if (const auto stored = responses_.find(request.key); stored != responses_.end()) {
      if (stored->second.request != request.description) return {reused_key_response()};
      return {replayed_response(stored->second, intent)};
    }
    const IntentResponse response = request.apply(request.fault, intent);
    changed_intents_[id] = intent;
    for (const auto& operation : operations_of(intent, order_id_of(id), intent.key_hash, 0))
      operations_[operation.key] = operation;
    if (!request.key.empty()) {
      new_responses_[request.key] = responses_[request.key] = {
          request.key,   request.description, id, kHttpCodes[static_cast<size_t>(response.kind)],
          response.code, status_name(intent)};
    }
    return {response};
  }

  // Returns ABORTED if a concurrent transaction has used one of the keys.
  absl::Status commit(postgres::Transaction& transaction) const {
    const auto order_id = [](const Intent& intent) { return order_id_of(intent.id); };
    const auto key_hash = [](const auto& row) { return postgres::Bytes{row.key_hash}; };
    const auto currency = [](const auto& row) { return row.amount.currency; };
    const auto amount_minor = [](const auto& row) { return row.amount.minor; };
    using Operation = ProviderOperation;
    postgres::Batch writes = transaction.batch();
    add_rows(writes, kStoreResponses, new_responses_, &KeyResponse::key, &KeyResponse::request,
             &KeyResponse::intent_id, &KeyResponse::http_code, &KeyResponse::code,
             &KeyResponse::status);
    add_rows(writes, kWriteIntents, changed_intents_, &Intent::id, order_id, key_hash, status_name,
             currency, amount_minor, &Intent::received_minor, &Intent::refunded_minor,
             &Intent::payment_method_id, &Intent::decline_code);
    add_rows(writes, kWriteOperations, operations_, &Operation::key, &Operation::kind, currency,
             amount_minor, &Operation::outcome, &Operation::reason, key_hash,
             &Operation::intent_id);
    const absl::Status status = transaction.commit(std::move(writes)).status();
    return absl::IsAlreadyExists(status) ? absl::AbortedError(status.message()) : status;
  }

 private:
  struct Intent : PaymentIntent {
    std::string key_hash;
  };
  std::map<std::string, Intent> intents_, changed_intents_;
  std::map<std::string, KeyResponse> responses_, new_responses_;
  std::map<std::string, ProviderOperation> operations_;
  std::set<std::string> faults_;
};

SandboxProvider::SandboxProvider(postgres::Pool& pool, base::Random& random,
                                 base::DurationMs latency_ms, ChangePermit permit)
    : pool_(pool),
      random_(random),
      latency_ms_(latency_ms),
      permit_(std::move(permit)),
      faults_(pool),
      requests_(
          pool.clock(),
          [this](auto requests, auto deadline) { return execute(requests, deadline); },
          postgres::kConsecutiveWrites) {}

absl::Status SandboxProvider::wait_for_latency(base::Deadline deadline) const {
  std::this_thread::sleep_for(
      std::chrono::milliseconds(std::min(latency_ms_, deadline.remaining_ms(pool_.clock()))));
  return deadline.passed(pool_.clock()) ? absl::DeadlineExceededError("sandbox: request timed out")
                                        : absl::OkStatus();
}

absl::StatusOr<TokeniseResponse> SandboxProvider::tokenise(const Card& card, std::string_view cvc,
                                                           IntentCall call) {
  BOOKSTORE_RETURN_IF_ERROR(wait_for_latency(call.deadline));
  return tokenise_card(card, cvc, pool_.clock().wall_ms(), ids::make_ulid(pool_.clock(), random_));
}

absl::StatusOr<std::optional<PaymentMethod>> SandboxProvider::read_payment_method(
    const std::string& id, IntentCall call) {
  BOOKSTORE_RETURN_IF_ERROR(wait_for_latency(call.deadline));
  return sandbox_payment_method(id, pool_.clock().wall_ms());
}

absl::StatusOr<IntentResponse> SandboxProvider::create_intent(const NewPaymentIntent& intent,
                                                              const std::string& key,
                                                              IntentCall call) {
  const std::string id = new_intent_id(ids::make_ulid(pool_.clock(), random_), intent.order_id);
  IntentResponse created = create_sandbox_intent(intent, id);
  if (created.kind != IntentResponse::Kind::kOk) return created;
  if (const auto faults = faults_of(intent.payment_method_id); !faults.empty())
    BOOKSTORE_RETURN_IF_ERROR(faults_.arm(fault_key_of(id), faults, call.deadline));
  const auto apply = [&](const auto& fault, PaymentIntent&) {
    return has_kind(fault, FaultKind::kDeclined)
               ? IntentResponse{IntentResponse::Kind::kServerError}
               : created;
  };
  return send({id, key, describe_creation(intent), &intent, apply}, "create",
              crash::DurableWrite::kCreatePaymentIntent, call.deadline);
}

absl::StatusOr<PaymentIntent> SandboxProvider::read_intent(const std::string& id, IntentCall call) {
  BOOKSTORE_RETURN_IF_ERROR(wait_for_latency(call.deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto fault,
                             faults_.trigger(fault_key_of(id), "lookup", call.deadline));
  return faults_.deliver<PaymentIntent>(
      fault, call.deadline, [&](base::Deadline deadline) -> absl::StatusOr<PaymentIntent> {
        BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kReadIntent, {id}, deadline));
        if (rows.empty()) return absl::NotFoundError("sandbox: no such intent");
        return postgres::one(rows, intent_in);
      });
}

absl::StatusOr<IntentResponse> SandboxProvider::confirm_intent(const std::string& id,
                                                               const std::string& key,
                                                               IntentCall call) {
  return send(IntentRequest::kConfirm, kAuthoriseStep, id, key, call.deadline);
}

absl::StatusOr<IntentResponse> SandboxProvider::capture_intent(const std::string& id,
                                                               const std::string& key,
                                                               IntentCall call) {
  return send(IntentRequest::kCapture, kCaptureStep, id, key, call.deadline);
}

absl::StatusOr<IntentResponse> SandboxProvider::cancel_intent(const std::string& id,
                                                              const std::string& key,
                                                              IntentCall call) {
  return send(IntentRequest::kCancel, kCancelStep, id, key, call.deadline);
}

absl::Status SandboxProvider::complete_challenge(const std::string& id, bool passed,
                                                 IntentCall call) {
  const auto request = passed ? IntentRequest::kPassChallenge : IntentRequest::kFailChallenge;
  return change_from_outside(
      id, [&](PaymentIntent& intent) { return apply_sandbox_request(request, intent); },
      call.deadline);
}

absl::Status SandboxProvider::change_from_outside(const std::string& id, const Change& change,
                                                  base::Deadline deadline) {
  const auto apply = [&](const auto&, PaymentIntent& intent) { return change(intent); };
  BOOKSTORE_ASSIGN_OR_RETURN(
      const Reply reply,
      requests_.call({.intent_id = id, .apply = apply, .fault_known = true}, deadline));
  return reply.response.status();
}

absl::StatusOr<IntentResponse> SandboxProvider::send(IntentRequest kind, std::string_view step,
                                                     const std::string& id, const std::string& key,
                                                     base::Deadline deadline) {
  return send({.intent_id = id,
               .key = key,
               .description = std::string(step) + " " + id,
               .apply = std::bind_front(apply_with_fault, kind)},
              step, intent_write_of(kind), deadline);
}

absl::StatusOr<IntentResponse> SandboxProvider::send(Request request, std::string_view step,
                                                     crash::DurableWrite write,
                                                     base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(wait_for_latency(deadline));
  const auto run = [&](base::Deadline effect_deadline) {
    absl::StatusOr<Reply> result = requests_.call(request, effect_deadline);
    if (result.ok() && !result->skipped) BOOKSTORE_CRASH_AFTER_ONE(write);
    return result;
  };
  BOOKSTORE_CRASH_BEFORE_ONE(write);
  BOOKSTORE_ASSIGN_OR_RETURN(Reply reply, run(deadline));
  if (!reply.skipped) return reply.response;
  BOOKSTORE_ASSIGN_OR_RETURN(request.fault,
                             faults_.trigger(fault_key_of(request.intent_id), step, deadline));
  request.fault_known = true;
  BOOKSTORE_ASSIGN_OR_RETURN(reply, faults_.deliver<Reply>(request.fault, deadline, run));
  return reply.response;
}

absl::StatusOr<std::vector<SandboxProvider::Reply>> SandboxProvider::execute(
    std::span<const Request* const> requests, base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(permit_(deadline));
  std::vector<Reply> replies;
  const auto work = [&](postgres::Transaction& transaction) -> absl::Status {
    Rows rows;
    BOOKSTORE_RETURN_IF_ERROR(rows.lock(transaction, requests));
    replies.clear();
    for (const Request* request : requests) replies.push_back(rows.apply(*request));
    return rows.commit(transaction);
  };
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(pool_, deadline, work));
  return replies;
}

absl::StatusOr<std::vector<ProviderOperation>> SandboxProvider::newest_operations(
    size_t limit, base::Deadline deadline) {
  return to_operations(pool_.query(kNewestOperations, {limit}, deadline));
}

absl::StatusOr<ProviderOperationPage> SandboxProvider::list_operations(
    const std::string& page_token, size_t limit, base::Deadline deadline) {
  ProviderOperationPage page;
  BOOKSTORE_ASSIGN_OR_RETURN(
      page.operations, to_operations(pool_.query(kOperationsAfter, {page_token, limit}, deadline)));
  if (limit > 0 && page.operations.size() == limit)
    page.next_page_token = page.operations.back().key;
  return page;
}

}  // namespace bookstore::payment
