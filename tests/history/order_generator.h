#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "cli/demo/shop_client.h"
#include "contracts/methods.h"
#include "platform/state/endpoints.h"
#include "postgres/pool.h"
#include "rpc/client.h"

namespace bookstore::history {

// Creates orders for Recorder in the state in which a checkout leaves them just before Submit:
// priced, with a card in the vault and a row in state `submitting`. They are therefore executed,
// charged and audited like real orders. Not thread-safe.
class OrderGenerator {
 public:
  // The lease on a new order. When it expires, an orchestrator takes the order over and submits it.
  static constexpr base::DurationMs kLeaseMs = 55'000;

  OrderGenerator(const platform::Endpoints& endpoints, const base::Clock& clock,
                 base::Random& random);

  // Creates an order and returns its Submit request. The executor accepts the request, and retains
  // the order, until `accept_before_ms` in replicated time. Returns an error if the orchestrator,
  // payment or the database fails.
  absl::StatusOr<contracts::executor::SubmitRequest> make(base::WallMs accept_before_ms);

 private:
  absl::StatusOr<std::string> card_token(const std::string& order_id, const cli::Shopper& shopper);

  const base::Clock& clock_;
  base::Random& random_;
  cli::ShopClient shop_;
  postgres::Pool pool_;
  rpc::Client payment_;
};

}  // namespace bookstore::history
