#pragma once

#include <filesystem>
#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "json/json.h"
#include "resilience/failure_policy.h"

namespace bookstore::resilience {

// The form of data/failure_policy.json, which is built in. It says numbers, and chooses among what
// is safe: nothing in it lets an unverified card pass.
//
// InvalidArgument is one sentence with the place: "/fraud/checkout/retries: must be from 0 to 5".
absl::StatusOr<FailurePolicy> parse_failure_policy(std::string_view text);
// The same, with the file's name before it.
absl::StatusOr<FailurePolicy> read_failure_policy(const std::filesystem::path& file);
const FailurePolicy& built_in_failure_policy();

std::string_view to_text(CircuitBreaker::Mode mode);
std::optional<CircuitBreaker::Mode> mode_from_text(std::string_view text);

// In the file's form, every number written out.
json::Object to_json(const FailurePolicy& policy);

}  // namespace bookstore::resilience
