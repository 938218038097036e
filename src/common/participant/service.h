#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/status.h"
#include "contracts/methods.h"
#include "participant/result.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"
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

// Returns true, and logs a rate-limited error, if a call from the executor cluster `caller` must be
// rejected. `accepted` is the column cluster_id of the participant's locked fence row; an empty
// value accepts every caller. Thread-safe.
bool is_foreign_cluster(std::string_view accepted, std::string_view caller);

// gRPC handlers shared by inventory and payment, the participants in an order's two-phase commit.

// Converts the results of one RPC method to its reply. Counts every result in
// bookstore_<name>_results_total and logs a warning for each protocol violation. Thread-safe.
class ReplyWriter {
 public:
  // `name` is "inventory" or "payment". `metrics` must outlive the writer.
  ReplyWriter(telemetry::Registry& metrics, std::string_view name, Phase phase);
  contracts::common::ParticipantReply write(const std::vector<OrderResult>& results,
                                            const BatchSpans& spans) const;

 private:
  Phase phase_;
  std::map<ResultCode, telemetry::Counter*> counters_;
};

// Registers the handler of one participant method (Prepare, Commit or Abort) with `server`.
//
// The handler decodes each order into an OrderCall, which must have the fields `order_id` and
// `clock` and may have `traceparent`, and calls `fill(from, to)` to copy the remaining fields.
// `call(phase, fence, orders, deadline, cluster_id)` then executes the batch and returns
// StatusOr<vector<OrderResult>>; `fence` is the coordinator's Raft term. An error from `call` fails
// the whole RPC, as does a malformed vector clock (INVALID_ARGUMENT). `fill` and `call` run
// concurrently on the server's threads, and everything that they refer to must outlive the server's
// last call.
template <class OrderCall, class M, class Fill, class Call>
void add_method(rpc::Server& server, ReplyWriter writer, const M& method, Phase phase, Fill fill,
                Call call) {
  using Reply = absl::StatusOr<contracts::common::ParticipantReply>;
  const auto execute = [phase, fill, call, writer = std::move(writer)](
                           const typename M::Request& request, base::Deadline deadline,
                           const BatchSpans& spans) -> Reply {
    std::vector<OrderCall> orders;
    for (const auto& from : request.orders()) {
      const auto clock = causality::VectorClock::decode(from.clock());
      if (!clock) return absl::InvalidArgumentError("an order has a malformed vector clock");
      OrderCall& order = orders.emplace_back();
      order.order_id = from.order_id();
      order.clock = *clock;
      if constexpr (requires { order.traceparent; })
        order.traceparent = spans.traceparent(order.order_id);
      fill(from, order);
    }
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto results, call(phase, request.fence(), orders, deadline, request.cluster_id()));
    return writer.write(results, spans);
  };
  server.handle(method,
                [method, execute](rpc::ServerCall& context, const typename M::Request& request) {
                  BatchSpans spans(telemetry::SpanKind::kServer, method, request);
                  Reply reply = execute(request, context.deadline(), spans);
                  spans.end(reply);
                  return reply;
                });
}

}  // namespace bookstore::participant
