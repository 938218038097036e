#include <utility>

#include "api/customer_auth.h"
#include "api/request_headers.h"
#include "checkout/api/request.h"
#include "checkout/idempotency/status_by_key.h"
#include "http/accept.h"
#include "orders/routes/order_request.h"
#include "orders/routes/routes.h"
#include "telemetry/trace.h"

namespace bookstore::order_routes {
namespace {

using checkout::PaymentCheck;
using checkout::PaymentCheckResult;

absl::Status invalid_body(const checkout::BadRequest& bad) {
  return api::problem(bad.status == 400 ? "malformed_json" : "validation_failed", bad.detail,
                      bad.errors);
}

http::Response response_of(checkout::Response result) {
  http::Response response{.status = result.status};
  for (auto& [name, value] : result.headers) response.headers.add(name, std::move(value));
  response.body = std::move(result.body);
  return response;
}

constexpr api::Route kCreateCheckout{
    .method = "POST",
    .path = "/v1/checkout",
    .id = "createCheckout",
    .tag = "orders",
    .summary = "Place an order",
    .description =
        "Validates the order, prices it from the catalogue, authorises the card and submits it for "
        "execution. An accepted order is durable and is executed exactly once, even if a server "
        "fails. If the authorisation is declined, the order's `status` and `reason` report it; it "
        "is not an error of this request.\n\n"
        "Items with the same book are merged. The total is computed as in `POST /v1/quotes`, for "
        "the shipping address or else the billing address. Set `expected_total` to get a 409 if "
        "the total has changed.\n\n"
        "**Idempotency.** Requests with the same `Idempotency-Key` never create a second purchase. "
        "After a purchase, an identical request returns the same order and customer token with "
        "`Idempotency-Replayed: true`, possibly with a later status. A different request returns "
        "`key_reused`, which identifies the existing order. After a rejection, you can reuse the "
        "key with a corrected request. Keep one key from the first attempt until the order is "
        "completed.\n\n"
        "**Customer token.** The 202 response includes a `customer_token`. It identifies the same "
        "customer as the request's bearer token, or a new customer if there was none. An invalid "
        "or expired token is ignored. Send a `Recovery-Secret` to be able to get the token from "
        "`GET /v1/checkout` if the response is lost.",
    .caller = api::Caller::kCustomerOrAnyone,
    .limit = api::Limit::kCheckout,
    .dispatch = api::Dispatch::kNone,
    .parameters = {{"Idempotency-Key"}, {"Recovery-Secret"}},
    .body = {"CheckoutRequest"},
    .responses =
        {{.status = 202,
          .description = "The order is stored. Its status is normally `accepted`, or `rejected` if "
                         "the authorisation was declined. An order `in_review` is not charged "
                         "until it is approved, and one that is `submitting` waits for the "
                         "executor. After a challenge or a timeout, the status is "
                         "`awaiting_payment`; continue with `POST /v1/orders/{id}/payment`.",
          .schema = "Order",
          .headers = {"Location", "ETag", "Retry-After", "Idempotency-Replayed"},
          .links =
              R"({"order": {"operationId": "getOrder", "parameters": {"id": "$response.body#/id"},
         "description": "Get the current state of the order."}})"},
         {.status = 409,
          .description =
              "The first request with this key is still running (`in_progress`), a different "
              "request with this key awaits its payment (`payment_in_progress`; complete or cancel "
              "that order), an earlier request with this key was charged and the shop lost its "
              "order in a disaster (`order_lost`), the total has changed (`total_mismatch`), or "
              "there is not enough stock (`out_of_stock`; each error identifies the book and the "
              "remaining copies). This request placed no order.",
          .headers = {"Location", "Idempotency-Replayed"}},
         {.status = 422,
          .description = "Some fields are invalid (`errors` has a pointer to each), the total is "
                         "too small to be charged, the card, address or order was rejected, or the "
                         "key was already used for a different purchase.",
          .headers = {"Location", "Idempotency-Replayed"}},
         {.status = 429,
          .description =
              "The client has exceeded a limit (`rate_limited`), the order queue is full "
              "(`queue_full`), or ten attempts with this key were rejected (`too_many_tries`). The "
              "client address may also have too many cards without a completed order: retry after "
              "`cards_pending`; after `too_many_cards`, new cards are rejected until `Retry-After` "
              "has passed. After too many unknown voucher codes, the same applies to vouchers "
              "(`too_many_voucher_tries`).",
          .headers = {"Location"}},
         {.status = 503, .headers = {"Location"}}},
    .problems = {"malformed_json",
                 "idempotency_key_missing",
                 "idempotency_key_invalid",
                 "recovery_secret_invalid",
                 "in_progress",
                 "payment_in_progress",
                 "order_lost",
                 "out_of_stock",
                 "total_mismatch",
                 "unsupported_media_type",
                 "validation_failed",
                 "total_below_minimum",
                 "billing_invalid",
                 "card_invalid",
                 "card_declined",
                 "order_declined",
                 "key_reused",
                 "queue_full",
                 "too_many_tries",
                 "cards_pending",
                 "too_many_cards",
                 "too_many_voucher_tries",
                 "verification_unavailable",
                 "fraud_unavailable",
                 "payment_unavailable",
                 "no_leader",
                 "disk_full",
                 "checkout_closed",
                 "outcome_unknown",
                 "database_unavailable"},
};

