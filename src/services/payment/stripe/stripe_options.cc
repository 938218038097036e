#include "payment/stripe/stripe_options.h"

#include "absl/strings/ascii.h"
#include "base/status.h"
#include "http/public_url.h"
#include "keys/platform_key.h"

namespace bookstore::payment::stripe {
namespace {

// Four fifths of Stripe's limits (https://docs.stripe.com/rate-limits). A sale calls four endpoints
// once each, so the rate in live mode also stays below the limit of 25 per endpoint.
constexpr int64_t kTestRequestsPerSecond = 20;
constexpr int64_t kLiveRequestsPerSecond = 80;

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

absl::StatusOr<std::optional<Config>> read_config(const process::Options& options) {
  const std::string secret_key_file = options.text("stripe-secret-key-file");
  if (options.text("payment-provider") != "stripe") {
    if (secret_key_file.empty()) return std::optional<Config>();
    return absl::InvalidArgumentError(
        "--stripe-secret-key-file is set, but the provider is the sandbox, which charges no card; "
        "add --payment-provider stripe or remove the option");
  }
  if (secret_key_file.empty())
    return absl::InvalidArgumentError("--payment-provider stripe needs --stripe-secret-key-file");
  BOOKSTORE_ASSIGN_OR_RETURN(const crypto::Secret text, keys::read_key_text(secret_key_file));
  const std::string_view key =
      base::view(absl::StripAsciiWhitespace(base::absl_view(text.reveal())));
  const auto mode = selling::provider_of_stripe_key(key);
  if (!mode || key.starts_with("pk_")) return key_file_error(secret_key_file, key);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto url,
                             http::parse_public_url(options.text("stripe-api-url")));
  const int64_t rate = options.integer("stripe-requests-per-second");
  const int64_t default_rate = mode == selling::PaymentProvider::kStripeLive
                                   ? kLiveRequestsPerSecond
                                   : kTestRequestsPerSecond;
  return std::optional(Config{.mode = *mode,
                              .secret_key = crypto::Secret(key),
                              .api_url = url.text(),
                              .shop_id = options.text("stripe-shop-id"),
                              .requests_per_second = rate > 0 ? rate : default_rate});
}

}  // namespace bookstore::payment::stripe
