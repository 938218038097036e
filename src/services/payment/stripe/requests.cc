#include "payment/stripe/requests.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/status.h"
#include "http/message.h"

namespace bookstore::payment::stripe {
namespace {

constexpr size_t kIdBytesMax = 255;  // Also the limit of an idempotency key.

// In the order of NewPaymentIntent::destination.
constexpr const char* kShippingParameters[] = {"shipping[address][line1]",
                                               "shipping[address][line2]",
                                               "shipping[address][city]",
                                               "shipping[address][state]",
                                               "shipping[address][postal_code]",
                                               "shipping[address][country]",
                                               "shipping[name]"};

// `name` needs no escaping. An empty value is omitted, because Stripe reads it as "unset".
void add_parameter(std::string& form, const char* name, const std::string& value) {
  if (value.empty()) return;
  absl::StrAppend(&form, form.empty() ? "" : "&", name, "=", http::percent_encode(value));
}

absl::Status check_id(const std::string& id, const char* prefix) {
  if (is_valid_id(id, prefix)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("not a Stripe id that starts with ", prefix));
}

absl::Status check_idempotency_key(const std::string& key) {
  if (!key.empty() && key.size() <= kIdBytesMax && std::ranges::all_of(key, absl::ascii_isgraph))
    return absl::OkStatus();
  return absl::InvalidArgumentError("the idempotency key is malformed");
}

}  // namespace

bool is_valid_id(std::string_view id, std::string_view prefix) {
  return id.starts_with(prefix) && id.size() > prefix.size() && id.size() <= kIdBytesMax &&
         std::ranges::all_of(id, [](char c) { return absl::ascii_isalnum(c) || c == '_'; });
}

absl::StatusOr<Request> read_payment_method_request(const std::string& id) {
  BOOKSTORE_RETURN_IF_ERROR(check_id(id, "pm_"));
  return Request{"read_payment_method", "/v1/payment_methods/" + id};
}

absl::StatusOr<Request> create_request(const NewPaymentIntent& intent, const std::string& shop_id,
                                       const std::string& key) {
  BOOKSTORE_RETURN_IF_ERROR(check_id(intent.payment_method_id, "pm_"));
  BOOKSTORE_RETURN_IF_ERROR(check_idempotency_key(key));
  const money::Money& amount = intent.amount;
  const auto limits =
      selling::charge_limits(selling::PaymentProvider::kStripeLive, amount.currency);
  if (!limits || amount.minor < limits->min_minor || amount.minor > limits->max_minor)
    return absl::InvalidArgumentError("Stripe cannot charge " + money::format_money(amount));
  std::string form;
  add_parameter(form, "amount", std::to_string(amount.minor));
  add_parameter(form, "currency", absl::AsciiStrToLower(amount.currency));
  add_parameter(form, "capture_method", "manual");
  add_parameter(form, "payment_method", intent.payment_method_id);
  add_parameter(form, "payment_method_types[0]", "card");
  add_parameter(form, "metadata[shop]", shop_id);
  add_parameter(form, "metadata[order_id]", intent.order_id);
  add_parameter(form, "metadata[key_hash]", base::to_hex(intent.key_hash));
  add_parameter(form, "description", intent.order_id);
  if (intent.destination.size() == std::size(kShippingParameters)) {
    for (size_t i = 0; i < intent.destination.size(); ++i)
      add_parameter(form, kShippingParameters[i], intent.destination[i]);
  }
  return Request{"create", "/v1/payment_intents", key, std::move(form)};
}

absl::StatusOr<Request> read_request(const std::string& id) {
  BOOKSTORE_RETURN_IF_ERROR(check_id(id, "pi_"));
  return Request{"read", "/v1/payment_intents/" + id + "?expand%5B%5D=latest_charge"};
}

absl::StatusOr<Request> action_request(const std::string& action, const std::string& id,
                                       const std::string& key) {
  BOOKSTORE_RETURN_IF_ERROR(check_id(id, "pi_"));
  BOOKSTORE_RETURN_IF_ERROR(check_idempotency_key(key));
  // With use_stripe_sdk, Stripe.js shows the challenge and no return_url is needed.
  return Request{action, "/v1/payment_intents/" + id + "/" + action, key,
                 action == "confirm" ? "use_stripe_sdk=true" : ""};
}

absl::StatusOr<Request> list_request(const ListQuery& query) {
  if (!query.after_id.empty()) BOOKSTORE_RETURN_IF_ERROR(check_id(query.after_id, "pi_"));
  std::string form;
  add_parameter(form, "limit", std::to_string(query.limit));
  add_parameter(form, "starting_after", query.after_id);
  if (query.since_seconds > 0)
    add_parameter(form, "created%5Bgte%5D", std::to_string(query.since_seconds));
  if (query.with_refunds) add_parameter(form, "expand%5B%5D", "data.latest_charge");
  return Request{"list", "/v1/payment_intents?" + form};
}

absl::StatusOr<Request> create_refund_request(const NewRefund& refund) {
  BOOKSTORE_RETURN_IF_ERROR(check_id(refund.payment.intent_id, "pi_"));
  BOOKSTORE_RETURN_IF_ERROR(check_idempotency_key(refund.attempt_id));
  if (refund.amount_minor <= 0) return absl::InvalidArgumentError("the amount must be above 0");
  std::string form;
  add_parameter(form, "payment_intent", refund.payment.intent_id);
  add_parameter(form, "amount", std::to_string(refund.amount_minor));
  add_parameter(form, "metadata[order_id]", refund.payment.order_id);
  add_parameter(form, "metadata[attempt_id]", refund.attempt_id);
  return Request{"refund", "/v1/refunds", refund.attempt_id, std::move(form)};
}

absl::StatusOr<Request> list_reversals_request(const std::string& resource,
                                               const ReversalQuery& query) {
  if (!query.after_id.empty()) BOOKSTORE_RETURN_IF_ERROR(check_id(query.after_id, ""));
  std::string form;
  add_parameter(form, "limit", std::to_string(query.limit));
  add_parameter(form, "starting_after", query.after_id);
  if (query.since_seconds > 0) {
    add_parameter(form, "created%5Bgte%5D", std::to_string(query.since_seconds));
    add_parameter(form, "expand%5B%5D", "data.payment_intent");
  } else {
    BOOKSTORE_RETURN_IF_ERROR(check_id(query.intent_id, "pi_"));
    add_parameter(form, "payment_intent", query.intent_id);
  }
  return Request{"list_" + resource, "/v1/" + resource + "?" + form};
}

}  // namespace bookstore::payment::stripe