// The raw body contains card data and is wiped before the order runs.
api::DeferredResult checkout_order(const Services& services, api::Call& call) {
  const http::Request& request = call.request();
  if (!api::is_json_body(request)) return api::problem("unsupported_media_type");
  BOOKSTORE_ASSIGN_OR_RETURN(std::string customer_id,
                             api::authenticate_customer(call, api::TokenPolicy::kIgnoreInvalid));
  std::string body = call.take_body();
  auto respond =
      services.checkout_stats.wrap([pending = call.shared_from_this()](checkout::Response result) {
        pending->respond(response_of(std::move(result)));
      });
  if (auto rejection = services.runner.shed(request.traceparent)) {
    json::wipe(body);
    respond(*std::move(rejection));
    return api::Deferred();
  }
  auto parsed = checkout::parse_request(body);
  json::wipe(body);
  if (const auto* bad = std::get_if<checkout::BadRequest>(&parsed)) return invalid_body(*bad);
  const auto language = http::preferred_language(request.headers, services.languages);
  services.runner.run(std::move(std::get<checkout::CheckoutRequest>(parsed)),
                      {std::string(request.header("Idempotency-Key")), request.traceparent,
                       call.client_address(), std::move(customer_id),
                       std::string(request.header("Recovery-Secret")), language.value_or("")},
                      std::move(respond));
  return api::Deferred();
}

constexpr api::Route kCreateQuote{
    .method = "POST",
    .path = "/v1/quotes",
    .id = "createQuote",
    .tag = "orders",
    .summary = "Price a cart",
    .description =
        "Returns the discount, delivery options, tax and total of a cart for one destination. "
        "Nothing is stored or reserved. `POST /v1/checkout` computes the same figures; send it "
        "this quote's `shipping_class`, and `totals.grand` as `expected_total`, so that no other "
        "amount can be charged.",
    .caller = api::Caller::kAnyone,
    .limit = api::Limit::kBrowse,
    .dispatch = api::Dispatch::kQuote,
    .starts_on_http_thread = true,
    .body = {"QuoteRequest"},
    .responses =
        {{200, "The current prices.", "Quote"},
         {409,
          "There is not enough stock. Each error identifies the book and the remaining copies."},
         {422,
          "Some fields are invalid (`errors` has a pointer to each), or the total is too small to "
          "be charged. Pricing adds the field codes `country_not_served`, `region_required`, "
          "`shipping_class_unavailable`, `currency_not_accepted`, `total_limit`, "
          "`voucher_unknown`, `voucher_expired`, `voucher_used_up`, `voucher_minimum` and "
          "`voucher_not_applicable`."},
         {429,
          "The client has exceeded a limit (`rate_limited`) or has sent too many unknown voucher "
          "codes (`too_many_voucher_tries`)."}},
    .problems = {"malformed_json", "invalid_parameter", "out_of_stock", "unsupported_media_type",
                 "validation_failed", "total_below_minimum", "too_many_voucher_tries"},
};

