#include "participant/service.h"

#include "base/check.h"
#include "telemetry/log.h"

namespace bookstore::participant {
namespace {

namespace wire = contracts::common;

wire::ParticipantState to_wire(Answer answer) {
  switch (answer) {
    case Answer::kPrepared:
      return wire::PARTICIPANT_STATE_PREPARED;
    case Answer::kRefused:
      return wire::PARTICIPANT_STATE_REFUSED;
    case Answer::kCommitted:
      return wire::PARTICIPANT_STATE_COMMITTED;
    case Answer::kAborted:
      return wire::PARTICIPANT_STATE_ABORTED;
    case Answer::kStaleFence:
      return wire::PARTICIPANT_STATE_STALE_FENCE;
    case Answer::kContradiction:
      return wire::PARTICIPANT_STATE_PROTOCOL_VIOLATION;
    case Answer::kPending:
      return wire::PARTICIPANT_STATE_PENDING;
  }
  BOOKSTORE_CHECK(false, "invalid participant result code");
}

}  // namespace

Answers::Answers(telemetry::Registry& metrics, std::string_view name, Ask ask) : ask_(ask) {
  for (const Answer answer : kAnswers) {
    counters_[answer] = &metrics.counter(
        "bookstore_" + std::string(name) + "_results_total", "Per-order results returned to the two-phase commit coordinator",
        {{"method", std::string(name_of(ask))}, {"result", std::string(name_of(answer))}});
  }
}

wire::ParticipantReply Answers::write(const std::vector<OrderAnswer>& answers) const {
  wire::ParticipantReply reply;
  for (const OrderAnswer& answer : answers) {
    counters_.at(answer.answer)->increment();
    auto& order = *reply.add_orders();
    order.set_order_id(answer.order_id);
    order.set_state(to_wire(answer.answer));
    order.set_reason(answer.reason);
    if (!answer.events.empty()) order.set_clock(answer.clock.encode());
    for (const causality::Event& event : answer.events) {
      auto& out = *order.add_events();
      out.set_host(event.host);
      out.set_clock(event.clock.encode());
      out.set_text(event.text);
    }
    if (answer.answer != Answer::kContradiction) continue;
    telemetry::log(telemetry::Level::kWarning, "protocol_violation",
                   {{"order_id", answer.order_id},
                    {"method", std::string(name_of(ask_))},
                    {"reason", answer.reason}});
  }
  return reply;
}

}  // namespace bookstore::participant
