#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "base/deadline.h"
#include "base/random.h"
#include "checkers/order_lifecycle.h"
#include "payment/provider.h"
#include "postgres/combiner.h"
#include "postgres/pool.h"
#include "telemetry/metrics.h"

namespace bookstore::payment {

// The card vault behind the RPCs Payment.Tokenise and RegisterPaymentMethod. It exchanges a card
// for a token at checkout, so that the stored order holds no card number.

// The arguments of Vault::tokenise(). The views must stay valid during the call.
struct TokeniseCall {
  std::string order_id;
  // Identifies one run of the order's checkout: the attempt and restart numbers.
  checkers::Epoch epoch;
  Card card;
  std::string_view cvc;
  causality::VectorClock clock;  // The caller's clock, including its send event.
  std::string traceparent = {};  // The parent of the provider call's span.
};

struct TokeniseReply {
  std::string token;         // Empty if the card was declined.
  std::string decline_code;  // Empty if the card was accepted.
  std::string brand;
  std::string last4;             // Empty if the input is not a card number.
  causality::VectorClock clock;  // The order's clock after the reply's send event.
  std::vector<causality::Event> events;
};

// The arguments of Vault::register_payment_method(). See TokeniseCall.
struct RegisterCall {
  std::string order_id;
  checkers::Epoch epoch;
  std::string payment_method_id;
  std::string provider;  // The name of the provider that the caller is configured for.
  causality::VectorClock clock;
  std::string traceparent = {};
};
struct RegisterReply {
  TokeniseReply stored;  // Its token is empty if the provider has no such card.
  PaymentMethod card;
};

// Vault stores the payment method's id, the brand, the last four digits and the expiry date of a
// card in the table payment.vault. The number, security code and holder name are passed to the
// payment provider and never stored. All methods block on the database. Thread-safe.
class Vault {
 public:
  // `host` is this service's name in vector clocks. `pool`, `provider` and `random` must outlive
  // the vault.
  Vault(postgres::Pool& pool, Provider& provider, base::Random& random, std::string host);

  const std::string& host() const { return host_; }

  // Validates the card with the provider, then stores its token or the decline. Idempotent by order
  // id and epoch: a retry returns the stored result, even if the provider is unavailable, and
  // continues the stored vector clock. Returns INVALID_ARGUMENT if the order id is missing or a
  // field is too long (order id 64 bytes, number 32, security code 8, holder name 200),
  // FAILED_PRECONDITION unless the provider is the sandbox, or the error of the provider or the
  // database.
  absl::StatusOr<TokeniseReply> tokenise(const TokeniseCall& call, base::Deadline deadline);
  // Reads the card from the provider and stores the provider's own id for it. Idempotent by order
  // id and epoch. Returns INVALID_ARGUMENT if an id is missing or too long, FAILED_PRECONDITION if
  // the caller expects another provider, or the error of the provider or the database.
  absl::StatusOr<RegisterReply> register_payment_method(const RegisterCall& call,
                                                        base::Deadline deadline);

 private:
  // What storing a card needs from either kind of call.
  struct Call {
    std::string_view method;
    const std::string& order_id;
    checkers::Epoch epoch;
    const causality::VectorClock& clock;
  };
  struct NewCard {
    std::string token = {};
    std::string order_id = {};
    checkers::Epoch epoch = {};
    std::optional<std::string> payment_method_id = {}, decline_code = {};
    std::string brand, last4;
    uint32_t expiry_month = 0, expiry_year = 0;  // 0 for a declined card.
    std::string clock = {};
  };
  // Returns the stored result for the call's order and epoch, and advances its clock. Returns
  // nullopt if there is none.
  absl::StatusOr<std::optional<TokeniseReply>> read_stored_reply(const Call& call,
                                                                 base::Deadline deadline);
  // Completes and inserts `card`, unless a row for the call's order and epoch exists. Returns the
  // result of the row.
  absl::StatusOr<TokeniseReply> store(const Call& call, NewCard card, base::Deadline deadline);
  // Inserts the cards of concurrent calls in one transaction. Returns for each whether it was new.
  absl::StatusOr<std::vector<bool>> insert_all(std::span<const NewCard* const> cards,
                                               base::Deadline deadline);

  postgres::Pool& pool_;
  Provider& provider_;
  base::Random& random_;
  const std::string host_;
  postgres::Combiner<NewCard, bool> new_cards_;
};

// VaultSweeper deletes stored cards from the vault once they are no longer needed
// (docs/protocol.md M5):
// - cards of orders that are rejected, completed, failed or canceled;
// - cards that no order references, such as those of an abandoned checkout attempt, once they are
//   older than `unreferenced_ttl_ms`. Orders in the state `received` are exempt, because they do
//   not reference their card yet.
//
// Sweeps on its own thread, periodically and shortly after a payment ends. Any number of sweepers
// may run against one database. Thread-safe.
class VaultSweeper {
 public:
  struct Config {
    base::DurationMs interval_ms = 10'000;
    // Delay from payment_ended() to the sweep. The order's terminal state reaches the database
    // shortly after the payment ends, and payments that end during the delay share one sweep.
    base::DurationMs wake_delay_ms = 3'000;
    base::DurationMs unreferenced_ttl_ms = 3'600'000;
    int64_t rows_max = 1'024;  // Maximum rows deleted per transaction.
  };
  // Numbers of deleted cards.
  struct SweepResult {
    uint64_t ended = 0;         // Cards of orders in a terminal state.
    uint64_t unreferenced = 0;  // Cards that no order referenced.
  };
  // Starts the background thread. `pool` and `metrics` must outlive the sweeper.
  VaultSweeper(postgres::Pool& pool, Config config, telemetry::Registry& metrics);
  VaultSweeper(const VaultSweeper&) = delete;
  VaultSweeper& operator=(const VaultSweeper&) = delete;

  // Schedules a sweep because a payment was committed, aborted or refused. Does not block.
  void payment_ended();
  // Deletes eligible cards in batches until none remain, and returns their numbers. Blocks on the
  // database.
  absl::StatusOr<SweepResult> sweep(base::Deadline deadline);

 private:
  base::DurationMs scheduled_sweep();

  postgres::Pool& pool_;
  const Config config_;
  telemetry::Counter& ended_;
  telemetry::Counter& unreferenced_;
  telemetry::Counter& failures_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::payment
