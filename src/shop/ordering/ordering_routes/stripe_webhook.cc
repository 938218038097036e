#include "orchestrator/payments_api/webhook_route.h"

#include "fulfilment/refund_sync.h"
#include "orchestrator/middleware/database_dispatch.h"
#include "orchestrator/middleware/problems.h"
#include "orchestrator/payments_api/stripe_event.h"
#include "telemetry/throttle.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kStripeWebhookPath[] = "/v1/webhooks/stripe";

// Requires that the signing secrets are set.
StripeSignature signature_of(const RouteContext& context, const http::Request& request) {
  return check_stripe_signature(request.header("Stripe-Signature"), request.body,
                                *context.payments.stripe_webhook_secrets, context.clock.wall_ms());
}

void reject_signature(http::Exchange& exchange, StripeSignature signature) {
  const std::string reason =
      signature == StripeSignature::kExpired
          ? "The signature's time differs from the server's clock by more than 5 minutes."
          : "Stripe-Signature is missing or matches no signing secret of the shop.";
  telemetry::Throttle("stripe_webhook_rejected", "", 60'000)
      .log(telemetry::Level::kWarning, {{"reason", reason}});
  respond_error(exchange, "signature_invalid", reason);
}

void handle_stripe_event(const RouteContext& context,
                         const std::shared_ptr<http::Exchange>& exchange) {
  if (!context.payments.stripe_webhook_secrets) return respond_error(*exchange, "no_such_webhook");
  WebhookCounts& counts = *context.webhook_counts;
  const http::Request& request = exchange->request();
  if (const auto signature = signature_of(context, request); signature != StripeSignature::kValid) {
    ++counts.invalid_signature;
    return reject_signature(*exchange, signature);
  }
  const bool live = context.payments.provider == shop::PaymentProvider::kStripeLive;
  const StripeEvent event = read_stripe_event(request.body, live);
  if (!event.order_id && event.refunded_intent_id.empty()) {
    ++counts.ignored;
    return exchange->respond({.status = 204});
  }
  // Another shop's order or PaymentIntent is unknown here, so marking it changes nothing.
  const bool admitted =
      run_on_database_thread(context, exchange, [&context, &counts, exchange, event] {
        const base::Deadline deadline = context.deadline_after(RouteContext::kPurchaseTimeoutMs);
        const absl::Status status = event.order_id
                                        ? context.runner.mark_payment_due(*event.order_id, deadline)
                                        : fulfilment::request_sync_of_payment(
                                              context.pool, event.refunded_intent_id, deadline);
        ++(status.ok() ? counts.accepted : counts.failed);
        if (!status.ok()) return respond_database_error(*exchange, status);
        exchange->respond({.status = 204});
      });
  if (!admitted) ++counts.failed;
}

}  // namespace

void add_stripe_webhook_route(http::Router& router, const RouteContext& context) {
  router.add("POST", kStripeWebhookPath,
             [&context](const auto& exchange) { handle_stripe_event(context, exchange); });
}

bool is_from_stripe(const RouteContext& context, const http::Request& request) {
  return request.path == kStripeWebhookPath && context.payments.stripe_webhook_secrets &&
         signature_of(context, request) == StripeSignature::kValid;
}

}  // namespace bookstore::orchestrator
