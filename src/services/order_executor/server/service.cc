#include "order_executor/server/service.h"

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "base/check.h"
#include "base/status.h"
#include "order_executor/server/proto_convert.h"
#include "process/version.h"
#include "rpc/breaker_wire.h"
#include "rpc/error_detail.h"
#include "telemetry/span.h"
#include "telemetry/trace.h"

namespace bookstore::order_executor {
namespace {

namespace wire = contracts::executor;

constexpr int kLinesMax = 100;
constexpr uint32_t kQuantityMax = 99;
constexpr size_t kTokenLengthMax = 64;

wire::SubmitOutcome wire_outcome(Node::Outcome outcome) {
  switch (outcome) {
    case Node::Outcome::kAccepted:
      return wire::SUBMIT_OUTCOME_ACCEPTED;
    case Node::Outcome::kDuplicate:
      return wire::SUBMIT_OUTCOME_KNOWN;
    case Node::Outcome::kNotLeader:
      return wire::SUBMIT_OUTCOME_NOT_LEADER;
    case Node::Outcome::kQueueFull:
      return wire::SUBMIT_OUTCOME_QUEUE_FULL;
    case Node::Outcome::kExpired:
      return wire::SUBMIT_OUTCOME_EXPIRED;
    case Node::Outcome::kDiskFull:
      return wire::SUBMIT_OUTCOME_DISK_FULL;
    case Node::Outcome::kClosed:
      return wire::SUBMIT_OUTCOME_CLOSED;
  }
  BOOKSTORE_CHECK(false, "invalid submit outcome");
}

std::optional<ShippingClass> read_class(contracts::common::ShippingClass shipping_class) {
  switch (shipping_class) {
    case contracts::common::SHIPPING_CLASS_EXPRESS:
      return ShippingClass::kExpress;
    case contracts::common::SHIPPING_CLASS_STANDARD:
      return ShippingClass::kStandard;
    case contracts::common::SHIPPING_CLASS_ECONOMY:
      return ShippingClass::kEconomy;
    default:
      return std::nullopt;
  }
}

absl::Status invalid_request(std::string_view what) {
  return rpc::make_error(absl::StatusCode::kInvalidArgument, "bad_request", what);
}

absl::StatusOr<std::vector<Line>> read_lines(const wire::SubmitRequest& request) {
  if (request.lines_size() < 1 || request.lines_size() > kLinesMax) {
    return invalid_request("an order must have 1 to 100 lines");
  }
  std::vector<Line> lines;
  for (const auto& line : request.lines()) {
    if (!ids::valid_book_id(line.book_id())) return invalid_request("a book id is malformed");
    if (line.quantity() < 1 || line.quantity() > kQuantityMax) {
      return invalid_request("a quantity is not between 1 and 99");
    }
    lines.push_back({line.book_id(), line.quantity()});
  }
  return lines;
}

wire::SubmitReply write(const Node::Submitted& submitted) {
  wire::SubmitReply reply;
  reply.set_outcome(wire_outcome(submitted.outcome));
  if (submitted.outcome == Node::Outcome::kAccepted ||
      submitted.outcome == Node::Outcome::kDuplicate) {
    reply.set_state(wire_state(submitted.summary.state));
    reply.set_index(submitted.summary.index);
  }
  reply.set_clock(submitted.clock);
  return reply;
}

void write_standing(const Node::Status& snapshot, wire::StatusReply& reply) {
  constexpr wire::MemberState kStates[] = {wire::MEMBER_STATE_ACTIVE, wire::MEMBER_STATE_STARTING,
                                           wire::MEMBER_STATE_LOST_ENTRIES,
                                           wire::MEMBER_STATE_REFUSED};
  const Member::Status& standing = snapshot.standing;
  reply.set_cluster_id(standing.cluster_id);
  reply.set_state(kStates[static_cast<int>(standing.state)]);
  reply.set_has_log(standing.has_log);
  reply.set_closed_code(standing.closure.code);
  reply.set_closed_reason(standing.closure.reason);
  reply.set_expected_voters(snapshot.expected_voters);
  for (const auto& mismatch : snapshot.mismatches) reply.add_diverged_members(mismatch.member);
}

wire::StatusReply write(const Node::Status& snapshot) {
  wire::StatusReply reply;
  write_standing(snapshot, reply);
  reply.set_leader(snapshot.leader);
  reply.set_term(snapshot.term);
  reply.set_last_index(snapshot.last_index);
  reply.set_applied_index(snapshot.applied_index);
  reply.set_waiting(snapshot.waiting);
  reply.set_queue_full(snapshot.queue_full);
  reply.set_executing(snapshot.executing);
  reply.set_needs_attention(snapshot.needs_attention);
  reply.set_inventory_paused(snapshot.inventory_paused);
  reply.set_payment_paused(snapshot.payment_paused);
  reply.set_not_ready_reason(snapshot.not_ready_reason);
  reply.set_disk_full(snapshot.disk_full);
  reply.set_member(snapshot.member);
  reply.set_committed_index(snapshot.committed_index);
  reply.set_snapshot_index(snapshot.snapshot_index);
  reply.set_version(base::str(process::version()));
  reply.set_warning(snapshot.warning);
  reply.set_sync_ms(snapshot.sync_ms);
  reply.set_slow_disk(snapshot.slow_disk);
  reply.set_format(snapshot.format);
  reply.set_format_version(snapshot.format_version);
  reply.set_max_readable_format(kFormat);
  const auto state = snapshot.hash_round.hashes.find(snapshot.member);
  if (state != snapshot.hash_round.hashes.end()) {
    reply.set_state_index(snapshot.hash_round.index);
    reply.set_state_hash(state->second);
  }
  if (snapshot.cluster == nullptr) return reply;
  reply.set_leader_id(snapshot.cluster->leader_id);
  reply.set_leader_address(snapshot.cluster->leader_address);
  reply.set_non_member(snapshot.cluster->non_member);
  reply.set_cluster(snapshot.cluster->name);
  for (const Node::ClusterView::MemberView& view : snapshot.cluster->members) {
    auto& member = *reply.add_members();
    member.set_id(view.id);
    member.set_address(view.address);
    member.set_role(view.learner ? wire::MEMBER_ROLE_LEARNER : wire::MEMBER_ROLE_VOTER);
    member.set_match_index(view.match_index);
    member.set_active(view.active);
    member.set_snapshot(view.snapshot);
    member.set_max_readable_format(view.max_readable_format);
  }
  return reply;
}

std::string leader_hint(const Node& node) {
  const auto cluster = node.status().cluster;
  return cluster == nullptr ? "" : cluster->leader_address;
}

template <class Reply>
Reply with_time(const Node& node, Reply reply) {
  reply.set_time_ms(node.time_ms().value_or(0));
  return reply;
}

void end_commit_span(telemetry::Span& span, const absl::StatusOr<Node::Submitted>& result) {
  if (!span.recording()) return;
  if (result.ok()) {
    span.set("bookstore.submit.outcome",
             absl::AsciiStrToLower(absl::StripPrefix(
                 wire::SubmitOutcome_Name(wire_outcome(result->outcome)), "SUBMIT_OUTCOME_")));
    const auto index = static_cast<int64_t>(result->summary.index);
    if (result->outcome == Node::Outcome::kAccepted) span.set("bookstore.raft.index", index);
  } else {
    span.fail(absl::StatusCodeToString(result.status().code()));
  }
  span.end();
}

void add_submit(rpc::Server& server, Node& node) {
  server.handle_async(
      wire::kSubmit, [&node](std::shared_ptr<rpc::ServerCall> call, wire::SubmitRequest request,
                             std::function<void(absl::StatusOr<wire::SubmitReply>)> respond) {
        auto submit = read_submit(request, call->incoming_clock());
        if (!submit.ok()) return respond(submit.status());
        const auto span = std::make_shared<telemetry::Span>(call->traceparent(), "raft commit");
        node.submit(std::move(*submit),
                    [&node, call, respond, span](absl::StatusOr<Node::Submitted> result) {
                      end_commit_span(*span, result);
                      if (!result.ok()) return respond(result.status());
                      const auto clock = causality::VectorClock::decode(result->clock);
                      if (clock) call->set_reply_clock(*clock);
                      wire::SubmitReply reply = write(*result);
                      reply.set_term(node.status().term);
                      if (result->outcome == Node::Outcome::kNotLeader) {
                        reply.set_leader_hint(leader_hint(node));
                      }
                      respond(with_time(node, std::move(reply)));
                    });
      });
}

void add_get_order(rpc::Server& server, Node& node) {
  server.handle_async(
      wire::kGetOrder, [&node](std::shared_ptr<rpc::ServerCall>, wire::GetOrderRequest request,
                               std::function<void(absl::StatusOr<wire::GetOrderReply>)> respond) {
        node.find({request.order_id()}, [&node, respond](absl::StatusOr<Node::Found> found) {
          if (!found.ok()) return respond(found.status());
          wire::GetOrderReply reply =
              found->summary ? wire_order(*found->summary) : wire::GetOrderReply();
          reply.set_leader_term(found->leader_term);
          respond(with_time(node, std::move(reply)));
        });
      });
}

void add_status(rpc::Server& server, Node& node, const RpcParticipants& participants) {
  server.handle_async(
      wire::kStatus,
      [&node, &participants](std::shared_ptr<rpc::ServerCall>, wire::StatusRequest request,
                             std::function<void(absl::StatusOr<wire::StatusReply>)> respond) {
        wire::StatusReply reply = write(node.status());
        if (request.with_breakers()) {
          for (const rpc::BreakerReport& breaker : participants.breakers())
            *reply.add_breakers() = rpc::write_breaker(breaker);
        }
        respond(with_time(node, std::move(reply)));
      });
}

}  // namespace

absl::StatusOr<Submit> read_submit(const wire::SubmitRequest& request,
                                   const causality::VectorClock& call_clock) {
  Submit submit;
  const auto id = ids::parse_order_id(request.order_id());
  if (!id) return invalid_request("the order id is malformed");
  submit.id = *id;
  BOOKSTORE_ASSIGN_OR_RETURN(submit.lines, read_lines(request));
  submit.amount = {request.amount().currency(), request.amount().minor()};
  if (submit.amount.currency.size() != 3 || submit.amount.minor <= 0) {
    return invalid_request("the amount is malformed");
  }
  submit.card_token = request.card_token();
  if (submit.card_token.empty() || submit.card_token.size() > kTokenLengthMax) {
    return invalid_request("the card token is malformed");
  }
  const auto shipping_class = read_class(request.shipping_class());
  if (!shipping_class) return invalid_request("the shipping class is unknown");
  submit.shipping_class = *shipping_class;
  auto clock = request.clock().empty() ? causality::VectorClock()
                                       : causality::VectorClock::decode(request.clock());
  if (!clock || !clock->merge(call_clock)) return invalid_request("the vector clock is malformed");
  submit.clock = clock->encode();
  submit.accept_before_ms = request.accept_before_ms();
  if (telemetry::valid_traceparent(request.traceparent()))
    submit.traceparent = request.traceparent();
  return submit;
}

void add_service(rpc::Server& server, Node& node, const RpcParticipants& participants) {
  add_submit(server, node);
  add_get_order(server, node);
  add_status(server, node, participants);
  add_list_orders(server, node);
  add_admin(server, node);
  add_cluster(server, node);
}

}  // namespace bookstore::order_executor
