#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "causality/recorder.h"
#include "money/money.h"
#include "payment/participant.h"
#include "selling/payment_provider.h"

namespace bookstore::payment {

// Executes one Prepare, Commit or Abort call of the two-phase commit that charges an order's card.
// The caller has loaded and locked the rows, and calls the payment provider between begin_call()
// and finish_call(). Performs no I/O, so Payments (payments.h) and the simulators' InMemoryPayments
// share it.
//
// The coordinator is the executor's Raft leader. Every call carries its term as a fencing token
// (`fence`), so that calls from a deposed leader can be rejected.

// Step names, as stored in payment.ledger.
inline constexpr std::string_view kAuthoriseStep = "authorise";
inline constexpr std::string_view kCaptureStep = "capture";
inline constexpr std::string_view kCancelStep = "cancel";
inline constexpr std::string_view kVoidStep = "void";

// Returns the ledger key of a step, e.g. "ord_…:authorise".
std::string step_key(const std::string& order_id, std::string_view step);

// The ledger keys of one order.
struct StepKeys {
  std::string authorise;
  std::string capture;
  std::string cancel;
  std::string void_;
};
StepKeys step_keys(const std::string& order_id);

// The outcome of one provider step, to be written to payment.ledger under its key.
struct StepResult {
  std::string key;
  Outcome outcome = Outcome::kUnknown;
  std::string reason;
};

// One order of a batch. Prepare reads `token` and `amount`; Commit reads `amount`.
struct OrderCall {
  std::string order_id;
  // The vault's token for the card.
  std::string token;
  money::Money amount;
  causality::VectorClock clock;  // The coordinator's clock, including its send event.
  std::string traceparent = {};  // The parent of the provider call's span.
};

using participant::OrderResult;

// A row of payment.participant, together with the order's outcomes from payment.ledger, the table
// that records every provider step.
struct OrderRow {
  State state = State::kNone;
  // Reason for a vote to abort: "unknown_token". Empty otherwise.
  std::string reason;
  std::string token;
  money::Money amount;
  causality::VectorClock clock;
  StepOutcomes outcomes;
  selling::PaymentProvider provider = selling::PaymentProvider::kSandbox;
  // The intent's id is empty until Authorise has stored it.
  std::string payment_method_id = {};
  std::string intent_id = {};
  bool cancel_begun = false;  // The ledger has an entry for the step "cancel".
};
// Copies one ledger entry into `row`. `step` is "authorise", "capture", "cancel" or "void"; any
// other is ignored.
void set_step_outcome(std::string_view step, Outcome outcome, OrderRow& row);

// The columns of payment.vault that Authorise needs.
struct VaultRow {
  std::string order_id;
  std::string payment_method_id;
  selling::PaymentProvider provider = selling::PaymentProvider::kSandbox;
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
  // The keyed hash of each order's Idempotency-Key, by order id. Not read for the coordinator.
  std::map<std::string, std::string> key_hashes = {};
  std::string database_instance = {};                      // See ledger_check.h.
  std::map<std::string, OrderStatus> order_statuses = {};  // Read with `key_hashes`.
  selling::PaymentProvider provider = selling::PaymentProvider::kSandbox;  // The configured one.
  std::map<std::string, std::vector<std::string>> destinations = {};       // See NewPaymentIntent.
  // Orders whose rows cannot be read. They stay pending and unchanged until they are repaired.
  std::set<std::string> damaged = {};
};

// A row to write: an insert if `from` is kNone, otherwise an update from that state.
struct RowWrite {
  std::string order_id;
  State from;
  OrderRow row;
};
// A ledger entry that is committed before the provider is called, once per key, so that a crash
// cannot hide that the call may have been made (docs/protocol.md M1).
struct LedgerEntry {
  std::string key;
  std::string order_id;
  std::string_view step;
  money::Money amount;
};
// Everything that one transaction must write.
struct Writes {
  std::vector<RowWrite> rows;
  std::vector<LedgerEntry> ledger_entries;
};
// Appends an entry for each provider step of `action`.
void add_ledger_entries(const std::string& order_id, ProviderAction action,
                        const money::Money& amount, Writes& writes);

// A provider action that one order of the batch still needs (intents/intent_steps.h).
struct ProviderTask {
  size_t index = 0;  // Index into the call's orders and results.
  ProviderAction action;
  bool is_retry;  // True if an earlier call may have reached the provider.
  money::Money amount;
  selling::PaymentProvider provider = selling::PaymentProvider::kSandbox;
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

// Executes the part of a call that precedes the provider calls, and appends the rows and ledger
// entries to `writes`. If it returns no tasks, the results are final. `host` is this service's name
// in vector clocks. If `fence` is below `locked.highest_fence` or the cluster is foreign, returns
// kStaleFence for every order and writes nothing (docs/protocol.md P3).
BeginResult begin_call(const std::string& host, Phase phase, uint64_t fence,
                       const std::vector<OrderCall>& orders, LockedRows& locked, Writes& writes);
// Executes the part that follows the provider calls. `locked` must be reloaded and include the new
// ledger outcomes. Updates the `results` of begin_call() for the orders in `tasks`; they become
// kStaleFence if a higher fencing token has arrived in the meantime.
void finish_call(const std::string& host, Phase phase, uint64_t fence,
                 const std::vector<OrderCall>& orders, const std::vector<ProviderTask>& tasks,
                 LockedRows& locked, Writes& writes, std::vector<OrderResult>& results);

}  // namespace bookstore::payment
