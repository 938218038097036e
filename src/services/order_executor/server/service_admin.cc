// The gRPC handlers that retry, abort, cancel and describe orders.
#include "base/check.h"
#include "order_executor/server/proto_convert.h"
#include "order_executor/server/service.h"

namespace bookstore::order_executor {
namespace {

namespace wire = contracts::executor;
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

}  // namespace

void add_admin(rpc::Server& server, Node& node) {
  using Respond = std::function<void(absl::StatusOr<wire::AdminReply>)>;
  const auto responder = [](Respond respond) -> Node::AdminDone {
    return [respond = std::move(respond)](absl::StatusOr<Node::AdminResult> result) {
      if (!result.ok()) return respond(result.status());
      respond(write(*result));
    };
  };
  server.handle_async(wire::kRetryOrder,
                      [&node, responder](std::shared_ptr<rpc::ServerCall>,
                                         wire::AdminRequest request, Respond respond) {
                        node.retry({request.order_id()}, responder(std::move(respond)));
                      });
  server.handle_async(wire::kAbortOrder,
                      [&node, responder](std::shared_ptr<rpc::ServerCall>,
                                         wire::AdminRequest request, Respond respond) {
                        node.abort({request.order_id()}, responder(std::move(respond)));
                      });
  server.handle_async(wire::kCancelOrder,
                      [&node, responder](std::shared_ptr<rpc::ServerCall>,
                                         wire::AdminRequest request, Respond respond) {
                        node.cancel({request.order_id()}, responder(std::move(respond)));
                      });
  server.handle_async(
      wire::kDescribeOrder,
      [&node](std::shared_ptr<rpc::ServerCall>, wire::GetOrderRequest request,
              std::function<void(absl::StatusOr<wire::DescribeOrderReply>)> respond) {
        node.describe({request.order_id()}, [respond](auto detail) {
          if (!detail.ok()) return respond(detail.status());
          respond(*detail ? write(**detail) : wire::DescribeOrderReply());
        });
      });
}

}  // namespace bookstore::order_executor
