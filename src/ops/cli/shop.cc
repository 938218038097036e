#include "cli/shop.h"

#include <algorithm>
#include <cstdio>

#include "base/status.h"
#include "cli/exit_code.h"
#include "crypto/certificate.h"
#include "http/trusted_proxies.h"
#include "platform/certificates.h"
#include "platform/cluster_startup.h"
#include "postgres/schema_version.h"
#include "rpc/transport.h"

namespace bookstore::cli {
namespace {

absl::Status check_token_may_be_sent(const ShopOptions& options) {
  if (options.token_file.empty()) return exit_error(kExitUsage, "--url requires --token-file");
  if (options.url.starts_with("https://")) return absl::OkStatus();
  if (!options.ca_file.empty()) return exit_error(kExitUsage, "--ca-file requires an https:// URL");
  const auto server = http::parse_server_url(options.url);
  if (options.allow_plain_http ||
      (server && server->address && http::is_loopback(*server->address)))
    return absl::OkStatus();
  return exit_error(kExitUsage, options.url +
                                    " would receive the token unencrypted; use https://, or pass "
                                    "--allow-plain-http on a network that you trust");
}

}  // namespace

absl::StatusOr<platform::Endpoints> Shop::local(std::string_view alternative) const {
  if (!url.empty())
    return exit_error(
        kExitUsage,
        "--url is not enough for this command; pass the shop's --database or --members");
  auto endpoints = platform::running_endpoints(platform::StateDir(state), alternative);
  if (!absl::IsFailedPrecondition(endpoints.status())) return endpoints;
  return exit_error(kExitUnavailable, base::str(endpoints.status().message()));
}

absl::StatusOr<std::vector<AdminTarget>> Shop::admin_targets() const {
  if (!url.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(check_token_may_be_sent(*this));
    return std::vector<AdminTarget>{{url, token_file, ca_file}};
  }
  if (!database.empty())  // It may belong to another shop than the local one.
    return exit_error(kExitUsage,
                      "--database is not enough for this command; pass the shop's --url");
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints, local());
  const std::string token = token_file.empty() ? endpoints.admin_token_file : token_file.string();
  if (token.empty())
    return absl::FailedPreconditionError("the platform in " + state.string() +
                                         " has no admin token; restart it with this version, "
                                         "or specify --token-file");
  std::vector<AdminTarget> targets = {{endpoints.http_url(), token}};
  for (int instance = 2; instance <= endpoints.orchestrators; ++instance)
    targets.push_back({endpoints.http_url(instance), token});
  return targets;
}

absl::StatusOr<std::vector<AdminClient>> Shop::orchestrators() const {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto targets, admin_targets());
  std::vector<AdminClient> clients;
  for (const AdminTarget& target : targets) {
    BOOKSTORE_ASSIGN_OR_RETURN(AdminClient client, AdminClient::open(target));
    clients.push_back(std::move(client));
  }
  return clients;
}

// Chooses the orchestrator before sending anything, because an action whose response was lost must
// not be retried on another one.
absl::StatusOr<AdminClient*> Shop::admin() {
  if (admin_) return &*admin_;
  BOOKSTORE_ASSIGN_OR_RETURN(auto clients, orchestrators());
  for (AdminClient& client : clients) {
    if (clients.size() == 1 || client.is_responding()) return &admin_.emplace(std::move(client));
  }
  return &admin_.emplace(std::move(clients.front()));
}

absl::StatusOr<json::Value> Shop::get(const std::string& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient* const client, admin());
  return body_of(client->get(path));
}

absl::StatusOr<json::Value> Shop::post(const std::string& path, const json::Object& body) {
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient* const client, admin());
  return body_of(client->post(path, body, ""));
}

absl::StatusOr<json::Value> Shop::remove(const std::string& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient* const client, admin());
  return body_of(client->remove(path));
}

absl::StatusOr<postgres::Pool*> Shop::pool() {
  if (pool_) return pool_.get();
  std::string conninfo = database;
  if (conninfo.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints, local());
    conninfo = endpoints.database;
  }
  auto opened = std::make_unique<postgres::Pool>(postgres::PoolOptions{conninfo, 2}, clock_);
  BOOKSTORE_RETURN_IF_ERROR(mark_unavailable(postgres::check_schema_files(*opened)));
  pool_ = std::move(opened);
  return pool_.get();
}

absl::Status Shop::choose_transport() const {
  using rpc::Transport;
  std::vector<std::string> addresses = members;
  if (!payment.empty()) addresses.push_back(payment);
  if (!certificates.empty()) {
    const auto files = platform::certificate_files(certificates, "operator");
    BOOKSTORE_RETURN_IF_ERROR(
        crypto::check_identity(files.authorities, files.certificate, files.key));
    Transport::use(std::make_shared<const Transport>(files));
  } else if (plaintext) {
    Transport::use(std::make_shared<const Transport>(Transport::Plaintext::kEverywhere));
  } else if (const auto running = platform::running_endpoints(platform::StateDir(state));
             running.ok() && std::ranges::any_of(running->grpc, [&](const auto& service) {
               return std::ranges::count(addresses, running->grpc_address(service.first)) > 0;
             })) {
    platform::use_transport(*running, "operator");
  }
  for (const std::string& address : addresses) {
    if (Transport::of_process()->allows(address).ok()) continue;
    return exit_error(
        kExitUsage,
        address +
            " is a remote host: specify --certificates DIR with ca.pem and operator.pem (see "
            "'./bookstore certificates'), or use --plaintext");
  }
  return absl::OkStatus();
}

absl::Status Shop::locate_services(bool use_local) {
  BOOKSTORE_RETURN_IF_ERROR(choose_transport());
  if (!use_local) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints, local());
  if (certificates.empty())
    platform::use_transport(endpoints, "operator",
                            plaintext ? rpc::Transport::Plaintext::kEverywhere
                                      : rpc::Transport::Plaintext::kOnThisMachine);
  if (database.empty()) database = endpoints.database;
  if (payment.empty()) payment = endpoints.grpc_address("payment");
  if (!members.empty()) return absl::OkStatus();
  for (int member = 1; member <= endpoints.executors(); ++member)
    members.push_back(endpoints.grpc_address(platform::executor_name(member)));
  return absl::OkStatus();
}

int Shop::print(const json::Value& result, const std::string& text) const {
  if (as_json) return print_json(result);
  std::puts(text.c_str());
  return kExitSuccess;
}

int print_json(const json::Value& result) {
  std::puts(json::write(result).c_str());
  return kExitSuccess;
}

}  // namespace bookstore::cli
