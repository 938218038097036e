#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "payment/provider.h"
#include "payment/refunds/refund_provider.h"
#include "postgres/pool.h"
#include "rpc/server.h"

namespace bookstore::payment {

// Why a payment was not resolved. Both fields are empty if it was.
struct ResolveRejection {
  std::string code = {};     // nothing_to_resolve, refund_refused or other_provider
  std::string message = {};  // For the operator.
};

// Ends a payment whose capture the shop did not request with that amount, in the
// direction that its row already has (docs/protocol.md E9). The row's state proves the decision, so
// no fencing token is needed. Thread-safe.
class Resolver {
 public:
  // `provider` and `refunds` belong to the configured provider. All arguments must outlive this
  // object.
  Resolver(postgres::Pool& pool, Provider& provider, RefundProvider& refunds)
      : pool_(pool), provider_(provider), refunds_(refunds) {}

  // Reads the capture, sends the corrective refund (correction.h) unless the provider lists it, and
  // then stores the resolution and moves the row to `committed` or `aborted` in one transaction.
  // Idempotent; a repeat also replaces a corrective refund that has failed since. Blocks. After an
  // error status the refund may have been sent, and the caller repeats the call.
  absl::StatusOr<ResolveRejection> resolve(const std::string& order_id, base::Deadline deadline);

 private:
  absl::StatusOr<int64_t> read_captured_minor(const PaymentReference& payment, bool capturing,
                                              IntentCall call);
  absl::StatusOr<ResolveRejection> send_refund(const NewRefund& refund, IntentCall call);

  postgres::Pool& pool_;
  Provider& provider_;
  RefundProvider& refunds_;
};

// Registers ResolvePayment. Call it before server.start(). `resolver` must outlive the server's
// last call.
void add_resolve_method(rpc::Server& server, Resolver& resolver);

}  // namespace bookstore::payment
