#include "orders/routes/stripe_event.h"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/bytes.h"
#include "base/status.h"
#include "crypto/hash.h"
#include "json/json.h"

namespace bookstore::order_routes {

StripeSignature check_stripe_signature(std::string_view header, std::string_view body,
                                       std::span<const crypto::Secret> secrets,
                                       base::WallMs now_ms) {
  absl::string_view time;
  std::vector<std::string_view> signatures;
  for (absl::string_view item : absl::StrSplit(base::absl_view(header), ',')) {
    item = absl::StripAsciiWhitespace(item);
    if (absl::ConsumePrefix(&item, "t=")) {
      time = item;
    } else if (absl::ConsumePrefix(&item, "v1=")) {
      signatures.push_back(base::view(item));
    }
  }
  uint32_t seconds = 0;
  if (!absl::SimpleAtoi(time, &seconds) || signatures.empty()) return StripeSignature::kInvalid;
  const std::string message = absl::StrCat(time, ".", base::absl_view(body));
  bool is_signed = false;
  for (const crypto::Secret& secret : secrets) {
    const std::string expected = base::to_hex(crypto::hmac_sha256(secret.reveal(), message));
    for (const std::string_view signature : signatures)
      is_signed |= crypto::equal_constant_time(signature, expected);
  }
  if (!is_signed) return StripeSignature::kInvalid;
  const bool is_recent = std::abs(now_ms - int64_t{seconds} * 1'000) <= kStripeSignatureToleranceMs;
  return is_recent ? StripeSignature::kValid : StripeSignature::kExpired;
}

StripeEvent read_stripe_event(std::string_view body, bool live) {
  const auto event = json::parse(body, {.max_depth = 32, .round_large_numbers = true});
  if (!event.ok()) return {};
  const auto find = [&](std::string_view pointer) {
    boost::system::error_code missing;
    const json::Value* value = event->find_pointer(pointer, missing);
    return value != nullptr ? *value : json::Value();
  };
  const auto text = [&](std::string_view pointer) {
    const json::Value value = find(pointer);
    return value.is_string() ? std::string(value.get_string()) : std::string();
  };
  if (find("/livemode") != json::Value(live)) return {};
  if (text("/data/object/object") == "payment_intent")
    return {.order_id = ids::parse_order_id(text("/data/object/metadata/order_id"))};
  const std::string type = text("/type");
  const std::string intent_id = text("/data/object/payment_intent");
  const bool concerns_refunds = type.starts_with("refund.") || type.starts_with("charge.refund") ||
                                type.starts_with("charge.dispute.");
  if (!concerns_refunds || !std::ranges::all_of(intent_id, absl::ascii_isgraph)) return {};
  return {.refunded_intent_id = intent_id};
}

}  // namespace bookstore::order_routes
