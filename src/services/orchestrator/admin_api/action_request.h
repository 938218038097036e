#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "http/router.h"

namespace bookstore::orchestrator {

// Parameters of an operator action, such as approving an order or overriding a breaker.
struct ActionRequest {
  // Free text of up to 500 characters; may be empty.
  std::string reason;
  // The operator's self-reported name, up to 100 characters.
  std::string by = "operator";
  // Expected order revision, from If-Match. Unset if the header is absent or `*`; 0, which matches
  // no order, if it is malformed.
  std::optional<int64_t> revision;
};

// Parses the optional JSON body and the If-Match header. If the body is invalid, sends an error
// response and returns nullopt.
std::optional<ActionRequest> parse_action_request(http::Exchange& exchange);

}  // namespace bookstore::orchestrator