api::DeferredResult quote_cart(checkout::Runner& runner, api::Call& call) {
  if (!api::is_json_body(call.request())) return api::problem("unsupported_media_type");
  std::string body = call.take_body();
  auto parsed = checkout::parse_quote_request(body);
  json::wipe(body);  // A client may have sent a checkout's body.
  if (const auto* bad = std::get_if<checkout::BadRequest>(&parsed)) return invalid_body(*bad);
  auto& cart = std::get<checkout::CartRequest>(parsed);
  const base::Deadline deadline = call.deadline();
  return call.dispatch(
      [&runner, deadline, cart = std::move(cart)](api::Call& resumed) -> api::Result {
        if (deadline.passed(resumed.clock())) return api::problem("overloaded");
        BOOKSTORE_ASSIGN_OR_RETURN(auto quote,
                                   runner.quote(cart,
                                                {.traceparent = resumed.request().traceparent,
                                                 .client_ip = resumed.client_address()},
                                                resumed.pool(), deadline));
        return response_of(std::move(quote));
      });
}

constexpr api::Route kGetCheckout{
    .method = "GET",
    .path = "/v1/checkout",
    .id = "getCheckout",
    .tag = "orders",
    .summary = "Get a checkout by idempotency key",
    .description =
        "Returns the outcome of the checkout that was sent with the given `Idempotency-Key`. Use "
        "it to recover when the response to `POST /v1/checkout` was lost, for example because the "
        "page was closed.\n\n"
        "If an order was placed, the response is the current order. If the checkout was rejected, "
        "the response is that error with its original status. The key alone yields only the status "
        "of the order, and `order_declined` for every rejection. The details need the "
        "`Recovery-Secret` of the checkout or the token of the order's customer. With the secret, "
        "the response also includes the `customer_token` of the original response; both expire "
        "after 30 days. A wrong secret or token counts as none.\n\n"
        "A 404 means that no order was placed and no checkout is in progress, so you can send the "
        "request again with the same key.",
    .caller = api::Caller::kCustomerOrAnyone,
    .limit = api::Limit::kKeyLookup,
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters = {{"Idempotency-Key"}, {"Recovery-Secret"}},
    .responses =
        {{200, "An order exists for this key. See its `status`.", "Order", {"Location"}},
         {404, "No order was placed with this key."},
         {409,
          "The checkout is still being validated or submitted (`in_progress`; retry later), or the "
          "purchase was charged and the shop lost the order in a disaster (`order_lost`)."},
         {422, "The checkout was rejected. `code` gives the reason."}},
    .problems = {"idempotency_key_missing", "idempotency_key_invalid", "recovery_secret_invalid",
                 "no_such_purchase", "in_progress", "order_lost", "billing_invalid", "card_invalid",
                 "card_declined", "order_declined"},
};

api::DeferredResult report_purchase(const checkout::HmacKeys& keys, api::Call& call) {
  // An expired token must not prevent the recovery of a new one.
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string customer_id,
                             api::authenticate_customer(call, api::TokenPolicy::kIgnoreInvalid));
  return call.dispatch([&keys, customer_id](api::Call& resumed) {
    const http::Request& request = resumed.request();
    const checkout::KeyLookup lookup{.idempotency_key = request.header("Idempotency-Key"),
                                     .recovery_secret = request.header("Recovery-Secret"),
                                     .customer_id = customer_id,
                                     .trace_id = telemetry::trace_id(request.traceparent),
                                     .now_ms = resumed.clock().wall_ms()};
    return response_of(checkout::status_by_key(resumed.pool(), keys, resumed.customer_tokens(),
                                               lookup, resumed.deadline()));
  });
}

// --- The payment of an order ---

absl::StatusOr<PaymentCheck::SandboxChallenge> read_sandbox_challenge(
    selling::PaymentProvider provider, api::Call& call) {
  using Challenge = PaymentCheck::SandboxChallenge;
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value document, call.json_body());
  if (!document.is_object())
    return api::problem("validation_failed", "", {{"", "wrong_type", "Must be an object."}});
  std::vector<checkout::FieldError> errors;
  checkout::FieldReader reader(document.get_object(), "", errors);
  const std::string result = reader.optional_code("sandbox_challenge", 16);
  if (!result.empty() && provider != selling::PaymentProvider::kSandbox) {
    reader.reject("sandbox_challenge", "not_allowed", "This shop does not use the sandbox.");
  } else if (!result.empty() && result != "passed" && result != "failed") {
    reader.reject("sandbox_challenge", "not_allowed", "Must be passed or failed.");
  }
  reader.reject_empty_fields();
  reader.reject_unknown_fields();
  if (!errors.empty()) return api::problem("validation_failed", "", errors);
  if (result.empty()) return Challenge::kNone;
  return result == "passed" ? Challenge::kPassed : Challenge::kFailed;
}

