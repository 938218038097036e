#include "platform/options.h"

#include <set>

namespace bookstore::platform {
namespace {

std::string option_name(const std::string& option) {
  return option.substr(0, option.find(' '));
}

}  // namespace

std::string external_database_url(const PlatformOptions& options, const Endpoints& last) {
  if (options.database == kPrivateDatabase) return "";
  return options.database.empty() && last.database_is_external ? last.database : options.database;
}

std::vector<std::string> non_persistent_options(const PlatformOptions& options) {
  const PlatformOptions defaults;
  std::vector<std::string> flags;
  if (options.http_port != defaults.http_port)
    flags.push_back("--http " + std::to_string(options.http_port));
  if (options.orchestrators != defaults.orchestrators)
    flags.push_back("--orchestrators " + std::to_string(options.orchestrators));
  if (options.checkers != defaults.checkers)
    flags.push_back("--checkers " + std::to_string(options.checkers));
  if (options.tls) flags.push_back("--tls");
  if (options.own_model) flags.push_back("--model " + options.model.string());
  if (options.precision != defaults.precision) flags.push_back("--precision " + options.precision);
  for (const std::string& origin : options.allowed_origins)
    if (origin != "*") flags.push_back("--allow-origin " + origin);
  for (const std::string& proxy : options.trusted_proxies)
    flags.push_back("--trusted-proxy " + proxy);
  return flags;
}

std::vector<std::string> omitted_options(const PlatformOptions& options, const Endpoints& last) {
  std::set<std::string> given;
  for (const std::string& option : non_persistent_options(options))
    given.insert(option_name(option));
  std::vector<std::string> omitted = last.options;
  std::erase_if(omitted,
                [&](const std::string& option) { return given.contains(option_name(option)); });
  return omitted;
}

}  // namespace bookstore::platform
