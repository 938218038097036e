#include "payment/stripe/responses.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/enum_names.h"
#include "base/status.h"
#include "ids/ids.h"
#include "json/json.h"
#include "payment/stripe/requests.h"

namespace bookstore::payment::stripe {
namespace {

// In the order of IntentStatus.
constexpr auto kStatusNames = std::to_array<std::string_view>(
    {"requires_payment_method", "requires_confirmation", "requires_action", "processing",
     "requires_capture", "succeeded", "canceled"});
static_assert(base::names_match<IntentStatus>(kStatusNames));

// The brands that Stripe and validation/card.h both know, by the same name.
constexpr auto kKnownBrands = std::to_array<std::string_view>(
    {"amex", "diners", "discover", "jcb", "mastercard", "unionpay", "visa"});

// The codes of https://docs.stripe.com/declines/codes for which the platform has another name.
using CodeName = std::pair<std::string_view, std::string_view>;
constexpr auto kDeclineNames = std::to_array<CodeName>({
    {"", "card_declined"},
    {"authentication_not_handled", "authentication_failed"},
    {"authentication_required", "authentication_failed"},
    {"generic_decline", "card_declined"},
    {"invalid_cvc", "incorrect_cvc"},
    {"invalid_expiry_month", "invalid_expiry"},
    {"invalid_expiry_year", "invalid_expiry"},
    {"invalid_number", "incorrect_number"},
    {"payment_intent_authentication_failure", "authentication_failed"},
});

absl::Status unreadable(const char* member) {
  return absl::UnavailableError(absl::StrCat("Stripe's response has no valid ", member));
}

absl::StatusOr<json::Value> parse_document(std::string_view body) {
  auto document = json::parse(
      body, {.max_bytes = kResponseBytesMax, .max_depth = 32, .round_large_numbers = true});
  return document.ok() ? std::move(document) : unreadable("JSON");
}

// Returns null if `value` is no object or lacks the member.
const json::Value& member_of(const json::Value& value, std::string_view name) {
  static const json::Value kAbsent;
  const json::Value* found = value.is_object() ? value.get_object().if_contains(name) : nullptr;
  return found != nullptr ? *found : kAbsent;
}

std::string string_of(const json::Value& value, std::string_view name) {
  const json::Value& found = member_of(value, name);
  return found.is_string() ? std::string(found.get_string()) : "";
}

// Returns the member if it is short and consists of letters, digits and "_[]".
std::string identifier_of(const json::Value& value, std::string_view name) {
  const std::string text = string_of(value, name);
  const auto is_allowed = [](char c) {
    return absl::ascii_isalnum(c) || c == '_' || c == '[' || c == ']';
  };
  return text.size() <= 64 && std::ranges::all_of(text, is_allowed) ? text : "";
}

absl::StatusOr<int64_t> count_of(const json::Value& value, const char* name) {
  constexpr int64_t kCountMax = 999'999'999'999;
  const json::Value& found = member_of(value, name);
  if (!found.is_int64() || found.get_int64() < 0 || found.get_int64() > kCountMax)
    return unreadable(name);
  return found.get_int64();
}

// Returns `fallback` if the member is absent or null.
absl::StatusOr<int64_t> count_or(const json::Value& value, const char* name, int64_t fallback) {
  if (member_of(value, name).is_null()) return fallback;
  return count_of(value, name);
}

absl::Status check_object(const json::Value& value, const char* id_prefix, bool live) {
  if (!is_valid_id(string_of(value, "id"), id_prefix)) return unreadable("id");
  const json::Value& livemode = member_of(value, "livemode");
  if (!livemode.is_bool()) return unreadable("livemode");
  if (livemode.get_bool() == live) return absl::OkStatus();
  return absl::UnavailableError(
      absl::StrCat("Stripe returned an object of ", live ? "test" : "live", " mode for a key of ",
                   live ? "live" : "test", " mode; check --stripe-api-url"));
}

std::string decline_code_of(const json::Value& error) {
  const auto rename = [](const std::string& code) {
    const auto found = std::ranges::find(kDeclineNames, code, &CodeName::first);
    return found == kDeclineNames.end() ? code : std::string(found->second);
  };
  const std::string code = rename(identifier_of(error, "code"));
  const std::string decline_code = identifier_of(error, "decline_code");
  return decline_code.empty() || code == "authentication_failed" ? code : rename(decline_code);
}

// Metadata can be edited in the Dashboard, so a malformed hash counts as absent.
std::string key_hash_of(const json::Value& metadata) {
  return base::from_hex(string_of(metadata, "key_hash"));
}

absl::StatusOr<PaymentIntent> intent_of(const json::Value& value, bool live) {
  BOOKSTORE_RETURN_IF_ERROR(check_object(value, "pi_", live));
  const auto status = std::ranges::find(kStatusNames, string_of(value, "status"));
  if (status == kStatusNames.end()) return unreadable("status");
  PaymentIntent intent{.id = string_of(value, "id"),
                       .status = static_cast<IntentStatus>(status - kStatusNames.begin()),
                       .payment_method_id = string_of(value, "payment_method"),
                       .client_secret = string_of(value, "client_secret")};
  intent.amount.currency = absl::AsciiStrToUpper(identifier_of(value, "currency"));
  if (intent.amount.currency.size() != 3) return unreadable("currency");
  BOOKSTORE_ASSIGN_OR_RETURN(intent.amount.minor, count_of(value, "amount"));
  // Stripe's schema does not require these two. Without them, the status applies to the whole
  // amount.
  const auto whole_if = [&](IntentStatus wanted) {
    return intent.status == wanted ? intent.amount.minor : 0;
  };
  BOOKSTORE_ASSIGN_OR_RETURN(
      intent.capturable_minor,
      count_or(value, "amount_capturable", whole_if(IntentStatus::kRequiresCapture)));
  BOOKSTORE_ASSIGN_OR_RETURN(intent.received_minor, count_or(value, "amount_received",
                                                             whole_if(IntentStatus::kSucceeded)));
  // A charge can report a released hold as refunded, although nothing was received.
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t refunded_minor,
                             count_or(member_of(value, "latest_charge"), "amount_refunded", 0));
  intent.refunded_minor = std::min(refunded_minor, intent.received_minor);
  if (const json::Value& error = member_of(value, "last_payment_error"); error.is_object())
    intent.decline_code = decline_code_of(error);
  return intent;
}

// Returns "" unless the intent belongs to this shop.
std::string order_id_of(const json::Value& intent, std::string_view shop_id) {
  const json::Value& metadata = member_of(intent, "metadata");
  const std::string order_id = string_of(metadata, "order_id");
  return string_of(metadata, "shop") == shop_id && ids::parse_order_id(order_id) ? order_id : "";
}

absl::StatusOr<json::Value> parse_list(std::string_view body) {
  BOOKSTORE_ASSIGN_OR_RETURN(json::Value value, parse_document(body));
  const json::Value &data = member_of(value, "data"), &has_more = member_of(value, "has_more");
  if (!data.is_array() || !has_more.is_bool() || (has_more.get_bool() && data.get_array().empty()))
    return unreadable("list");
  return value;
}

// Reads the members that refunds and disputes share. Their ids have several prefixes.
template <class Reversal>
absl::StatusOr<Reversal> reversal_of(const json::Value& value) {
  Reversal reversal;
  reversal.id = string_of(value, "id");
  if (!is_valid_id(reversal.id, "")) return unreadable("id");
  reversal.amount.currency = absl::AsciiStrToUpper(identifier_of(value, "currency"));
  if (reversal.amount.currency.size() != 3) return unreadable("currency");
  BOOKSTORE_ASSIGN_OR_RETURN(reversal.amount.minor, count_of(value, "amount"));
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t created_seconds, count_of(value, "created"));
  reversal.created_ms = created_seconds * 1'000;
  return reversal;
}

