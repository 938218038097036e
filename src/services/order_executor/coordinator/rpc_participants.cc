#include "order_executor/coordinator/rpc_participants.h"

#include <algorithm>
#include <memory>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "causality/history.h"
#include "contracts/methods.h"
#include "participant/service.h"

namespace bookstore::order_executor {
namespace {

namespace common = contracts::common;
namespace inventory = contracts::inventory;
namespace payment = contracts::payment;

std::optional<ParticipantState> state_of(common::ParticipantState state) {
  switch (state) {
    case common::PARTICIPANT_STATE_PREPARED:
      return ParticipantState::kPrepared;
    case common::PARTICIPANT_STATE_VOTED_NO:
      return ParticipantState::kVotedNo;
    case common::PARTICIPANT_STATE_COMMITTED:
      return ParticipantState::kCommitted;
    case common::PARTICIPANT_STATE_ABORTED:
      return ParticipantState::kAborted;
    case common::PARTICIPANT_STATE_STALE_FENCE:
      return ParticipantState::kStaleFence;
    case common::PARTICIPANT_STATE_PROTOCOL_VIOLATION:
      return ParticipantState::kProtocolViolation;
    case common::PARTICIPANT_STATE_PENDING:
      return ParticipantState::kPending;
    default:
      return std::nullopt;
  }
}

void fill(const OutgoingOrder& from, inventory::PrepareOrder& to) {
  for (const Line& line : from.lines) {
    auto& out = *to.add_lines();
    out.set_book_id(line.book_id);
    out.set_quantity(line.quantity);
  }
}
void fill(const OutgoingOrder&, inventory::FinishOrder&) {}
template <class M>
void fill_amount(const money::Money& amount, M& to) {
  to.mutable_amount()->set_currency(amount.currency);
  to.mutable_amount()->set_minor(amount.minor);
}
void fill(const OutgoingOrder& from, payment::PrepareOrder& to) {
  to.set_token(from.card_token);
  fill_amount(from.amount, to);
}
void fill(const OutgoingOrder& from, payment::FinishOrder& to) {
  fill_amount(from.amount, to);
}

// Skips events with a malformed clock. The order's timeline shows them as gaps.
std::vector<causality::Event> events_of(const common::ParticipantOrder& order) {
  std::vector<causality::Event> events;
  for (const auto& event : order.events()) {
    const auto clock = causality::VectorClock::decode(event.clock());
    if (clock && clock->at(event.host()) > 0)
      events.push_back({event.host(), *clock, event.text()});
  }
  return events;
}

std::vector<ClockedResult> read(const common::ParticipantReply& reply) {
  std::vector<ClockedResult> results;
  for (const auto& order : reply.orders()) {
    // Ignore a state that only a newer version defines. The coordinator retries the order.
    const auto state = state_of(order.state());
    if (!state) continue;
    const auto events = events_of(order);
    results.push_back({{{order.order_id()}, *state, order.reason()},
                       order.clock(),
                       events.empty() ? std::string() : events.front().host,
                       causality::encode_events(events)});
  }
  return results;
}

template <class M>
void call_with(rpc::Client& client, const M& method, const OutgoingCall& call,
               rpc::CallOptions options, Participants::Done done) {
  typename M::Request request;
  request.set_fence(call.fence);
  request.set_cluster_id(call.cluster_id);
  for (const OutgoingOrder& order : call.orders) {
    auto& out = *request.add_orders();
    out.set_order_id(order.id.value);
    out.set_clock(order.clock);
    out.set_traceparent(order.traceparent);
    fill(order, out);
  }
  const auto spans =
      std::make_shared<participant::BatchSpans>(telemetry::SpanKind::kClient, method, request);
  for (auto& order : *request.mutable_orders())
    order.set_traceparent(spans->traceparent(order.order_id()));
  client.call(method, request, std::move(options),
              [spans, done = std::move(done)](absl::StatusOr<typename M::Reply> reply) {
                spans->end(reply);
                if (reply.ok()) {
                  done(read(*reply));
                } else {
                  done(reply.status());
                }
              });
}

rpc::Client::Config participant_config(std::string name, std::vector<std::string> addresses,
                                       const failure_policy::ActivePolicy* policies) {
  return {.peer = std::move(name),
          .addresses = std::move(addresses),
          .policies = policies,
          .main_traffic_class = failure_policy::TrafficClass::kExecution};
}

}  // namespace

RpcParticipants::RpcParticipants(const Config& config, const base::Clock& clock,
                                 base::Random& random)
    : calls_allowed_(config.calls_allowed),
      clock_(clock),
      inventory_(participant_config("inventory", config.inventory, config.policies), clock, random),
      payment_(participant_config("payment", config.payment, config.policies), clock, random) {}

std::vector<rpc::BreakerReport> RpcParticipants::breakers() const {
  std::vector<rpc::BreakerReport> breakers = inventory_.breakers();
  for (rpc::BreakerReport& breaker : payment_.breakers()) breakers.push_back(std::move(breaker));
  return breakers;
}

std::string RpcParticipants::check_health() {
  std::string missing;
  std::vector<std::string> failing;
  for (rpc::Client* const participant : {&inventory_, &payment_}) {
    const rpc::Client::Health health = participant->check_health();
    if (!health.any_serving) {
      missing = "it reaches no working instance of " + participant->peer();
      break;
    }
    for (const std::string& address : health.failing_addresses)
      failing.push_back(
          absl::StrCat(participant->peer(), " at ", address, " fails its health check"));
  }
  const std::lock_guard lock(mutex_);
  failing_instances_ = absl::StrJoin(failing, "; ");
  return missing;
}

std::string RpcParticipants::failing_instances() const {
  const std::lock_guard lock(mutex_);
  return failing_instances_;
}

void RpcParticipants::call(const OutgoingCall& call, Done done) {
  if (!calls_allowed_())
    return done(
        absl::UnavailableError("breaker overrides have not been loaded from the database yet"));
  // No retries here: the coordinator retries with its own backoff.
  const rpc::CallOptions options{.deadline = rpc::policy_deadline(clock_)};
  if (call.participant == Participant::kInventory) {
    switch (call.call) {
      case Call::kPrepare:
        return call_with(inventory_, inventory::kPrepare, call, options, std::move(done));
      case Call::kCommit:
        return call_with(inventory_, inventory::kCommit, call, options, std::move(done));
      case Call::kAbort:
        return call_with(inventory_, inventory::kAbort, call, options, std::move(done));
    }
  }
  switch (call.call) {
    case Call::kPrepare:
      return call_with(payment_, payment::kPrepare, call, options, std::move(done));
    case Call::kCommit:
      return call_with(payment_, payment::kCommit, call, options, std::move(done));
    case Call::kAbort:
      return call_with(payment_, payment::kAbort, call, options, std::move(done));
  }
}

}  // namespace bookstore::order_executor
