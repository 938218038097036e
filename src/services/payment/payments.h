#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "money/money.h"
#include "payment/calls.h"
#include "payment/intents/intent_settlements.h"
#include "payment/ledger_check.h"
#include "payment/provider.h"
#include "payment/provider_calls.h"
#include "payment/rows.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// Maximum orders per call (32).
using participant::kBatchOrdersMax;

// Returns INVALID_ARGUMENT for a call that Payments::call() rejects as a whole.
absl::Status validate_request(Phase phase, uint64_t fence, const std::vector<OrderCall>& orders);
// Logs that a provider action failed with an unknown outcome, or that its retry got a response.
void log_provider_status(const std::string& order_id, ProviderAction action,
                         const absl::Status& result, base::DurationMs duration_ms);

// Payments charges the cards of orders through the payment provider and keeps their state in
// PostgreSQL, behind the Payment gRPC service. It is a participant in each order's two-phase
// commit: Prepare votes, Commit captures and Abort voids. A call has three steps:
// 1. One transaction updates the order rows and commits a row of payment.ledger without an
//    outcome for each provider call.
// 2. The provider calls run outside any transaction, and are awaited for at most
//    `pending_after_ms`.
// 3. One transaction writes the provider's results and advances the rows.
//
// A result that arrives later is written to the ledger on arrival and applied by the next call. A
// crash at any point is safe, because a retry first reads the intent. Thread-safe.
class Payments {
 public:
  struct Config {
    std::string host = "payment";  // This service's name in vector clocks.
    // Time after which orders that still wait for the provider get kPending; the caller then
    // retries.
    base::DurationMs pending_after_ms = 1'500;
    base::DurationMs provider_timeout_ms = 5'000;  // Timeout of one provider action.
    // Threads for first tries of provider calls; retries get a pool of half the size.
    size_t provider_threads = 32;
    // Queue capacity of each of the two thread pools.
    size_t provider_queue = 256;
    // Invoked on the calling thread, without locks, at the end of each call() that returns a
    // committed, aborted or refused order. Must not block.
    std::function<void()> payment_ended = [] {};
    // If set, calls are executed only on a database on which this check has passed. It must outlive
    // this object.
    LedgerCheck* ledger_check = nullptr;
  };
  // `pool` and `settlements` must outlive this object.
  Payments(postgres::Pool& pool, IntentSettlements& settlements, Config config);

  // Executes `phase` for `orders` and returns one result per order, in the same order. `fence` is
  // the calling leader's Raft term; if a higher one has been received, or if the database belongs
  // to another cluster than `cluster_id`, the results are kStaleFence. Blocks on the database and
  // the provider. An empty batch changes nothing, not even the highest fencing token.
  //
  // Returns INVALID_ARGUMENT for the whole call if it is too large, an order id is malformed or
  // repeated, or a required card token or positive amount is missing, and UNAVAILABLE while the
  // ledger check does not pass. After any other error the outcome is unknown; calls are idempotent,
  // so the caller retries.
  absl::StatusOr<std::vector<OrderResult>> call(Phase phase, uint64_t fence,
                                                const std::vector<OrderCall>& orders,
                                                base::Deadline deadline,
                                                std::string_view cluster_id = "");

  // Aborts the PaymentIntents of those of `order_ids` that have ended unsold, in the same three
  // steps but without a fencing token (docs/protocol.md A5). A row whose provider call fails stays
  // `aborting`. Returns the errors of call().
  absl::Status sweep(const std::vector<std::string>& order_ids, base::Deadline deadline);

  // Cancels the order's PaymentIntent for `reconcile`. `intent_id` defaults to the one in the
  // order's row. Uses the keys of Abort and writes the ledger, but needs no order row and changes
  // none. Idempotent. Returns FAILED_PRECONDITION if no reconciliation is running or the payment
  // was captured.
  absl::Status void_authorisation(const std::string& order_id, base::Deadline deadline,
                                  const std::string& intent_id = "");

  selling::PaymentProvider provider_name() const { return settlements_.configured().name(); }
  const ProviderCalls::Counters& provider_counters() const { return provider_calls_.counters(); }

 private:
  absl::StatusOr<std::vector<OrderResult>> execute(Phase phase, Caller caller,
                                                   const std::vector<OrderCall>& orders,
                                                   base::Deadline deadline);
  base::Deadline pending_time(base::Deadline deadline) const;
  absl::Status void_intent(const std::string& order_id, ProviderTask task, base::Deadline deadline);
  std::vector<StepResult> call_provider(const std::vector<OrderCall>& orders,
                                        const std::vector<ProviderTask>& tasks,
                                        base::Deadline until);
  ProviderCalls::Job job_for(const OrderCall& order, const ProviderTask& task);

  postgres::Pool& pool_;
  IntentSettlements& settlements_;
  const Config config_;
  const RowStore rows_;
  const RowStore recovery_rows_;  // Without the ledger check.
  ProviderCalls provider_calls_;
};

}  // namespace bookstore::payment
