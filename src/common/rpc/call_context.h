#pragma once

#include <cstdint>
#include <memory>
#include <string>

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

}  // namespace bookstore::rpc
