#include "platform/config/settings.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/ip_address.h"
#include "base/status.h"
#include "http/cross_origin.h"
#include "http/public_url.h"
#include "platform/options.h"
#include "platform/service_specs.h"
#include "shop/payment_provider.h"

namespace bookstore::platform {
namespace {

using Kind = LastingOption::Kind;

template <typename Integer>
std::string set_integer(const std::string& value, int max, Integer& field) {
  int number = 0;
  if (!absl::SimpleAtoi(value, &number) || number < 1 || number > max)
    return absl::StrCat("'", value, "' is not a number from 1 to ", max);
  field = static_cast<Integer>(number);
  return "";
}

std::string set_flag(const std::string& value, bool& field) {
  field = value == "true";
  return field || value == "false" ? "" : "'" + value + "' is neither true nor false";
}

std::string set_folder(const std::string& value, std::filesystem::path& field) {
  field = value;
  std::error_code ignored;
  return std::filesystem::is_directory(field, ignored) ? "" : value + " is not a folder";
}

// For an option that selling_options.h reads from `settings`. A key that was passed in place of a
// file name must not be stored or printed.
std::string check_no_secret(const std::string& value, PlatformOptions&) {
  const std::string name = std::filesystem::path(value).filename();
  const bool is_key = shop::provider_of_stripe_key(name).has_value() || name.starts_with("whsec_");
  return is_key && name.size() > 20 && name.find('.') == std::string::npos
             ? "the value looks like a key; write it to a file with mode 600 and pass the file's "
               "name"
             : "";
}

constexpr LastingOption kLastingOptions[] = {
    {"http", Kind::kInteger, "PORT", "HTTP port (default: 8080)",
     [](const auto& value, auto& options) {
       return set_integer(value, 65'535, options.http_port);
     }},
    {"listen", Kind::kText, "ADDRESS",
     "IP address of the HTTP port; 0.0.0.0 or :: for all (default: localhost)",
     [](const auto& value, auto& options) -> std::string {
       options.listen_host = value;
       if (value == "localhost" || base::IpAddress::parse(value)) return "";
       return "'" + value + "' is neither localhost nor an IP address; the port is set with --http";
     }},
    {"shop-name", Kind::kText, "NAME",
     "name of the shop in its pages and link previews (default: Bookstore)",
     [](const auto& value, auto& options) {
       options.shop_name = value;
       return std::string();
     }},
    {"public-url", Kind::kText, "URL",
     "address of the shop for browsers and search engines, with its sub-path if it has one, e.g. "
     "https://example.com/shop (default: the root of the requested host)",
     [](const auto& value, auto& options) {
       const auto url = http::parse_public_url(value);
       if (url.ok()) options.public_url = url->text();
       return base::str(url.status().message());
     }},
    {"shop-settings", Kind::kPath, "FILE",
     "file with the seller, delivery prices and tax rates, beside the legal pages; reloaded when "
     "it "
     "changes; see './bookstore settings --help' (default: the example)",
     check_no_secret},
    {"payment-provider", Kind::kText, "sandbox|stripe",
     "who takes card payments; the sandbox charges no card (default: sandbox)",
     [](const auto& value, auto&) -> std::string {
       return value == "sandbox" || value == "stripe" ? "" : "must be sandbox or stripe";
     }},
    {"payment-timeout-seconds", Kind::kInteger, "N",
     "time for a shopper to complete a payment, such as a 3-D Secure challenge (default: 1800)",
     [](const auto& value, auto&) {
       int seconds = 0;
       return set_integer(value, 3'600, seconds);
     }},
    {"stripe-publishable-key", Kind::kText, "KEY",
     "Stripe's publishable key; pk_live_ takes real money, pk_test_ does not",
     [](const auto& value, auto&) -> std::string {
       if (value.starts_with("pk_") && shop::provider_of_stripe_key(value)) return "";
       return "must start with pk_test_ or pk_live_; never pass the secret key here";
     }},
    {"stripe-secret-key-file", Kind::kPath, "FILE",
     "file with Stripe's secret key, which only the payment service gets; read at the start",
     check_no_secret},
    {"stripe-webhook-secret-file", Kind::kPath, "FILE",
     "file with the signing secret of the webhook /v1/webhooks/stripe; read at the start",
     check_no_secret},
    {"stripe-shop-id", Kind::kText, "NAME",
     "marks this shop's payments in a Stripe account that several shops share (default: bookstore)",
     check_no_secret},
    {"stripe-requests-per-second", Kind::kInteger, "N",
     "limit of calls to Stripe (default: 20 in test mode, 80 in live mode)",
     [](const auto& value, auto&) {
       int rate = 0;
       return set_integer(value, 10'000, rate);
     }},
    {"stripe-api-url", Kind::kText, "URL",
     "address of a test double of Stripe's API (default: Stripe)", check_no_secret},
    {"smtp-url", Kind::kText, "URL",
     "mail server, as smtp://HOST:587 (STARTTLS) or smtps://HOST:465; needs --public-url (default: "
     "none, and the console shows the e-mails)",
     [](const auto& value, auto&) -> std::string {
       const bool is_smtp = value.starts_with("smtp://") || value.starts_with("smtps://");
       if (is_smtp && value.find('@') == std::string::npos) return "";
       return "must be smtp://HOST:PORT or smtps://HOST:PORT, without a user or password";
     }},
    {"smtp-user", Kind::kText, "NAME", "user name at the mail server", check_no_secret},
    {"smtp-password-file", Kind::kPath, "FILE",
     "file with the password of --smtp-user; read at the start", check_no_secret},
    {"smtp-ca-file", Kind::kPath, "FILE",
     "PEM file with the mail server's certificate authority (default: the system's)",
     check_no_secret},
    {"mail-from", Kind::kText, "ADDRESS", "sender of e-mails (default: the seller's address)",
     check_no_secret},
    {"templates", Kind::kPath, "DIR",
     "folder with templates that replace the built-in e-mails and printed documents",
     [](const auto& value, auto&) {
       std::filesystem::path folder;
       return set_folder(value, folder);
     }},
    {"orchestrators", Kind::kInteger, "N", "number of HTTP API instances (default: 1)",
     [](const auto& value, auto& options) {
       return set_integer(value, kOrchestratorsMax, options.orchestrators);
     }},
    {"executors", Kind::kInteger, "N",
     "size of the executor cluster: 1, 3 (tolerates one failure) or 5 (tolerates two); default: "
     "its present size, or 3",
     [](const auto& value, auto& options) -> std::string {
       if (value != "1" && value != "3" && value != "5") return "'" + value + "' is not 1, 3 or 5";
       return set_integer(value, 5, options.executors);
     }},
    {"checkers", Kind::kInteger, "N",
     "instances each of transaction verification and fraud detection; 2 tolerates one failure "
     "(default: 1)",
     [](const auto& value, auto& options) {
       return set_integer(value, kCheckersMax, options.checkers);
     }},
    {"database", Kind::kText, "URL",
     "external PostgreSQL (libpq URL), or 'private' for the embedded server (default); list a "
     "primary and its synchronous standby to tolerate the loss of either",
     [](const auto& value, auto& options) {
       options.database = value;
       return std::string();
     }},
    {"model", Kind::kPath, "DIR",
     "sentence-transformers model folder (default: the supplied model)",
     [](const auto& value, auto& options) {
       options.own_model = true;
       return set_folder(value, options.model);
     }},
    {"precision", Kind::kText, "fp32|int8",
     "inference precision; int8 is faster (with AVX-512) and almost as accurate (default: fp32)",
     [](const auto& value, auto& options) -> std::string {
       options.precision = value;
       return value == "fp32" || value == "int8" ? "" : "'" + value + "' is neither fp32 nor int8";
     }},
    {"previous-model", Kind::kPath, "DIR",
     "model that serves queries until --model has embedded every book",
     [](const auto& value, auto& options) { return set_folder(value, options.previous_model); }},
    {"multilingual", Kind::kFlag, "",
     "also understand searches in languages other than English, with a second model; downloads 485 "
     "MB (default: no)",
     [](const auto& value, auto& options) { return set_flag(value, options.multilingual); }},
    {"failure-policy", Kind::kPath, "FILE",
     "file with deadlines, breaker settings and fallbacks; reloaded when it changes (default: "
     "data/failure_policy.json)",
     [](const auto& value, auto& options) {
       options.failure_policy = value;
       return std::string();
     }},
    {"tls", Kind::kFlag, "",
     "use mutual TLS between services, as in a multi-host deployment; certificates are created in "
     "the state folder (default: no)",
     [](const auto& value, auto& options) { return set_flag(value, options.tls); }},
    {"allow-origin", Kind::kList, "ORIGIN",
     "other origin whose pages may call the API (CORS), e.g. https://shop.example; '*' allows all "
     "(repeatable; default: none)",
     [](const auto& value, auto& options) {
       options.allowed_origins.push_back(value);
       return base::str(http::CorsPolicy::parse(value).status().message());
     }},
    {"trusted-proxy", Kind::kList, "NETWORK",
     "address or network of reverse proxies whose X-Forwarded-For is trusted, e.g. 10.1.0.0/16 "
     "(repeatable; default: none)",
     [](const auto& value, auto& options) -> std::string {
       options.trusted_proxies.push_back(value);
       if (base::IpNetwork::parse(value)) return "";
       return "'" + value + "' is not an IP address or network, such as 192.0.2.7 or 10.1.0.0/16";
     }},
    {"trust-loopback", Kind::kFlag, "",
     "trust X-Forwarded-For from this machine, where a reverse proxy usually runs (default: yes)",
     [](const auto& value, auto& options) { return set_flag(value, options.trust_loopback); }},
};

// Options that the platform itself passes to services, or that would keep a service from running.
constexpr std::string_view kReservedServiceOptions =
    " admin-token-file allow-origin bootstrap-expect check-options clock-host cluster config data "
    "database database-password-file executor failure-policy failure-policy-copy fault-server "
    "fraud help inventory "
    "key-file "
    "listen logs member members metrics-listen model multilingual-model own-model pages payment "
    "precision previous-model public-url "
    "reuse-port shared-counters shop-name sockets suggestions tls-ca tls-certificate "
    "trusted-proxies "
    "verification version ";

// Returns the binary of each service by the name of its table.
std::map<std::string, std::string> service_binaries() {
  std::map<std::string, std::string> binaries;
  for (const auto& group : service_groups())
    for (const ServiceInstance& service : group) binaries[service.name] = service.binary;
  return binaries;
}

std::pair<std::string, std::string> split_service_option(const std::string& name) {
  return absl::StrSplit(name, absl::MaxSplits('.', 1));
}

std::string service_option_error(const std::string& name) {
  const auto [service, option] = split_service_option(name);
  if (option.empty()) return "unknown option; './bookstore up --help' lists the options";
  if (!service_binaries().contains(service)) {
    std::vector<std::string> names;
    for (const auto& known : service_binaries()) names.push_back(known.first);
    return "unknown service; the services are " + absl::StrJoin(names, ", ");
  }
  if (option.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
    return "an option's name consists of lower-case letters, digits and hyphens";
  if (kReservedServiceOptions.find(" " + option + " ") != std::string_view::npos ||
      find_lasting_option(option) != nullptr)
    return "'up' sets this option of the service itself; see './bookstore up --help'";
  return "";
}

// Matches both forms of a connection string: postgresql://user:secret@host and key=value.
bool may_be_secret(const std::string& name, const std::string& value) {
  return value.find_first_of("@=") != std::string::npos ||
         (name == "database" && value != kPrivateDatabase);
}

bool listens_on_loopback(const std::string& host) {
  const auto address = base::IpAddress::parse(host);
  return !address || address == base::IpAddress::parse("::1") ||
         base::IpNetwork::parse("127.0.0.0/8")->contains(*address);
}

}  // namespace

std::span<const LastingOption> lasting_options() {
  return kLastingOptions;
}

const LastingOption* find_lasting_option(std::string_view name) {
  const auto* found = std::ranges::find(kLastingOptions, name, &LastingOption::name);
  return found == std::end(kLastingOptions) ? nullptr : found;
}

absl::Status apply_setting(const std::string& name, const std::vector<std::string>& values,
                           PlatformOptions& options) {
  const LastingOption* const option = find_lasting_option(name);
  std::string error = option == nullptr ? service_option_error(name) : "";
  const bool list = option != nullptr && option->kind == Kind::kList;
  if (error.empty() && !list && values.size() != 1) error = "needs exactly one value";
  for (const std::string& value : values) {
    if (error.empty() && value.empty()) error = "the value is empty";
    if (error.empty() && option != nullptr) error = option->apply(value, options);
  }
  if (!error.empty()) return absl::InvalidArgumentError(error);
  options.settings[name] = values;
  return absl::OkStatus();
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

void add_service_settings(const Settings& settings, const std::string& service,
                          SubprocessSpec& child) {
  for (const auto& [name, values] : settings) {
    const auto [table, option] = split_service_option(name);
    if (table != service || option.empty()) continue;
    const std::string variable = absl::AsciiStrToUpper(absl::StrReplaceAll(option, {{"-", "_"}}));
    if (may_be_secret(name, values.front()))
      child.environment.push_back("BOOKSTORE_" + variable + "=" + values.front());
    else
      child.argv.push_back("--" + option + "=" + values.front());
  }
}

absl::Status check_service_settings(const PlatformOptions& options) {
  for (const auto& [name, values] : options.settings) {
    const auto [service, option] = split_service_option(name);
    if (option.empty()) continue;
    // A secret must not appear in a command line, so the option is checked with a dummy value.
    const std::string value = may_be_secret(name, values.front()) ? "(hidden)" : values.front();
    const std::string binary = service_binaries().at(service);
    const std::string path = (service_folder() / binary).string();
    BOOKSTORE_ASSIGN_OR_RETURN(
        const SubprocessResult result,
        run_subprocess({.argv = {path, "--check-options", "--" + option + "=" + value}}));
    if (result.ok()) continue;
    const std::string origin = options.changes.contains(name)
                                   ? "--set "
                                   : StateDir(options.state).config_file().string() + ": ";
    return absl::InvalidArgumentError(absl::StrCat(origin, name, ": ",
                                                   absl::StripAsciiWhitespace(result.output), "; '",
                                                   path, " --help' lists the options"));
  }
  return absl::OkStatus();
}

std::string describe_settings(const Settings& settings) {
  std::vector<std::string> items;
  for (const auto& [name, values] : settings) {
    const std::string value = values.empty() ? "none" : absl::StrJoin(values, ",");
    items.push_back(name + "=" + (may_be_secret(name, value) ? "(hidden)" : value));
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

}  // namespace bookstore::platform
