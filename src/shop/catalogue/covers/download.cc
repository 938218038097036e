#include "covers/download.h"

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "http/user_agent.h"

namespace bookstore::covers {

absl::StatusOr<std::string> download(const std::string& url, const DownloadPolicy& policy) {
  using enum http::Transfer::Failure;
  BOOKSTORE_CHECK(policy.may_connect != nullptr, "an untrusted URL needs an address filter");
  http::UserAgent agent({.name = "bookstore-covers/1",
                         .may_connect = policy.may_connect,
                         .body_bytes_max = policy.bytes_max,
                         .redirects_max = 3,
                         .connect_timeout_ms = 5'000});
  http::Transfer transfer = agent.send({.url = url}, policy.timeout_ms);
  if (transfer.failure == kBlocked)
    return absl::InvalidArgumentError("the URL leads to an IP address that is not public");
  if (const int status = transfer.response.status; status >= 400) {
    const std::string text = absl::StrCat("the server returned HTTP status ", status);
    const bool transient = status >= 500 || status == 408 || status == 429;
    return transient ? absl::UnavailableError(text) : absl::InvalidArgumentError(text);
  }
  if (transfer.failure == kTooLarge) {
    return absl::InvalidArgumentError(
        absl::StrCat("the image is larger than ", policy.bytes_max >> 10, " KiB"));
  }
  if (transfer.failure == kInvalid) return absl::InvalidArgumentError(transfer.reason);
  if (!transfer.ok()) return absl::UnavailableError(transfer.reason);
  return std::move(transfer.response.body);
}

}  // namespace bookstore::covers
