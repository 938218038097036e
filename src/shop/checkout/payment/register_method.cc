#include "checkout/payment/register_method.h"

#include <utility>

#include "base/status.h"
#include "rpc/client.h"

namespace bookstore::checkout {

RegisteredMethod register_payment_method(Context& context, const ValidationInput& input) {
  const std::string& method = input.request.payment_method;
  const std::string& order_id = input.order.order_id.value;
  const auto attempt = static_cast<uint32_t>(input.order.attempt);
  contracts::payment::RegisterPaymentMethodRequest request;
  request.mutable_order()->set_order_id(order_id);
  request.mutable_order()->set_attempt(attempt);
  request.set_payment_method_id(method);
  request.set_provider(std::string(selling::name_of(context.config.payment_provider)));
  const auto reply =
      context.services.payment.call_and_wait(contracts::payment::kRegisterPaymentMethod, request,
                                             {.deadline = input.deadline,
                                              .order = {order_id, {attempt, 0}, input.recorder},
                                              .traceparent = input.request_context.traceparent,
                                              .idempotent = true});
  RegisteredMethod registered;
  ValidationReport& report = registered.report;
  if (!reply.ok()) {
    report.result = {.kind = ValidationResult::Kind::kUnavailable,
                     .code = "payment_unavailable",
                     .retry_after_ms = read_failure(reply.status(), false).retry_after_ms};
    report.failure_reason = "register_payment_method: " + base::describe(reply.status());
    report.policy_name = context.config.policies->current()->name;
    return registered;
  }
  read_payment_events(reply->events(), report.outputs);
  if (reply->token().empty()) {
    report.result = {.kind = ValidationResult::Kind::kReject,
                     .code = "card_invalid",
                     .errors = {{"/payment/method", "unknown_payment_method",
                                 "The payment provider has no such card. Enter the card again."}}};
    return registered;
  }
  report.outputs.card_token = reply->token();
  report.outputs.card_brand = reply->brand();
  report.outputs.card_last4 = reply->last4();
  registered.card = {
      .identity = reply->fingerprint().empty() ? method : "fingerprint " + reply->fingerprint(),
      .brand = reply->brand(),
      .last4 = reply->last4(),
      .expiry_month = reply->expiry_month(),
      .expiry_year = reply->expiry_year(),
      .country = reply->country()};
  return registered;
}

}  // namespace bookstore::checkout
