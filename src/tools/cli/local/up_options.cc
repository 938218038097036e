#include "cli/local/up_options.h"

#include <CLI/CLI.hpp>
#include <functional>
#include <string>

#include "base/ip_address.h"
#include "http/cross_origin.h"

namespace bookstore::cli {
namespace {

CLI::Validator make_validator(std::function<std::string(const std::string&)> error_of) {
  return CLI::Validator([error_of](std::string& text) { return error_of(text); }, "");
}

std::string origin_error(const std::string& origin) {
  const auto rules = http::CorsPolicy::parse(origin);
  return rules.ok() ? "" : std::string(rules.status().message());
}

std::string network_error(const std::string& network) {
  if (base::IpNetwork::parse(network)) return "";
  return "'" + network + "' is not an IP address or network, such as 192.0.2.7 or 10.1.0.0/16";
}

// Adds the options for access through browsers and reverse proxies.
void add_access_options(CLI::App& command, platform::PlatformOptions& options) {
  command
      .add_option("--allow-origin", options.allowed_origins,
                  "allowed CORS origin, e.g. https://shop.example; '*' allows all and 'none' "
                  "allows none (repeatable)")
      ->capture_default_str()
      ->allow_extra_args(false)
      ->check(make_validator(origin_error))
      ->type_name("ORIGIN");
  command
      .add_option("--trusted-proxy", options.trusted_proxies,
                  "address or network of reverse proxies whose X-Forwarded-For is trusted, "
                  "e.g. 10.1.0.0/16 (repeatable)")
      ->allow_extra_args(false)
      ->check(make_validator(network_error))
      ->type_name("NETWORK");
}

}  // namespace

void add_up_options(CLI::App& command, platform::PlatformOptions& options) {
  command.add_option("--http", options.http_port, "HTTP port")
      ->capture_default_str()
      ->check(CLI::Range(1, 65535))
      ->type_name("PORT");
  command.add_option("--orchestrators", options.orchestrators, "number of HTTP API instances")
      ->capture_default_str()
      ->check(CLI::Range(1, platform::kOrchestratorsMax))
      ->type_name("N");
  command
      .add_option("--executors", options.executors,
                  "size of the executor cluster: 3 tolerates one failure, 5 tolerates two "
                  "(default: the previous value, or 3)")
      ->check(CLI::IsMember({1, 3, 5}))
      ->type_name("N");
  command
      .add_option("--checkers", options.checkers,
                  "instances each of transaction verification and fraud detection; 2 tolerates "
                  "one failure")
      ->capture_default_str()
      ->check(CLI::Range(1, platform::kCheckersMax))
      ->type_name("N");
  command
      .add_option("--database", options.database,
                  "external PostgreSQL (libpq URL), or 'private' for the embedded server; list a "
                  "primary and its synchronous standby to tolerate the loss of either (default: "
                  "the previous value, or 'private')")
      ->type_name("URL");
  command
      .add_option(
          "--model", options.model,
          "sentence-transformers model folder (default with ./bookstore: the downloaded model)")
      ->required()
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command.add_flag("--own-model", options.own_model, "allow a model other than the pinned one");
  command
      .add_option("--precision", options.precision,
                  "inference precision; int8 is faster (with AVX-512) and almost as accurate")
      ->capture_default_str()
      ->check(CLI::IsMember({"fp32", "int8"}));
  command
      .add_option("--previous-model", options.previous_model,
                  "model that serves queries until --model has embedded every book")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command
      .add_option("--failure-policy", options.failure_policy,
                  "file with deadlines, breaker settings and fallbacks; reloaded when it changes "
                  "(default: the previous value, or data/failure_policy.json)")
      ->envname("BOOKSTORE_FAILURE_POLICY")
      ->type_name("FILE");
  command.add_flag("--tls", options.tls,
                   "use mutual TLS between services, as in a multi-host deployment; certificates "
                   "are created in the state folder");
  command.add_option("--owner", options.owner, "stop the platform when this process exits")
      ->check(CLI::PositiveNumber)
      ->type_name("PID");
  command.add_flag(
      "--fault-injection", options.fault_injection,
      "enable fault injection (kill, freeze, partition, slow down) at /console/faults; "
      "do not use in production");
  command.add_flag("--prepare-only", options.prepare_only,
                   "create the keys, migrate the database and exit, for services that you start "
                   "yourself");
  command.add_flag("--moved", options.moved,
                   "confirm that this state folder was moved or replaces the original, so that it "
                   "may use the original's database");
  command.add_flag("--reset-key", options.reset_key,
                   "continue with a new platform key after the key was lost; earlier idempotency "
                   "keys and customer tokens stop working");
  add_access_options(command, options);
}

}  // namespace bookstore::cli
