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

// Makes orders that a running platform knows and nobody has submitted yet: priced, with a card in
// the vault and a row that says `submitting`, as a checkout leaves them. So they are executed,
// charged and audited like any other. One thread.
class OrderSupply {
 public:
  // An orchestrator submits an order itself when its row was left alone for so long.
  static constexpr base::DurationMs kLeftAloneMs = 55'000;

  OrderSupply(const platform::Endpoints& endpoints, const base::Clock& clock, base::Random& random);

  // The executor accepts it until `accept_before_ms` of replicated time, and knows it until then.
  absl::StatusOr<contracts::executor::SubmitRequest> make(base::WallMs accept_before_ms);

 private:
  absl::StatusOr<std::string> card_token(const std::string& order_id, const cli::Shopper& shopper);

  const base::Clock& clock_;
  base::Random& random_;
  cli::Shop shop_;
  postgres::Pool pool_;
  rpc::Client payment_;
};

}  // namespace bookstore::history
