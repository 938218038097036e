#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "contracts/methods.h"
#include "telemetry/span.h"

namespace bookstore::participant {

// The spans of one Prepare, Commit or Abort call, on the coordinator's or the participant's side.
// The orders of a batch belong to different traces, so each order gets its own span for the call.
// Not thread-safe.
class BatchSpans {
 public:
  // `method` is a constant from contracts/methods.h, and `request` its request.
  BatchSpans(telemetry::SpanKind kind, const auto& method, const auto& request) : kind_(kind) {
    const std::string name = std::string(method.service) + "/" + method.name;
    for (const auto& order : request.orders())
      start(name, order.order_id(), order.traceparent(), request.fence(), request.orders_size());
  }

  // Returns the parent for further work on an order, or an empty string if there is none.
  std::string traceparent(std::string_view order_id) const;
  // Records each order's result and ends the spans.
  void end(const absl::StatusOr<contracts::common::ParticipantReply>& reply);

 private:
  void start(const std::string& name, const std::string& order_id, const std::string& parent,
             uint64_t term, int batch_size);

  const telemetry::SpanKind kind_;
  std::vector<std::pair<std::string, telemetry::Span>> spans_;  // With their order ids.
};

}  // namespace bookstore::participant
