#include "orchestrator/payment_options.h"

#include "absl/strings/str_split.h"
#include "base/status.h"
#include "keys/platform_key.h"

namespace bookstore::orchestrator {
namespace {

constexpr std::string_view kSigningSecretPrefix = "whsec_";
constexpr size_t kSigningSecretsMax = 4;

absl::StatusOr<std::vector<crypto::Secret>> read_signing_secrets(const std::string& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const crypto::Secret text, keys::read_key_text(file));
  absl::Status malformed = absl::InvalidArgumentError(
      "--stripe-webhook-secret-file: " + file +
      " must contain one to four signing secrets (whsec_…), one per line; Stripe's Dashboard shows "
      "the secret on the page of the webhook");
  std::vector<crypto::Secret> secrets;
  for (const absl::string_view word : absl::StrSplit(
           base::absl_view(text.reveal()), absl::ByAnyChar(" \t\r\n"), absl::SkipEmpty())) {
    const std::string_view secret = base::view(word);
    if (!secret.starts_with(kSigningSecretPrefix) || secret == kSigningSecretPrefix)
      return malformed;
    secrets.emplace_back(secret);
  }
  if (secrets.empty() || secrets.size() > kSigningSecretsMax) return malformed;
  return secrets;
}

}  // namespace

absl::StatusOr<PaymentOptions> read_payment_options(const process::Options& values) {
  const std::string key = values.text("stripe-publishable-key");
  const std::string secrets_file = values.text("stripe-webhook-secret-file");
  if (values.text("payment-provider") != "stripe") {
    if (key.empty() && secrets_file.empty()) return PaymentOptions();
    return absl::InvalidArgumentError(
        "--stripe-publishable-key or --stripe-webhook-secret-file is set, but the provider is the "
        "sandbox, which charges no card; add --payment-provider stripe or remove the option");
  }
  const auto provider = selling::provider_of_stripe_key(key);
  if (!provider) {
    return absl::InvalidArgumentError(
        "--payment-provider stripe needs --stripe-publishable-key with the key (pk_test_… or "
        "pk_live_…) from the page \"API keys\" of Stripe's Dashboard");
  }
  if (secrets_file.empty()) return PaymentOptions{*provider, key};
  BOOKSTORE_ASSIGN_OR_RETURN(auto secrets, read_signing_secrets(secrets_file));
  return PaymentOptions{*provider, key,
                        std::make_shared<const std::vector<crypto::Secret>>(std::move(secrets))};
}

}  // namespace bookstore::orchestrator
