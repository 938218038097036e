#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace bookstore::rpc {

// Machine-readable part of an error (proto common.v1.ErrorDetail). It is attached to an
// absl::Status as a payload and is preserved across gRPC.
struct ErrorDetail {
  std::string code;  // Stable, snake_case.
  bool retryable = false;
  // Suggested delay before a retry; 0 if there is none.
  int64_t retry_after_ms = 0;
};

// Returns an error status with an attached ErrorDetail.
absl::Status make_error(absl::StatusCode status_code, std::string_view code,
                        std::string_view message, bool retryable = false,
                        int64_t retry_after_ms = 0);
// Returns the detail that make_error() attached, locally or at the server; empty if there is none.
std::optional<ErrorDetail> error_detail_of(const absl::Status& status);

inline constexpr std::string_view kCircuitOpen = "circuit_open";
// If a circuit breaker rejected the call, returns the milliseconds until a retry may be admitted.
// Returns empty for any other status.
std::optional<int64_t> circuit_open_retry_after_ms(const absl::Status& status);

}  // namespace bookstore::rpc
