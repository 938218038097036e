#include "keys/customer_token.h"

#include <algorithm>
#include <charconv>

#include "base/check.h"

namespace bookstore::keys {
namespace {

constexpr std::string_view kTokenPurpose = "customer token";
constexpr std::string_view kLinkPurpose = "order link";
constexpr std::string_view kIdPrefix = "cus_";
constexpr size_t kIdSize = 30;
constexpr size_t kMaxTokenSize = 128;

// Parses a positive decimal number. Rejects signs and leading zeros, so that each time has exactly
// one encoding.
std::optional<int64_t> parse_positive(std::string_view text) {
  if (text.empty() || text.front() < '1' || text.front() > '9') return std::nullopt;
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

std::string sign_subject(const KeyRing& key, std::string_view purpose, std::string_view subject,
                         base::WallMs expiry_ms) {
  return key.sign(purpose, std::string(subject) + "." + std::to_string(expiry_ms / 1'000));
}

// Returns the subject of an authentic, unexpired token, and otherwise an empty string.
std::string_view verified_subject(const KeyRing& key, std::string_view purpose,
                                  std::string_view token, base::WallMs now_ms) {
  if (token.size() > kMaxTokenSize) return {};
  const std::string_view fields = key.verify(purpose, token).value_or("");
  const size_t dot = fields.find('.');
  if (dot == std::string_view::npos) return {};
  const auto expiry_seconds = parse_positive(fields.substr(dot + 1));
  if (!expiry_seconds || now_ms / 1'000 >= *expiry_seconds) return {};
  return fields.substr(0, dot);
}

}  // namespace

bool valid_customer_id(std::string_view text) {
  if (text.size() != kIdSize || !text.starts_with(kIdPrefix)) return false;
  text.remove_prefix(kIdPrefix.size());
  return std::all_of(text.begin(), text.end(),
                     [](char c) { return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z'); });
}

std::string CustomerTokens::issue(std::string_view customer_id, base::WallMs since_ms) const {
  BOOKSTORE_CHECK(valid_customer_id(customer_id), "invalid customer id of ", customer_id.size(),
                  " bytes");
  return sign_subject(platform_key_, kTokenPurpose, customer_id,
                      since_ms + kCustomerTokenLifetimeMs);
}

std::optional<std::string> CustomerTokens::verify(std::string_view token,
                                                  base::WallMs now_ms) const {
  const std::string_view id = verified_subject(platform_key_, kTokenPurpose, token, now_ms);
  return valid_customer_id(id) ? std::optional(std::string(id)) : std::nullopt;
}

std::string CustomerTokens::issue_link(const LinkedOrder& link, base::WallMs since_ms) const {
  return sign_subject(platform_key_, kLinkPurpose,
                      link.id.value + "_" + std::to_string(link.email_version),
                      since_ms + kOrderLinkLifetimeMs);
}

std::optional<LinkedOrder> CustomerTokens::verify_link(std::string_view token,
                                                       base::WallMs now_ms) const {
  const std::string_view subject = verified_subject(platform_key_, kLinkPurpose, token, now_ms);
  const size_t separator = subject.rfind('_');
  const auto order_id = ids::parse_order_id(subject.substr(0, separator));
  if (!order_id) return std::nullopt;
  return LinkedOrder{*order_id, parse_positive(subject.substr(separator + 1)).value_or(0)};
}

}  // namespace bookstore::keys
