#include "payment/sandbox_rules.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "validation/card.h"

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
    {"pm_card_chargeDeclinedStolenCard", "visa", "9979", "stolen_card"},
    {"pm_card_threeDSecure2Required", "visa", "3220", "", /*challenge=*/true},
    {"pm_card_captureDeclined", "visa", "0010", "", /*challenge=*/false, /*hold_expires=*/true},
});
constexpr int kValidYears = 3;

// The card processors' public test numbers are these digits and the last four.
constexpr std::string_view kTestCardDigits = "400000000000";
constexpr auto kDeclinedAtTokenise =
    std::to_array<std::pair<std::string_view, std::string_view>>({{"0127", "incorrect_cvc"},
                                                                  {"0101", "incorrect_cvc"},
                                                                  {"0069", "expired_card"},
                                                                  {"0119", "processing_error"}});

// Longer than Payments::Config::pending_after_ms, but shorter than the provider timeout.
constexpr base::DurationMs kLateMs = 2'500;
constexpr base::DurationMs kLostMs = 200;
constexpr base::DurationMs kUnresponsiveMs = 120'000;
constexpr std::string_view kScenarioDigits = "40000099";
constexpr std::string_view kScenarioMethod = "pm_card_visa_fault";
constexpr int kAllCalls = 1'000'000;
constexpr auto kScenarioFaults = std::to_array<std::pair<std::string_view, Fault>>({
    {"01", {"authorise", "lost_before", 1, kLostMs}},
    {"02", {"authorise", "lost_after", 1, kLostMs}},
    {"03", {"authorise", "late", 1, kLateMs}},
    {"04", {"authorise", "slow", 1, kLateMs}},
    {"05", {"authorise", "twice"}},
    {"05", {"capture", "twice"}},
    {"06", {"any", "silent", 1, kUnresponsiveMs}},
    {"07", {"capture", "lost_before", 1, kLostMs}},
    {"08", {"capture", "lost_after", 1, kLostMs}},
    {"09", {"capture", "late", 1, kLateMs}},
    {"10", {"capture", "refused", kAllCalls}},
    {"11", {"capture", "refused", kAllCalls}},
    {"11", {"cancel", "lost_after", 1, kLostMs}},
    {"12", {"authorise", "other_amount"}},
    {"13", {"capture", "excess"}},
    {"14", {"authorise", "refused"}},
    {"15", {"authorise", "lost_after", 1, kLostMs}},
    {"15", {"lookup", "lost_before", 1, kLostMs}},
});

bool is_test_card(std::string_view number, std::string_view last4) {
  return number.starts_with(kTestCardDigits) && number.substr(kTestCardDigits.size()) == last4;
}

std::string payment_method_for(std::string_view number) {
  if (number.size() == 16 && number.starts_with(kScenarioDigits))
    return std::string(kScenarioMethod).append(number.substr(kScenarioDigits.size(), 2));
  for (const TestPaymentMethod& method : kTestPaymentMethods) {
    if (!method.decline_code.empty() && is_test_card(number, method.last4))
      return std::string(method.alias);
  }
  return "pm_card_visa";  // The vault stores the card's own brand and last digits.
}

// Returns the decline code for the card's first validation error, or an empty string if it is
// valid.
std::string_view decline_code_of(const validation::CardVerdict& verdict) {
  for (const auto& error : verdict.errors) {
    if (error.pointer == "/card/number") return "incorrect_number";
    if (error.pointer == "/card/cvc") return "incorrect_cvc";
    if (error.code == "expired") return "expired_card";
    if (error.pointer == "/card/name") return "invalid_holder_name";
    return "invalid_expiry";
  }
  return {};
}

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

TokeniseResponse tokenise_card(const Card& card, std::string_view cvc, base::WallMs now_ms,
                               std::string_view suffix) {
  const auto verdict = validation::check_card({.number = card.number,
                                               .expiry_month = card.expiry_month,
                                               .expiry_year = card.expiry_year,
                                               .cvc_length = static_cast<uint32_t>(cvc.size()),
                                               .holder_name = card.holder_name},
                                              now_ms);
  TokeniseResponse response{.brand = std::string(verdict.brand)};
  std::string_view decline_code = decline_code_of(verdict);
  const bool digits =
      std::all_of(cvc.begin(), cvc.end(), [](char c) { return c >= '0' && c <= '9'; });
  if (decline_code.empty() && !digits) decline_code = "incorrect_cvc";
  for (const auto& [last4, code] : kDeclinedAtTokenise) {
    if (decline_code.empty() && is_test_card(card.number, last4)) decline_code = code;
  }
  response.decline_code = decline_code;
  if (decline_code.empty())
    response.payment_method_id = payment_method_for(card.number).append("_").append(suffix);
  return response;
}

std::vector<Fault> faults_of(std::string_view payment_method_id) {
  std::vector<Fault> faults;
  if (!payment_method_id.starts_with(kScenarioMethod)) return faults;
  for (const auto& [scenario, fault] : kScenarioFaults) {
    if (payment_method_id.substr(kScenarioMethod.size(), 2) == scenario) faults.push_back(fault);
  }
  return faults;
}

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
