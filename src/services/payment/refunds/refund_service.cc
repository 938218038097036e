#include "payment/refunds/refund_service.h"

#include <memory>

#include "base/concurrency/worker_pool.h"
#include "base/status.h"
#include "contracts/methods.h"
#include "ids/ids.h"
#include "payment/refunds/refund_ledger.h"

namespace bookstore::payment {
namespace {

namespace wire = contracts::payment;

constexpr size_t kRefundThreads = 8;
constexpr size_t kRefundQueueCapacity = 256;
// Bounds the time between the decision to send an attempt and its request.
constexpr base::DurationMs kRefundSyncTimeoutMs = 30'000;

// The enumerations on the wire have the same order, after UNSPECIFIED.
static_assert(wire::REFUND_STATUS_FAILED == static_cast<int>(AttemptStatus::kFailed) + 1);
static_assert(wire::SandboxEvent_MAX == static_cast<int>(SandboxEvent::kOpenInquiry) + 1);

wire::SyncRefundsReply refund_reply_of(const RefundState& state) {
  wire::SyncRefundsReply reply;
  for (const RefundAttempt& attempt : state.attempts) {
    auto& out = *reply.add_attempts();
    out.set_attempt_id(attempt.attempt_id);
    out.set_status(static_cast<wire::RefundStatus>(static_cast<int>(attempt.status) + 1));
    out.set_failure(attempt.failure);
  }
  for (const ProviderRefund& refund : state.unmatched) {
    auto& out = *reply.add_unmatched();
    out.set_provider_refund_id(refund.id);
    out.set_amount_minor(refund.amount.minor);
  }
  for (const ProviderDispute& dispute : state.disputes) {
    auto& out = *reply.add_disputes();
    out.set_dispute_id(dispute.id);
    out.set_status(std::string(name_of(dispute.status)));
    out.set_reason(dispute.reason);
    out.set_amount_minor(dispute.amount.minor);
  }
  return reply;
}

absl::StatusOr<wire::SyncRefundsReply> sync_refunds(Refunds& refunds,
                                                    const wire::SyncRefundsRequest& request,
                                                    base::Deadline deadline) {
  RefundAttempts requested;
  for (const auto& attempt : request.attempts()) {
    requested.push_back({attempt.attempt_id(), attempt.refund_id(), attempt.amount_minor(),
                         attempt.replaced(), attempt.provider_refund_id()});
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const RefundState state,
                             refunds.sync(request.order_id(), std::move(requested), deadline,
                                          request.charged_back_minor()));
  return refund_reply_of(state);
}

absl::Status simulate_event(SandboxRefunds& sandbox,
                            const wire::SimulateSandboxEventRequest& request,
                            base::Deadline deadline) {
  if (!ids::parse_order_id(request.order_id()) || request.amount_minor() < 0 ||
      request.event() <= wire::SANDBOX_EVENT_UNSPECIFIED ||
      request.event() > wire::SandboxEvent_MAX)
    return absl::InvalidArgumentError("the order id, the event or the amount is malformed");
  return sandbox.simulate(request.order_id(), static_cast<SandboxEvent>(request.event() - 1),
                          request.amount_minor(), deadline);
}

}  // namespace

void add_refund_methods(rpc::Server& server, Refunds& refunds, SandboxRefunds& sandbox,
                        const base::Clock& clock) {
  // The handler owns the threads, and the server outlives every call.
  auto threads = std::make_shared<base::WorkerPool>("refund", kRefundThreads, kRefundQueueCapacity);
  server.handle_async(
      wire::kSyncRefunds,
      [&refunds, &clock, threads](const auto& call, const auto& request, const auto& respond) {
        const base::Deadline deadline = call->deadline().at_most(clock, kRefundSyncTimeoutMs);
        const auto task = [&refunds, request, respond, deadline] {
          base::WorkerPool::set_task_timeout(kRefundSyncTimeoutMs);
          respond(sync_refunds(refunds, request, deadline));
        };
        if (!threads->try_submit(task))
          respond(absl::ResourceExhaustedError("too many refunds wait for the provider"));
      });
  server.handle(
      wire::kSimulateSandboxEvent,
      [&refunds, &sandbox](rpc::ServerCall& call, const wire::SimulateSandboxEventRequest& request)
          -> absl::StatusOr<wire::SimulateSandboxEventReply> {
        if (refunds.provider_name() != selling::PaymentProvider::kSandbox)
          return absl::FailedPreconditionError("the payment provider is not the sandbox");
        BOOKSTORE_RETURN_IF_ERROR(simulate_event(sandbox, request, call.deadline()));
        return wire::SimulateSandboxEventReply();
      });
}

}  // namespace bookstore::payment
