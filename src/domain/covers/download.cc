#include "covers/download.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <sys/socket.h>

#include <array>
#include <memory>

#include "absl/strings/str_cat.h"

namespace bookstore::covers {
namespace {

constexpr long kRedirectsMax = 3;
constexpr long kConnectTimeoutMs = 5'000;

struct Transfer {
  const DownloadPolicy& policy;
  std::string body;
  bool too_large = false;
  std::string blocked_reason;  // Error message; set if an address was blocked.
};

std::optional<base::IpAddress> address_of(const sockaddr& address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  const void* bytes =
      address.sa_family == AF_INET
          ? static_cast<const void*>(&reinterpret_cast<const sockaddr_in&>(address).sin_addr)
          : static_cast<const void*>(&reinterpret_cast<const sockaddr_in6&>(address).sin6_addr);
  if (inet_ntop(address.sa_family, bytes, text.data(), text.size()) == nullptr) return std::nullopt;
  return base::IpAddress::parse(text.data());
}

// CURLOPT_OPENSOCKETFUNCTION callback. libcurl calls it after name resolution, for each address
// that it tries.
curl_socket_t open_socket(void* data, curlsocktype, curl_sockaddr* to) {
  auto& transfer = *static_cast<Transfer*>(data);
  const bool is_ip = to->family == AF_INET || to->family == AF_INET6;
  const auto address = is_ip ? address_of(to->addr) : std::nullopt;
  if (!address || !transfer.policy.may_connect(*address)) {
    transfer.blocked_reason = "the URL leads to an IP address that is not public";
    return CURL_SOCKET_BAD;
  }
  return socket(to->family, to->socktype | SOCK_CLOEXEC, to->protocol);
}

size_t append_body(char* bytes, size_t, size_t count, void* data) {
  auto& transfer = *static_cast<Transfer*>(data);
  transfer.too_large = transfer.body.size() + count > transfer.policy.bytes_max;
  if (transfer.too_large) return 0;
  transfer.body.append(bytes, count);
  return count;
}

absl::Status transfer_status(CURL* curl, CURLcode result, const Transfer& transfer) {
  if (!transfer.blocked_reason.empty()) return absl::InvalidArgumentError(transfer.blocked_reason);
  if (transfer.too_large || result == CURLE_FILESIZE_EXCEEDED) {
    return absl::InvalidArgumentError(
        absl::StrCat("the image is larger than ", transfer.policy.bytes_max >> 10, " KiB"));
  }
  long status = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  if (result == CURLE_HTTP_RETURNED_ERROR) {
    const std::string text = absl::StrCat("the server returned HTTP status ", status);
    const bool transient = status >= 500 || status == 408 || status == 429;
    return transient ? absl::UnavailableError(text) : absl::InvalidArgumentError(text);
  }
  if (result == CURLE_OK) return absl::OkStatus();
  const bool permanent = result == CURLE_URL_MALFORMAT || result == CURLE_UNSUPPORTED_PROTOCOL ||
                         result == CURLE_TOO_MANY_REDIRECTS;
  const std::string text = curl_easy_strerror(result);
  return permanent ? absl::InvalidArgumentError(text) : absl::UnavailableError(text);
}

}  // namespace

absl::StatusOr<std::string> download(const std::string& url, const DownloadPolicy& policy) {
  [[maybe_unused]] static const CURLcode once = curl_global_init(CURL_GLOBAL_DEFAULT);
  const std::unique_ptr<CURL, void (*)(CURL*)> curl(curl_easy_init(), curl_easy_cleanup);
  if (curl == nullptr) return absl::UnavailableError("failed to allocate a libcurl handle");
  Transfer transfer{.policy = policy, .body = {}, .blocked_reason = {}};
  const auto set = [&](CURLoption option, auto value) {
    curl_easy_setopt(curl.get(), option, value);
  };
  set(CURLOPT_URL, url.c_str());
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_REDIR_PROTOCOLS_STR, "http,https");
  set(CURLOPT_FOLLOWLOCATION, 1L);
  set(CURLOPT_MAXREDIRS, kRedirectsMax);
  set(CURLOPT_PROXY, "");  // Ignores proxy variables: a proxy bypasses the address check.
  set(CURLOPT_OPENSOCKETFUNCTION, open_socket);
  set(CURLOPT_OPENSOCKETDATA, static_cast<void*>(&transfer));
  set(CURLOPT_WRITEFUNCTION, append_body);
  set(CURLOPT_WRITEDATA, static_cast<void*>(&transfer));
  set(CURLOPT_MAXFILESIZE_LARGE, static_cast<curl_off_t>(policy.bytes_max));
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(policy.timeout_ms));
  set(CURLOPT_CONNECTTIMEOUT_MS, kConnectTimeoutMs);
  set(CURLOPT_FAILONERROR, 1L);
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_USERAGENT, "bookstore-covers/1");
  const CURLcode result = curl_easy_perform(curl.get());
  if (const absl::Status status = transfer_status(curl.get(), result, transfer); !status.ok())
    return status;
  return std::move(transfer.body);
}

}  // namespace bookstore::covers
