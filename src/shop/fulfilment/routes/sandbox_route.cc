#include <algorithm>
#include <array>

#include "base/status.h"
#include "contracts/methods.h"
#include "fulfilment/routes/routes.h"
#include "fulfilment/store.h"
#include "orders/routes/order_request.h"

namespace bookstore::fulfilment_routes {
namespace {

using contracts::payment::SimulateSandboxEventRequest;
using order_routes::order_id_of;
using order_routes::read_body_fields;

// In the order of SandboxEvent. `webhook` changes nothing at the provider.
constexpr auto kSandboxEventNames = std::to_array<std::string_view>(
    {"webhook", "hold_refunds", "settle_refunds", "fail_refund", "dashboard_refund", "open_dispute",
     "win_dispute", "lose_dispute", "open_inquiry"});
static_assert(kSandboxEventNames.size() == contracts::payment::SandboxEvent_ARRAYSIZE);
constexpr int64_t kSandboxAmountMinorMax = 999'999'999'999;

constexpr postgres::Statement kSyncAfterSandboxEvent{"SELECT orders.request_refund_sync($1)"};

void read_sandbox_event(checkout::FieldReader& reader, SimulateSandboxEventRequest& request) {
  const std::string name = reader.code("event", 40);
  const auto found = std::ranges::find(kSandboxEventNames, name);
  if (found != kSandboxEventNames.end()) {
    request.set_event(
        static_cast<contracts::payment::SandboxEvent>(found - kSandboxEventNames.begin()));
  } else if (!name.empty()) {
    reader.reject("event", "unknown", "There is no such sandbox event.");
  }
  if (reader.find("amount") != nullptr)
    request.set_amount_minor(reader.integer("amount", 1, kSandboxAmountMinorMax));
}

absl::Status sandbox_rejection(const char* code, const std::string& detail) {
  return api::problem("action_refused", detail, {{"/event", code, detail}});
}

constexpr api::Route kSimulateSandboxEvent{
    .method = "POST",
    .path = "/admin/v1/orders/{id}/sandbox",
    .id = "simulateSandboxEvent",
    .summary = "Simulate a refund or dispute event at the sandbox provider",
    .description =
        "For tests and demos. Applies the event to the order's payment, and then requests a refund "
        "sync, as the provider's webhook would. Not idempotent.",
    .scope = operators::kOrders,
    .audit = "order.simulate",
    .parameters = {{"id", "OrderId"}},
    .body = {"SandboxEvent"},
    .responses = {{204, "The event has taken effect."},
                  {409, "The shop uses Stripe, or the payment does not allow the event."}},
    .problems = {"no_such_order", "action_refused", "payment_unavailable"},
};

absl::Status simulate_sandbox_event(rpc::Client& payment, selling::PaymentProvider provider,
                                    api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  SimulateSandboxEventRequest request;
  request.set_order_id(order_id.value);
  BOOKSTORE_RETURN_IF_ERROR(
      read_body_fields(call, [&](auto& reader) { read_sandbox_event(reader, request); }));
  const auto record = fulfilment::read_record(call.pool(), order_id, call.deadline());
  BOOKSTORE_RETURN_IF_ERROR(order_routes::or_no_such_order(record).status());
  if (provider != selling::PaymentProvider::kSandbox)
    return sandbox_rejection("not_sandbox", "The shop does not use the sandbox.");
  if (request.event() != contracts::payment::SANDBOX_EVENT_UNSPECIFIED) {
    const auto reply = payment.call_and_wait(
        contracts::payment::kSimulateSandboxEvent, request,
        {.deadline = call.deadline(), .traceparent = call.request().traceparent});
    if (absl::IsFailedPrecondition(reply.status()))
      return sandbox_rejection("not_possible", base::str(reply.status().message()));
    if (!reply.ok()) return api::problem("payment_unavailable", "The event may have taken effect.");
  }
  return call.query(kSyncAfterSandboxEvent, {order_id.value}).status();
}

}  // namespace

void add_sandbox_route(api::Routes& routes, rpc::Client& payment,
                       selling::PaymentProvider provider) {
  routes.add(kSimulateSandboxEvent, simulate_sandbox_event, std::ref(payment), provider);
}

}  // namespace bookstore::fulfilment_routes
