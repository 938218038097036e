#pragma once

#include <filesystem>
#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "failure_policy/failure_policy.h"
#include "json/json.h"

namespace bookstore::failure_policy {

// Parses a failure policy (deadlines, retries, circuit breakers and fallbacks for calls between
// services) in the format of data/failure_policy.json, at most 64 KiB. The format offers only safe
// fallbacks: no setting lets an unverified card pass.
//
// Returns InvalidArgument with a JSON pointer to the invalid value, for example
// "/calls/fraud/checkout/retries: must be a whole number from 0 to 5".
absl::StatusOr<FailurePolicy> parse_failure_policy(std::string_view text);
// Reads and parses `file`. All errors are InvalidArgument and include the file name.
absl::StatusOr<FailurePolicy> read_failure_policy(const std::filesystem::path& file);
// Returns the policy that was embedded at build time.
const FailurePolicy& built_in_failure_policy();

// Convert a mode to and from "automatic", "forced_open" or "observing"; other text yields nullopt.
std::string_view to_text(resilience::CircuitBreaker::Mode mode);
std::optional<resilience::CircuitBreaker::Mode> mode_from_text(std::string_view text);

// Returns the policy in the file format, with all defaults written out.
json::Object to_json(const FailurePolicy& policy);

// Returns the default failure policy (deadlines, retries, circuit breakers and fallbacks for calls
// between services): the contents of data/failure_policy.json as embedded at build time.
std::string_view built_in_policy_text();

}  // namespace bookstore::failure_policy
