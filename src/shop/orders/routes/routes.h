#pragma once

#include <string>
#include <vector>

#include "api/call.h"
#include "checkout/idempotency/hmac_keys.h"
#include "checkout/runner.h"
#include "executor_client/client.h"
#include "orders/routes/checkout_stats.h"
#include "orders/routes/subscriptions.h"
#include "orders/store.h"
#include "rpc/client.h"
#include "selling/payment_provider.h"

namespace bookstore::order_routes {

// What the routes of checkouts and orders use. The referenced objects must outlive the server.
// Calls to `orders` and `executor` block.
struct Services {
  checkout::Runner& runner;
  orders::Store& orders;
  executor_client::Client& executor;
  rpc::Client& payment;
  rpc::Client& fraud;
  const checkout::HmacKeys& keys;
  CheckoutStats& checkout_stats;
  SubscriptionRegistry& subscriptions;
  const selling::ActiveSettings& settings;
  selling::PaymentProvider provider;
  std::vector<std::string> languages;  // Those of the buyers' e-mails and documents.
};

// Adds the routes that price a cart, place an order and check its payment.
void add_checkout_routes(api::Routes& routes, const Services& services);
// Adds the routes with which buyers follow, list and cancel their orders, and request order links.
void add_customer_routes(api::Routes& routes, const Services& services);
// Adds the routes with which operators list, review and repair orders. Every action on an order is
// logged with the operator's name.
void add_order_routes(api::Routes& routes, const Services& services);
// Adds the routes that return an order's events from all services in causal order.
void add_timeline_routes(api::Routes& routes);

// Adds all of the above.
inline void add_routes(api::Routes& routes, const Services& services) {
  add_checkout_routes(routes, services);
  add_customer_routes(routes, services);
  add_order_routes(routes, services);
  add_timeline_routes(routes);
}

// Adds the export and the erasure of a customer. Both take the e-mail address in the body, because
// proxies log URLs. `feature_names` names the features of a stored fraud assessment, in order.
void add_personal_data_routes(api::Routes& routes, const std::vector<std::string>& feature_names);

}  // namespace bookstore::order_routes
