#include "cli/admin_client.h"

#include "base/bytes.h"
#include "base/ip_address.h"
#include "base/status.h"
#include "http/client.h"
#include "http/public_url.h"
#include "http/trusted_proxies.h"
#include "keys/platform_key.h"
#include "platform/state/endpoints.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kRequestTimeoutMs =
    10'000;  // exceeds the server's timeout for an action
constexpr base::DurationMs kProbeTimeoutMs = 1'000;
constexpr size_t kAdminResponseBytesMax = 16 << 20;

bool is_loopback_host(const std::string& host) {
  const auto address = base::IpAddress::parse(host);
  return host == "[::1]" || (address && http::is_loopback(*address));
}

absl::StatusOr<AdminTarget> target_from_url(const AdminOptions& options) {
  if (options.url.find('@') != std::string::npos)  // The errors below would quote the password.
    return absl::InvalidArgumentError("--url must not contain credentials; use --token-file");
  const bool https = options.url.starts_with("https://");
  const auto public_url = http::parse_public_url(options.url);
  const std::string base_path = public_url.ok() ? public_url->base_path : "";
  const std::string origin =
      base_path.empty() ? options.url : options.url.substr(0, options.url.rfind(base_path));
  const std::string authority = https ? origin.substr(8) : origin;
  auto address = platform::parse_address(authority);
  if (!address.ok())
    return absl::InvalidArgumentError(
        "'" + options.url + "' is not a valid URL; expected a form like https://shop.example");
  if (options.token_file.empty()) return absl::InvalidArgumentError("--url requires --token-file");
  if (https) {
    // parse_address() has the defaults of plain HTTP, and the certificate must match the given
    // name.
    if (authority.find(':') == std::string::npos) address->port = 443;
    address->host = authority.substr(0, std::min(authority.rfind(':'), authority.find('/')));
  } else if (!options.ca_file.empty()) {
    return absl::InvalidArgumentError("--ca-file requires an https:// URL");
  } else if (!options.allow_plain_http && !is_loopback_host(address->host)) {
    return absl::InvalidArgumentError(options.url +
                                      " would receive the token unencrypted; use https://, or pass "
                                      "--allow-plain-http on a network that you trust");
  }
  return AdminTarget{*address, options.token_file, https, options.ca_file, base_path};
}

}  // namespace

bool is_responding(const AdminTarget& target, const base::Clock& clock) {
  http::Client client(target.address.host, target.address.port, clock);
  return client.request("GET", "/healthz", {}, "", base::Deadline::after(clock, kProbeTimeoutMs))
      .ok();
}

absl::StatusOr<std::vector<AdminTarget>> find_admins(const AdminOptions& options) {
  if (!options.url.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const AdminTarget target, target_from_url(options));
    return std::vector<AdminTarget>{target};
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints,
                             platform::running_endpoints(platform::StateDir(options.state)));
  std::filesystem::path token_file = options.token_file;
  if (token_file.empty()) token_file = endpoints.admin_token_file;
  if (token_file.empty())
    return absl::FailedPreconditionError("the platform in " + options.state.string() +
                                         " has no admin token; restart it with this version, "
                                         "or specify --token-file");
  std::vector<AdminTarget> targets = {{{endpoints.http_host(), endpoints.http_port}, token_file}};
  for (int instance = 2; instance <= endpoints.orchestrators; ++instance)
    targets.push_back({{endpoints.http_host(), endpoints.http_port_of(instance)}, token_file});
  return targets;
}

// Chooses the target before sending anything, because an action whose response was lost must not be
// retried on another orchestrator.
absl::StatusOr<AdminTarget> find_admin(const AdminOptions& options, const base::Clock& clock) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<AdminTarget> targets, find_admins(options));
  for (const AdminTarget& target : targets) {
    if (targets.size() == 1 || is_responding(target, clock)) return target;
  }
  return targets.front();
}

AdminClient::AdminClient(const AdminTarget& target, crypto::Secret token)
    : target_(target),
      address_(target.address.host + ":" + std::to_string(target.address.port)),
      token_(std::move(token)),
      agent_({.body_bytes_max = kAdminResponseBytesMax, .ca_file = target.ca_file}) {}

absl::StatusOr<AdminClient> AdminClient::open(const AdminTarget& target) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto token, keys::load_key_file(target.token_file));
  return AdminClient(target, std::move(token));
}

absl::StatusOr<AdminResponse> AdminClient::get(const std::string& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response, get_text(path));
  return parse(response);
}

absl::StatusOr<http::Response> AdminClient::get_text(const std::string& path) {
  return send("GET", path);
}

absl::StatusOr<AdminResponse> AdminClient::post(const std::string& path, const json::Object& body,
                                                const std::string& if_match) {
  http::Headers headers = {{"Content-Type", "application/json"}};
  if (!if_match.empty()) headers.add("If-Match", if_match);
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response,
                             send("POST", path, std::move(headers), json::write(body)));
  return parse(response);
}

absl::StatusOr<AdminResponse> AdminClient::create(const std::string& path, const json::Object& body,
                                                  const std::string& key) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const http::Response response,
      send("POST", path, {{"Content-Type", "application/json"}, {"Idempotency-Key", key}},
           json::write(body)));
  return parse(response);
}

absl::StatusOr<AdminResponse> AdminClient::post_csv(const std::string& path,
                                                    const std::string& contents) {
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response,
                             send("POST", path, {{"Content-Type", "text/csv"}}, contents));
  return parse(response);
}

absl::StatusOr<AdminResponse> AdminClient::remove(const std::string& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response, send("DELETE", path));
  return parse(response);
}

absl::StatusOr<http::Response> AdminClient::send(const std::string& method, const std::string& path,
                                                 http::Headers headers, std::string_view body) {
  headers.add("Authorization", "Bearer " + base::to_hex(token_.reveal()));
  const std::string url =
      (target_.https ? "https://" : "http://") + address_ + target_.base_path + "/admin/v1" + path;
  // An action is never sent twice, so it would fail on a connection that the server is closing.
  if (method != "GET") agent_.close();
  http::Transfer transfer = agent_.send({method, url, std::move(headers), body}, kRequestTimeoutMs);
  if (transfer.failure == http::Transfer::Failure::kCertificate)
    return transfer.error("cannot verify the certificate of " + address_ + ": " + transfer.detail +
                          "; check the host name, or pass its CA with --ca-file");
  if (!transfer.ok()) return transfer.error(address_ + " is not responding: " + transfer.detail);
  return std::move(transfer.response);
}

absl::StatusOr<AdminResponse> AdminClient::parse(const http::Response& response) const {
  if (response.status == 204) return AdminResponse{response.status, "", json::Object()};
  auto document = json::parse(response.body, {.max_bytes = response.body.size()});
  if (!document.ok() || !document->is_object())
    return absl::UnavailableError(address_ + " returned an unexpected response (HTTP " +
                                  std::to_string(response.status) + ")");
  return AdminResponse{response.status, std::string(response.headers.get("ETag")),
                       std::move(*document)};
}

absl::StatusOr<AdminClient> connect(const AdminOptions& options) {
  static const base::SystemClock clock;
  BOOKSTORE_ASSIGN_OR_RETURN(const AdminTarget target, find_admin(options, clock));
  return AdminClient::open(target);
}

}  // namespace bookstore::cli
