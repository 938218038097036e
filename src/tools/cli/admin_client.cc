#include "cli/admin_client.h"

#include "base/bytes.h"
#include "base/status.h"
#include "crypto/platform_key.h"
#include "platform/state/endpoints.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kRequestTimeoutMs =
    10'000;  // exceeds the server's timeout for an action
constexpr base::DurationMs kProbeTimeoutMs = 1'000;

}  // namespace

bool is_responding(const AdminTarget& target, const base::Clock& clock) {
  http::Client client(target.address.host, target.address.port, clock);
  return client.request("GET", "/healthz", {}, "", base::Deadline::after(clock, kProbeTimeoutMs))
      .ok();
}

absl::StatusOr<std::vector<AdminTarget>> find_admins(const AdminOptions& options) {
  if (!options.url.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto address, platform::parse_address(options.url));
    if (options.token_file.empty())
      return absl::InvalidArgumentError("--url requires --token-file");
    return std::vector<AdminTarget>{{address, options.token_file}};
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const platform::Endpoints endpoints,
                             platform::running_endpoints(platform::StateDir(options.state)));
  std::filesystem::path token_file = options.token_file;
  if (token_file.empty()) token_file = endpoints.admin_token_file;
  if (token_file.empty())
    return absl::FailedPreconditionError("the platform in " + options.state.string() +
                                         " has no admin token; restart it with this version, "
                                         "or specify --token-file");
  std::vector<AdminTarget> targets = {{{"127.0.0.1", endpoints.http_port}, token_file}};
  for (int instance = 2; instance <= endpoints.orchestrators; ++instance)
    targets.push_back({{"127.0.0.1", endpoints.http_port_of(instance)}, token_file});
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

AdminClient::AdminClient(const AdminTarget& target, crypto::Secret token, const base::Clock& clock)
    : clock_(clock),
      address_(target.address.host + ":" + std::to_string(target.address.port)),
      token_(std::move(token)),
      client_(std::make_unique<http::Client>(target.address.host, target.address.port, clock)) {}

absl::StatusOr<AdminClient> AdminClient::open(const AdminTarget& target, const base::Clock& clock) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto token, crypto::load_key_file(target.token_file));
  return AdminClient(target, std::move(token), clock);
}

absl::StatusOr<AdminResponse> AdminClient::get(const std::string& path) {
  return send("GET", path, {}, "");
}

absl::StatusOr<AdminResponse> AdminClient::post(const std::string& path, const json::Object& body,
                                                const std::string& if_match) {
  http::Headers headers{{"Content-Type", "application/json"}};
  if (!if_match.empty()) headers.set("If-Match", if_match);
  return send("POST", path, std::move(headers), json::write(body));
}

absl::StatusOr<AdminResponse> AdminClient::send(const std::string& method, const std::string& path,
                                                http::Headers headers, std::string body) {
  headers.set("Authorization", "Bearer " + base::to_hex(token_.reveal()));
  const auto response =
      client_->request(method, "/admin/v1" + path, std::move(headers), std::move(body),
                       base::Deadline::after(clock_, kRequestTimeoutMs));
  if (!response.ok())
    return absl::Status(response.status().code(),
                        address_ + " is not responding: " + base::str(response.status().message()));
  auto document = json::parse(response->body, {.max_bytes = response->body.size()});
  if (!document.ok() || !document->is_object())
    return absl::UnavailableError(address_ + " returned an unexpected response (HTTP " +
                                  std::to_string(response->status) + ")");
  return AdminResponse{response->status, std::string(response->headers.get("ETag")),
                       std::move(*document)};
}

absl::StatusOr<AdminClient> connect(const AdminOptions& options) {
  static const base::SystemClock clock;
  BOOKSTORE_ASSIGN_OR_RETURN(const AdminTarget target, find_admin(options, clock));
  return AdminClient::open(target, clock);
}

}  // namespace bookstore::cli
