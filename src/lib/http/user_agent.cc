#include "http/user_agent.h"

#include <curl/curl.h>
#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"

namespace bookstore::http {
namespace {

// libcurl scans all headers to return one, so reading thousands would take quadratic time.
constexpr int kResponseHeadersMax = 100;

using CurlText = std::unique_ptr<char, void (*)(void*)>;

// The state of one transfer, which libcurl passes to the callbacks.
struct Call {
  // The handle's options point to this object. Resetting them keeps the connections.
  ~Call() {
    curl_easy_reset(curl);
    curl_slist_free_all(lines);
  }
  void set(CURLoption option, auto value) const { curl_easy_setopt(curl, option, value); }
  void set_unless_empty(CURLoption option, const std::string& text) const {
    if (!text.empty()) set(option, text.c_str());
  }
  void set_secret(CURLoption option, std::string_view secret) const {
    std::string terminated(secret);
    set(option, terminated.c_str());
    explicit_bzero(terminated.data(), terminated.size());
  }
  void add_line(const std::string& line) { lines = curl_slist_append(lines, line.c_str()); }
  int response_code() const {
    long code = 0;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &code);
    return static_cast<int>(code);
  }

  CURL* const curl;
  const UserAgentOptions& options;
  curl_slist* lines = nullptr;  // HTTP headers or SMTP recipients.
  std::array<char, CURL_ERROR_SIZE> error{};
  std::string body;
  bool blocked = false;  // Of the last address that was tried.
  int send_attempts = 0;
};

std::optional<base::IpAddress> address_of(const curl_sockaddr& to) {
  std::array<char, NI_MAXHOST> text{};
  if (getnameinfo(&to.addr, to.addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) != 0)
    return std::nullopt;
  return base::IpAddress::parse(text.data());
}

// libcurl calls this after name resolution, for each address that it tries.
curl_socket_t open_socket(void* data, curlsocktype, curl_sockaddr* to) {
  auto& call = *static_cast<Call*>(data);
  if (call.options.may_connect) {
    const auto address = address_of(*to);
    call.blocked = !address || !call.options.may_connect(*address);
    if (call.blocked) return CURL_SOCKET_BAD;
  }
  return socket(to->family, to->socktype | SOCK_CLOEXEC, to->protocol);
}

// libcurl has no option against resending, but it calls this before each attempt.
int allow_first_attempt(void* data, char*, char*, int, int) {
  return ++static_cast<Call*>(data)->send_attempts == 1 ? CURL_PREREQFUNC_OK
                                                        : CURL_PREREQFUNC_ABORT;
}

int check_cancellation(void* data, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<Call*>(data)->options.may_continue() ? 0 : 1;
}

// Returning less than `count` ends the transfer with CURLE_WRITE_ERROR.
size_t append_body(char* bytes, size_t, size_t count, void* data) {
  auto& call = *static_cast<Call*>(data);
  if (call.body.size() + count > call.options.body_bytes_max) return 0;
  call.body.append(bytes, count);
  return count;
}

size_t read_content(char* buffer, size_t size, size_t count, void* data) {
  auto& unsent = *static_cast<std::string_view*>(data);
  const size_t copied = unsent.copy(buffer, size * count);
  unsent.remove_prefix(copied);
  return copied;
}

void set_connection(Call& call, const std::string& url, const char* protocols,
                    base::DurationMs timeout_ms) {
  const UserAgentOptions& options = call.options;
  call.set(CURLOPT_URL, url.c_str());
  call.set(CURLOPT_PROTOCOLS_STR, protocols);  // Also limits redirects.
  if (!options.use_https_proxy || options.may_connect || !url.starts_with("https://"))
    call.set(CURLOPT_PROXY, "");
  call.set(CURLOPT_OPENSOCKETFUNCTION, open_socket);
  call.set(CURLOPT_OPENSOCKETDATA, &call);
  call.set(CURLOPT_ERRORBUFFER, call.error.data());

  call.set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  call.set_unless_empty(CURLOPT_CAINFO, options.ca_file);
  if (!options.ca_file.empty()) call.set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  call.set_unless_empty(CURLOPT_SSLCERT, options.client_certificate_file);
  call.set_unless_empty(CURLOPT_SSLKEY, options.client_key_file);

  call.set(CURLOPT_TIMEOUT_MS, std::max<long>(1, timeout_ms));  // For libcurl, 0 means no timeout.
  call.set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options.connect_timeout_ms));
  call.set(CURLOPT_NOSIGNAL, 1L);
  call.set(CURLOPT_QUICK_EXIT, 1L);  // After a timeout, do not wait for the resolver's thread.
  if (options.may_continue) {
    call.set(CURLOPT_NOPROGRESS, 0L);
    call.set(CURLOPT_XFERINFOFUNCTION, check_cancellation);
    call.set(CURLOPT_XFERINFODATA, &call);
  }
}

