#pragma once

#include <optional>
#include <string>

#include "money/money.h"
#include "payment/calls.h"
#include "payment/intents/intent_steps.h"

// The transactions of Authorise and of the sweeper, as decisions on locked rows (calls.h). Neither
// has a fencing token or records vector clock events. Performs no I/O, so the service, its
// in-memory fake and the model checker share it.
//
//   Authorise: begin_authorise(), run_authorise_intent() with store_intent_id(), finish_authorise()
//   Sweeper:   begin_sweep(), run_intent_task(), finish_sweep()
namespace bookstore::payment {

struct AuthoriseCall {
  std::string order_id;
  std::string token;  // The vault's token for the payment method.
  money::Money amount;
};
struct AuthoriseBegin {
  Authorisation reply;  // Final if there is no task.
  std::optional<AuthoriseTask> task = {};
};

// Creates the row `preparing` and its ledger entry if there is no row. Returns a task only while
// the row is `preparing` and the order awaits its payment.
AuthoriseBegin begin_authorise(const AuthoriseCall& call, LockedRows& locked, Writes& writes);
// Stores `intent_id` if the row is `preparing` and has none (docs/protocol.md A1). Returns the
// stored id, or an empty string if no intent may be confirmed any more.
std::string store_intent_id(const std::string& order_id, const std::string& intent_id,
                            LockedRows& locked, Writes& writes);
// Moves the row from `preparing` to `prepared` and returns the reply. Call it only after
// run_authorise_intent() has returned kAuthorised, in the transaction that writes hold_result().
Authorisation finish_authorise(const std::string& order_id, LockedRows& locked, Writes& writes);
StepResult hold_result(const std::string& order_id);

// Returns true if the sweeper aborts a payment. The age of a row is deliberately no argument
// (docs/protocol.md A5, A6).
bool should_sweep(State state, OrderStatus order);
// Moves the row to `aborting` if should_sweep() holds, and returns the task that cancels its
// intent, if one is still needed.
std::optional<ProviderTask> begin_sweep(const std::string& order_id, LockedRows& locked,
                                        Writes& writes);
// Moves the row from `aborting` to `aborted` if the ledger proves that the intent is canceled.
void finish_sweep(const std::string& order_id, LockedRows& locked, Writes& writes);

}  // namespace bookstore::payment
