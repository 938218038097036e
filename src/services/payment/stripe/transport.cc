#include "payment/stripe/transport.h"

#include <curl/curl.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "payment/stripe/responses.h"

namespace bookstore::payment::stripe {
namespace {

// Returning less than `count` aborts the transfer.
size_t append_body(char* bytes, size_t, size_t count, void* data) {
  auto& body = *static_cast<std::string*>(data);
  if (body.size() + count > kResponseBytesMax) return 0;
  body.append(bytes, count);
  return count;
}

CURL* new_handle() {
  [[maybe_unused]] static const CURLcode once = curl_global_init(CURL_GLOBAL_DEFAULT);
  CURL* const curl = curl_easy_init();
  BOOKSTORE_CHECK(curl != nullptr, "out of memory");
  return curl;
}

using HeaderList = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

HeaderList headers_of(const Request& request) {
  curl_slist* list = curl_slist_append(nullptr, "Expect:");  // Saves a round trip.
  list = curl_slist_append(list, absl::StrCat("Stripe-Version: ", kApiVersion).c_str());
  if (!request.idempotency_key.empty())
    list = curl_slist_append(list, ("Idempotency-Key: " + request.idempotency_key).c_str());
  return {list, curl_slist_free_all};
}

}  // namespace

// A libcurl handle, which keeps its connection open between requests.
class Transport::Connection {
 public:
  Connection(const std::string& api_url, const crypto::Secret& secret_key) : api_url_(api_url) {
    std::string key(secret_key.reveal());
    set(CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
    set(CURLOPT_XOAUTH2_BEARER, key.c_str());
    crypto::secure_zero(key);
    // Plain HTTP is limited to loopback, and a proxy could read the key.
    if (!api_url.starts_with("https://")) set(CURLOPT_PROXY, "");
    set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
    set(CURLOPT_USERAGENT, "bookstore-payment/1");
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_QUICK_EXIT, 1L);  // After a timeout, do not wait for the resolver's thread.
    set(CURLOPT_WRITEFUNCTION, append_body);
  }
  ~Connection() { curl_easy_cleanup(curl_); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  absl::StatusOr<HttpResponse> send(const Request& request, base::DurationMs timeout_ms) {
    HttpResponse response;
    const HeaderList headers = headers_of(request);
    set(CURLOPT_URL, (api_url_ + request.target).c_str());
    set(CURLOPT_HTTPHEADER, headers.get());
    if (request.idempotency_key.empty()) {
      set(CURLOPT_HTTPGET, 1L);
    } else {
      set(CURLOPT_POSTFIELDS, request.form.c_str());
    }
    set(CURLOPT_WRITEDATA, static_cast<void*>(&response.body));
    // For libcurl, 0 means no timeout.
    set(CURLOPT_TIMEOUT_MS, std::max(1L, static_cast<long>(timeout_ms)));
    const CURLcode result = curl_easy_perform(curl_);
    if (result == CURLE_OPERATION_TIMEDOUT)
      return absl::DeadlineExceededError("Stripe did not respond in time");
    if (result == CURLE_WRITE_ERROR)
      return absl::UnavailableError("Stripe's response is too large");
    if (result != CURLE_OK)
      return absl::UnavailableError(
          absl::StrCat("cannot reach Stripe: ", curl_easy_strerror(result)));
    read_head(response);
    return response;
  }

 private:
  void set(CURLoption option, auto value) { curl_easy_setopt(curl_, option, value); }

  void read_head(HttpResponse& response) {
    long status = 0;
    curl_easy_getinfo(curl_, CURLINFO_RESPONSE_CODE, &status);
    response.status = static_cast<int>(status);
    curl_off_t retry_after_seconds = 0;
    curl_easy_getinfo(curl_, CURLINFO_RETRY_AFTER, &retry_after_seconds);
    response.retry_after_ms = std::clamp<curl_off_t>(retry_after_seconds, 0, 30) * 1'000;
    curl_header* header = nullptr;
    if (curl_easy_header(curl_, "Request-Id", 0, CURLH_HEADER, -1, &header) == CURLHE_OK &&
        is_valid_id(header->value, "req_"))
      response.request_id = header->value;
  }

  const std::string& api_url_;
  CURL* const curl_ = new_handle();
};

Transport::Transport(std::string api_url, crypto::Secret secret_key)
    : api_url_(std::move(api_url)), secret_key_(std::move(secret_key)) {}

Transport::~Transport() = default;

absl::StatusOr<HttpResponse> Transport::send(const Request& request, base::DurationMs timeout_ms) {
  std::unique_ptr<Connection> connection;
  std::unique_lock lock(mutex_);
  if (idle_.empty()) idle_.push_back(std::make_unique<Connection>(api_url_, secret_key_));
  connection = std::move(idle_.back());
  idle_.pop_back();
  lock.unlock();
  auto response = connection->send(request, timeout_ms);
  lock.lock();
  idle_.push_back(std::move(connection));
  return response;
}

}  // namespace bookstore::payment::stripe