// For libcurl, "Name;" is an empty header, and "Name:" removes one of its default headers.
void set_headers(Call& call, const OutgoingRequest& request) {
  for (const auto& [name, value] : request.headers)
    call.add_line(value.empty() ? name + ";" : absl::StrCat(name, ": ", value));
  if (!request.headers.has("Content-Type")) call.add_line("Content-Type:");
  call.add_line("Expect:");  // Saves the round trip of "100 Continue".
  call.set(CURLOPT_HTTPHEADER, call.lines);
  call.set_unless_empty(CURLOPT_USERAGENT, call.options.name);
  if (!request.bearer_token.empty()) {
    call.set(CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
    call.set_secret(CURLOPT_XOAUTH2_BEARER, request.bearer_token);
  }
}

void set_method_and_bodies(Call& call, const OutgoingRequest& request) {
  call.set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
  if (request.method == "HEAD") return call.set(CURLOPT_NOBODY, 1L);
  if (request.method == "POST" || !request.body.empty()) {
    // With a null pointer, libcurl would read the body from standard input.
    call.set(CURLOPT_POSTFIELDS, request.body.empty() ? "" : request.body.data());
    call.set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
  }
  if (request.method != "GET" && !request.may_resend) {
    call.set(CURLOPT_PREREQFUNCTION, allow_first_attempt);
    call.set(CURLOPT_PREREQDATA, &call);
  }
  call.set(CURLOPT_MAXFILESIZE_LARGE, static_cast<curl_off_t>(call.options.body_bytes_max));
  call.set(CURLOPT_WRITEFUNCTION, append_body);
  call.set(CURLOPT_WRITEDATA, &call);
}

Transfer::Failure failure_of(CURLcode result) {
  using enum Transfer::Failure;
  switch (result) {
    case CURLE_URL_MALFORMAT:
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_TOO_MANY_REDIRECTS:
      return kInvalid;
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return kCertificate;
    case CURLE_OPERATION_TIMEDOUT:
      return kTimeout;
    case CURLE_ABORTED_BY_CALLBACK:
      return kCancelled;
    case CURLE_FILESIZE_EXCEEDED:
    case CURLE_WRITE_ERROR:
      return kTooLarge;
    default:
      return kNetwork;
  }
}

Transfer failed(Transfer::Failure failure, const char* reason, const char* detail = "") {
  return {.failure = failure, .reason = reason, .detail = *detail != '\0' ? detail : reason};
}

Transfer perform(Call& call) {
  const CURLcode result = curl_easy_perform(call.curl);
  if (result == CURLE_OK) return {};
  if (call.blocked) return failed(Transfer::Failure::kBlocked, "the address is blocked");
  if (call.send_attempts > 1)
    return failed(Transfer::Failure::kNetwork, "the connection closed before the response");
  return failed(failure_of(result), curl_easy_strerror(result), call.error.data());
}

Headers response_headers(CURL* curl) {
  Headers headers;
  curl_header* header = nullptr;
  for (int count = 0; count < kResponseHeadersMax; ++count) {
    header = curl_easy_nextheader(curl, CURLH_HEADER, /*request=*/-1, header);
    if (header == nullptr) break;
    headers.add(header->name, std::string(absl::StripAsciiWhitespace(header->value)));
  }
  return headers;
}

std::optional<MailFailure> perform_mail(Call& call, std::string_view unsent) {
  call.set(CURLOPT_UPLOAD, 1L);
  call.set(CURLOPT_READFUNCTION, read_content);
  call.set(CURLOPT_READDATA, &unsent);
  const CURLcode result = curl_easy_perform(call.curl);
  if (result == CURLE_OK) return std::nullopt;
  // Only libcurl's error text identifies the command that failed.
  const std::string_view error = call.error.data();
  using enum MailFailure::Step;
  const auto step = error.starts_with("RCPT failed")   ? kRecipient
                    : error.starts_with("MAIL failed") ? kSender
                    : unsent.empty()                   ? kMessage
                    : result == CURLE_LOGIN_DENIED     ? kLogin
                                                       : kSession;
  return MailFailure{step, call.response_code(), curl_easy_strerror(result)};
}

void close_handle(void* curl) {
  // libcurl sends QUIT to an SMTP server and would wait for the reply.
  curl_socket_t connection = CURL_SOCKET_BAD;
  curl_easy_getinfo(curl, CURLINFO_ACTIVESOCKET, &connection);
  if (connection != CURL_SOCKET_BAD) shutdown(connection, SHUT_RD);
  curl_easy_cleanup(curl);
}

}  // namespace

