#include "platform/config/settings.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/file.h"
#include "base/ip_address.h"
#include "base/status.h"
#include "configuration/option_table.h"
#include "platform/options.h"
#include "selling/settings/settings_file.h"

namespace bookstore::platform {
namespace {

using configuration::kUp;
using configuration::TableOption;

std::string setting_text(const std::vector<std::string>& values) {
  return values.empty() ? "none" : absl::StrJoin(values, ",");
}

bool listens_on_loopback(const std::string& host) {
  const auto address = base::IpAddress::parse(host);
  return !address || address == base::IpAddress::parse("::1") ||
         base::IpNetwork::parse("127.0.0.0/8")->contains(*address);
}

}  // namespace

const TableOption* find_setting(const std::string& name) {
  const size_t dot = name.find('.');
  if (dot == std::string::npos) return configuration::find_option(kUp, name);
  const configuration::Service* const service = configuration::find_service(name.substr(0, dot));
  if (service == nullptr) return nullptr;
  return configuration::find_option(service->program, name.substr(dot + 1));
}

process::Options options_of_up(const Settings& settings) {
  process::Options options = configuration::options_of(kUp);
  for (const auto& [name, values] : settings)
    if (configuration::find_option(kUp, name) != nullptr) options.set(name, setting_text(values));
  return options;
}

std::string setting_name_error(const std::string& name) {
  const TableOption* const option = find_setting(name);
  const size_t dot = name.find('.');
  if (dot == std::string::npos)
    return option != nullptr ? "" : "unknown option; './bookstore up --help' lists the options";
  if (configuration::find_service(name.substr(0, dot)) == nullptr) {
    std::vector<std::string> roles;
    for (const auto& service : configuration::services()) roles.emplace_back(service.role);
    return "unknown service; the services are " + absl::StrJoin(roles, ", ");
  }
  if (option == nullptr) return "unknown option; docs/configuration.md lists the options";
  if (option->belongs_to(kUp) || option->has(configuration::kSetByUp))
    return "'up' sets this option of the service itself; see './bookstore up --help'";
  return "";
}

std::string setting_error(const std::string& name, const std::vector<std::string>& values) {
  using Kind = process::OptionType::Kind;
  if (std::string error = setting_name_error(name); !error.empty()) return error;
  const TableOption& option = *find_setting(name);
  const bool repeatable = option.belongs_to(kUp) && option.type.kind == Kind::kList;
  if (!repeatable && values.size() != 1) return "needs exactly one value";
  if (std::ranges::count(values, "") > 0) return "the value is empty";
  const std::string value = setting_text(values);
  if (std::string error = process::value_error(option.type, value); !error.empty()) return error;
  std::error_code ignored;
  if (option.type.kind == Kind::kFolder && !std::filesystem::is_directory(value, ignored))
    return value + " is not a folder";
  return "";
}

void apply_settings(Settings settings, PlatformOptions& options) {
  const process::Options values = options_of_up(settings);
  options.settings = std::move(settings);
  options.http_port = static_cast<uint16_t>(values.integer("http"));
  options.listen_host = values.text("listen");
  options.orchestrators = static_cast<int>(values.integer("orchestrators"));
  if (values.is_set("executors")) options.executors = static_cast<int>(values.integer("executors"));
  options.checkers = static_cast<int>(values.integer("checkers"));
  options.database = values.text("database");
  if (values.is_set("model")) {
    options.model = values.text("model");
    options.own_model = true;
  }
  options.precision = values.text("precision");
  options.multilingual = values.flag("multilingual");
  options.tls = values.flag("tls");
  options.public_url = values.text("public-url");
  options.allowed_origins = values.list("allow-origin");
  options.trusted_proxies = values.list("trusted-proxy");
  options.trust_loopback = values.flag("trust-loopback");
  options.failure_policy = values.text("failure-policy");
}

Settings with_changes(Settings settings, const SettingChanges& changes) {
  for (const auto& [name, values] : changes) {
    if (values.has_value())
      settings[name] = *values;
    else
      settings.erase(name);
  }
  return settings;
}

void forward_settings(const Settings& settings, const std::string& role, SubprocessSpec& child) {
  const configuration::Programs service = configuration::find_service(role)->program;
  const bool uses_stripe = options_of_up(settings).text("payment-provider") == "stripe";
  for (const TableOption& option : configuration::option_table()) {
    const std::string name = option.name;
    const auto setting =
        settings.find(option.belongs_to(kUp) ? name : absl::StrCat(role, ".", name));
    if (!option.belongs_to(service) || setting == settings.end()) continue;
    // The options stay stored while the shop uses the sandbox, with which the services reject them.
    if (name.starts_with("stripe-") && !uses_stripe) continue;
    const std::string value = setting_text(setting->second);
    if (option.has(configuration::kSecret)) {
      child.environment.push_back(process::variable_name(name) + "=" + value);
    } else if (option.belongs_to(kUp) && option.type.is_path()) {
      // The service has another working directory. Isolation may replace this separate argument.
      child.argv.insert(child.argv.end(), {"--" + name, std::filesystem::absolute(value).string()});
    } else {
      child.argv.push_back(absl::StrCat("--", name, "=", value));
    }
  }
}

std::string describe_settings(const Settings& settings) {
  std::vector<std::string> items;
  for (const auto& [name, values] : settings) {
    const std::string value = setting_text(values);
    const bool hidden =
        find_setting(name)->has(configuration::kSecret) && value != kPrivateDatabase;
    items.push_back(name + "=" + (hidden ? "(hidden)" : value));
  }
  return absl::StrJoin(items, " ");
}

std::vector<std::string> exposure_warnings(const PlatformOptions& options) {
  std::vector<std::string> warnings;
  if (std::ranges::count(options.allowed_origins, "*") > 0)
    warnings.push_back(
        "allow-origin is '*', so any web site can place orders and test cards from its visitors' "
        "browsers; list your own origins, or pass '--allow-origin none'");
  if (!listens_on_loopback(options.listen_host))
    warnings.push_back("the shop serves plain HTTP on " + options.listen_host +
                       ", so card numbers and tokens are not encrypted; let only an HTTPS proxy "
                       "reach this port (docs/security.md)");
  return warnings;
}

namespace {

constexpr size_t kSecretFileBytesMax = 4'096;

std::string selling_value(const Settings& settings, std::string_view name) {
  const auto found = settings.find(std::string(name));
  return found == settings.end() ? "" : found->second.front();
}

absl::StatusOr<selling::PaymentProvider> configured_provider(const Settings& settings) {
  const std::string name = selling_value(settings, "payment-provider");
  const auto is_for_stripe = [](const auto& setting) {
    return setting.first.starts_with("stripe-");
  };
  if (name.empty() && std::ranges::any_of(settings, is_for_stripe))
    return absl::InvalidArgumentError(
        "Stripe's options have no effect on the sandbox, which charges no card; pass "
        "'--payment-provider stripe' or '--payment-provider sandbox'");
  if (name != "stripe") return selling::PaymentProvider::kSandbox;
  if (!settings.contains("stripe-publishable-key") || !settings.contains("stripe-secret-key-file"))
    return absl::InvalidArgumentError(
        "'--payment-provider stripe' needs --stripe-publishable-key and --stripe-secret-key-file");
  if (settings.contains("stripe-webhook-secret-file"))
    BOOKSTORE_RETURN_IF_ERROR(read_secret_file(settings, "stripe-webhook-secret-file").status());
  BOOKSTORE_ASSIGN_OR_RETURN(std::string key, read_secret_file(settings, "stripe-secret-key-file"));
  absl::StripAsciiWhitespace(&key);
  const auto provider = selling::provider_of_stripe_key(key);
  if (!provider || key.starts_with("pk_"))
    return absl::InvalidArgumentError(
        "--stripe-secret-key-file: the file must contain one key that starts with sk_ or rk_");
  if (provider !=
      selling::provider_of_stripe_key(selling_value(settings, "stripe-publishable-key")))
    return absl::InvalidArgumentError(
        "one of --stripe-publishable-key and --stripe-secret-key-file is for Stripe's test mode "
        "and "
        "the other for its live mode; use two keys of the same mode");
  return *provider;
}

}  // namespace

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

absl::StatusOr<std::string> check_selling_options(const Settings& settings, base::WallMs now_ms) {
  BOOKSTORE_ASSIGN_OR_RETURN(const selling::PaymentProvider provider,
                             configured_provider(settings));
  if (settings.contains("smtp-password-file"))
    BOOKSTORE_RETURN_IF_ERROR(read_secret_file(settings, "smtp-password-file").status());
  const std::string file = selling_value(settings, "shop-settings");
  BOOKSTORE_ASSIGN_OR_RETURN(const selling::Settings shop,
                             selling::read_settings(file, provider, now_ms));
  return absl::StrCat(provider == selling::PaymentProvider::kStripeLive ? "Stripe, live mode"
                      : provider == selling::PaymentProvider::kStripeTest
                          ? "Stripe, test mode (no real money)"
                          : "sandbox (no real money)",
                      shop.example ? ", with the example settings" : ", for " + shop.seller.name);
}

bool lacks_backup(const Settings& settings) {
  return is_live_mode(settings) && selling_value(settings, "backup-repository").empty() &&
         selling_value(settings, "external-backup") != "true";
}

bool is_live_mode(const Settings& settings) {
  const auto provider = configured_provider(settings);
  return provider.ok() && *provider == selling::PaymentProvider::kStripeLive;
}

}  // namespace bookstore::platform
