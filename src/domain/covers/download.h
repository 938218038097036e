#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/ip_address.h"

namespace bookstore::covers {

struct DownloadRule {
  // Judges every address that is connected to, also after a redirect: a name is not trusted to lead
  // where it led before.
  std::function<bool(const base::IpAddress&)> may_ask;
  size_t bytes_max = 2 << 20;
  base::DurationMs time_ms = 15'000;
};

// The body of a GET by http or https, after three redirects at most. InvalidArgument: asking again
// would not help (no address, refused by the rule, too large, 4xx); Unavailable: later, perhaps.
// Blocks; any thread.
absl::StatusOr<std::string> download(const std::string& url, const DownloadRule& rule);

}  // namespace bookstore::covers
