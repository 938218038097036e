#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/money.h"
#include "causality/recorder.h"
#include "payment/participant.h"
#include "shop/payment_provider.h"

namespace bookstore::payment {

// Executes one Prepare, Commit or Abort call of the two-phase commit that charges an order's card.
// The caller has loaded and locked the rows, and calls the payment provider between begin_call()
// and finish_call(). Performs no I/O, so Payments (payments.h) and the simulators' InMemoryPayments
// share it.
//
// The coordinator is the executor's Raft leader. Every call carries its term as a fencing token
// (`fence`), so that calls from a deposed leader can be rejected.

// One order of a batch. Prepare reads `token` and `amount`; Commit reads `amount`.
struct OrderCall {
  std::string order_id;
  // The vault's token for the card.
  std::string token;
  base::Money amount;
  causality::VectorClock clock;  // The coordinator's clock, including its send event.
  std::string traceparent = {};  // The parent of the provider call's span.
};

using participant::OrderResult;

// A row of payment.participant, together with the order's outcomes from payment.ledger, the table
// that records every provider step.
struct OrderRow {
  State state = State::kNone;
  // Reason for a vote to abort: a decline code or "unknown_token". Empty otherwise.
  std::string reason;
  std::string token;
  base::Money amount;
  causality::VectorClock clock;
  StepOutcomes outcomes;
  // The provider's reason for the authorisation's outcome, such as a decline code.
  std::string authorise_reason;
  shop::PaymentProvider provider = shop::PaymentProvider::kSandbox;
  // Both are empty for a raw card. The intent's id is empty until Authorise has stored it.
  std::string payment_method_id = {};
  std::string intent_id = {};
  bool cancel_begun = false;  // The ledger has an entry for the step "cancel".

  bool uses_intent() const { return !payment_method_id.empty() || !intent_id.empty(); }
};
// Copies one ledger entry into `row`. `step` is "authorise", "capture", "cancel" or "void"; any
// other is ignored.
void set_step_outcome(std::string_view step, Outcome outcome, std::string reason, OrderRow& row);

// The columns of payment.vault that Prepare and Authorise need.
struct VaultRow {
  std::string order_id;
  std::string provider_token;
  shop::PaymentProvider provider = shop::PaymentProvider::kSandbox;
  bool is_payment_method = false;  // `provider_token` is the id of a payment method.
};

// The state of an order, as far as Authorise and the sweeper depend on it. kEndedUnsold stands for
// rejected, canceled and failed, which are final.
enum class OrderStatus : uint8_t { kOther, kAwaitingPayment, kEndedUnsold };

// The rows that a call reads. The fencing token and the orders stay locked until its transaction
// ends.
struct LockedRows {
  uint64_t highest_fence = 0;    // Highest fencing token received, including this call's.
  bool foreign_cluster = false;  // The caller is not in the database's cluster.
  // By order id.
  std::map<std::string, OrderRow> orders;
  std::map<std::string, VaultRow> vault;  // By card token.
  // The keyed hash of each order's Idempotency-Key, by order id. Not read for Commit and Abort.
  std::map<std::string, std::string> key_hashes = {};
  std::string database_instance = {};                                // See ledger_check.h.
  std::map<std::string, OrderStatus> order_statuses = {};            // Read with `key_hashes`.
  shop::PaymentProvider provider = shop::PaymentProvider::kSandbox;  // The configured one.
};

// A row to write: an insert if `from` is kNone, otherwise an update from that state.
struct RowWrite {
  std::string order_id;
  State from;
  OrderRow row;
};
// A ledger entry that is committed before the provider is called, once per key, so that a crash
// cannot hide that the call may have been made (docs/protocol.md M1).
struct Intent {
  // Idempotency key: "<order id>:<step>".
  std::string key;
  std::string order_id;
  std::string_view step;
  base::Money amount;
};
// Everything that one transaction must write.
struct Writes {
  std::vector<RowWrite> rows;
  std::vector<Intent> intents;
};
// Appends an intent for each provider step of `action`.
void add_intents(const std::string& order_id, ProviderAction action, const base::Money& amount,
                 Writes& writes);

// A provider action that one order of the batch still needs.
struct ProviderTask {
  size_t index;  // Index into the call's orders and results.
  ProviderAction action;
  bool is_retry;  // True if an earlier call may have reached the provider.
  std::string provider_token;
  base::Money amount;
  std::string key_hash = {};  // Sent with an authorisation.
  // Copied from the row. A task that uses an intent is run by run_intent_task() in intent_steps.h.
  shop::PaymentProvider provider = shop::PaymentProvider::kSandbox;
  bool uses_intent = false;
  std::string payment_method_id = {};
  std::string intent_id = {};
  bool held = false;  // The ledger has an approved authorisation.
};
// Returns a task with the fields that `row` determines.
ProviderTask task_for(const OrderRow& row, ProviderAction action, bool is_retry);

struct BeginResult {
  // One per order; kPending for orders that have a task.
  std::vector<OrderResult> results;
  std::vector<ProviderTask> tasks;
};

// Executes the part of a call that precedes the provider calls, and appends the rows and intents to
// `writes`. If it returns no tasks, the results are final. `host` is this service's name in vector
// clocks. If `fence` is below `locked.highest_fence` or the cluster is foreign, returns kStaleFence
// for every order and writes nothing (docs/protocol.md P3).
BeginResult begin_call(const std::string& host, Phase phase, uint64_t fence,
                       const std::vector<OrderCall>& orders, LockedRows& locked, Writes& writes);
// Executes the part that follows the provider calls. `locked` must be reloaded and include the new
// ledger outcomes. Updates the `results` of begin_call() for the orders in `tasks`; they become
// kStaleFence if a higher fencing token has arrived in the meantime.
void finish_call(const std::string& host, Phase phase, uint64_t fence,
                 const std::vector<OrderCall>& orders, const std::vector<ProviderTask>& tasks,
                 LockedRows& locked, Writes& writes, std::vector<OrderResult>& results);

}  // namespace bookstore::payment
