#pragma once

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "orders/cards/card_budget.h"
#include "orders/store.h"
#include "postgres/pool.h"

// Stores the card budget (card_budget.h) in orders.card_attempt. It is therefore shared by all
// orchestrators, survives restarts and does not depend on fraud detection. All functions are
// thread-safe and return the database's error if a statement fails.
namespace bookstore::orders {

// Identifies who uses which card. The strings are HMACs, of which the first 8 bytes are stored.
// Even with the HMAC key, trying every card number against the stored values does not reveal the
// number.
struct CardAttemptKeys {
  std::string client;  // The IPv4 address or IPv6 /64.
  // The card number with the idempotency key, which is not stored. The same card under a new key
  // therefore counts again, which also limits guesses of its security code.
  std::string card;
  std::string cardholder;  // The e-mail address with the card's brand and last four digits.
  int32_t card_check = 0;  // 12 bits of an HMAC of the card number.
};

// Decides whether the order's card may go to the provider and, if so, counts it at
// `order.database_ms`. Concurrent calls for one client are serialised. A card is known if an order
// with its `cardholder` and `card_check` has completed, unless the client has three unconfirmed
// cards of that `cardholder`.
absl::StatusOr<CardDecision> reserve_card_attempt(postgres::Pool& pool, const LeasedOrder& order,
                                                  const CardAttemptKeys& keys, size_t cards_max,
                                                  base::Deadline deadline);

// Undoes the reservation of an attempt that did not send its card.
absl::Status release_card_attempt(postgres::Pool& pool, const LeasedOrder& order,
                                  base::Deadline deadline);

// Deletes up to 10,000 attempts that are more than 30 days old. A card is known for that long.
absl::Status delete_old_card_attempts(postgres::Pool& pool, base::WallMs now_ms,
                                      base::Deadline deadline);

}  // namespace bookstore::orders
