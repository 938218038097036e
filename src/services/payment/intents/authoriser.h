#pragma once

#include <condition_variable>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "payment/intents/intent_calls.h"
#include "payment/ledger_check.h"
#include "payment/provider.h"
#include "payment/rows.h"
#include "postgres/combiner.h"
#include "postgres/pool.h"

namespace bookstore::payment {

// Authoriser executes the RPC Payment.Authorise (docs/protocol.md A1 to A4). It holds no database
// lock or connection during a provider call. Several processes may run calls for one order at once,
// because they use the same idempotency keys. Within a process they run in turn, because
// Stripe returns 409 for a key that is in use.
// Thread-safe.
class Authoriser {
 public:
  struct Options {
    Priority priority = Priority::kShopper;
    // If set, a pending sandbox challenge is first passed (true) or failed (false).
    std::optional<bool> challenge_passed = {};
    std::string traceparent = {};  // The parent of the provider calls' span.
  };
  // `pool` should not be the pool of Payments, so that shoppers cannot use up its connections.
  // `ledger_check` may be null. All arguments must outlive this object.
  Authoriser(postgres::Pool& pool, Provider& provider, LedgerCheck* ledger_check)
      : clock_(pool.clock()),
        provider_(provider),
        rows_(pool, provider.name(), ledger_check),
        transactions_(
            clock_, [this](auto parts, auto deadline) { return transact_all(parts, deadline); },
            postgres::kConsecutiveWrites) {}

  // Advances the authorisation and returns its status, which is kPending if the provider fails or
  // has not responded shortly before `deadline`. Returns INVALID_ARGUMENT for a malformed call or a
  // challenge at another provider than the sandbox, UNAVAILABLE while the ledger check does not
  // pass, or the error of the database.
  absl::StatusOr<Authorisation> authorise(const AuthoriseCall& call, const Options& options,
                                          base::Deadline deadline);

 private:
  // One order's part of a transaction. Concurrent calls, which have different orders, share one.
  struct Part {
    std::string order_id;
    std::function<void(LockedRows&, Writes&)> decide_writes;
    std::optional<std::string> token = {};       // To read from the vault.
    std::optional<StepResult> step_result = {};  // To write to the ledger first.
  };
  absl::StatusOr<std::vector<bool>> transact_all(std::span<const Part* const> parts,
                                                 base::Deadline deadline);

  // Returns false if another call for the order is still running at `deadline`.
  bool begin_turn(const std::string& order_id, base::Deadline deadline);
  void end_turn(const std::string& order_id);
  absl::StatusOr<Authorisation> advance(const AuthoriseCall& call, const Options& options,
                                        base::Deadline deadline);
  absl::StatusOr<Authorisation> call_provider(const AuthoriseTask& task, const Options& options,
                                              base::Deadline deadline);

  const base::Clock& clock_;
  Provider& provider_;
  RowStore rows_;
  postgres::Combiner<Part, bool> transactions_;  // The reply has no meaning.
  std::mutex mutex_;
  std::condition_variable turn_ended_;
  std::set<std::string> running_orders_;  // Guarded by mutex_. At most one per calling thread.
};

}  // namespace bookstore::payment