std::string_view payment_check_status(const orders::Order& order) {
  using orders::State;
  // A lost order was charged, so it must not be reported as failed.
  if (order.state == State::kCompleted || order.reason == orders::kReasonLost) return "authorised";
  if (orders::terminal(order.state)) return "failed";
  return order.pay_until_ms && order.state != State::kAwaitingPayment ? "authorised" : "pending";
}

http::Response payment_response(const json::Object& body) {
  http::Response response = http::json_response(200, body);
  response.headers.set("Cache-Control", "no-store");
  return response;
}

// Blocks on the database.
api::Result finish_payment_check(orders::Store& store, const ids::OrderId& order_id,
                                 const absl::StatusOr<PaymentCheckResult>& result,
                                 api::Call& call) {
  if (absl::IsResourceExhausted(result.status())) return api::problem("overloaded");
  BOOKSTORE_RETURN_IF_ERROR(result.status());
  // The order may have ended during the call.
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order, store.read(order_id, call.deadline()));
  if (order.state != orders::State::kAwaitingPayment ||
      result->kind == PaymentCheckResult::Kind::kSeeOrder)
    return payment_response({{"status", payment_check_status(order)}});
  if (result->kind == PaymentCheckResult::Kind::kPaymentUnavailable)
    return api::problem("payment_unavailable");
  return payment_response(
      {{"status", "action_required"}, {"client_secret", result->client_secret}});
}

api::DeferredResult start_payment_check(const Services& services, const PaymentCheck& check,
                                        const std::string& customer_id, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto order, or_no_such_order(services.orders.read(check.order_id, call.deadline())));
  if (order.customer_id != customer_id) return api::problem("not_your_order");
  if (order.state != orders::State::kAwaitingPayment) {
    call.reply(payment_response({{"status", payment_check_status(order)}}));
    return api::Deferred();
  }
  const api::CallPtr pending = call.shared_from_this();
  services.runner.check_payment(
      check, [&store = services.orders, pending, order_id = check.order_id](const auto& result) {
        pending->reply(finish_payment_check(store, order_id, result, *pending));
      });
  return api::Deferred();
}

// A check may call the payment provider, whose rate limit all buyers share.
constexpr int64_t kPaymentCheckTokens = 4;

constexpr api::Route kCheckOrderPayment{
    .method = "POST",
    .path = "/v1/orders/{id}/payment",
    .id = "checkOrderPayment",
    .tag = "orders",
    .summary = "Check the payment of an order",
    .description =
        "Reads the status of the order's payment from the payment provider and advances the order. "
        "Call it after a checkout has returned `awaiting_payment`, again after a challenge (3-D "
        "Secure), and once a second while the status is `pending`. The provider is read at most "
        "once a second per order; a call in between returns `pending`. An order proceeds without "
        "this call, but only this call returns the `client_secret`.",
    .caller = api::Caller::kCustomer,
    .limit = api::Limit::kOrder,
    .cost = [](const http::Request&) { return kPaymentCheckTokens; },
    .dispatch = api::Dispatch::kPurchase,
    .starts_on_http_thread = true,
    .parameters = {{"id", "OrderId"}},
    .body = {.schema = "PaymentCheckRequest", .required = false},
    .responses = {{200, "The status of the payment. The response must not be stored.",
                   "PaymentCheck"},
                  {400, "The body is not valid JSON."},
                  {422,
                   "The body is invalid, or has `sandbox_challenge` although the provider is not "
                   "the sandbox."}},
    .problems = {"malformed_json", "not_your_order", "no_such_order", "unsupported_media_type",
                 "validation_failed", "payment_unavailable"},
};

api::DeferredResult check_payment(const Services& services, api::Call& call) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string customer_id,
                             api::authenticate_customer(call, api::TokenPolicy::kRequired));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto order_id, order_id_of(call));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto challenge, read_sandbox_challenge(services.provider, call));
  const PaymentCheck check{order_id, challenge, call.request().traceparent};
  return call.dispatch(std::bind_front(start_payment_check, services, check, customer_id));
}

}  // namespace

void add_checkout_routes(api::Routes& routes, const Services& services) {
  routes.add(kCreateCheckout, checkout_order, services);
  routes.add(kCreateQuote, quote_cart, std::ref(services.runner));
  routes.add(kGetCheckout, report_purchase, std::cref(services.keys));
  routes.add(kCheckOrderPayment, check_payment, services);
}

}  // namespace bookstore::order_routes
