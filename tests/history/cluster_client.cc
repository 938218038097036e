#include "tests/history/cluster_client.h"

#include "checkout/validation/step_messages.h"

namespace bookstore::history {
namespace {

namespace executor = contracts::executor;

constexpr base::DurationMs kCallTimeoutMs = 1'000;

// Circuit breakers never open, because a member that has just restarted is the most useful one to
// test.
const failure_policy::ActivePolicy& policy_without_breakers() {
  static const failure_policy::ActivePolicy policies([] {
    failure_policy::FailurePolicy policy;
    for (const failure_policy::TrafficClass traffic_class : failure_policy::kTrafficClasses)
      policy.calls[{"executor", traffic_class}].breaker.mode =
          resilience::CircuitBreaker::Mode::kObserving;
    return policy;
  }());
  return policies;
}

void mark_failed(Operation& operation) {
  operation.ok = false;
}

void mark_ok(Operation& operation, executor::OrderState state) {
  operation.state = checkout::state_of(state);
  operation.ok = true;
}

void mark_indeterminate(Operation& operation) {
  operation.return_ns.reset();
}

}  // namespace

ClusterClient::ClusterClient(uint64_t client, const std::vector<std::string>& members,
                             NowFunction now, const base::Clock& clock, base::Random& random)
    : client_(client), now_(std::move(now)), clock_(clock), random_(random) {
  for (const std::string& address : members) {
    members_.push_back(
        std::make_unique<rpc::Client>(rpc::Client::Config{.peer = "executor",
                                                          .addresses = {address},
                                                          .reconnect_max_ms = 100,
                                                          .policies = &policy_without_breakers()},
                                      clock, random));
  }
}

template <class M>
absl::StatusOr<typename M::Reply> ClusterClient::invoke(const M& method,
                                                        const typename M::Request& request,
                                                        size_t member, Operation& operation) {
  operation.client = client_;
  operation.call_ns = now_();
  auto reply = members_[member]->call_and_wait(
      method, request, {.deadline = base::Deadline::after(clock_, kCallTimeoutMs)});
  if (reply.ok()) operation.return_ns = now_();
  return reply;
}

void ClusterClient::switch_leader(const std::string& hint) {
  for (size_t member = 0; member < members_.size(); ++member) {
    if (members_[member]->peers().front().address != hint) continue;
    leader_ = member;
    return;
  }
  leader_ = random_.below(members_.size());
}

Operation ClusterClient::submit(const executor::SubmitRequest& request) {
  Operation operation{.op = OpType::kSubmit};
  const auto reply = this->invoke(executor::kSubmit, request, leader_, operation);
  if (!reply.ok()) {
    switch_leader("");
    return operation;
  }
  switch (reply->outcome()) {
    case executor::SUBMIT_OUTCOME_ACCEPTED:
    case executor::SUBMIT_OUTCOME_KNOWN:
      mark_ok(operation, reply->state());
      break;
    case executor::SUBMIT_OUTCOME_NOT_LEADER:
      switch_leader(reply->leader_hint());
      mark_failed(operation);
      break;
    case executor::SUBMIT_OUTCOME_QUEUE_FULL:
    case executor::SUBMIT_OUTCOME_EXPIRED:
    case executor::SUBMIT_OUTCOME_DISK_FULL:
      mark_failed(operation);
      break;
    default:
      mark_indeterminate(operation);
  }
  return operation;
}

Operation ClusterClient::cancel(const std::string& order) {
  Operation operation{.op = OpType::kCancel};
  executor::AdminRequest request;
  request.set_order_id(order);
  const auto reply = this->invoke(executor::kAbortOrder, request, leader_, operation);
  if (!reply.ok()) {
    switch_leader("");
    return operation;
  }
  switch (reply->outcome()) {
    case executor::ADMIN_OUTCOME_DONE:
      mark_ok(operation, reply->state());
      break;
    case executor::ADMIN_OUTCOME_NOT_LEADER:
      switch_leader(reply->leader_hint());
      mark_failed(operation);
      break;
    case executor::ADMIN_OUTCOME_REJECTED:
    case executor::ADMIN_OUTCOME_UNKNOWN_ORDER:
      mark_failed(operation);
      break;
    default:
      mark_indeterminate(operation);
  }
  return operation;
}

Operation ClusterClient::read(const std::string& order) {
  Operation operation{.op = OpType::kRead};
  executor::GetOrderRequest request;
  request.set_order_id(order);
  const auto reply =
      this->invoke(executor::kGetOrder, request, random_.below(members_.size()), operation);
  if (reply.ok()) mark_ok(operation, reply->state());
  return operation;
}

base::WallMs ClusterClient::leader_time_ms() {
  for (size_t member = 0; member < members_.size(); ++member) {
    Operation operation;
    const auto reply = this->invoke(executor::kStatus, {}, member, operation);
    if (reply.ok() && reply->leader() && reply->time_ms() > 0) return reply->time_ms();
  }
  return 0;
}

std::vector<std::string> executor_members(const platform::Endpoints& endpoints) {
  std::vector<std::string> members;
  for (const auto& [name, port] : endpoints.grpc) {
    if (name == "executor" || name.starts_with("executor-"))
      members.push_back(endpoints.grpc_address(name));
  }
  return members;
}

}  // namespace bookstore::history
