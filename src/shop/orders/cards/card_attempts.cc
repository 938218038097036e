#include "orders/cards/card_attempts.h"

#include <utility>
#include <vector>

#include "base/status.h"
#include "postgres/decode.h"

namespace bookstore::orders {
namespace {

constexpr size_t kCardKeyBytes = 8;
constexpr int kCardholderTriesMax = 3;
// An order that awaits its payment for longer than this waits for its shopper, and may not end
// soon.
constexpr base::DurationMs kAuthorisationPendingMs = 10'000;
constexpr base::DurationMs kCardAttemptRetentionMs = int64_t{30} * 24 * 3'600'000;

constexpr postgres::Statement kLockCardClient{
    "SELECT pg_advisory_xact_lock(hashtextextended(encode($1::bytea, 'hex'), 0))"};
// `known` is NULL if the cardholder has no completed order.
constexpr postgres::Statement kKnownCard{
    "SELECT bool_or(a.card_check = $2) AS known "
    "FROM orders.card_attempt a JOIN orders.orders o USING (order_id) "
    "WHERE a.cardholder = $1 AND o.state = 'completed'"};
constexpr postgres::Statement kUnconfirmedCards{
    "SELECT at_ms, card = $2 AS is_requested, cardholder = $3 AS same_cardholder, "
    " state IN ('received', 'submitting', 'accepted', 'executing') "
    " OR (state = 'awaiting_payment' AND at_ms > $5) AS pending "
    "FROM (SELECT DISTINCT ON (a.card) a.card, a.cardholder, a.at_ms, o.state "
    " FROM orders.card_attempt a JOIN orders.orders o USING (order_id) "
    " WHERE a.client = $1 AND a.at_ms > $4 ORDER BY a.card, a.at_ms DESC) AS latest "
    "WHERE state <> 'completed' ORDER BY at_ms DESC LIMIT 10000"};
constexpr postgres::Statement kInsertCardAttempt{
    "INSERT INTO orders.card_attempt (order_id, attempt, client, card, cardholder, card_check, "
    "at_ms) VALUES ($1, $2, $3, $4, $5, $6, $7)"};
constexpr postgres::Statement kReleaseCardAttempt{
    "DELETE FROM orders.card_attempt WHERE order_id = $1 AND attempt = $2"};
constexpr postgres::Statement kDeleteOldCardAttempts{
    "DELETE FROM orders.card_attempt WHERE ctid = ANY (ARRAY("
    "SELECT ctid FROM orders.card_attempt WHERE at_ms < $1 ORDER BY at_ms LIMIT 10000))"};

postgres::Bytes stored_card_key(const std::string& hmac) {
  return {hmac.substr(0, kCardKeyBytes)};
}

struct CardReservation {
  CardDecision decision;
  // The card is rejected and differs from a known one only in `card_check`. It is counted all the
  // same, or else a client could try cards until one has a matching check.
  bool is_lookalike = false;
};

absl::StatusOr<CardReservation> plan_reservation(const postgres::Result& cardholder,
                                                 const postgres::Result& unconfirmed,
                                                 size_t cards_max, base::WallMs now_ms) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto known, postgres::one<std::optional<bool>>(cardholder));
  std::vector<UnconfirmedCard> cards;
  int cardholder_tries = 0;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(unconfirmed, [&](const postgres::Row& row) {
    cards.push_back({row.int64("at_ms"), row.boolean("pending"), row.boolean("is_requested")});
    if (row.boolean("same_cardholder")) ++cardholder_tries;
  }));
  const bool returning = known.has_value() && cardholder_tries < kCardholderTriesMax;
  if (returning && *known) return CardReservation{{CardDecision::Kind::kKnown}};
  const CardDecision decision = decide_card(cards, cards_max, now_ms);
  return CardReservation{decision, returning && !decision.allowed()};
}

}  // namespace

absl::StatusOr<CardDecision> reserve_card_attempt(postgres::Pool& pool, const LeasedOrder& order,
                                                  const CardAttemptKeys& keys, size_t cards_max,
                                                  base::Deadline deadline) {
  const postgres::Bytes client = stored_card_key(keys.client), card = stored_card_key(keys.card),
                        cardholder = stored_card_key(keys.cardholder);
  CardDecision decision;
  const auto reserve = [&](postgres::Transaction& transaction) -> absl::Status {
    postgres::Batch reads = transaction.batch();
    const size_t known = reads.add(kKnownCard, {cardholder, keys.card_check});
    // The lock needs its own statement, so that the next one sees the previous holder's row.
    reads.add(kLockCardClient, {client});
    const size_t unconfirmed = reads.add(
        kUnconfirmedCards, {client, card, cardholder, order.database_ms - kCardBudgetWindowMs,
                            order.database_ms - kAuthorisationPendingMs});
    BOOKSTORE_ASSIGN_OR_RETURN(const auto results, reads.run(deadline));
    BOOKSTORE_ASSIGN_OR_RETURN(
        const CardReservation plan,
        plan_reservation(results[known], results[unconfirmed], cards_max, order.database_ms));
    decision = plan.decision;
    if (!decision.allowed() && !plan.is_lookalike) return absl::OkStatus();
    // A lookalike is stored under the order id, because a card that is counted may be sent again.
    postgres::Batch insert = transaction.batch();
    insert.add(kInsertCardAttempt,
               {order.order_id.value, order.attempt, client,
                plan.is_lookalike ? postgres::Bytes{order.order_id.value} : card, cardholder,
                keys.card_check, order.database_ms});
    return transaction.commit(std::move(insert)).status();
  };
  // The order's outcome is written durably before the client learns anything about the card, which
  // also flushes this commit.
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(
      pool, deadline, reserve, {.durability = postgres::Durability::kRelaxed}));
  return decision;
}

absl::Status release_card_attempt(postgres::Pool& pool, const LeasedOrder& order,
                                  base::Deadline deadline) {
  return pool.query(kReleaseCardAttempt, {order.order_id.value, order.attempt}, deadline).status();
}

absl::Status delete_old_card_attempts(postgres::Pool& pool, base::WallMs now_ms,
                                      base::Deadline deadline) {
  return pool.query(kDeleteOldCardAttempts, {now_ms - kCardAttemptRetentionMs}, deadline).status();
}

}  // namespace bookstore::orders
