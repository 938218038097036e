#include "cli/command_line.h"

#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstdlib>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/status.h"
#include "cli/command_summary.h"
#include "configuration/option_table.h"
#include "http/public_url.h"
#include "platform/postgres/server_check.h"
#include "platform/state/address.h"
#include "postgres/connect.h"
#include "process/options.h"
#include "process/version.h"

namespace bookstore::cli {
namespace {

constexpr char kSharedGroup[] = "Shared options";

constexpr const char* kRemoteShopOptions[] = {
    "database", "url",     "token-file",   "ca-file",  "allow-plain-http",
    "members",  "payment", "certificates", "plaintext"};

// Rewrites `text` to the form of ShopOptions::url. Returns what is wrong with it, or "". The error
// does not quote the text, which may contain a password.
std::string normalise_shop_url(std::string& text) {
  if (text.find('@') != std::string::npos) return "must not contain credentials; use --token-file";
  auto url =
      http::parse_public_url(text.find("://") == std::string::npos ? "http://" + text : text);
  if (!url.ok()) return base::str(url.status().message());
  // Without TLS, the token must not depend on name resolution to stay on this host.
  constexpr std::string_view kLocalhost = "http://localhost";
  if (url->origin.substr(0, url->origin.find(':', kLocalhost.size())) == kLocalhost)
    url->origin.replace(0, kLocalhost.size(), "http://127.0.0.1");
  text = url->text();
  return "";
}

void add_url_options(CLI::App& command, ShopOptions& shop) {
  command.add_option("--url", shop.url, "a remote shop, as http[s]://HOST[:PORT][/PATH]")
      ->transform(CLI::Validator(normalise_shop_url, ""))
      ->type_name("URL");
  command.add_option("--token-file", shop.token_file, "file containing an operator's token")
      ->type_name("FILE");
  command.add_option("--ca-file", shop.ca_file, "trust these CAs instead of the system's")
      ->check(CLI::ExistingFile.description(""))
      ->type_name("FILE");
  command.add_flag("--allow-plain-http", shop.allow_plain_http,
                   "allow a remote http:// URL, which sends the token unencrypted");
}

void add_database_options(CLI::App& command, ShopOptions& shop) {
  command.add_option("--database", shop.database, "the shop's database (libpq URL)")
      ->type_name("URL");
  const auto use = [](const std::string& file) {
    if (const absl::Status used = postgres::use_password_file(file); !used.ok())
      throw CLI::ValidationError("--database-password-file", base::str(used.message()));
  };
  command
      .add_option_function<std::string>("--database-password-file", use,
                                        "file with the password for --database")
      ->type_name("FILE");
}

void add_member_options(CLI::App& command, ShopOptions& shop) {
  // Accepts the executors' own form of the list, ID=HOST:PORT, which has the same variable.
  command.add_option("--members", shop.members, "members of the order executor")
      ->delimiter(',')
      ->transform([](const std::string& text) { return text.substr(text.find('=') + 1); })
      ->type_name("HOST:PORT,…");
  command
      .add_option("--certificates", shop.certificates,
                  "folder with ca.pem and operator.pem, for remote services")
      ->check(CLI::ExistingDirectory.description(""))
      ->type_name("DIR");
  command.add_flag("--plaintext", shop.plaintext, "connect to remote services without TLS");
}

void add_payment_option(CLI::App& command, ShopOptions& shop) {
  const auto error = [](const std::string& text) {
    const auto address = platform::parse_address(std::string(absl::StripPrefix(text, "dns:///")));
    return base::str(address.status().message());
  };
  command.add_option("--payment", shop.payment, "a payment service, to read the provider")
      ->check(error)
      ->type_name("HOST:PORT");
}

// Every command accepts this option, as ./bookstore does. The services inherit the variable.
void add_pgvector_option(CLI::App& command) {
  const auto accept = [](const std::string& version) {
    const std::vector<std::string> numbers = absl::StrSplit(version, '.', absl::SkipEmpty());
    if (numbers.size() != 3 || version.find_first_not_of("0123456789.") != std::string::npos)
      throw CLI::ValidationError("--accept-pgvector", "expected a version such as 0.8.1");
    setenv(platform::kAcceptPgvectorVariable, version.c_str(), 1);
  };
  const std::string& name = command.get_name();
  command
      .add_option_function<std::string>("--accept-pgvector", accept,
                                        "oldest pgvector version to accept")
      ->type_name("VERSION")
      ->group(name == "up" || name == "migrate" || name == "restore" ? kSharedGroup : "");
}

void add_shared_options(CLI::App& command, unsigned shared, ShopOptions& shop) {
  const std::string own_group = command.option_defaults()->get_group();
  command.option_defaults()->group(kSharedGroup);
  if ((shared & kJson) != 0) command.add_flag("--json", shop.as_json, "print the result as JSON");
  if ((shared & kState) != 0) {
    command.add_option("--state", shop.state, "state folder of a local platform")
        ->capture_default_str()
        ->type_name("DIR");
  }
  if ((shared & (kUrl | kOrUrl)) != 0) add_url_options(command, shop);
  if ((shared & kDatabase) != 0) add_database_options(command, shop);
  if ((shared & kMembers) != 0) add_member_options(command, shop);
  if ((shared & kPayment) != 0) add_payment_option(command, shop);
  add_pgvector_option(command);
  command.option_defaults()->group(own_group);
}

void append_exit_code_help(CLI::App& command) {
  const std::string footer = command.get_footer();
  command.footer(absl::StrCat(footer, footer.empty() ? "" : "\n\n", kExitCodeHelp));
  for (CLI::App* const child : command.get_subcommands(nullptr)) append_exit_code_help(*child);
}

}  // namespace

CommandLine::CommandLine() {
  root_.set_version_flag("--version", process::version());
  root_.require_subcommand(1);
#if CLI11_VERSION_MAJOR > 2 || CLI11_VERSION_MINOR >= 6
  root_.get_formatter()->enable_footer_formatting(false);  // The footers are already wrapped.
#endif
}

CLI::App* CommandLine::add(CLI::App* parent, const std::string& name, const std::string& summary,
                           unsigned shared, Action action) {
  CLI::App* const command = parent->add_subcommand(name, summary)->group("Commands");
  if (!action) return command->require_subcommand(1);
  command->require_subcommand(0, 1);
  add_shared_options(*command, shared, shop_);
  // CLI11 would also read and validate the variables of commands that are not selected.
  command->preparse_callback([this, command](size_t) { read_variables(*command); });
  return command->callback([this, command, shared, action = std::move(action)] {
    if (!command->get_subcommands().empty()) return;
    if ((shared & kOrUrl) != 0) choose_url_or_direct_access();
    const absl::Status target = check_target(*command, shared);
    exit_code_ = (target.ok() ? action(shop_) : Outcome(target)).report();
  });
}

CLI::App* CommandLine::add(const std::string& name, unsigned shared, Action action) {
  return add(&root_, name, command_summary(name), shared, std::move(action))
      ->group(command_group(name));
}

bool CommandLine::has_option(const std::string& name) const {
  return std::ranges::any_of(arguments_, [&](std::string_view argument) {
    return argument.substr(0, argument.find('=')) == "--" + name;
  });
}

void CommandLine::read_variables(CLI::App& command) const {
  const auto read = [&](const std::string& name) {
    CLI::Option* const option = command.get_option_no_throw("--" + name);
    // `up` has options of its own with these names, and would store the values. A parent command
    // must not overwrite the option that its subcommand was given.
    if (option == nullptr || option->get_group() != kSharedGroup || has_option(name)) return;
    option->envname(process::variable_name(name));
  };
  read("database-password-file");
  // `backup --verify` reads only a folder.
  if (has_option("state") || has_option("verify")) return;
  for (const char* const name : kRemoteShopOptions) read(name);
}

// A deployment sets all variables. Direct access then takes precedence, because it has no size
// limits and works while the orchestrators are down. It checks no token, so it must not be used
// with --token-file.
void CommandLine::choose_url_or_direct_access() {
  const std::string option = has_option("url") ? "url" : "token-file";
  if (!has_option(option)) {
    if (!shop_.database.empty() || !shop_.members.empty()) shop_.url.clear();
  } else if (has_option("database") || has_option("members")) {
    throw CLI::ExcludesError("--" + option, has_option("database") ? "--database" : "--members");
  } else if (shop_.url.empty()) {
    throw CLI::RequiresError("--token-file", "--url");
  }
}

absl::Status CommandLine::check_local_fallback(const std::string& alternative) const {
  // `backup --verify` and `keys --key-file` name the files that they use.
  for (const char* const name : {"state", "database", "verify", "key-file"}) {
    if (has_option(name)) return absl::OkStatus();
  }
  for (const char* const name : {"url", "database", "members"}) {
    const std::string variable = process::variable_name(name);
    const char* const value = std::getenv(variable.c_str());
    if (value == nullptr || *value == '\0') continue;
    return exit_error(kExitUsage,
                      absl::StrCat(variable, " is not enough for this command; pass the shop's ",
                                   alternative, ", or --state for a local platform"));
  }
  return absl::OkStatus();
}

// Refuses options and variables with which the command could act on an unintended shop.
absl::Status CommandLine::check_target(const CLI::App& command, unsigned shared) const {
  // An empty value usually comes from an unset shell variable.
  for (const char* const name : {"--state", "--database", "--members", "--token-file"}) {
    const CLI::Option* const option = command.get_option_no_throw(name);
    if (option != nullptr && option->get_group() == kSharedGroup &&
        std::ranges::count(option->results(), std::string()) > 0)
      return exit_error(kExitUsage, absl::StrCat(name, " must not be empty"));
  }
  if (has_option("state") && has_option("url"))
    return exit_error(kExitUsage, "--state excludes --url");
  const bool reads_log_files = command.get_name() == "logs" && !has_option("why");
  if ((shared & kState) == 0 || reads_log_files) return absl::OkStatus();
  if ((shared & (kUrl | kOrUrl)) != 0 && !shop_.url.empty()) return absl::OkStatus();
  // Cluster commands use the database only for the audit log.
  if ((shared & (kMembers | kPayment)) == kMembers)
    return shop_.members.empty() ? check_local_fallback("--members") : absl::OkStatus();
  if (!shop_.database.empty()) return absl::OkStatus();
  if ((shared & kUrl) != 0) return check_local_fallback("--url");
  return (shared & kDatabase) != 0 ? check_local_fallback("--database") : absl::OkStatus();
}

int CommandLine::run(int argc, const char* const* argv) {
  for (const std::string& name : configuration::unknown_variables(environ))
    std::fprintf(stderr, "WARNING: the variable %s is unknown and has no effect\n", name.c_str());
  arguments_ = {argv, argv + argc};
  append_exit_code_help(root_);
  return run_command_line(root_, argc, argv, exit_code_);
}

CLI::Option* add_duration(CLI::App& command, const std::string& name, base::DurationMs& value_ms,
                          const std::string& description, DurationRange range) {
  const auto parse = [name, &value_ms, range](const std::string& text) {
    const bool has_unit = text.find_first_not_of("0123456789") != std::string::npos;
    const auto parsed = process::parse_duration(has_unit ? text : text + range.default_unit);
    if (!parsed || parsed < process::parse_duration(range.min) ||
        parsed > process::parse_duration(range.max)) {
      throw CLI::ValidationError(
          name, absl::StrCat("use a duration of at least ", range.min, " and at most ", range.max,
                             ", with the unit ms, s, m, h or d"));
    }
    value_ms = *parsed;
  };
  return command.add_option_function<std::string>(name, parse, description)->type_name("DURATION");
}

void ActionNote::declare(CLI::App& command, bool reason_required) {
  command.add_option("--reason", reason, "reason to record (never shown to shoppers)")
      ->required(reason_required)
      ->type_name("TEXT");
}

json::Object ActionNote::request_body() const {
  json::Object body;
  if (!reason.empty()) body["reason"] = reason;
  return body;
}

CLI::Validator real_range(double min, double max) {
  const CLI::Range range(min, max);
  return {[range](std::string& text) {
            return std::isnan(std::strtod(text.c_str(), nullptr)) ? text + " is not a number"
                                                                  : range(text);
          },
          range.get_description()};
}

int run_command_line(CLI::App& app, int argc, const char* const* argv, const int& exit_code) {
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? kExitSuccess : kExitUsage;
  }
  return exit_code;
}

}  // namespace bookstore::cli
