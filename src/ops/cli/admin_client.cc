#include "cli/admin_client.h"

#include "base/bytes.h"
#include "base/status.h"
#include "cli/exit_code.h"
#include "cli/orders/order_text.h"
#include "keys/platform_key.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kProbeTimeoutMs = 1'000;
constexpr size_t kAdminResponseBytesMax = 32 << 20;  // the largest catalogue export

// Returns a hint to append to the problem with this code, or "".
std::string hint_for(const std::string& code) {
  if (code == "token_wrong" || code == "token_missing")
    return "; specify an active token with --token-file ('./bookstore tokens' manages them)";
  if (code == "no_such_order")
    return "; search by name, e-mail address or id suffix with 'bookstore orders find'";
  if (code == "not_in_review") return "; check its state with 'bookstore orders show'";
  if (code == "revision_mismatch") return "; check the order's current state and retry";
  if (code == "outcome_unknown") return "; check the result with 'bookstore orders show'";
  if (code == "no_such_book") return "; the id is the last part of the address of the book's page";
  if (code == "no_such_model") return "; 'bookstore fraud models' lists them";
  if (code == "no_such_route")
    return "; the orchestrator was started without an admin token (--admin-token-file)";
  return "";
}

}  // namespace

AdminClient::AdminClient(const AdminTarget& target, crypto::Secret token)
    : target_(target),
      address_(target.url.substr(target.url.find("//") + 2)),
      token_(std::move(token)),
      agent_({.body_bytes_max = kAdminResponseBytesMax, .ca_file = target.ca_file}) {}

absl::StatusOr<AdminClient> AdminClient::open(const AdminTarget& target) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto token, keys::load_key_file(target.token_file));
  return AdminClient(target, std::move(token));
}

absl::StatusOr<AdminResponse> AdminClient::get(const std::string& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response, send("GET", path));
  return parse(response);
}

absl::StatusOr<std::string> AdminClient::get_text(const std::string& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(http::Response response, send("GET", path));
  if (response.status != 200) BOOKSTORE_RETURN_IF_ERROR(body_of(parse(response)).status());
  return std::move(response.body);
}

bool AdminClient::is_responding() {
  return agent_.send({.url = target_.url + "/healthz"}, kProbeTimeoutMs).ok();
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

absl::StatusOr<AdminResponse> AdminClient::upload(const std::string& path,
                                                  const std::string& content_type,
                                                  const std::string& contents) {
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response,
                             send("POST", path, {{"Content-Type", content_type}}, contents));
  return parse(response);
}

absl::StatusOr<AdminResponse> AdminClient::remove(const std::string& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(const http::Response response, send("DELETE", path));
  return parse(response);
}

absl::StatusOr<http::Response> AdminClient::send(const std::string& method, const std::string& path,
                                                 http::Headers headers, std::string_view body) {
  headers.add("Authorization", "Bearer " + base::to_hex(token_.reveal()));
  const std::string url = target_.url + "/admin/v1" + path;
  // An action is never sent twice, so it would fail on a connection that the server is closing.
  if (method != "GET") agent_.close();
  http::Transfer transfer = agent_.send({method, url, std::move(headers), body}, timeout_ms_);
  if (transfer.failure == http::Transfer::Failure::kCertificate)
    return mark_unavailable(transfer.error("cannot verify the certificate of " + address_ + ": " +
                                           transfer.detail +
                                           "; check the host name, or pass its CA with --ca-file"));
  if (!transfer.ok())
    return mark_unavailable(transfer.error(address_ + " is not responding: " + transfer.detail));
  return std::move(transfer.response);
}

absl::StatusOr<AdminResponse> AdminClient::parse(const http::Response& response) const {
  if (response.status == 204) return AdminResponse{response.status, "", json::Object()};
  auto document = json::parse(response.body, {.max_bytes = response.body.size()});
  // A route without a result returns 204, so an empty object confirms nothing.
  if (!document.ok() || !document->is_object() || document->get_object().empty())
    return mark_unavailable(absl::UnavailableError(address_ +
                                                   " returned an unexpected response (HTTP " +
                                                   std::to_string(response.status) + ")"));
  return AdminResponse{response.status, std::string(response.headers.get("ETag")),
                       std::move(*document)};
}

absl::StatusOr<json::Value> body_of(absl::StatusOr<AdminResponse> response) {
  if (!response.ok()) return response.status();
  if (response->ok()) return std::move(response->body);
  const std::string code = field_text(response->body, "/code");
  const std::string message = problem_message(response->body) + hint_for(code);
  if (code == "no_such_order") return exit_error(kExitNoSuchOrder, message);
  const bool temporary = response->status >= 500 || response->status == 429;
  return exit_error(temporary ? kExitUnavailable : kExitFailure, message);
}

absl::StatusOr<json::Value> require_list(absl::StatusOr<json::Value> body, const char* pointer) {
  if (!body.ok()) return body;
  boost::system::error_code missing;
  const json::Value* const list = body->find_pointer(pointer, missing);
  if (list != nullptr && list->is_array()) return body;
  return exit_error(kExitUnavailable,
                    std::string("the server returned an unexpected response without ") + pointer);
}

}  // namespace bookstore::cli
