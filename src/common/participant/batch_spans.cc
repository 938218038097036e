#include "participant/batch_spans.h"

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "rpc/call_span.h"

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

}  // namespace bookstore::participant
