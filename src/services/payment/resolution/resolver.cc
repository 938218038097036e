#include "payment/resolution/resolver.h"

#include <vector>

#include "base/status.h"
#include "contracts/methods.h"
#include "crash/crash_point.h"
#include "participant/result.h"
#include "payment/calls.h"
#include "payment/intents/intent_operations.h"
#include "payment/resolution/correction.h"
#include "postgres/decode.h"
#include "telemetry/log.h"

namespace bookstore::payment {
namespace {

constexpr postgres::Statement kReadResolvable{
    "SELECT state IN ('committing', 'committed') AS sold,"
    "  amount_minor, provider, coalesce(intent_id, '') AS intent_id,"
    "  state = 'committing' AND NOT EXISTS (SELECT FROM payment.ledger"
    "          WHERE key = $1::text || ':capture' AND outcome = 'differs') AS capturing "
    "FROM payment.participant WHERE order_id = $1::text"
    "  AND state IN ('committing', 'committed', 'aborting', 'aborted')"};

struct ResolvablePayment {
  bool sold = false, capturing = false;
  int64_t amount_minor = 0;
  std::string provider, intent_id;
};
BOOST_DESCRIBE_STRUCT(ResolvablePayment, (), (sold, capturing, amount_minor, provider, intent_id))

// Returns no row, and writes nothing, if the capture was found declined in the meantime. The ledger
// keeps the outcomes that it has; its open entries receive those that the resolution implies.
constexpr postgres::Statement kStoreResolution{
    "WITH moved AS (UPDATE payment.participant SET changed_at = now(),"
    "    state = CASE WHEN $2::int = 1 THEN 'committed' ELSE 'aborted' END"
    "  WHERE order_id = $1::text AND (state IN ('committing', 'committed')) = ($2::int = 1)"
    "  RETURNING order_id), "
    "closed AS (UPDATE payment.ledger SET outcome_at = now(), reason = 'resolved',"
    "    outcome = CASE WHEN step = 'authorise' THEN 'approved' WHEN step = 'cancel' THEN 'closed'"
    "      WHEN step = 'capture' AND $2::int = 1 THEN 'differs' ELSE 'not_needed' END"
    "  WHERE order_id = $1::text AND outcome = 'unknown' AND EXISTS (SELECT FROM moved)) "
    "INSERT INTO payment.resolution (order_id, captured_minor, refunded_minor, written_off_minor) "
    "SELECT order_id, $3::bigint, $4::bigint, $5::bigint FROM moved "
    "ON CONFLICT (order_id) DO UPDATE SET refunded_minor = excluded.refunded_minor RETURNING 1"};

ResolveRejection nothing_to_resolve() {
  return {"nothing_to_resolve", "The provider has no wrong capture."};
}

ResolveRejection refund_refused(const std::string& code) {
  return {"refund_refused", "The provider refused the refund (" + code +
                                "). Remove the cause in its dashboard, then resolve again."};
}

}  // namespace

absl::StatusOr<ResolveRejection> Resolver::resolve(const std::string& order_id,
                                                   base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(participant::validate_call(1, {order_id}));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kReadResolvable, {order_id}, deadline));
  if (rows.empty()) return nothing_to_resolve();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto row, postgres::one<ResolvablePayment>(rows));
  if (row.provider != selling::name_of(provider_.name()))
    return ResolveRejection{"other_provider", "The payment belongs to " + row.provider + "."};
  const IntentCall call{deadline, Priority::kSettlement};
  CapturedPayment captured{{order_id, row.intent_id}, row.sold, row.amount_minor};
  BOOKSTORE_ASSIGN_OR_RETURN(captured.captured_minor,
                             read_captured_minor(captured.payment, row.capturing, call));
  if (captured.captured_minor == 0 ||
      (captured.sold && captured.captured_minor == captured.total_minor))
    return nothing_to_resolve();

  BOOKSTORE_ASSIGN_OR_RETURN(const auto refunds, refunds_.list_refunds(captured.payment, call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto disputes, refunds_.list_disputes(captured.payment, call));
  captured.refunds = refunds;
  captured.disputes = disputes;
  const Correction correction = plan_correction(captured);
  if (correction.refund) {
    auto rejection = send_refund(*correction.refund, call);
    if (!rejection.ok() || !rejection->code.empty()) return rejection;
  }

  BOOKSTORE_CRASH_BEFORE(kResolution);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto stored,
                             pool_.query(kStoreResolution,
                                         {order_id, captured.sold ? 1 : 0, captured.captured_minor,
                                          correction.refunded_minor, correction.written_off_minor},
                                         deadline));
  BOOKSTORE_CRASH_AFTER(kResolution);
  if (stored.empty()) return nothing_to_resolve();
  telemetry::log(telemetry::Level::kInfo, "payment_resolved",
                 {{"order_id", order_id},
                  {"captured_minor", std::to_string(captured.captured_minor)},
                  {"refunded_minor", std::to_string(correction.refunded_minor)},
                  {"written_off_minor", std::to_string(correction.written_off_minor)}});
  return ResolveRejection{};
}

absl::StatusOr<int64_t> Resolver::read_captured_minor(const PaymentReference& payment,
                                                      bool capturing, IntentCall call) {
  if (payment.intent_id.empty()) return 0;
  BOOKSTORE_ASSIGN_OR_RETURN(const PaymentIntent intent,
                             provider_.read_intent(payment.intent_id, call));
  // Commit treats a fully refunded capture as declined (docs/protocol.md A7).
  if (capturing && is_fully_refunded(intent)) return 0;
  return intent.status == IntentStatus::kSucceeded ? intent.received_minor : 0;
}

absl::StatusOr<ResolveRejection> Resolver::send_refund(const NewRefund& refund, IntentCall call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const RefundResponse response, refunds_.create_refund(refund, call));
  if (response.kind == IntentResponse::Kind::kServerError)
    return absl::UnavailableError("the provider failed to process the refund");
  if (response.kind != IntentResponse::Kind::kOk) return refund_refused(response.code);
  if (response.refund.status == ProviderRefundStatus::kFailed)
    return refund_refused(response.refund.failure);
  return ResolveRejection{};
}

void add_resolve_method(rpc::Server& server, Resolver& resolver) {
  using contracts::payment::ResolvePaymentReply;
  server.handle(
      contracts::payment::kResolvePayment,
      [&resolver](rpc::ServerCall& call, const contracts::payment::ResolvePaymentRequest& request)
          -> absl::StatusOr<ResolvePaymentReply> {
        BOOKSTORE_ASSIGN_OR_RETURN(const ResolveRejection rejection,
                                   resolver.resolve(request.order_id(), call.deadline()));
        ResolvePaymentReply reply;
        reply.set_rejection_code(rejection.code);
        reply.set_rejection(rejection.message);
        return reply;
      });
}

}  // namespace bookstore::payment
