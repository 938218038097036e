#include "orchestrator/payments_api/payment_options.h"

#include "absl/strings/str_split.h"
#include "base/status.h"
#include "crypto/platform_key.h"
#include "process/process.h"

namespace bookstore::orchestrator {
namespace {

constexpr std::string_view kSigningSecretPrefix = "whsec_";
constexpr size_t kSigningSecretsMax = 4;

absl::StatusOr<std::vector<crypto::Secret>> read_signing_secrets(const std::string& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const crypto::Secret text, crypto::read_key_text(file));
  const absl::Status malformed = absl::InvalidArgumentError(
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

void PaymentOptions::declare(process::Process& process) {
  process.choice("payment-provider", &provider_name, "Payment provider; the same as payment's",
                 {"sandbox", "stripe"});
  process.option("stripe-publishable-key", &stripe_publishable_key,
                 "Stripe's publishable key, whose prefix selects test or live mode");
  process.option("stripe-webhook-secret-file", &stripe_webhook_secret_file,
                 "File containing the signing secrets of Stripe's webhook, one per line; enables "
                 "/v1/webhooks/stripe");
  process.after_parse([this] { return check(); });
}

absl::Status PaymentOptions::check() const {
  const std::string& key = stripe_publishable_key;
  if (provider_name != "stripe") {
    if (key.empty() && stripe_webhook_secret_file.empty()) return absl::OkStatus();
    return absl::InvalidArgumentError(
        "--stripe-publishable-key or --stripe-webhook-secret-file is set, but the provider is the "
        "sandbox, which charges no card; add --payment-provider stripe or remove the option");
  }
  if (key.starts_with("sk_") || key.starts_with("rk_")) {
    return absl::InvalidArgumentError(
        "--stripe-publishable-key is a secret key, which every visitor could read; use the "
        "publishable key (pk_test_… or pk_live_…)");
  }
  if (!shop::provider_of_stripe_key(key)) {
    return absl::InvalidArgumentError(
        "--payment-provider stripe needs --stripe-publishable-key with the key (pk_test_… or "
        "pk_live_…) from the page \"API keys\" of Stripe's Dashboard");
  }
  if (!stripe_webhook_secret_file.starts_with(kSigningSecretPrefix)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "--stripe-webhook-secret-file takes the path of a file, not a secret");
}

absl::Status PaymentOptions::finalize() {
  BOOKSTORE_RETURN_IF_ERROR(check());
  if (provider_name != "stripe") return absl::OkStatus();
  provider = *shop::provider_of_stripe_key(stripe_publishable_key);
  if (stripe_webhook_secret_file.empty()) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(auto secrets, read_signing_secrets(stripe_webhook_secret_file));
  stripe_webhook_secrets = std::make_shared<const std::vector<crypto::Secret>>(std::move(secrets));
  return absl::OkStatus();
}

}  // namespace bookstore::orchestrator
