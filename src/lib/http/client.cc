#include "http/client.h"

#include "absl/strings/str_cat.h"

namespace bookstore::http {

Client::Client(const std::string& host, int port, const base::Clock& clock)
    : Client(host.find(':') == std::string::npos || host.starts_with('[')
                 ? absl::StrCat("http://", host, ":", port)
                 : absl::StrCat("http://[", host, "]:", port),
             UserAgentOptions(), clock) {}

Client::Client(std::string url, UserAgentOptions options, const base::Clock& clock)
    : url_(std::move(url)), clock_(clock), agent_(std::move(options)) {}

absl::StatusOr<Response> Client::request(const std::string& method, const std::string& target,
                                         Headers headers, std::string_view body,
                                         base::Deadline deadline) {
  Transfer transfer =
      agent_.send({method, url_ + target, std::move(headers), body}, deadline.remaining_ms(clock_));
  if (!transfer.ok())
    return transfer.error(url_.substr(url_.find("//") + 2) + ": " + transfer.reason);
  if (observer_) observer_(method, target, transfer.response);
  return std::move(transfer.response);
}

void Client::set_response_observer(ResponseObserver observer) {
  observer_ = std::move(observer);
}

}  // namespace bookstore::http
