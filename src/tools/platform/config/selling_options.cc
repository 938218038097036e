#include "platform/config/selling_options.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "shop/settings/settings_file.h"

namespace bookstore::platform {
namespace {

constexpr size_t kSecretFileBytesMax = 4'096;

std::string selling_value(const Settings& settings, std::string_view name) {
  const auto found = settings.find(std::string(name));
  return found == settings.end() ? "" : found->second.front();
}

absl::StatusOr<std::string> read_secret_file(const Settings& settings, std::string_view name) {
  const std::string file = selling_value(settings, name), option = "--" + std::string(name);
  auto text = base::read_file(file, kSecretFileBytesMax);
  if (!text.ok())
    return absl::InvalidArgumentError(option + ": " + base::str(text.status().message()));
  using std::filesystem::perms;
  std::error_code ignored;
  if ((std::filesystem::status(file, ignored).permissions() & perms::others_all) != perms::none)
    return absl::InvalidArgumentError(
        absl::StrCat(option, ": other users can access ", file, "; run 'chmod 600 ", file, "'"));
  return text;
}

absl::StatusOr<shop::PaymentProvider> configured_provider(const Settings& settings) {
  const std::string name = selling_value(settings, "payment-provider");
  const auto is_for_stripe = [](const auto& setting) {
    return setting.first.starts_with("stripe-");
  };
  if (name.empty() && std::ranges::any_of(settings, is_for_stripe))
    return absl::InvalidArgumentError(
        "Stripe's options have no effect on the sandbox, which charges no card; pass "
        "'--payment-provider stripe' or '--payment-provider sandbox'");
  if (name != "stripe") return shop::PaymentProvider::kSandbox;
  if (!settings.contains("stripe-publishable-key") || !settings.contains("stripe-secret-key-file"))
    return absl::InvalidArgumentError(
        "'--payment-provider stripe' needs --stripe-publishable-key and --stripe-secret-key-file");
  if (settings.contains("stripe-webhook-secret-file"))
    BOOKSTORE_RETURN_IF_ERROR(read_secret_file(settings, "stripe-webhook-secret-file").status());
  BOOKSTORE_ASSIGN_OR_RETURN(std::string key, read_secret_file(settings, "stripe-secret-key-file"));
  absl::StripAsciiWhitespace(&key);
  const auto provider = shop::provider_of_stripe_key(key);
  if (!provider || key.starts_with("pk_"))
    return absl::InvalidArgumentError(
        "--stripe-secret-key-file: the file must contain one key that starts with sk_ or rk_");
  if (provider != shop::provider_of_stripe_key(selling_value(settings, "stripe-publishable-key")))
    return absl::InvalidArgumentError(
        "one of --stripe-publishable-key and --stripe-secret-key-file is for Stripe's test mode "
        "and "
        "the other for its live mode; use two keys of the same mode");
  return *provider;
}

}  // namespace

absl::StatusOr<std::string> check_selling_options(const Settings& settings, base::WallMs now_ms) {
  BOOKSTORE_ASSIGN_OR_RETURN(const shop::PaymentProvider provider, configured_provider(settings));
  if (settings.contains("smtp-password-file"))
    BOOKSTORE_RETURN_IF_ERROR(read_secret_file(settings, "smtp-password-file").status());
  const std::string file = selling_value(settings, "shop-settings");
  BOOKSTORE_ASSIGN_OR_RETURN(const shop::Settings shop,
                             shop::read_settings(file, provider, now_ms));
  return absl::StrCat(provider == shop::PaymentProvider::kStripeLive ? "Stripe, live mode"
                      : provider == shop::PaymentProvider::kStripeTest
                          ? "Stripe, test mode (no real money)"
                          : "sandbox (no real money)",
                      shop.example ? ", with the example settings" : ", for " + shop.seller.name);
}

bool is_live_mode(const Settings& settings) {
  const auto provider = configured_provider(settings);
  return provider.ok() && *provider == shop::PaymentProvider::kStripeLive;
}

}  // namespace bookstore::platform
