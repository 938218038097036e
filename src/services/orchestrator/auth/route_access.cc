#include "orchestrator/auth/route_access.h"

#include <algorithm>

#include "base/check.h"
#include "operators/authenticator.h"

namespace bookstore::orchestrator {
namespace {

constexpr RouteAccess kRouteAccess[] = {
    // Signing in needs the token, so that a session cannot extend its absolute lifetime.
    {"POST", "/admin/v1/session", "", "session.sign_in", /*accepts_cookie=*/false},
    {"GET", "/admin/v1/session", "", "session.read"},
    {"DELETE", "/admin/v1/session", "", "session.sign_out"},

    {"GET", "/v1/orders/{id}/timeline", operators::kRead, "order.read", /*accepts_cookie=*/false},
    {"GET", "/admin/v1/orders", operators::kRead, "order.list"},
    {"GET", "/admin/v1/orders/{id}", operators::kRead, "order.read"},
    {"GET", "/admin/v1/orders/{id}/timeline", operators::kRead, "order.read"},
    {"GET", "/admin/v1/orders/{id}/attempts", operators::kRead, "order.read"},
    {"GET", "/admin/v1/orders/{id}/log", operators::kRead, "order.read"},
    {"GET", "/admin/v1/tasks", operators::kRead, "order.list"},
    {"GET", "/admin/v1/packing", operators::kRead, "order.list"},
    {"GET", "/admin/v1/packing/pick-list", operators::kRead, "order.list"},
    {"GET", "/admin/v1/packing/slips", operators::kRead, "order.list"},
    {"GET", "/admin/v1/orders/{id}/receipt", operators::kRead, "order.read"},
    {"GET", "/admin/v1/sales/export", operators::kRead, "sales.export"},
    {"GET", "/admin/v1/cluster", operators::kRead, "cluster.read"},
    {"GET", "/admin/v1/events", operators::kRead, "cluster.read"},
    {"GET", "/admin/v1/leaders", operators::kRead, "cluster.read"},
    {"GET", "/admin/v1/breakers", operators::kRead, "breaker.list"},
    {"GET", "/admin/v1/policy", operators::kRead, "policy.read"},
    {"GET", "/admin/v1/faults", operators::kRead, "fault.list"},
    {"GET", "/admin/v1/audit-log", operators::kRead, "audit_log.read"},
    {"GET", "/admin/v1/catalogue/export", operators::kRead, "catalogue.export"},
    {"GET", "/admin/v1/books/{id}", operators::kRead, "book.read"},
    {"GET", "/admin/v1/suggestions/exclusions", operators::kRead, "suggestions.list_excluded"},
    {"GET", "/admin/v1/orders/{id}/fraud", operators::kRead, "order.read"},
    {"GET", "/admin/v1/orders/{id}/fulfilment", operators::kRead, "order.read"},
    {"GET", "/admin/v1/fraud/labels", operators::kRead, "fraud_label.list"},
    {"GET", "/admin/v1/fraud/lists", operators::kRead, "fraud_list.read"},
    {"GET", "/admin/v1/fraud/models", operators::kRead, "fraud_model.list"},

    {"POST", "/admin/v1/orders/{id}/approve", operators::kOrders, "order.approve"},
    {"POST", "/admin/v1/orders/{id}/decline", operators::kOrders, "order.decline"},
    {"POST", "/admin/v1/orders/{id}/retry", operators::kOrders, "order.retry"},
    {"POST", "/admin/v1/orders/{id}/resolve", operators::kOrders, "order.resolve"},
    {"POST", "/admin/v1/orders/{id}/abort", operators::kOrders, "order.abort"},
    {"POST", "/admin/v1/orders/{id}/sandbox", operators::kOrders, "order.simulate"},
    {"POST", "/admin/v1/orders/{id}/shipments", operators::kOrders, "order.ship"},
    {"POST", "/admin/v1/orders/{id}/refunds", operators::kOrders, "order.refund"},
    {"POST", "/admin/v1/orders/{id}/withdrawal/close", operators::kOrders, "withdrawal.close"},
    {"POST", "/admin/v1/refunds/{id}/retry", operators::kOrders, "refund.retry"},
    {"POST", "/admin/v1/refunds/{id}/paid-outside", operators::kOrders, "refund.paid_outside"},
    {"POST", "/admin/v1/refunds/{id}/assign", operators::kOrders, "refund.assign"},
    {"POST", "/admin/v1/customers/export", operators::kOrders, "customer.export"},
    {"POST", "/admin/v1/customers/erase", operators::kOrders, "customer.erase"},
    {"POST", "/admin/v1/orders/{id}/label", operators::kOrders, "fraud_label.set"},
    {"DELETE", "/admin/v1/orders/{id}/label", operators::kOrders, "fraud_label.withdraw"},
    {"POST", "/admin/v1/fraud/labels/import", operators::kOrders, "fraud_label.import"},
    {"POST", "/admin/v1/fraud/lists/{list}/{subject}", operators::kOrders, "fraud_list.add"},
    {"DELETE", "/admin/v1/fraud/lists/{entry}", operators::kOrders, "fraud_list.remove"},

    {"POST", "/admin/v1/catalogue/import", operators::kCatalogue, "catalogue.import"},
    {"POST", "/admin/v1/books", operators::kCatalogue, "book.add"},
    {"PUT", "/admin/v1/books/{id}", operators::kCatalogue, "book.replace"},
    {"DELETE", "/admin/v1/books/{id}", operators::kCatalogue, "book.delete"},
    {"POST", "/admin/v1/suggestions/exclusions/{id}", operators::kCatalogue, "suggestions.exclude"},
    {"DELETE", "/admin/v1/suggestions/exclusions/{id}", operators::kCatalogue,
     "suggestions.include"},
    // Reading needs this scope too, because anyone who knows a code can redeem it.
    {"GET", "/admin/v1/vouchers", operators::kCatalogue, "voucher.list"},
    {"GET", "/admin/v1/vouchers/{id}", operators::kCatalogue, "voucher.read"},
    {"POST", "/admin/v1/vouchers", operators::kCatalogue, "voucher.add"},
    {"PUT", "/admin/v1/vouchers/{id}", operators::kCatalogue, "voucher.replace"},
    {"DELETE", "/admin/v1/vouchers/{id}", operators::kCatalogue, "voucher.delete"},

    {"GET", "/admin/v1/changes", operators::kRead, "change.list"},
    {"GET", "/admin/v1/messages", operators::kRead, "message.list"},
    {"GET", "/admin/v1/webhooks", operators::kRead, "webhook.list"},
    // The content of an e-mail can include a link that grants access to the buyer's orders.
    {"GET", "/admin/v1/messages/{id}", operators::kOrders, "message.read"},
    {"POST", "/admin/v1/messages/{id}/retry", operators::kOrders, "message.retry"},
    {"POST", "/admin/v1/messages/retry", operators::kOrders, "message.retry_all"},
    // An endpoint makes the shop send requests into its private network.
    {"POST", "/admin/v1/webhooks", operators::kCluster, "webhook.add"},
    {"DELETE", "/admin/v1/webhooks/{id}", operators::kCluster, "webhook.delete"},

    {"POST", "/admin/v1/breakers/{target}/{traffic_class}/{mode}", operators::kCluster,
     "breaker.set"},
    {"POST", "/admin/v1/faults", operators::kCluster, "fault.inject"},
    {"POST", "/admin/v1/fraud/models/{version}/promote", operators::kCluster,
     "fraud_model.promote"},
    {"POST", "/admin/v1/fraud/models/demote", operators::kCluster, "fraud_model.demote"},
};

}  // namespace

const RouteAccess& access_of(const http::Route& route) {
  const auto* const found = std::ranges::find_if(kRouteAccess, [&](const RouteAccess& row) {
    return row.method == route.method && row.pattern == route.pattern;
  });
  BOOKSTORE_CHECK(found != std::end(kRouteAccess), route.method, " ", route.pattern,
                  " needs a row in auth/route_access.cc");
  return *found;
}

}  // namespace bookstore::orchestrator
