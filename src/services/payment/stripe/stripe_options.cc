#include "payment/stripe/stripe_options.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "base/ip_address.h"
#include "base/status.h"
#include "crypto/platform_key.h"
#include "http/public_url.h"
#include "http/trusted_proxies.h"

namespace bookstore::payment::stripe {
namespace {

// Four fifths of Stripe's limits (https://docs.stripe.com/rate-limits). A sale calls four endpoints
// once each, so the rate in live mode also stays below the limit of 25 per endpoint.
constexpr int64_t kTestRequestsPerSecond = 20;
constexpr int64_t kLiveRequestsPerSecond = 80;

bool is_secure_origin(const std::string& origin) {
  if (origin.starts_with("https://")) return true;
  std::string_view host = std::string_view(origin).substr(std::string_view("http://").size());
  host =
      host.starts_with('[') ? host.substr(1, host.find(']') - 1) : host.substr(0, host.find(':'));
  const auto address = base::IpAddress::parse(host);
  return host == "localhost" || (address && http::is_loopback(*address));
}

bool is_shop_id(const std::string& text) {
  const auto is_allowed = [](char c) {
    return absl::ascii_isalnum(c) || c == '_' || c == '-' || c == '.';
  };
  return !text.empty() && text.size() <= 64 && std::ranges::all_of(text, is_allowed);
}

absl::Status key_file_error(const std::string& file, std::string_view content) {
  const char* const problem = content.starts_with("pk_")      ? "contains a publishable key"
                              : content.starts_with("whsec_") ? "contains a webhook signing secret"
                                                              : "does not contain exactly one key";
  return absl::InvalidArgumentError(
      "--stripe-secret-key-file: " + file + " " + problem +
      "; it needs the secret key (sk_test_… or sk_live_…) or a restricted key (rk_…) from the page "
      "\"API keys\" of Stripe's Dashboard");
}

}  // namespace

void Options::declare(process::Process& process) {
  process.choice("payment-provider", &payment_provider, "Payment provider", {"sandbox", "stripe"});
  process.option("stripe-secret-key-file", &secret_key_file,
                 "File containing Stripe's secret key, whose prefix selects test or live mode");
  process.option("stripe-api-url", &api_url, "URL of Stripe's API; https, except on loopback");
  process.option("stripe-shop-id", &shop_id,
                 "Identifies this shop's payments in a Stripe account that others use too");
  process.option("stripe-requests-per-second", &requests_per_second,
                 "Maximum rate of this process's requests to Stripe; 0 selects 20 in test mode and "
                 "80 in live mode",
                 0, 10'000);
  process.after_parse([this] { return check(); });
}

absl::Status Options::check() const {
  if (payment_provider != "stripe") {
    if (secret_key_file.empty()) return absl::OkStatus();
    return absl::InvalidArgumentError(
        "--stripe-secret-key-file is set, but the provider is the sandbox, which charges no card; "
        "add --payment-provider stripe or remove the option");
  }
  if (secret_key_file.empty())
    return absl::InvalidArgumentError("--payment-provider stripe needs --stripe-secret-key-file");
  if (shop::provider_of_stripe_key(secret_key_file))
    return absl::InvalidArgumentError(
        "--stripe-secret-key-file takes the path of a file, not a key");
  const auto url = http::parse_public_url(api_url);
  if (!url.ok() || !is_secure_origin(url->origin)) {
    return absl::InvalidArgumentError(
        "--stripe-api-url must be an https URL without /v1, such as https://api.stripe.com; http "
        "is "
        "allowed only on loopback");
  }
  if (is_shop_id(shop_id)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "--stripe-shop-id must have 1 to 64 letters, digits, dots, hyphens or underscores");
}

absl::StatusOr<std::optional<Config>> Options::load() const {
  BOOKSTORE_RETURN_IF_ERROR(check());
  if (payment_provider != "stripe") return std::optional<Config>();
  BOOKSTORE_ASSIGN_OR_RETURN(const crypto::Secret text, crypto::read_key_text(secret_key_file));
  const std::string_view key =
      base::view(absl::StripAsciiWhitespace(base::absl_view(text.reveal())));
  const auto mode = shop::provider_of_stripe_key(key);
  if (!mode || key.starts_with("pk_")) return key_file_error(secret_key_file, key);
  const int64_t default_rate =
      mode == shop::PaymentProvider::kStripeLive ? kLiveRequestsPerSecond : kTestRequestsPerSecond;
  return std::optional(
      Config{.mode = *mode,
             .secret_key = crypto::Secret(key),
             .api_url = http::parse_public_url(api_url)->text(),
             .shop_id = shop_id,
             .requests_per_second = requests_per_second > 0 ? requests_per_second : default_rate});
}

}  // namespace bookstore::payment::stripe
