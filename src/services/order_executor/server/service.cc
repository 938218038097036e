#include "order_executor/server/service.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "base/check.h"
#include "base/status.h"
#include "contracts/methods.h"
#include "order_executor/state_machine/order_state_machine.h"
#include "process/version.h"
#include "rpc/breaker_wire.h"
#include "rpc/call_context.h"
#include "telemetry/span.h"
#include "telemetry/trace.h"

namespace bookstore::order_executor {
namespace {

namespace wire = contracts::executor;

// Conversions from state machine types to their protobuf equivalents, used by the gRPC handlers. A
// state that precedes acceptance by the executor, such as kSubmitting, fails a CHECK.
wire::OrderState wire_state(State state) {
  switch (state) {
    case State::kAccepted:
      return wire::ORDER_STATE_ACCEPTED;
    case State::kExecuting:
      return wire::ORDER_STATE_EXECUTING;
    case State::kCompleted:
      return wire::ORDER_STATE_COMPLETED;
    case State::kFailed:
      return wire::ORDER_STATE_FAILED;
    case State::kNeedsAttention:
      return wire::ORDER_STATE_NEEDS_ATTENTION;
    case State::kCanceled:
      return wire::ORDER_STATE_CANCELED;
    default:
      BOOKSTORE_CHECK(false, "the order state does not occur in the executor's log");
  }
}

contracts::common::ShippingClass wire_class(ShippingClass shipping_class) {
  switch (shipping_class) {
    case ShippingClass::kExpress:
      return contracts::common::SHIPPING_CLASS_EXPRESS;
    case ShippingClass::kStandard:
      return contracts::common::SHIPPING_CLASS_STANDARD;
    case ShippingClass::kEconomy:
      break;
  }
  return contracts::common::SHIPPING_CLASS_ECONOMY;
}

wire::GetOrderReply wire_order(const OrderSummary& summary) {
  wire::GetOrderReply reply;
  reply.set_state(wire_state(summary.state));
  reply.set_reason(summary.reason);
  reply.set_index(summary.index);
  reply.set_clock(summary.clock);
  return reply;
}

// The gRPC handler that lists the orders in a member's log, for `audit` and `reconcile`.

constexpr int kPageOrdersMax = 2'000;
constexpr size_t kPageBytesMax = 512 << 10;

wire::LoggedOrder logged_order(const OrderStateMachine& state, const ids::OrderId& id) {
  const OrderSummary summary = *state.find(id);
  wire::LoggedOrder logged;
  logged.set_order_id(id.value);
  logged.set_state(wire_state(summary.state));
  logged.set_reason(summary.reason);
  logged.set_index(summary.index);
  const Order* const order = state.order(id);
  if (order == nullptr) return logged;
  if (order->decision == Decision::kCommit) logged.set_decision(wire::ORDER_DECISION_COMMIT);
  if (order->decision == Decision::kAbort) logged.set_decision(wire::ORDER_DECISION_ABORT);
  logged.mutable_amount()->set_currency(order->amount.currency);
  logged.mutable_amount()->set_minor(order->amount.minor);
  for (const Line& line : order->lines) {
    auto& added = *logged.add_lines();
    added.set_book_id(line.book_id);
    added.set_quantity(line.quantity);
  }
  return logged;
}

wire::ListOrdersReply page_after(const OrderStateMachine& state, const ids::OrderId& after) {
  const std::vector<ids::OrderId> ids = state.known_ids();
  wire::ListOrdersReply page;
  size_t bytes = 0;
  for (auto id = std::upper_bound(ids.begin(), ids.end(), after);
       id != ids.end() && page.orders_size() < kPageOrdersMax && bytes < kPageBytesMax; ++id) {
    bytes += (*page.add_orders() = logged_order(state, *id)).ByteSizeLong();
  }
  return page;
}

void add_list_orders(rpc::Server& server, Node& node) {
  server.handle_async(
      wire::kListOrders,
      [&node](const std::shared_ptr<rpc::ServerCall>&, const wire::ListOrdersRequest& request,
              const std::function<void(absl::StatusOr<wire::ListOrdersReply>)>& respond) {
        node.read_log([respond, after = request.after()](absl::StatusOr<OrderStateMachine> state) {
          if (!state.ok()) return respond(state.status());
          respond(page_after(*state, {after}));
        });
      });
}

// The gRPC handlers that retry, abort, cancel and describe orders.

using Outcome = Node::AdminResult::Outcome;

wire::AdminOutcome wire_outcome(Outcome outcome) {
  switch (outcome) {
    case Outcome::kDone:
      return wire::ADMIN_OUTCOME_DONE;
    case Outcome::kRejected:
      return wire::ADMIN_OUTCOME_REJECTED;
    case Outcome::kUnknownOrder:
      return wire::ADMIN_OUTCOME_UNKNOWN_ORDER;
    case Outcome::kNotLeader:
      return wire::ADMIN_OUTCOME_NOT_LEADER;
  }
  BOOKSTORE_CHECK(false, "invalid admin outcome");
}

wire::OrderDecision wire_decision(Decision decision) {
  switch (decision) {
    case Decision::kNone:
      return wire::ORDER_DECISION_NONE;
    case Decision::kCommit:
      return wire::ORDER_DECISION_COMMIT;
    case Decision::kAbort:
      break;
  }
  return wire::ORDER_DECISION_ABORT;
}

wire::AttentionReason wire_attention_reason(const std::optional<AttentionKind>& attention_kind) {
  if (!attention_kind) return wire::ATTENTION_REASON_NONE;
  return *attention_kind == AttentionKind::kCaptureDeclined
             ? wire::ATTENTION_REASON_CAPTURE_DECLINED
             : wire::ATTENTION_REASON_PROTOCOL_VIOLATION;
}

wire::AdminReply write(const Node::AdminResult& result) {
  wire::AdminReply reply;
  reply.set_outcome(wire_outcome(result.outcome));
  reply.set_rejection_code(result.rejection.code);
  reply.set_rejection(result.rejection.message);
  if (result.outcome == Outcome::kDone || result.outcome == Outcome::kRejected) {
    reply.set_state(wire_state(result.summary.state));
    reply.set_reason(result.summary.reason);
    reply.set_index(result.summary.index);
    reply.set_clock(result.summary.clock);
  }
  return reply;
}

wire::DescribeOrderReply write(const OrderDetail& detail) {
  wire::DescribeOrderReply reply;
  *reply.mutable_order() = wire_order(detail.summary);
  reply.set_leader(detail.leader);
  reply.set_retired(detail.retired);
  reply.set_retry_rejection(detail.retry_rejection);
  reply.set_abort_rejection(detail.abort_rejection);
  reply.set_inventory_paused(detail.inventory_paused);
  reply.set_payment_paused(detail.payment_paused);
  reply.set_queue_length(detail.queue_length);
  if (detail.retired) return reply;
  reply.set_decision(wire_decision(detail.decision));
  reply.set_attention_reason(wire_attention_reason(detail.attention_kind));
  reply.set_shipping_class(wire_class(detail.shipping_class));
  reply.mutable_amount()->set_currency(detail.amount.currency);
  reply.mutable_amount()->set_minor(detail.amount.minor);
  reply.set_since_ms(detail.since_ms);
  reply.set_accept_before_ms(detail.accept_before_ms);
  reply.set_queue_position(detail.queue_position);
  reply.set_queue_key_ms(detail.queue_key_ms);
  if (detail.progress) {
    reply.set_waits_for(detail.progress->waits_for);
    reply.set_in_flight(detail.progress->in_flight);
    reply.set_tries(detail.progress->tries);
    reply.set_next_try_in_ms(detail.progress->next_try_in_ms);
  }
  return reply;
}

void add_admin(rpc::Server& server, Node& node) {
  using Respond = std::function<void(absl::StatusOr<wire::AdminReply>)>;
  const auto responder = [](Respond respond) -> Node::AdminDone {
    return [respond = std::move(respond)](absl::StatusOr<Node::AdminResult> result) {
      if (!result.ok()) return respond(result.status());
      respond(write(*result));
    };
  };
  server.handle_async(wire::kRetryOrder,
                      [&node, responder](const std::shared_ptr<rpc::ServerCall>&,
                                         const wire::AdminRequest& request, Respond respond) {
                        node.retry({request.order_id()}, responder(std::move(respond)));
                      });
  server.handle_async(wire::kAbortOrder,
                      [&node, responder](const std::shared_ptr<rpc::ServerCall>&,
                                         const wire::AdminRequest& request, Respond respond) {
                        node.abort({request.order_id()}, responder(std::move(respond)));
                      });
  server.handle_async(wire::kCancelOrder,
                      [&node, responder](const std::shared_ptr<rpc::ServerCall>&,
                                         const wire::AdminRequest& request, Respond respond) {
                        node.cancel({request.order_id()}, responder(std::move(respond)));
                      });
  server.handle_async(
      wire::kDescribeOrder,
      [&node](const std::shared_ptr<rpc::ServerCall>&, const wire::GetOrderRequest& request,
              const std::function<void(absl::StatusOr<wire::DescribeOrderReply>)>& respond) {
        node.describe({request.order_id()}, [respond](auto detail) {
          if (!detail.ok()) return respond(detail.status());
          respond(*detail ? write(**detail) : wire::DescribeOrderReply());
        });
      });
}

// The gRPC handlers for membership changes, leader transfer and queue settings.

wire::ChangeClusterReply write_change(const Node& node, const Node::AdminResult& result) {
  using AdminOutcome = Node::AdminResult::Outcome;
  wire::ChangeClusterReply reply;
  const auto cluster = node.status().cluster;
  if (cluster != nullptr) reply.set_leader_hint(cluster->leader_address);
  reply.set_rejection_code(result.rejection.code);
  reply.set_rejection(result.rejection.message);
  reply.set_outcome(result.outcome == AdminOutcome::kDone       ? wire::ADMIN_OUTCOME_DONE
                    : result.outcome == AdminOutcome::kRejected ? wire::ADMIN_OUTCOME_REJECTED
                                                                : wire::ADMIN_OUTCOME_NOT_LEADER);
  return reply;
}

std::optional<ClusterChange> read_change(wire::ClusterChange change) {
  switch (change) {
    case wire::CLUSTER_CHANGE_ADD:
      return ClusterChange::kAdd;
    case wire::CLUSTER_CHANGE_REMOVE:
      return ClusterChange::kRemove;
    case wire::CLUSTER_CHANGE_TRANSFER_LEADERSHIP:
      return ClusterChange::kTransferLeadership;
    default:
      return std::nullopt;
  }
}

void add_cluster(rpc::Server& server, Node& node) {
  server.handle_async(
      wire::kChangeCluster,
      [&node](const std::shared_ptr<rpc::ServerCall>&, const wire::ChangeClusterRequest& request,
              const std::function<void(absl::StatusOr<wire::ChangeClusterReply>)>& respond) {
        const auto change = read_change(request.change());
        const bool needs_address = change == ClusterChange::kAdd;
        if (!change || (needs_address && request.address().find(':') == std::string::npos)) {
          return respond(absl::InvalidArgumentError(
              "the change must add a member (with HOST:PORT), remove one, or transfer leadership"));
        }
        node.change_cluster(*change, request.id(), request.address(),
                            [&node, respond](absl::StatusOr<Node::AdminResult> result) {
                              if (!result.ok()) return respond(result.status());
                              respond(write_change(node, *result));
                            });
      });
  server.handle_async(
      wire::kConfigure,
      [&node](const std::shared_ptr<rpc::ServerCall>&, const wire::ConfigureRequest& request,
              const std::function<void(absl::StatusOr<wire::ConfigureReply>)>& respond) {
        const auto edit = [request](Configure& settings) {
          if (request.has_queue_capacity()) settings.queue_capacity = request.queue_capacity();
          if (request.has_executing_capacity()) {
            settings.executing_capacity = request.executing_capacity();
          }
        };
        Configure wanted;
        edit(wanted);
        if (wanted.queue_capacity < 1 || wanted.queue_capacity > 1'000'000 ||
            wanted.executing_capacity < 1 || wanted.executing_capacity > 1'024) {
          return respond(absl::InvalidArgumentError(
              "the queue capacity must be 1 to 1,000,000 and the executing capacity 1 to 1,024"));
        }
        node.configure(edit, [&node, respond](absl::StatusOr<std::optional<Configure>> now) {
          if (!now.ok()) return respond(now.status());
          wire::ConfigureReply reply;
          const auto cluster = node.status().cluster;
          if (cluster != nullptr) reply.set_leader_hint(cluster->leader_address);
          reply.set_outcome(*now ? wire::ADMIN_OUTCOME_DONE : wire::ADMIN_OUTCOME_NOT_LEADER);
          if (*now) {
            reply.set_queue_capacity((*now)->queue_capacity);
            reply.set_executing_capacity((*now)->executing_capacity);
          }
          respond(reply);
        });
      });
}

// The gRPC handlers that submit and read orders and report the status.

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

void write_log_tail(const raft::LogTail& tail, wire::LogTail& out) {
  out.set_first_index(tail.first_index);
  for (const raft::Term term : tail.terms) out.add_terms(term);
  out.set_committed_index(tail.committed);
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
  reply.set_majority_lagging(snapshot.majority_lagging);
  reply.set_missing_dependency(snapshot.missing_dependency);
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
  write_log_tail(snapshot.cluster->log_tail, *reply.mutable_log_tail());
  reply.set_leader_id(snapshot.cluster->leader_id);
  reply.set_leader_address(snapshot.cluster->leader_address);
  reply.set_membership_changing(snapshot.cluster->changing);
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
      wire::kSubmit,
      [&node](const std::shared_ptr<rpc::ServerCall>& call, const wire::SubmitRequest& request,
              const std::function<void(absl::StatusOr<wire::SubmitReply>)>& respond) {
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
      wire::kGetOrder,
      [&node](const std::shared_ptr<rpc::ServerCall>&, const wire::GetOrderRequest& request,
              const std::function<void(absl::StatusOr<wire::GetOrderReply>)>& respond) {
        node.find({request.order_id()}, [&node, respond](absl::StatusOr<Node::Found> found) {
          if (absl::IsUnavailable(found.status())) {
            return respond(rpc::make_error(absl::StatusCode::kUnavailable, rpc::kNoLeader,
                                           base::view(found.status().message())));
          }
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
      [&node, &participants](
          const std::shared_ptr<rpc::ServerCall>&, const wire::StatusRequest& request,
          const std::function<void(absl::StatusOr<wire::StatusReply>)>& respond) {
        if (const std::string failure = node.loop_failure(); !failure.empty())
          return respond(absl::UnavailableError(failure));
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
