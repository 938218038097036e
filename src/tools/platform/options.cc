#include "platform/options.h"

#include <set>

namespace bookstore::platform {
namespace {

std::string name_of(const std::string& option) {
  return option.substr(0, option.find(' '));
}

}  // namespace

std::string outside_database(const PlatformOptions& options, const Endpoints& last) {
  if (options.database == kPrivateDatabase) return "";
  return options.database.empty() && last.database_is_outside ? last.database : options.database;
}

std::vector<std::string> options_of_one_run(const PlatformOptions& options) {
  const PlatformOptions usual;
  std::vector<std::string> typed;
  if (options.http_port != usual.http_port)
    typed.push_back("--http " + std::to_string(options.http_port));
  if (options.orchestrators != usual.orchestrators)
    typed.push_back("--orchestrators " + std::to_string(options.orchestrators));
  if (options.checkers != usual.checkers)
    typed.push_back("--checkers " + std::to_string(options.checkers));
  if (options.tls) typed.push_back("--tls");
  if (options.own_model) typed.push_back("--model " + options.model.string());
  if (options.precision != usual.precision) typed.push_back("--precision " + options.precision);
  for (const std::string& origin : options.allowed_origins)
    if (origin != "*") typed.push_back("--allow-origin " + origin);
  for (const std::string& proxy : options.trusted_proxies)
    typed.push_back("--trusted-proxy " + proxy);
  return typed;
}

std::vector<std::string> options_left_out(const PlatformOptions& options, const Endpoints& last) {
  std::set<std::string> given;
  for (const std::string& option : options_of_one_run(options)) given.insert(name_of(option));
  std::vector<std::string> left_out = last.options;
  std::erase_if(left_out,
                [&](const std::string& option) { return given.contains(name_of(option)); });
  return left_out;
}

}  // namespace bookstore::platform
