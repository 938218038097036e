#include "participant/service.h"

#include "base/check.h"
#include "telemetry/log.h"
#include "telemetry/trace.h"

namespace bookstore::participant {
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
