#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/money.h"
#include "payment/calls.h"
#include "payment/provider.h"
#include "payment/provider_calls.h"
#include "payment/rows.h"
#include "postgres/pool.h"

namespace bookstore::payment {

using participant::kBatchOrdersMax;

// Payments is the payment participant on PostgreSQL, behind the Payment gRPC service. Prepare
// authorises, Commit captures and Abort voids. A call has three steps:
//   1. One transaction updates the order rows and commits an intent for each provider call.
//   2. The provider calls run outside any transaction, and are awaited for `pending_after_ms`.
//   3. One transaction writes the provider's results and advances the rows.
// A result that arrives later is written to the ledger on arrival and applied by the next call. A
// crash at any point is safe, because a retry uses the same idempotency keys. Thread-safe.
class Payments {
 public:
  struct Config {
    std::string host = "payment";  // This service's name in vector clocks.
    // Time until a call returns kPending.
    base::DurationMs pending_after_ms = 1'500;
    base::DurationMs provider_timeout_ms = 5'000;  // Timeout of one provider action.
    // Threads for first attempts; retries get half as many.
    size_t provider_threads = 32;
    // Queue capacity of each of the two thread pools.
    size_t provider_queue = 256;
    // Invoked after each call in which a payment was committed, aborted or refused. Must not block.
    std::function<void()> payment_ended = [] {};
  };
  // `pool` and `provider` must outlive this object.
  Payments(postgres::Pool& pool, Provider& provider, Config config);

  // Executes `phase` for `orders` under the fencing token `fence`, and returns one result per
  // order, in the same order. Blocks on the database and the provider. An empty batch changes
  // nothing, not even the highest fencing token.
  //
  // Returns INVALID_ARGUMENT for the whole call if any part is malformed or an order id is
  // repeated. After any other error the outcome is unknown; calls are idempotent, so the caller
  // retries.
  absl::StatusOr<std::vector<OrderResult>> call(Phase phase, uint64_t fence,
                                                const std::vector<OrderCall>& orders,
                                                base::Deadline deadline);

  ProviderCalls::Counters provider_counters() const { return provider_calls_.counters(); }

 private:
  absl::StatusOr<std::vector<OrderResult>> execute(Phase phase, uint64_t fence,
                                                   const std::vector<OrderCall>& orders,
                                                   base::Deadline deadline);
  absl::Status begin(postgres::Transaction& transaction, Phase phase, int64_t fence,
                     const std::vector<OrderCall>& orders, BeginResult& begin_result);
  absl::Status finish(postgres::Transaction& transaction, Phase phase, int64_t fence,
                      const std::vector<OrderCall>& orders, const std::vector<ProviderTask>& tasks,
                      std::span<const StepResult> step_results, std::vector<OrderResult>& results);
  std::vector<StepResult> call_provider(const std::vector<OrderCall>& orders,
                                        const std::vector<ProviderTask>& tasks,
                                        base::Deadline until);
  ProviderCalls::Job job_for(const std::string& order_id, const ProviderTask& task);

  postgres::Pool& pool_;
  Provider& provider_;
  const Config config_;
  ProviderCalls provider_calls_;
};

}  // namespace bookstore::payment
