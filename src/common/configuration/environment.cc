#include "configuration/environment.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/ascii.h"
#include "configuration/option_table.h"

namespace bookstore::configuration {
namespace {

constexpr std::string_view kVariablePrefix = "BOOKSTORE_";

// The variables that are not in the option table, without the prefix.
constexpr std::string_view kOtherVariables[] = {
    // Services and `up`
    "CLOCKS", "CPU_ISA", "PLATFORM_KEY", "POSTGRES_BIN", "ROOT",
    // Commands for a remote shop
    "ALLOW_PLAIN_HTTP", "CA_FILE", "CERTIFICATES", "TOKEN_FILE", "URL",
    // Compose files
    "IMAGE", "POSTGRES_IMAGE", "PUBLISH", "SETTINGS_FOLDER", "STRIPE_FOLDER",
    // Build and tests
    "CRASH_FOLDER", "CRASH_ONLY", "FUZZ_SECONDS", "GOLDEN", "HISTORIES", "INSTALL", "LINT_BASE",
    "MODEL_DIR", "OUTAGE_ORDERS", "RAFT_CONFORMANCE", "REVISION", "REWRITE_DOCS",
    "REWRITE_SCENARIOS", "SEED", "SEQUENCES", "SLICE", "TEST_CLUSTER", "TEST_DATABASE", "WERROR"};

// For each Service NAME in its namespace, a pod gets NAME_SERVICE_HOST, NAME_SERVICE_PORT*,
// NAME_PORT_8080_TCP* and NAME_PORT. The value of the last is a URL, which distinguishes it from a
// mistake such as BOOKSTORE_SMTP_PORT=587.
bool is_service_link(std::string_view name, std::string_view value) {
  constexpr std::string_view kPort = "_PORT_";
  if (name.ends_with("_SERVICE_HOST") || name.find("_SERVICE_PORT") != name.npos) return true;
  const size_t port = name.rfind(kPort);
  const std::string_view number = port == name.npos ? "" : name.substr(port + kPort.size());
  if (!number.empty() && absl::ascii_isdigit(number.front())) return true;
  return name.ends_with("_PORT") && value.find("://") != value.npos;
}

bool is_known_variable(std::string_view name) {
  const auto is_its_option = [name](const TableOption& option) {
    return option.belongs_to(kAllServices) && process::variable_name(option.name) == name;
  };
  return std::ranges::any_of(option_table(), is_its_option) ||
         std::ranges::count(kOtherVariables, name.substr(kVariablePrefix.size())) > 0;
}

}  // namespace

std::vector<std::string> unknown_variables(const char* const* environment) {
  std::vector<std::string> names;
  for (; *environment != nullptr; ++environment) {
    const std::string_view entry = *environment, name = entry.substr(0, entry.find('='));
    if (name.starts_with(kVariablePrefix) && !is_known_variable(name) &&
        !is_service_link(name, entry.substr(name.size())))
      names.emplace_back(name);
  }
  return names;
}

}  // namespace bookstore::configuration
