// The operator commands of Client.
#include <chrono>
#include <thread>
#include <utility>

#include "executor_client/client.h"
#include "executor_client/cluster_report.h"
#include "rpc/error_detail.h"

namespace bookstore::executor_client {

namespace {

namespace executor = contracts::executor;

}  // namespace

absl::StatusOr<executor::AdminReply> Client::retry_order(const std::string& order_id,
                                                         const CallScope& scope) {
  return administer(executor::kRetryOrder, order_id, scope);
}

absl::StatusOr<executor::AdminReply> Client::abort_order(const std::string& order_id,
                                                         const CallScope& scope) {
  return administer(executor::kAbortOrder, order_id, scope);
}

absl::StatusOr<executor::AdminReply> Client::cancel_order(const std::string& order_id,
                                                          const CallScope& scope) {
  return administer(executor::kCancelOrder, order_id, scope);
}

template <class M>
absl::StatusOr<typename M::Reply> Client::call_leader(const M& method,
                                                      const typename M::Request& request,
                                                      const CallScope& scope) {
  const auto search_deadline = scope.deadline.at_most(clock_, leader_wait_ms(scope));
  const base::SteadyMs started_ms = clock_.steady_ms();
  for (bool first = true;; first = false) {
    const auto members = names_.members();  // The last probe may have added the leader.
    auto leader = first ? members->leader(config_.leader_fresh_ms) : std::nullopt;
    SubmitResult ignored;
    if (!leader) leader = Submission::leader_among(probe(*members, scope, started_ms, ignored));
    if (leader) {
      const size_t member = *leader;
      auto reply = members->client(member).call_and_wait(
          method, request,
          {.deadline = scope.deadline, .order = {}, .traceparent = scope.traceparent});
      if (reply.ok() && reply->outcome() != executor::ADMIN_OUTCOME_NOT_LEADER) {
        members->record_leader(member);
        return reply;
      }
      members->forget_leader(member);
      if (absl::IsInvalidArgument(reply.status())) return reply;
      if (!reply.ok() && !rpc::circuit_open_retry_after_ms(reply.status())) {
        return absl::UnknownError("the executor did not respond; the outcome is unknown: " +
                                  std::string(reply.status().message()));
      }
    }
    if (search_deadline.passed(clock_)) {
      // While checkout is closed, the leader also returns NOT_LEADER.
      if (const auto closure = closure_of(status(scope)); !closure.code.empty()) {
        return absl::FailedPreconditionError("nothing was changed, because checkout is closed: " +
                                             closure.reason);
      }
      return absl::UnavailableError("the executor has no leader; nothing was changed");
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(config_.pause_max_ms / 2));
  }
}

absl::StatusOr<executor::AdminReply> Client::administer(const AdminMethod& method,
                                                        const std::string& order_id,
                                                        const CallScope& scope) {
  executor::AdminRequest request;
  request.set_order_id(order_id);
  auto reply = call_leader(method, request, scope);
  if (!reply.ok()) return reply.status();
  if (reply->outcome() == executor::ADMIN_OUTCOME_UNSPECIFIED ||
      !executor::AdminOutcome_IsValid(reply->outcome()))
    return absl::UnknownError("the executor returned an outcome unknown to this build");
  return reply;
}

absl::StatusOr<executor::ChangeClusterReply> Client::change_cluster(
    const executor::ChangeClusterRequest& request, const CallScope& scope) {
  return call_leader(executor::kChangeCluster, request, scope);
}

absl::StatusOr<executor::ConfigureReply> Client::configure(
    const executor::ConfigureRequest& request, const CallScope& scope) {
  return call_leader(executor::kConfigure, request, scope);
}

}  // namespace bookstore::executor_client
