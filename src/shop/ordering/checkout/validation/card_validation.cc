#include <utility>

#include "base/status.h"
#include "checkout/checkout.h"
#include "checkout/payment/register_method.h"
#include "orders/cards/card_attempts.h"
#include "postgres/error.h"

// The methods of Checkout that decide whether a card may go to the payment provider.
namespace bookstore::checkout {
namespace {

// Returns the report of a validation that could not start. The order is rejected without a verdict,
// so its key can be retried.
ValidationReport not_validated(std::string_view code, base::DurationMs retry_after_ms,
                               std::string reason) {
  return {.result = {.kind = ValidationResult::Kind::kUnavailable,
                     .code = std::string(code),
                     .retry_after_ms = retry_after_ms},
          .failure_reason = std::move(reason)};
}

}  // namespace

std::string_view Checkout::database_problem_code(const absl::Status& status,
                                                 std::string_view fallback) {
  if (postgres::disk_full(status)) return "disk_full";
  return absl::IsResourceExhausted(status) ? "overloaded" : fallback;
}

Response Checkout::card_not_accepted() {
  Problem error = problem("validation_failed");
  error.errors = {{"/card", "card_not_accepted",
                   "This shop does not accept card numbers. Send payment.method instead."}};
  return problem_response(error);
}

ValidationReport Checkout::validate(ValidationInput input) {
  if (request_.payment_method.empty()) return validate_within_card_budget(std::move(input));
  RegisteredMethod registered;
  wait_for_provider_([&] { registered = register_payment_method(context_, input); });
  if (!registered.card) return std::move(registered.report);
  input.card = &*registered.card;
  ValidationReport validation = validate_within_card_budget(std::move(input));
  StepOutputs& from_payment = registered.report.outputs;
  for (const auto output :
       {&StepOutputs::card_token, &StepOutputs::card_brand, &StepOutputs::card_last4,
        &StepOutputs::payment_host, &StepOutputs::payment_events})
    validation.outputs.*output = std::move(from_payment.*output);
  return validation;
}

ValidationReport Checkout::validate_within_card_budget(ValidationInput input) {
  using Kind = orders::CardDecision::Kind;
  const std::optional<base::IpAddress> network = client_network(request_context_.client_ip);
  if (!network) {
    context_.missing_addresses.record(request_context_.client_ip);
    return run_validation(context_, input);
  }
  const auto keys_of = [&](const auto& card) {
    return context_.keys.card_attempt(card, request_.customer.email,
                                      request_context_.idempotency_key, *network);
  };
  const auto decision = orders::reserve_card_attempt(
      services_.pool, input.order,
      input.card != nullptr ? keys_of(*input.card) : keys_of(request_.card.number),
      static_cast<size_t>(config_.unconfirmed_cards_max), checks_deadline_);
  if (!decision.ok()) {
    return not_validated(database_problem_code(decision.status(), "database_unavailable"), 0,
                         "card budget: " + base::describe(decision.status()));
  }
  if (!decision->allowed()) {
    context_.counters.over_card_budget.increment();
    return not_validated(decision->kind == Kind::kPending ? "cards_pending" : "too_many_cards",
                         decision->retry_after_ms, "the client's card budget is used up");
  }
  input.known_card = decision->kind == Kind::kKnown;
  ValidationReport validation = run_validation(context_, input);
  // A payment method goes to its issuer after the checkout, if the order has passed.
  const bool sent = input.card != nullptr ? validation.result.passed() : validation.card_sent;
  // If the release fails, the card only counts for longer than necessary.
  if (!sent) orders::release_card_attempt(services_.pool, input.order, deadline_).IgnoreError();
  return validation;
}

}  // namespace bookstore::checkout