absl::Status Transfer::error(const std::string& message) const {
  return failure == Failure::kTimeout ? absl::DeadlineExceededError(message)
                                      : absl::UnavailableError(message);
}

UserAgent::UserAgent(UserAgentOptions options)
    : options_(std::move(options)), curl_(nullptr, close_handle) {
  [[maybe_unused]] static const CURLcode once = curl_global_init(CURL_GLOBAL_DEFAULT);
}

void* UserAgent::handle() {
  if (curl_ == nullptr) curl_.reset(curl_easy_init());
  BOOKSTORE_CHECK(curl_ != nullptr, "failed to allocate a libcurl handle");
  return curl_.get();
}

Transfer UserAgent::send(const OutgoingRequest& request, base::DurationMs timeout_ms) {
  for (const auto& [name, value] : request.headers) {
    if ((name + value).find_first_of("\r\n") != std::string::npos)
      return failed(Transfer::Failure::kInvalid, "a header contains a line break");
  }
  Call call{handle(), options_};
  set_connection(call, request.url, "http,https", timeout_ms);
  set_headers(call, request);
  set_method_and_bodies(call, request);
  if (options_.redirects_max > 0) {
    call.set(CURLOPT_FOLLOWLOCATION, 1L);
    call.set(CURLOPT_MAXREDIRS, static_cast<long>(options_.redirects_max));
  }
  Transfer transfer = perform(call);
  transfer.response = {call.response_code(), response_headers(call.curl), std::move(call.body)};
  curl_easy_getinfo(call.curl, CURLINFO_RETRY_AFTER, &transfer.retry_after_seconds);
  return transfer;
}

std::optional<MailFailure> UserAgent::send_mail(const OutgoingMail& mail,
                                                base::DurationMs timeout_ms) {
  std::optional<MailFailure> failure;
  {  // The call must end before its handle is closed.
    Call call{handle(), options_};
    set_connection(call, mail.url, "smtp,smtps", timeout_ms);
    if (mail.require_tls) call.set(CURLOPT_USE_SSL, static_cast<long>(CURLUSESSL_ALL));
    call.set_unless_empty(CURLOPT_CAINFO, mail.ca_file);
    if (mail.password) {
      call.set(CURLOPT_USERNAME, mail.user.c_str());
      call.set_secret(CURLOPT_PASSWORD, *mail.password);
    }
    call.set(CURLOPT_MAIL_FROM, ("<" + mail.from + ">").c_str());
    call.add_line("<" + mail.to + ">");
    call.set(CURLOPT_MAIL_RCPT, call.lines);
    failure = perform_mail(call, mail.content);
  }
  if (failure) close();
  return failure;
}

std::optional<ServerUrl> parse_server_url(const std::string& url) {
  const std::unique_ptr<CURLU, void (*)(CURLU*)> parsed(curl_url(), curl_url_cleanup);
  if (curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK) return std::nullopt;
  const auto part = [&](CURLUPart which) -> std::optional<std::string> {
    char* text = nullptr;
    if (curl_url_get(parsed.get(), which, &text, 0) != CURLUE_OK) return std::nullopt;
    return CurlText(text, curl_free).get();
  };
  std::string host = part(CURLUPART_HOST).value_or("");
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  return ServerUrl{.scheme = part(CURLUPART_SCHEME).value_or(""),
                   .host = host,
                   .address = base::IpAddress::parse(host),
                   .has_credentials = part(CURLUPART_USER) || part(CURLUPART_PASSWORD)};
}

std::string percent_decode_leniently(const std::string& text) {
  int size = 0;
  const CurlText decoded(curl_easy_unescape(nullptr, text.c_str(), 0, &size), curl_free);
  return decoded ? std::string(decoded.get(), static_cast<size_t>(size)) : "";
}

}  // namespace bookstore::http
