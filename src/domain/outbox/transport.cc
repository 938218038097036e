#include "outbox/transport.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <memory>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "outbox/webhook.h"

namespace bookstore::outbox {
namespace {

constexpr long kTransportConnectTimeoutMs = 10'000;
constexpr base::DurationMs kWebhookTimeoutMs = 15'000;
constexpr base::DurationMs kSmtpTimeoutMs = 60'000;
constexpr size_t kWebhookResponseBytesMax = 64 << 10;
constexpr char kAddressRule[] =
    "a public address needs https, and link-local and reserved addresses are not allowed";

struct ServerUrl {
  std::string scheme;
  std::string host;
  std::optional<base::IpAddress> address;  // Set if the host is an IP address.
};

// Returns nullopt if `url` is malformed or has credentials.
std::optional<ServerUrl> parse_server_url(const std::string& url) {
  const std::unique_ptr<CURLU, void (*)(CURLU*)> parsed(curl_url(), curl_url_cleanup);
  const auto part = [&](CURLUPart which) -> std::optional<std::string> {
    char* text = nullptr;
    if (curl_url_get(parsed.get(), which, &text, 0) != CURLUE_OK) return std::nullopt;
    const std::unique_ptr<char, void (*)(void*)> owner(text, curl_free);
    return text;
  };
  if (!std::ranges::all_of(url, [](unsigned char c) { return absl::ascii_isgraph(c); }) ||
      curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), CURLU_DISALLOW_USER) != CURLUE_OK) {
    return std::nullopt;
  }
  std::string host = part(CURLUPART_HOST).value_or("");
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  return ServerUrl{part(CURLUPART_SCHEME).value_or(""), host, base::IpAddress::parse(host)};
}

using CurlList = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;

CurlList curl_list(const std::vector<std::string>& items) {
  curl_slist* list = nullptr;
  for (const std::string& item : items) list = curl_slist_append(list, item.c_str());
  return {list, curl_slist_free_all};
}

long response_code(CURL* curl) {
  long code = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &code);
  return code;
}

int report_progress(void* may_continue, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return (*static_cast<std::function<bool()>*>(may_continue))() ? 0 : 1;
}

size_t read_content(char* buffer, size_t size, size_t count, void* data) {
  auto& unsent = *static_cast<std::string_view*>(data);
  const size_t copied = unsent.copy(buffer, size * count);
  unsent.remove_prefix(copied);
  return copied;
}

struct WebhookCall {
  bool uses_tls = false;
  bool blocked = false;
  size_t response_bytes = 0;
};

size_t discard_response(char*, size_t, size_t count, void* data) {
  auto& call = *static_cast<WebhookCall*>(data);
  call.response_bytes += count;
  return call.response_bytes > kWebhookResponseBytesMax ? 0 : count;
}

// libcurl calls this after name resolution, so DNS rebinding cannot bypass the check.
curl_socket_t open_webhook_socket(void* data, curlsocktype, curl_sockaddr* to) {
  auto& call = *static_cast<WebhookCall*>(data);
  const void* const bytes =
      to->family == AF_INET
          ? static_cast<const void*>(&reinterpret_cast<sockaddr_in*>(&to->addr)->sin_addr)
          : static_cast<const void*>(&reinterpret_cast<sockaddr_in6*>(&to->addr)->sin6_addr);
  std::array<char, INET6_ADDRSTRLEN> text{};
  inet_ntop(to->family, bytes, text.data(), text.size());
  const auto address = base::IpAddress::parse(text.data());
  call.blocked = !address || !may_receive_webhooks(*address, call.uses_tls);
  return call.blocked ? CURL_SOCKET_BAD
                      : socket(to->family, to->socktype | SOCK_CLOEXEC, to->protocol);
}

}  // namespace

absl::StatusOr<bool> is_loopback_smtp_url(const std::string& url) {
  const auto parsed = parse_server_url(url);
  if (!parsed || (parsed->scheme != "smtp" && parsed->scheme != "smtps")) {
    return absl::InvalidArgumentError(
        "must be smtp://HOST:PORT or smtps://HOST:PORT, without a user or password");
  }
  if (!parsed->address) return parsed->host == "localhost";
  return base::IpNetwork::parse("127.0.0.0/8")->contains(*parsed->address) ||
         parsed->address == base::IpAddress::parse("::1");
}

absl::Status check_webhook_url(const std::string& url) {
  const auto parsed = parse_server_url(url);
  if (!parsed || (parsed->scheme != "http" && parsed->scheme != "https"))
    return absl::InvalidArgumentError("Must be an https or http URL without a user or password.");
  if (parsed->address && !may_receive_webhooks(*parsed->address, parsed->scheme == "https"))
    return absl::InvalidArgumentError(absl::StrCat("The address is blocked: ", kAddressRule, "."));
  return absl::OkStatus();
}

Transport::Transport(std::function<bool()> may_continue) : may_continue_(std::move(may_continue)) {
  [[maybe_unused]] static const CURLcode once = curl_global_init(CURL_GLOBAL_DEFAULT);
}

