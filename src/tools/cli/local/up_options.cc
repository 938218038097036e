#include "cli/local/up_options.h"

#include <CLI/CLI.hpp>
#include <functional>
#include <string>

#include "base/ip_address.h"
#include "http/cross_origin.h"

namespace bookstore::cli {
namespace {

CLI::Validator one_sentence(std::function<std::string(const std::string&)> error_of) {
  return CLI::Validator([error_of](std::string& text) { return error_of(text); }, "");
}

std::string origin_error(const std::string& origin) {
  const auto rules = http::CrossOrigin::parse(origin);
  return rules.ok() ? "" : std::string(rules.status().message());
}

std::string network_error(const std::string& network) {
  if (base::IpNetwork::parse(network)) return "";
  return "'" + network + "' is no address or network, like 192.0.2.7 or 10.1.0.0/16";
}

// Who may reach the API in another way than from this machine's own programs.
void add_door_options(CLI::App& command, platform::PlatformOptions& options) {
  command
      .add_option("--allow-origin", options.allowed_origins,
                  "whose pages may order here from a browser, like https://shop.example; may come "
                  "several times; * is everybody's, none nobody's")
      ->capture_default_str()
      ->allow_extra_args(false)
      ->check(one_sentence(origin_error))
      ->type_name("ORIGIN");
  command
      .add_option("--trusted-proxy", options.trusted_proxies,
                  "a proxy or network of proxies in front of this machine, like 10.1.0.0/16: their "
                  "X-Forwarded-For names the shopper; may come several times")
      ->allow_extra_args(false)
      ->check(one_sentence(network_error))
      ->type_name("NETWORK");
}

}  // namespace

void add_up_options(CLI::App& command, platform::PlatformOptions& options) {
  command.add_option("--http", options.http_port, "the HTTP port")
      ->capture_default_str()
      ->check(CLI::Range(1, 65535))
      ->type_name("PORT");
  command.add_option("--orchestrators", options.orchestrators, "how many serve the HTTP API")
      ->capture_default_str()
      ->check(CLI::Range(1, platform::kOrchestratorsMax))
      ->type_name("N");
  command
      .add_option("--executors", options.executors,
                  "how many keep and execute the orders: 3 go on when one is lost, 5 when two are "
                  "(as before; 3 for a new platform)")
      ->check(CLI::IsMember({1, 3, 5}))
      ->type_name("N");
  command
      .add_option("--checkers", options.checkers,
                  "how many instances of transaction verification and of fraud detection, each: "
                  "with 2 nobody notices when one is lost")
      ->capture_default_str()
      ->check(CLI::Range(1, platform::kCheckersMax))
      ->type_name("N");
  command
      .add_option("--database", options.database,
                  "use this PostgreSQL (libpq URL) instead of a private one; with two hosts, a "
                  "primary and its synchronous standby, the shop outlives either (as before; "
                  "'private' for a new platform)")
      ->type_name("URL");
  command
      .add_option(
          "--model", options.model,
          "a sentence-transformers folder (./bookstore passes the downloaded model by default)")
      ->required()
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command.add_flag("--own-model", options.own_model, "the model is not the pinned one");
  command
      .add_option("--precision", options.precision,
                  "of the model's layers: int8 is faster (with AVX-512) and almost as accurate")
      ->capture_default_str()
      ->check(CLI::IsMember({"fp32", "int8"}));
  command
      .add_option("--previous-model", options.previous_model,
                  "answers questions until --model has every book's vector")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command
      .add_option("--failure-policy", options.failure_policy,
                  "deadlines, breakers, and what an order does without a service; read again when "
                  "it changes (as before; data/failure_policy.json for a new platform)")
      ->envname("BOOKSTORE_FAILURE_POLICY")
      ->type_name("FILE");
  command.add_flag("--tls", options.tls,
                   "the processes speak by mutual TLS, as they must on several machines; "
                   "certificates are made in the state folder");
  command.add_option("--owner", options.owner, "stop when this process has ended")
      ->check(CLI::PositiveNumber)
      ->type_name("PID");
  command.add_flag("--play", options.play,
                   "let operators kill, freeze, cut off and slow down its processes, at "
                   "/console/break: for no shop where people buy");
  add_door_options(command, options);
}

}  // namespace bookstore::cli
