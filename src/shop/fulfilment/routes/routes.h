#pragma once

#include <functional>
#include <string>

#include "api/call.h"
#include "documents/templates.h"
#include "fulfilment/record.h"
#include "fulfilment/routes/refund_worker.h"
#include "selling/payment_provider.h"

namespace bookstore::fulfilment_routes {

// Returns the shop's name, URL and templates with its current settings. Must be thread-safe.
using CurrentShop = std::function<documents::Shop()>;

// Adds the operators' routes for shipments, corrections, refunds and withdrawals.
void add_fulfilment_routes(api::Routes& routes, const RefundServices& services,
                           const CurrentShop& current_shop);
// Adds the route that simulates a refund or dispute event at the sandbox provider.
void add_sandbox_route(api::Routes& routes, rpc::Client& payment,
                       selling::PaymentProvider provider);
// Adds the read-only routes of the owner's day: the tasks, the orders to pack, pick lists, packing
// slips, receipts and the sales export.
void add_packing_routes(api::Routes& routes, const CurrentShop& current_shop);
// Adds the route for this month's sales, the bestsellers and low stock.
void add_sales_summary_route(api::Routes& routes, const CurrentShop& current_shop);
// Adds the buyer's routes for a completed order: its shipments and refunds, the withdrawal and the
// receipt. Each requires the token of the order's customer or of an order link.
void add_paid_order_routes(api::Routes& routes, const CurrentShop& current_shop);

// Adds all of the above. The objects in `services` must outlive the server.
inline void add_routes(api::Routes& routes, const RefundServices& services,
                       selling::PaymentProvider provider, const CurrentShop& current_shop) {
  add_fulfilment_routes(routes, services, current_shop);
  add_sandbox_route(routes, services.payment, provider);
  add_packing_routes(routes, current_shop);
  add_sales_summary_route(routes, current_shop);
  add_paid_order_routes(routes, current_shop);
}

// --- Shared by the handlers ---

// Returns the record of a completed order, or `no_such_order` or `order_not_completed`. Blocks.
absl::StatusOr<fulfilment::Record> read_completed_record(const api::Call& call,
                                                         const ids::OrderId& order_id);

// Returns a 200 response with a printable page that may not run scripts and is not cached.
http::Response document_response(std::string html);

// Returns the receipt of a completed order: as a page if the Accept header names text/html, and as
// JSON otherwise. The query parameter `language` overrides the order's language.
http::Response receipt_response(const documents::Shop& shop, const http::Request& request,
                                const fulfilment::Record& record);

}  // namespace bookstore::fulfilment_routes
