#include "orders/routes/stripe_webhook.h"

#include "fulfilment/refund_sync.h"
#include "orders/routes/stripe_event.h"
#include "telemetry/throttle.h"

namespace bookstore::order_routes {
namespace {

struct WebhookCounters {
  telemetry::Counter &accepted, &ignored, &invalid_signature, &failed;
};

StripeSignature signature_of(const StripeWebhook& webhook, const base::Clock& clock,
                             const http::Request& request) {
  return check_stripe_signature(request.header("Stripe-Signature"), request.body, *webhook.secrets,
                                clock.wall_ms());
}

absl::Status reject_signature(StripeSignature signature) {
  const std::string reason =
      signature == StripeSignature::kExpired
          ? "The signature's time differs from the server's clock by more than 5 minutes."
          : "Stripe-Signature is missing or matches no signing secret of the shop.";
  telemetry::Throttle("stripe_webhook_rejected", "", 60'000)
      .log(telemetry::Level::kWarning, {{"reason", reason}});
  return api::problem("signature_invalid", reason);
}

// Another shop's order or PaymentIntent is unknown here, so marking it changes nothing.
absl::Status mark_event_due(checkout::Runner& runner, const WebhookCounters& counters,
                            const StripeEvent& event, api::Call& call) {
  absl::Status status = event.order_id
                            ? runner.mark_payment_due(*event.order_id, call.deadline())
                            : fulfilment::request_sync_of_payment(
                                  call.pool(), event.refunded_intent_id, call.deadline());
  (status.ok() ? counters.accepted : counters.failed).increment();
  return status;
}

constexpr api::Route kReceiveStripeEvent{
    .method = "POST",
    .path = "/v1/webhooks/stripe",
    .id = "receiveStripeEvent",
    .tag = "orders",
    .summary = "Receive an event from Stripe",
    .description =
        "Only Stripe calls this route. An event about a PaymentIntent makes the shop read that "
        "payment from Stripe at once, and one about a refund or a dispute its refunds and "
        "disputes; nothing else in the event is used. Other events are ignored. Duplicated, "
        "reordered and lost events do no harm. The body may have at most 64 KiB.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kBrowse,
    .dispatch = api::Dispatch::kCustomer,
    .starts_on_http_thread = true,
    .parameters =
        {{.name = "Stripe-Signature",
          .schema = "string",
          .description =
              "`t=SECONDS,v1=HEX`, where HEX is the HMAC-SHA256 of `SECONDS.BODY` under the "
              "signing secret. SECONDS must be within 5 minutes of the server's clock.",
          .required = true}},
    .body = {"StripeEvent"},
    .responses = {{204, "The event is recorded or ignored."},
                  {400, "The signature is missing, wrong or too old."},
                  {404, "The shop has no signing secret, as with the sandbox."},
                  {503, "The event is not recorded. Stripe sends it again."}},
    .problems = {"signature_invalid", "no_such_webhook"},
};

api::DeferredResult receive_stripe_event(const StripeWebhook& webhook,
                                         const WebhookCounters& counters, api::Call& call) {
  const StripeSignature signature = signature_of(webhook, call.clock(), call.request());
  if (signature != StripeSignature::kValid) {
    counters.invalid_signature.increment();
    return reject_signature(signature);
  }
  const bool live = webhook.provider == selling::PaymentProvider::kStripeLive;
  const StripeEvent event = read_stripe_event(call.request().body, live);
  if (!event.order_id && event.refunded_intent_id.empty()) {
    counters.ignored.increment();
    call.reply(absl::OkStatus());
    return api::Deferred();
  }
  const api::Deferred marking =
      call.dispatch(std::bind_front(mark_event_due, std::ref(webhook.runner), counters, event));
  if (marking.shed) counters.failed.increment();
  return marking;
}

}  // namespace

void add_stripe_webhook_route(api::Routes& routes, const StripeWebhook& webhook,
                              const base::Clock& clock, telemetry::Registry& metrics) {
  if (!webhook.secrets) {
    routes.add(kReceiveStripeEvent, [](api::Call&) { return api::problem("no_such_webhook"); });
    return;
  }
  const auto events = [&metrics](const char* result) -> telemetry::Counter& {
    return metrics.counter("bookstore_stripe_webhook_events_total",
                           "Calls of Stripe's webhook by result.", {{"result", result}});
  };
  const WebhookCounters counters{events("accepted"), events("ignored"), events("invalid_signature"),
                                 events("failed")};
  routes.add(kReceiveStripeEvent, receive_stripe_event, webhook, counters).is_exempt =
      [webhook, &clock](const http::Request& request) {
        return signature_of(webhook, clock, request) == StripeSignature::kValid;
      };
}

}  // namespace bookstore::order_routes