absl::StatusOr<ProviderRefund> refund_of(const json::Value& value) {
  BOOKSTORE_ASSIGN_OR_RETURN(ProviderRefund refund, reversal_of<ProviderRefund>(value));
  // Metadata can be edited in the Dashboard, so a malformed id counts as absent.
  const std::string attempt_id = string_of(member_of(value, "metadata"), "attempt_id");
  if (std::ranges::all_of(attempt_id, absl::ascii_isgraph)) refund.attempt_id = attempt_id;
  const std::string status = string_of(value, "status");
  if (status == "succeeded") {
    refund.status = ProviderRefundStatus::kSucceeded;
  } else if (status == "failed" || status == "canceled") {
    refund.status = ProviderRefundStatus::kFailed;
    refund.failure = identifier_of(value, "failure_reason");
    if (refund.failure.empty()) refund.failure = status;
  } else if (status != "pending" && status != "requires_action") {
    return unreadable("status");
  }
  return refund;
}

absl::StatusOr<ProviderDispute> dispute_of(const json::Value& value) {
  BOOKSTORE_ASSIGN_OR_RETURN(ProviderDispute dispute, reversal_of<ProviderDispute>(value));
  dispute.reason = identifier_of(value, "reason");
  const std::string status = string_of(value, "status");
  if (member_of(value, "is_charge_refundable") == true) dispute.status = DisputeStatus::kInquiry;
  if (status == "won" || status == "warning_closed") dispute.status = DisputeStatus::kWon;
  if (status == "lost" || status == "prevented") dispute.status = DisputeStatus::kLost;
  return dispute;
}

