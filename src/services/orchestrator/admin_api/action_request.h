#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "http/router.h"

namespace bookstore::orchestrator {

// Parameters of an operator action, such as approving an order or overriding a breaker.
struct ActionRequest {
  std::string reason;
  std::string by = "operator";
  std::optional<int64_t> revision;  // Expected order revision, from If-Match.
};

// Parses the optional JSON body and the If-Match header. If the body is invalid, sends an error
// response and returns nullopt.
std::optional<ActionRequest> parse_action_request(http::Exchange& exchange);

}  // namespace bookstore::orchestrator
