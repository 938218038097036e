#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/deadline.h"
#include "causality/recorder.h"
#include "checkers/order_registry.h"

namespace bookstore::rpc {

// Identifies the order that a call belongs to, the run of its checks (`epoch`), and the recorder
// for the call's send and receive events and vector clock. Empty for calls that concern no order;
// those are counted separately.
struct OrderScope {
  std::string order_id;
  checkers::Epoch epoch;
  std::shared_ptr<causality::Recorder> recorder;

  // Records a local event, if there is a recorder.
  void record(const std::string& text) const {
    if (recorder) recorder->local(text);
  }
};

// Per-call options of Client.
struct CallOptions {
  base::Deadline deadline;
  OrderScope order = {};
  // The parent of the call's span (telemetry/trace.h); may be empty.
  std::string traceparent = {};
  // If true, the call is retried with jitter within the deadline when the server is unavailable or
  // sheds it, or at another instance after a timeout, and hedged, all as far as
  // data/failure_policy.json allows. Leave false if only the reply to the first request proves the
  // outcome, as for submitting an order to the executors.
  bool idempotent = false;
  // Pins the call to an address of Client::known_peers(). If it is empty or not one of them,
  // the load balancer chooses.
  std::string instance = {};
  // The call is expected to wait: the failure policy's deadline does not cap it, and the circuit
  // breaker never counts it as slow.
  bool long_poll = false;
  // The caller of this pinned call repeats its work at another instance if the call times out.
  bool caller_fails_over = false;
};

// Returns the deadline for a call that only the failure policy limits. No policy allows more.
inline base::Deadline policy_deadline(const base::Clock& clock) {
  return base::Deadline::after(clock, 60'000);
}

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

// The code of an UNAVAILABLE error from a working member of a cluster that has no leader. It does
// not count against the member's circuit breaker.
inline constexpr std::string_view kNoLeader = "no_leader";
inline constexpr std::string_view kCircuitOpen = "circuit_open";
// If a circuit breaker rejected the call, returns the milliseconds until a retry may be admitted.
// Returns empty for any other status.
std::optional<int64_t> circuit_open_retry_after_ms(const absl::Status& status);

}  // namespace bookstore::rpc
