#include "process/options.h"

#include <CLI/CLI.hpp>
#include <cstdio>
#include <cstdlib>

#include "http/address.h"
#include "process/version.h"

namespace bookstore::process {
namespace {

constexpr int kExitWrongOption = 2;
constexpr char kCheckOptions[] = "--check-options";

// Maps "key-file" to "BOOKSTORE_KEY_FILE".
std::string environment_name(const std::string& name) {
  std::string result = "BOOKSTORE_";
  for (const char c : name) {
    result += c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  }
  return result;
}

std::vector<std::string> split_list(const std::string& text) {
  std::vector<std::string> items;
  size_t begin = 0;
  for (;;) {
    const size_t end = text.find(',', begin);
    items.push_back(text.substr(begin, end - begin));
    if (end == std::string::npos) return items;
    begin = end + 1;
  }
}

// With this prefix, a host name stands for all addresses that it resolves to.
constexpr std::string_view kDns = "dns:///";

std::string address_error(const std::string& text) {
  if (http::parse_address(text)) return "";
  return "'" + text + "' is not HOST:PORT";
}

// Returns a validator that has no description in --help.
CLI::Validator check(std::function<std::string(const std::string&)> error_of) {
  return CLI::Validator([error_of](std::string& text) { return error_of(text); }, "");
}

// Matches both forms of a connection string: postgresql://user:secret@host and key=value. Also
// matches a Stripe secret that was given in place of a file name or a publishable key.
bool may_contain_secret(const std::string& value) {
  return value.find_first_of("@=") != std::string::npos || value.starts_with("sk_") ||
         value.starts_with("rk_") || value.starts_with("whsec_");
}

}  // namespace

std::optional<base::DurationMs> parse_duration(const std::string& text) {
  size_t digits = 0;
  while (digits < text.size() && text[digits] >= '0' && text[digits] <= '9') ++digits;
  if (digits == 0 || digits > 12) return std::nullopt;
  const base::DurationMs number = std::stoll(text.substr(0, digits));
  const std::string unit = text.substr(digits);
  if (unit.empty() || unit == "ms") return number;
  if (unit == "s") return number * 1'000;
  if (unit == "m") return number * 60'000;
  if (unit == "h") return number * 3'600'000;
  if (unit == "d" && digits <= 9) return number * 86'400'000;
  return std::nullopt;
}

Options::Options(const std::string& name, const std::string& description)
    : name_(name), app_(std::make_unique<CLI::App>(description, name)) {
  // CLI11 2.1 reads the file before the environment, so the variable is passed as the default.
  const char* const variable = std::getenv("BOOKSTORE_CONFIG");
  const std::string file = variable == nullptr ? "" : variable;
  app_->set_config("--config", file, "Configuration file (TOML or INI)", !file.empty())
      ->envname("BOOKSTORE_CONFIG");
  app_->allow_config_extras(CLI::config_extras_mode::error);
  app_->set_version_flag("--version", name + " " + version());
  app_->add_flag(kCheckOptions)
      ->description("As the first argument: validate the options and exit");
  app_->get_formatter()->column_width(36);
}

Options::~Options() = default;

std::string Options::summary() const {
  std::string text;
  for (const CLI::Option* option : app_->get_options()) {
    if (option->count() == 0) continue;
    const std::string value = option->as<std::string>();
    if (value == option->get_default_str()) continue;
    text += (text.empty() ? "--" : " --") + option->get_single_name();
    text += may_contain_secret(value) ? " …" : "=" + value;
  }
  return text;
}

void Options::text(const std::string& name, std::string* value, const std::string& help,
                   bool required) {
  auto* option = app_->add_option("--" + name, *value, help)->capture_default_str();
  option->envname(environment_name(name));
  if (required) option->required();
}

void Options::integer(const std::string& name, int64_t* value, const std::string& help, int64_t min,
                      int64_t max) {
  app_->add_option("--" + name, *value, help)
      ->capture_default_str()
      ->envname(environment_name(name))
      ->check(CLI::Range(min, max));
}

void Options::flag(const std::string& name, bool* value, const std::string& help) {
  app_->add_flag("--" + name, *value, help)->envname(environment_name(name));
}

void Options::address(const std::string& name, std::string* value, const std::string& help,
                      bool required) {
  auto* option = app_->add_option("--" + name, *value, help)
                     ->capture_default_str()
                     ->type_name("HOST:PORT")
                     ->check(check(address_error));
  option->envname(environment_name(name));
  if (required) option->required();
}

void Options::addresses(const std::string& name, std::vector<std::string>* value,
                        const std::string& help, bool required) {
  auto* option = app_->add_option_function<std::string>(
      "--" + name, [value](const std::string& text) { *value = split_list(text); }, help);
  option->type_name("HOST:PORT[,…]")
      ->envname(environment_name(name))
      ->check(check([](const std::string& text) -> std::string {
        for (const std::string& item : split_list(text)) {
          const size_t prefix = item.starts_with(kDns) ? kDns.size() : 0;
          if (std::string error = address_error(item.substr(prefix)); !error.empty()) return error;
        }
        return "";
      }));
  if (required) option->required();
  lists_.emplace_back(name, value);
}

std::vector<Options::Address> Options::peer_addresses() const {
  std::vector<Address> peers;
  for (const auto& [option, list] : lists_) {
    for (const std::string& address : *list) peers.push_back({option, address});
  }
  return peers;
}

void Options::duration(const std::string& name, base::DurationMs* value_ms, const std::string& help,
                       base::DurationMs min_ms, base::DurationMs max_ms) {
  app_->add_option_function<std::string>(
          "--" + name,
          [value_ms](const std::string& text) { *value_ms = parse_duration(text).value(); }, help)
      ->default_str(std::to_string(*value_ms) + "ms")
      ->type_name("DURATION")
      ->envname(environment_name(name))
      ->check(check([min_ms, max_ms](const std::string& text) -> std::string {
        const auto parsed = parse_duration(text);
        if (!parsed) return "'" + text + "' is not a duration such as 250ms or 2s";
        if (*parsed >= min_ms && *parsed <= max_ms) return "";
        return "'" + text + "' is not between " + std::to_string(min_ms) + "ms and " +
               std::to_string(max_ms) + "ms";
      }));
}

void Options::choice(const std::string& name, std::string* value, const std::string& help,
                     const std::vector<std::string>& choices) {
  app_->add_option("--" + name, *value, help)
      ->capture_default_str()
      ->envname(environment_name(name))
      ->check(CLI::IsMember(choices));
}

std::optional<int> Options::parse(int argc, const char* const* argv) {
  const bool check_only = argc > 1 && std::string_view(argv[1]) == kCheckOptions;
  if (check_only)
    for (CLI::Option* option : app_->get_options()) option->required(false);
  try {
    app_->parse(argc, argv);
    return check_only ? std::optional(0) : std::nullopt;
  } catch (const CLI::Success& success) {  // --help, --version
    return app_->exit(success);
  } catch (const CLI::ParseError& error) {
    std::fprintf(stderr, "%s: %s\n", name_.c_str(), error.what());
    return kExitWrongOption;
  }
}

}  // namespace bookstore::process
