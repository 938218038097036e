#include "participant/service.h"

#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "base/check.h"
#include "rpc/call_span.h"
#include "telemetry/log.h"
#include "telemetry/throttle.h"
#include "telemetry/trace.h"

namespace bookstore::participant {
namespace {

// Returns a name such as "prepared", or an empty string if the reply lacks the order.
std::string result_name(const contracts::common::ParticipantReply& reply,
                        const std::string& order_id) {
  for (const auto& order : reply.orders()) {
    if (order.order_id() != order_id) continue;
    return absl::AsciiStrToLower(absl::StripPrefix(
        contracts::common::ParticipantState_Name(order.state()), "PARTICIPANT_STATE_"));
  }
  return "";
}

}  // namespace

void BatchSpans::start(const std::string& name, const std::string& order_id,
                       const std::string& parent, uint64_t term, int batch_size) {
  telemetry::Span span = rpc::start_call_span(parent, name, kind_);
  span.set(telemetry::kOrderIdAttribute, order_id);
  span.set("bookstore.raft.term", static_cast<int64_t>(term));
  span.set("bookstore.batch.size", batch_size);
  spans_.emplace_back(order_id, std::move(span));
}

std::string BatchSpans::traceparent(std::string_view order_id) const {
  for (const auto& [id, span] : spans_) {
    if (id == order_id) return span.traceparent();
  }
  return "";
}

void BatchSpans::end(const absl::StatusOr<contracts::common::ParticipantReply>& reply) {
  for (auto& [order_id, span] : spans_) {
    if (!span.recording()) continue;
    if (reply.ok()) span.set("bookstore.participant.result", result_name(*reply, order_id));
    rpc::end_call_span(span, kind_, reply.status());
  }
}

namespace {

constexpr base::DurationMs kForeignLogWindowMs = 10'000;
constexpr size_t kLoggedIdBytesMax = 64;

}  // namespace

bool is_foreign_cluster(std::string_view accepted, std::string_view caller) {
  if (accepted.empty() || accepted == caller) return false;
  telemetry::Throttle("foreign_cluster_refused", "", kForeignLogWindowMs)
      .log(telemetry::Level::kError,
           {{"caller_cluster_id", std::string(caller.substr(0, kLoggedIdBytesMax))},
            {"database_cluster_id", std::string(accepted)},
            {"reason",
             "the calling executor does not belong to this database's cluster, or a recovery has "
             "fenced its cluster; run './bookstore cluster why'"}});
  return true;
}

namespace {

namespace wire = contracts::common;

wire::ParticipantState to_wire(ResultCode result) {
  switch (result) {
    case ResultCode::kPrepared:
      return wire::PARTICIPANT_STATE_PREPARED;
    case ResultCode::kVotedNo:
      return wire::PARTICIPANT_STATE_VOTED_NO;
    case ResultCode::kCommitted:
      return wire::PARTICIPANT_STATE_COMMITTED;
    case ResultCode::kAborted:
      return wire::PARTICIPANT_STATE_ABORTED;
    case ResultCode::kStaleFence:
      return wire::PARTICIPANT_STATE_STALE_FENCE;
    case ResultCode::kProtocolViolation:
      return wire::PARTICIPANT_STATE_PROTOCOL_VIOLATION;
    case ResultCode::kPending:
      return wire::PARTICIPANT_STATE_PENDING;
  }
  BOOKSTORE_CHECK(false, "invalid participant result code");
}

}  // namespace

ReplyWriter::ReplyWriter(telemetry::Registry& metrics, std::string_view name, Phase phase)
    : phase_(phase) {
  for (const ResultCode result : kResultCodes) {
    counters_[result] = &metrics.counter(
        "bookstore_" + std::string(name) + "_results_total",
        "Per-order results returned to the two-phase commit coordinator",
        {{"method", std::string(name_of(phase))}, {"result", std::string(name_of(result))}});
  }
}

wire::ParticipantReply ReplyWriter::write(const std::vector<OrderResult>& results,
                                          const BatchSpans& spans) const {
  wire::ParticipantReply reply;
  for (const OrderResult& result : results) {
    counters_.at(result.code)->increment();
    auto& order = *reply.add_orders();
    order.set_order_id(result.order_id);
    order.set_state(to_wire(result.code));
    order.set_reason(result.reason);
    if (!result.events.empty()) order.set_clock(result.clock.encode());
    for (const causality::Event& event : result.events) {
      auto& out = *order.add_events();
      out.set_host(event.host);
      out.set_clock(event.clock.encode());
      out.set_text(event.text);
    }
    if (result.code != ResultCode::kProtocolViolation) continue;
    const telemetry::TraceScope trace(spans.traceparent(result.order_id));
    telemetry::log(telemetry::Level::kWarning, "protocol_violation",
                   {{"order_id", result.order_id},
                    {"method", std::string(name_of(phase_))},
                    {"reason", result.reason}});
  }
  return reply;
}

}  // namespace bookstore::participant
