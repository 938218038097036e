#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "http/router.h"

namespace bookstore::orchestrator {

// What an operator says with an action.
struct Said {
  std::string reason;
  std::string by = "operator";
  std::optional<int64_t> revision;  // If-Match
};

// From the body and If-Match. Empty: something is wrong and has been refused.
std::optional<Said> read_said(http::Exchange& exchange);

}  // namespace bookstore::orchestrator
