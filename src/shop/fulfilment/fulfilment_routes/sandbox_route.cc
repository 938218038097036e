#include "orchestrator/admin_api/sandbox_route.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/status.h"
#include "contracts/methods.h"
#include "orchestrator/admin_api/action_request.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"

namespace bookstore::orchestrator {
namespace {

using contracts::payment::SimulateSandboxEventRequest;

// In the order of SandboxEvent. `webhook` changes nothing at the provider.
constexpr auto kSandboxEventNames = std::to_array<std::string_view>(
    {"webhook", "hold_refunds", "settle_refunds", "fail_refund", "dashboard_refund", "open_dispute",
     "win_dispute", "lose_dispute"});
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

void respond_sandbox_refusal(http::Exchange& exchange, const char* code,
                             const std::string& detail) {
  respond_error(exchange, "action_refused", detail, {{"/event", code, detail}});
}

void simulate_sandbox_event(const RouteContext& context, http::Exchange& exchange,
                            const ids::OrderId& order_id) {
  SimulateSandboxEventRequest request;
  request.set_order_id(order_id.value);
  if (!read_body_fields(exchange, [&](auto& reader) { read_sandbox_event(reader, request); }) ||
      !require_order(context, exchange, order_id))
    return;
  if (context.payments.provider != shop::PaymentProvider::kSandbox)
    return respond_sandbox_refusal(exchange, "not_sandbox", "The shop does not use the sandbox.");
  if (request.event() != contracts::payment::SANDBOX_EVENT_UNSPECIFIED) {
    const auto reply = context.payment.call_and_wait(
        contracts::payment::kSimulateSandboxEvent, request,
        {.deadline = context.deadline_after(RouteContext::kAdminTimeoutMs),
         .traceparent = exchange.request().traceparent});
    if (absl::IsFailedPrecondition(reply.status()))
      return respond_sandbox_refusal(exchange, "not_possible", base::str(reply.status().message()));
    if (!reply.ok())
      return respond_error(exchange, "payment_unavailable", "The event may have taken effect.");
  }
  const auto requested = context.pool.query(kSyncAfterSandboxEvent, {order_id.value},
                                            context.deadline_after(RouteContext::kAdminTimeoutMs));
  if (!requested.ok()) return respond_database_error(exchange, requested.status());
  exchange.respond({.status = 204});
}

}  // namespace

void add_sandbox_route(AdminRouter& router, const RouteContext& context) {
  router.add_blocking("POST", "/admin/v1/orders/{id}/sandbox",
                      with_order_id([&context](const auto& exchange, const ids::OrderId& id) {
                        simulate_sandbox_event(context, *exchange, id);
                      }));
}

}  // namespace bookstore::orchestrator