template <class Reversal>
absl::StatusOr<ReversalPage<Reversal>> parse_reversal_page(
    std::string_view body, std::string_view shop_id,
    absl::StatusOr<Reversal> (*read)(const json::Value&)) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value list, parse_list(body));
  ReversalPage<Reversal> page;
  for (const json::Value& item : list.at("data").get_array()) {
    if (!is_valid_id(string_of(item, "id"), "")) return unreadable("id");
    if (list.at("has_more").get_bool()) page.continue_after_id = string_of(item, "id");
    PaymentReference payment;
    if (!shop_id.empty()) {
      const json::Value& intent = member_of(item, "payment_intent");
      payment = {order_id_of(intent, shop_id), identifier_of(intent, "id")};
      if (payment.order_id.empty()) continue;
    }
    BOOKSTORE_ASSIGN_OR_RETURN(Reversal reversal, read(item));
    page.entries.push_back({std::move(payment), std::move(reversal)});
  }
  return page;
}

}  // namespace

absl::StatusOr<std::optional<PaymentMethod>> parse_payment_method(std::string_view body,
                                                                  bool live) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value value, parse_document(body));
  BOOKSTORE_RETURN_IF_ERROR(check_object(value, "pm_", live));
  if (string_of(value, "type") != "card") return std::optional<PaymentMethod>();
  const json::Value& card = member_of(value, "card");
  PaymentMethod method{.id = string_of(value, "id"),
                       .brand = absl::AsciiStrToLower(string_of(card, "brand")),
                       .last4 = string_of(card, "last4"),
                       .country = identifier_of(card, "country"),
                       .fingerprint = identifier_of(card, "fingerprint")};
  if (std::ranges::count(kKnownBrands, method.brand) == 0) method.brand = "unknown";
  if (method.last4.size() != 4 || !std::ranges::all_of(method.last4, absl::ascii_isdigit))
    return unreadable("last4");
  if (method.country.size() != 2 || !std::ranges::all_of(method.country, absl::ascii_isupper))
    method.country.clear();
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t month, count_of(card, "exp_month"));
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t year, count_of(card, "exp_year"));
  if (month < 1 || month > 12 || year > 9'999) return unreadable("expiry date");
  method.expiry_month = static_cast<uint32_t>(month);
  method.expiry_year = static_cast<uint32_t>(year);
  return std::optional(std::move(method));
}

absl::StatusOr<PaymentIntent> parse_intent(std::string_view body, bool live) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value value, parse_document(body));
  return intent_of(value, live);
}

absl::StatusOr<IntentPage> parse_intent_page(std::string_view body, std::string_view shop_id,
                                             bool live) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value list, parse_list(body));
  IntentPage page;
  for (const json::Value& item : list.at("data").get_array()) {
    BOOKSTORE_RETURN_IF_ERROR(check_object(item, "pi_", live));
    if (list.at("has_more").get_bool()) page.continue_after_id = string_of(item, "id");
    const std::string order_id = order_id_of(item, shop_id);
    if (order_id.empty()) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(PaymentIntent intent, intent_of(item, live));
    BOOKSTORE_ASSIGN_OR_RETURN(const int64_t created_seconds, count_of(item, "created"));
    page.intents.push_back({std::move(intent), order_id, key_hash_of(member_of(item, "metadata")),
                            created_seconds * 1'000});
  }
  return page;
}

absl::StatusOr<ProviderRefund> parse_refund(std::string_view body) {
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value value, parse_document(body));
  return refund_of(value);
}

absl::StatusOr<ReversalPage<ProviderRefund>> parse_refund_page(std::string_view body,
                                                               std::string_view shop_id) {
  return parse_reversal_page(body, shop_id, refund_of);
}

absl::StatusOr<ReversalPage<ProviderDispute>> parse_dispute_page(std::string_view body,
                                                                 std::string_view shop_id) {
  return parse_reversal_page(body, shop_id, dispute_of);
}

std::optional<ApiError> parse_error(std::string_view body) {
  const auto document = parse_document(body);
  if (!document.ok()) return std::nullopt;
  const json::Value& error = member_of(*document, "error");
  if (!error.is_object()) return std::nullopt;
  const std::string code = identifier_of(error, "code");
  return ApiError{code.empty() ? identifier_of(error, "type") : code, decline_code_of(error),
                  identifier_of(error, "param")};
}

}  // namespace bookstore::payment::stripe
