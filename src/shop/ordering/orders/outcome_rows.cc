#include <set>
#include <utility>

#include "base/check.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "orders/rows.h"
#include "orders/store.h"
#include "postgres/decode.h"

namespace bookstore::orders {
namespace {

using postgres::Bytes;
using postgres::Param;
using postgres::Statement;

// Writes a batch of outcomes and queues their cleanup in the same transaction (cleanup_rows.h).
//
// The `state || ''` comparison keeps the planner from using the partial index on received orders,
// which under load is full of dead entries.
//
// Neither this statement nor kAccept sends NOTIFY. Commits that notify are serialised, which would
// limit throughput during a burst of rejections. The shopper gets the outcome in the response, and
// the projection notifies for all later transitions.
constexpr Statement kWriteOutcomes{
    "WITH written AS (UPDATE orders.orders o SET state = t.state, reason = t.reason, "
    "revision = o.revision + 1, updated_at = now(), checked_attempt = o.attempt, "
    "acknowledged = (t.state = 'awaiting_payment'), "
    "rejected_security_code = (t.rejected_security_code = 1), card_token = t.card_token, "
    "card_brand = t.card_brand, card_last4 = t.card_last4, fraud_verdict = t.fraud_verdict, "
    "fraud_score = CASE WHEN t.fraud_verdict IS NOT NULL THEN t.fraud_score END, "
    "fraud_reasons = t.fraud_reasons::text[], policies = t.policies::text[], "
    "degraded = t.degraded::text[], "
    "response_status = t.response_status, response_body = t.response_body, "
    "submit_bytes = CASE WHEN t.state = 'awaiting_payment' THEN t.submit_bytes END, "
    "clock = t.clock, "
    // The request keeps its lease for the first payment step (docs/protocol.md A11).
    "needs_review = (t.needs_review = 1), payment_wakeups = (t.state = 'awaiting_payment')::int, "
    "pay_until = CASE WHEN t.state = 'awaiting_payment' "
    " THEN now() + t.payment_timeout_ms * interval '1 millisecond' END, "
    "payment_due_at = CASE WHEN t.state = 'awaiting_payment' THEN now() END, "
    "payment_calls = (t.state = 'awaiting_payment')::int, "
    "instances = t.instances::text[], policy_reason = t.policy_reason "
    "FROM unnest($1::text[], $2::int[], $3::text[], $4::text[], $5::text[], $6::text[], "
    "$7::text[], $8::text[], $9::float8[], $10::text[], $11::text[], $12::text[], "
    "$13::int[], $14::bytea[], $15::bytea[], $16::bigint[], $17::bytea[], $18::text[], "
    "$19::int[], $20::text[], $21::int[], $22::int[]) "
    "AS t(order_id, attempt, state, reason, card_token, card_brand, "
    "card_last4, fraud_verdict, fraud_score, fraud_reasons, policies, degraded, "
    "response_status, response_body, submit_bytes, payment_timeout_ms, clock, instances, "
    "cleans_up, policy_reason, needs_review, rejected_security_code) "
    "WHERE o.order_id = t.order_id AND o.order_id = ANY($1::text[]) "
    "AND o.state || '' = 'received' AND o.attempt = t.attempt "
    "RETURNING o.order_id, o.attempt, o.instances, o.clock, t.cleans_up), "
    "pending AS (INSERT INTO orders.cleanup_pending (order_id, checked_attempt, instances, clock) "
    " SELECT order_id, attempt, instances, clock FROM written WHERE cleans_up = 1 "
    " ON CONFLICT DO NOTHING) "
    "SELECT order_id, attempt FROM written"};

using Outcomes = std::span<const Outcome* const>;

std::vector<Param> outcome_params(Outcomes outcomes) {
  const auto texts = [&](const std::string Outcome::*text) {
    return postgres::column(outcomes,
                            [text](const Outcome& outcome) { return text_or_null(outcome.*text); });
  };
  const auto lists = [&](const std::vector<std::string> Outcome::*list) {
    return postgres::column(
        outcomes, [list](const Outcome& outcome) { return postgres::array_text(outcome.*list); });
  };
  const auto bytes = [&](const std::string Outcome::*text) {
    return postgres::column(outcomes,
                            [text](const Outcome& outcome) { return Bytes{outcome.*text}; });
  };
  const auto column = [&](auto field) { return postgres::column(outcomes, field); };
  return {column([](const Outcome& outcome) { return outcome.order_id.value; }),
          column(&Outcome::attempt),
          column([](const Outcome& outcome) { return to_text(outcome.to); }),
          texts(&Outcome::reason),
          texts(&Outcome::card_token),
          texts(&Outcome::card_brand),
          texts(&Outcome::card_last4),
          texts(&Outcome::fraud_verdict),
          column(&Outcome::fraud_score),
          lists(&Outcome::fraud_reasons),
          lists(&Outcome::policies),
          lists(&Outcome::degraded),
          column([](const Outcome& outcome) { return outcome.response.status; }),
          column([](const Outcome& outcome) { return Bytes{outcome.response.body}; }),
          bytes(&Outcome::submit_bytes),
          column(&Outcome::payment_timeout_ms),
          bytes(&Outcome::clock),
          lists(&Outcome::instances),
          column([](const Outcome& outcome) { return outcome.needs_cleanup ? 1 : 0; }),
          texts(&Outcome::policy_reason),
          column([](const Outcome& outcome) { return outcome.needs_review ? 1 : 0; }),
          column([](const Outcome& outcome) { return outcome.rejected_security_code ? 1 : 0; })};
}

}  // namespace

absl::StatusOr<bool> Store::write_outcome(const Outcome& outcome, base::Deadline deadline) {
  BOOKSTORE_CHECK(is_legal_transition(State::kReceived, outcome.to), "outcome ",
                  base::absl_view(to_text(outcome.to)));
  return outcomes_.call(outcome, deadline);
}

absl::StatusOr<std::vector<bool>> Store::write_outcomes(Outcomes outcomes,
                                                        base::Deadline deadline) {
  BOOKSTORE_CRASH_BEFORE(kOutcome);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool_.query(kWriteOutcomes, outcome_params(outcomes), deadline));
  BOOKSTORE_CRASH_AFTER(kOutcome);
  // A batch may hold two attempts at the same order, so match results by order and attempt.
  std::set<std::pair<std::string, int64_t>> written;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    written.emplace(row.text("order_id"), row.int64("attempt"));
  }));
  std::vector<bool> won;
  for (const Outcome* outcome : outcomes) {
    won.push_back(written.contains({outcome->order_id.value, outcome->attempt}));
  }
  return won;
}

}  // namespace bookstore::orders
