#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/demo/shop_client.h"
#include "selling/payment_provider.h"

namespace bookstore::cli {

// One scenario of `./bookstore demo`. `run` performs it and returns a one-line description of the
// result, which is compared with `expected`.
struct DemoStep {
  std::string name;
  std::string expected;
  std::function<absl::StatusOr<std::string>()> run;
};

// Returns the eight demo steps: three in which the order is expected to complete, and five in which
// it is expected to be rejected or to fail. Each run uses new shoppers. If `order_ids` is not null,
// it receives the id of every order created. All arguments must outlive the steps.
std::vector<DemoStep> demo_steps(ShopClient& shop, const base::Clock& clock, base::Random& random,
                                 std::vector<std::string>* order_ids = nullptr);

// Buys one copy of a book through the public API and returns the id of the completed order. Retries
// temporary errors until `deadline`, with one idempotency key. If the shop uses Stripe, only looks
// for a book and returns an empty string.
absl::StatusOr<std::string> buy_one_book(ShopClient& shop, const base::Clock& clock,
                                         base::Random& random, base::Deadline deadline);

// Returns the shop's payment provider according to GET /v1/shop.
absl::StatusOr<selling::PaymentProvider> read_payment_provider(ShopClient& shop);

// Returns the steps of `demo --payments`, which pay with Stripe's test payment methods through the
// public API. `shopper` must live in a country that the shop serves. `shop`, `clock` and `random`
// must outlive the steps.
std::vector<DemoStep> payment_steps(ShopClient& shop, const Shopper& shopper,
                                    const base::Clock& clock, base::Random& random);

}  // namespace bookstore::cli