void Transport::prepare(const std::string& url, const char* protocols,
                        base::DurationMs timeout_ms) {
  if (curl_ == nullptr) curl_ = curl_easy_init();
  BOOKSTORE_CHECK(curl_ != nullptr, "failed to allocate a libcurl handle");
  curl_easy_setopt(curl_, CURLOPT_URL, url.c_str());
  curl_easy_setopt(curl_, CURLOPT_PROTOCOLS_STR, protocols);
  curl_easy_setopt(curl_, CURLOPT_PROXY, "");
  curl_easy_setopt(curl_, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl_, CURLOPT_QUICK_EXIT, 1L);  // An abort does not wait for name resolution.
  curl_easy_setopt(curl_, CURLOPT_CONNECTTIMEOUT_MS, kTransportConnectTimeoutMs);
  curl_easy_setopt(curl_, CURLOPT_TIMEOUT_MS, static_cast<long>(timeout_ms));
  curl_easy_setopt(curl_, CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(curl_, CURLOPT_XFERINFOFUNCTION, report_progress);
  curl_easy_setopt(curl_, CURLOPT_XFERINFODATA, &may_continue_);
}

Attempt Transport::send_mail(const SmtpServer& server, const Mail& mail, std::string_view content) {
  prepare(server.url, "smtp,smtps", kSmtpTimeoutMs);
  if (!server.ca_file.empty() || !is_loopback_smtp_url(server.url).value_or(false))
    curl_easy_setopt(curl_, CURLOPT_USE_SSL, static_cast<long>(CURLUSESSL_ALL));
  if (!server.ca_file.empty()) curl_easy_setopt(curl_, CURLOPT_CAINFO, server.ca_file.c_str());
  if (server.password) {
    const crypto::Secret terminated(std::string(server.password->reveal()) + '\0');
    curl_easy_setopt(curl_, CURLOPT_USERNAME, server.user.c_str());
    curl_easy_setopt(curl_, CURLOPT_PASSWORD, terminated.reveal().data());
  }
  const CurlList recipients = curl_list({"<" + mail.to + ">"});
  std::array<char, CURL_ERROR_SIZE> error{};
  curl_easy_setopt(curl_, CURLOPT_MAIL_FROM, ("<" + mail.from + ">").c_str());
  curl_easy_setopt(curl_, CURLOPT_MAIL_RCPT, recipients.get());
  curl_easy_setopt(curl_, CURLOPT_UPLOAD, 1L);
  curl_easy_setopt(curl_, CURLOPT_READFUNCTION, read_content);
  curl_easy_setopt(curl_, CURLOPT_READDATA, &content);
  curl_easy_setopt(curl_, CURLOPT_ERRORBUFFER, error.data());
  const CURLcode result = curl_easy_perform(curl_);
  const long reply = response_code(curl_);
  curl_easy_reset(curl_);  // Keeps the connection.
  if (result == CURLE_OK) return {};
  close();
  if (reply < 400) return {Verdict::kUnreachable, curl_easy_strerror(result)};
  // Only libcurl's error text identifies the command that failed.
  const bool is_for_recipient = std::string_view(error.data()).starts_with("RCPT failed");
  const bool is_for_sender = std::string_view(error.data()).starts_with("MAIL failed");
  const char* const subject = is_for_recipient               ? "the recipient"
                              : is_for_sender                ? "the sender"
                              : content.empty()              ? "the message"
                              : result == CURLE_LOGIN_DENIED ? "the login"
                                                             : "the session";
  return {verdict_of_smtp_reply(reply, is_for_recipient || content.empty()),
          absl::StrCat("the SMTP server refused ", subject, " with code ", reply)};
}

Attempt Transport::post(const std::string& url, std::vector<std::string> headers,
                        const std::string& body) {
  prepare(url, "http,https", kWebhookTimeoutMs);
  WebhookCall call{.uses_tls = parse_server_url(url).value_or(ServerUrl()).scheme == "https"};
  headers.insert(headers.end(), {"Content-Type: application/json", "Expect:"});
  const CurlList header_list = curl_list(headers);
  curl_easy_setopt(curl_, CURLOPT_HTTPHEADER, header_list.get());
  curl_easy_setopt(curl_, CURLOPT_USERAGENT, "bookstore-webhooks/1");
  curl_easy_setopt(curl_, CURLOPT_POSTFIELDS, body.c_str());
  curl_easy_setopt(curl_, CURLOPT_OPENSOCKETFUNCTION, open_webhook_socket);
  curl_easy_setopt(curl_, CURLOPT_OPENSOCKETDATA, &call);
  curl_easy_setopt(curl_, CURLOPT_WRITEFUNCTION, discard_response);
  curl_easy_setopt(curl_, CURLOPT_WRITEDATA, &call);
  const CURLcode result = curl_easy_perform(curl_);
  const long status = response_code(curl_);
  curl_easy_reset(curl_);
  // The status counts even if the response body was incomplete or too large.
  if (status < 200) {
    return {Verdict::kUnreachable, call.blocked
                                       ? absl::StrCat("the address is blocked: ", kAddressRule)
                                       : curl_easy_strerror(result)};
  }
  const Verdict verdict = verdict_of_http_status(status);
  if (verdict == Verdict::kDelivered) return {};
  return {verdict, absl::StrCat("the endpoint returned HTTP status ", status)};
}

void Transport::close() {
  if (curl_ == nullptr) return;
  // libcurl sends QUIT to an SMTP server and would wait for the reply.
  curl_socket_t connection = CURL_SOCKET_BAD;
  curl_easy_getinfo(curl_, CURLINFO_ACTIVESOCKET, &connection);
  if (connection != CURL_SOCKET_BAD) shutdown(connection, SHUT_RD);
  curl_easy_cleanup(std::exchange(curl_, nullptr));
}

}  // namespace bookstore::outbox
