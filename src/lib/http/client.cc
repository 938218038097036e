#include "http/client.h"

#include "absl/strings/str_cat.h"

namespace bookstore::http {

Client::Client(const std::string& host, int port, const base::Clock& clock)
    : address_(host.find(':') == std::string::npos || host.starts_with('[')
                   ? absl::StrCat(host, ":", port)
                   : absl::StrCat("[", host, "]:", port)),
      clock_(clock) {}

absl::StatusOr<Response> Client::request(const std::string& method, const std::string& target,
                                         Headers headers, std::string_view body,
                                         base::Deadline deadline) {
  Transfer transfer = agent_.send({method, "http://" + address_ + target, std::move(headers), body},
                                  deadline.remaining_ms(clock_));
  if (!transfer.ok()) return transfer.error(address_ + ": " + transfer.reason);
  if (observer_) observer_(method, target, transfer.response);
  return std::move(transfer.response);
}

void Client::set_response_observer(ResponseObserver observer) {
  observer_ = std::move(observer);
}

}  // namespace bookstore::http
