#include "payment/intents/sandbox_intent_rules.h"

#include <array>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"

namespace bookstore::payment {
namespace {

struct TestPaymentMethod {
  std::string_view alias, brand, last4;
  std::string_view decline_code = {};
  bool challenge = false;
  bool hold_expires = false;
};
constexpr auto kTestPaymentMethods = std::to_array<TestPaymentMethod>({
    {"pm_card_visa", "visa", "4242"},
    {"pm_card_mastercard", "mastercard", "4444"},
    {"pm_card_amex", "amex", "8431"},
    {"pm_card_chargeDeclined", "visa", "0002", "card_declined"},
    {"pm_card_chargeDeclinedInsufficientFunds", "visa", "9995", "insufficient_funds"},
    {"pm_card_chargeDeclinedLostCard", "visa", "9987", "lost_card"},
    {"pm_card_threeDSecure2Required", "visa", "3220", "", /*challenge=*/true},
    {"pm_card_captureDeclined", "visa", "0010", "", /*challenge=*/false, /*hold_expires=*/true},
});
constexpr int kValidYears = 3;

const TestPaymentMethod* find_test_payment_method(std::string_view id) {
  for (const TestPaymentMethod& method : kTestPaymentMethods) {
    const size_t size = method.alias.size();
    if (id.starts_with(method.alias) && (id.size() == size || id[size] == '_')) return &method;
  }
  return nullptr;
}

IntentResponse invalid_request(std::string code = "payment_intent_unexpected_state") {
  return {.kind = IntentResponse::Kind::kInvalid, .code = std::move(code)};
}

IntentResponse set_intent_status(IntentStatus status, PaymentIntent& intent) {
  intent.status = status;
  intent.capturable_minor = status == IntentStatus::kRequiresCapture ? intent.amount.minor : 0;
  intent.received_minor = status == IntentStatus::kSucceeded ? intent.amount.minor : 0;
  return {.intent = intent};
}

}  // namespace

std::optional<PaymentMethod> sandbox_payment_method(const std::string& id, base::WallMs now_ms) {
  const TestPaymentMethod* const method = find_test_payment_method(id);
  if (method == nullptr) return std::nullopt;
  const auto year = absl::ToCivilYear(absl::FromUnixMillis(now_ms), absl::UTCTimeZone()).year();
  return PaymentMethod{.id = id,
                       .brand = std::string(method->brand),
                       .last4 = std::string(method->last4),
                       .expiry_month = 12,
                       .expiry_year = static_cast<uint32_t>(year + kValidYears),
                       .country = "",
                       .fingerprint = id};
}

IntentResponse create_sandbox_intent(const NewPaymentIntent& request, const std::string& id) {
  if (find_test_payment_method(request.payment_method_id) == nullptr)
    return invalid_request("resource_missing");
  if (request.amount.minor <= 0) return invalid_request("amount_too_small");
  return {.intent = {.id = id,
                     .amount = request.amount,
                     .payment_method_id = request.payment_method_id,
                     .decline_code = "",
                     .client_secret = sandbox_client_secret(id)}};
}

std::string sandbox_client_secret(const std::string& intent_id) {
  return intent_id + "_secret_sandbox";
}

std::string describe_creation(const NewPaymentIntent& request) {
  return absl::StrCat("create ", request.order_id, " ", request.amount.minor, " ",
                      request.amount.currency, " ", request.payment_method_id);
}

IntentResponse reused_key_response() {
  return invalid_request("idempotency_error");
}

IntentResponse decline_sandbox_intent(std::string decline_code, PaymentIntent& intent) {
  set_intent_status(IntentStatus::kRequiresPaymentMethod, intent);
  intent.payment_method_id.clear();
  intent.decline_code = decline_code;
  return {.kind = IntentResponse::Kind::kDeclined, .code = std::move(decline_code)};
}

IntentResponse apply_sandbox_request(IntentRequest request, PaymentIntent& intent) {
  using enum IntentStatus;
  const TestPaymentMethod* const method = find_test_payment_method(intent.payment_method_id);
  switch (request) {
    case IntentRequest::kConfirm:
      if (intent.status != kRequiresConfirmation || method == nullptr) break;
      if (!method->decline_code.empty())
        return decline_sandbox_intent(std::string(method->decline_code), intent);
      return set_intent_status(method->challenge ? kRequiresAction : kRequiresCapture, intent);
    case IntentRequest::kPassChallenge:
      if (intent.status != kRequiresAction) break;
      return set_intent_status(kRequiresCapture, intent);
    case IntentRequest::kFailChallenge:
      if (intent.status != kRequiresAction) break;
      return decline_sandbox_intent("authentication_failed", intent);
    case IntentRequest::kCapture:
      if (intent.status != kRequiresCapture) break;
      if (method == nullptr || !method->hold_expires) return set_intent_status(kSucceeded, intent);
      set_intent_status(kCanceled, intent);
      return invalid_request("charge_expired_for_capture");
    case IntentRequest::kCancel:
      if (intent.status == kSucceeded || intent.status == kCanceled) break;
      return set_intent_status(kCanceled, intent);
  }
  return invalid_request();
}

}  // namespace bookstore::payment
