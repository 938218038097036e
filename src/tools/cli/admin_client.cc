#include "cli/admin_client.h"

#include <curl/curl.h>

#include "base/bytes.h"
#include "base/ip_address.h"
#include "base/status.h"
#include "crypto/platform_key.h"
#include "http/client.h"
#include "http/public_url.h"
#include "http/trusted_proxies.h"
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

size_t append_response_bytes(char* bytes, size_t, size_t count, void* data) {
  auto& body = *static_cast<std::string*>(data);
  if (body.size() + count > kAdminResponseBytesMax) return 0;
  body.append(bytes, count);
  return count;
}

absl::Status transfer_error(const std::string& address, CURLcode result, const char* detail) {
  const std::string reason = *detail != '\0' ? detail : curl_easy_strerror(result);
  if (result == CURLE_PEER_FAILED_VERIFICATION || result == CURLE_SSL_CACERT_BADFILE)
    return absl::UnavailableError("cannot verify the certificate of " + address + ": " + reason +
                                  "; check the host name, or pass its CA with --ca-file");
  return {result == CURLE_OPERATION_TIMEDOUT ? absl::StatusCode::kDeadlineExceeded
                                             : absl::StatusCode::kUnavailable,
          address + " is not responding: " + reason};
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
      curl_(curl_easy_init(), curl_easy_cleanup) {}

absl::StatusOr<AdminClient> AdminClient::open(const AdminTarget& target) {
  [[maybe_unused]] static const CURLcode once = curl_global_init(CURL_GLOBAL_DEFAULT);
  BOOKSTORE_ASSIGN_OR_RETURN(auto token, crypto::load_key_file(target.token_file));
  AdminClient client(target, std::move(token));
  if (client.curl_ == nullptr) return absl::UnavailableError("failed to allocate a libcurl handle");
  return client;
}

absl::StatusOr<AdminResponse> AdminClient::get(const std::string& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response, get_text(path));
  return parse(response);
}

absl::StatusOr<http::Response> AdminClient::get_text(const std::string& path) {
  return send("GET", path, {}, nullptr);
}

absl::StatusOr<AdminResponse> AdminClient::post(const std::string& path, const json::Object& body,
                                                const std::string& if_match) {
  std::vector<std::string> headers = {"Content-Type: application/json"};
  if (!if_match.empty()) headers.push_back("If-Match: " + if_match);
  const std::string text = json::write(body);
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response,
                             send("POST", path, std::move(headers), &text));
  return parse(response);
}

absl::StatusOr<AdminResponse> AdminClient::create(const std::string& path, const json::Object& body,
                                                  const std::string& key) {
  const std::string text = json::write(body);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const http::Response response,
      send("POST", path, {"Content-Type: application/json", "Idempotency-Key: " + key}, &text));
  return parse(response);
}

absl::StatusOr<AdminResponse> AdminClient::post_csv(const std::string& path,
                                                    const std::string& contents) {
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response,
                             send("POST", path, {"Content-Type: text/csv"}, &contents));
  return parse(response);
}

absl::StatusOr<AdminResponse> AdminClient::remove(const std::string& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response, send("DELETE", path, {}, nullptr));
  return parse(response);
}

absl::StatusOr<http::Response> AdminClient::send(const std::string& method, const std::string& path,
                                                 std::vector<std::string> headers,
                                                 const std::string* body) {
  headers.push_back("Authorization: Bearer " + base::to_hex(token_.reveal()));
  curl_slist* list = nullptr;
  for (const std::string& header : headers) list = curl_slist_append(list, header.c_str());
  const std::unique_ptr<curl_slist, void (*)(curl_slist*)> owner(list, curl_slist_free_all);
  const auto set = [&](CURLoption option, auto value) {
    curl_easy_setopt(curl_.get(), option, value);
  };
  http::Response response;
  char detail[CURL_ERROR_SIZE] = "";
  const std::string url =
      (target_.https ? "https://" : "http://") + address_ + target_.base_path + "/admin/v1" + path;
  set(CURLOPT_URL, url.c_str());
  set(CURLOPT_HTTPHEADER, list);
  set(CURLOPT_PROXY, "");  // A proxy variable would send a loopback request over the network.
  set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  if (!target_.ca_file.empty()) {
    set(CURLOPT_CAINFO, target_.ca_file.c_str());
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  }
  if (body != nullptr) {
    set(CURLOPT_POSTFIELDS, body->data());
    set(CURLOPT_POSTFIELDSIZE, static_cast<long>(body->size()));
  }
  if (method != "GET") {
    set(CURLOPT_CUSTOMREQUEST, method.c_str());
    set(CURLOPT_FRESH_CONNECT, 1L);  // libcurl repeats a request if a reused connection fails.
  }
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(kRequestTimeoutMs));
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_ERRORBUFFER, detail);
  set(CURLOPT_WRITEFUNCTION, append_response_bytes);
  set(CURLOPT_WRITEDATA, static_cast<void*>(&response.body));
  const CURLcode result = curl_easy_perform(curl_.get());
  long status = 0;
  curl_easy_getinfo(curl_.get(), CURLINFO_RESPONSE_CODE, &status);
  response.status = static_cast<int>(status);
  curl_header* etag = nullptr;
  if (curl_easy_header(curl_.get(), "ETag", 0, CURLH_HEADER, -1, &etag) == CURLHE_OK)
    response.headers.set("ETag", etag->value);
  curl_easy_reset(curl_.get());  // The options point to local variables.
  if (result != CURLE_OK) return transfer_error(address_, result, detail);
  return response;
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
