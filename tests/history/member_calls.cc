#include "tests/history/member_calls.h"

#include "checkout/validation/step_messages.h"

namespace bookstore::history {
namespace {

namespace executor = contracts::executor;

constexpr base::DurationMs kCallMs = 1'000;

// Circuit breakers never open, because a member that has just restarted is the most useful one to
// test.
const resilience::PolicyInForce& whoever_fails_is_asked() {
  static const resilience::PolicyInForce policies([] {
    resilience::FailurePolicy policy;
    for (const resilience::Work work : resilience::kWorks)
      policy.calls[{"executor", work}].breaker.mode = resilience::CircuitBreaker::Mode::kObserving;
    return policy;
  }());
  return policies;
}

void refused(Call& call) {
  call.ok = false;
}

void done(Call& call, executor::OrderState state) {
  call.state = checkout::state_of(state);
  call.ok = true;
}

void unknown(Call& call) {
  call.return_ns.reset();
}

}  // namespace

MemberCalls::MemberCalls(uint64_t client, const std::vector<std::string>& members, Now now,
                         const base::Clock& clock, base::Random& random)
    : client_(client), now_(std::move(now)), clock_(clock), random_(random) {
  for (const std::string& address : members) {
    members_.push_back(
        std::make_unique<rpc::Client>(rpc::Client::Config{.peer = "executor",
                                                          .addresses = {address},
                                                          .reconnect_max_ms = 100,
                                                          .policies = &whoever_fails_is_asked()},
                                      clock, random));
  }
}

template <class M>
absl::StatusOr<typename M::Reply> MemberCalls::call(const M& method,
                                                    const typename M::Request& request,
                                                    size_t member, Call& call) {
  call.client = client_;
  call.call_ns = now_();
  auto reply = members_[member]->call_and_wait(
      method, request, {.deadline = base::Deadline::after(clock_, kCallMs)});
  if (reply.ok()) call.return_ns = now_();
  return reply;
}

void MemberCalls::look_elsewhere(const std::string& hint) {
  for (size_t member = 0; member < members_.size(); ++member) {
    if (members_[member]->peers().front().address != hint) continue;
    leader_ = member;
    return;
  }
  leader_ = random_.below(members_.size());
}

Call MemberCalls::submit(const executor::SubmitRequest& request) {
  Call call{.op = Op::kSubmit};
  const auto reply = this->call(executor::kSubmit, request, leader_, call);
  if (!reply.ok()) {
    look_elsewhere("");
    return call;
  }
  switch (reply->outcome()) {
    case executor::SUBMIT_OUTCOME_ACCEPTED:
    case executor::SUBMIT_OUTCOME_KNOWN:
      done(call, reply->state());
      break;
    case executor::SUBMIT_OUTCOME_NOT_LEADER:
      look_elsewhere(reply->leader_hint());
      refused(call);
      break;
    case executor::SUBMIT_OUTCOME_QUEUE_FULL:
    case executor::SUBMIT_OUTCOME_EXPIRED:
    case executor::SUBMIT_OUTCOME_DISK_FULL:
      refused(call);
      break;
    default:
      unknown(call);
  }
  return call;
}

Call MemberCalls::cancel(const std::string& order) {
  Call call{.op = Op::kCancel};
  executor::AdminRequest request;
  request.set_order_id(order);
  const auto reply = this->call(executor::kAbortOrder, request, leader_, call);
  if (!reply.ok()) {
    look_elsewhere("");
    return call;
  }
  switch (reply->outcome()) {
    case executor::ADMIN_OUTCOME_DONE:
      done(call, reply->state());
      break;
    case executor::ADMIN_OUTCOME_NOT_LEADER:
      look_elsewhere(reply->leader_hint());
      refused(call);
      break;
    case executor::ADMIN_OUTCOME_REJECTED:
    case executor::ADMIN_OUTCOME_UNKNOWN_ORDER:
      refused(call);
      break;
    default:
      unknown(call);
  }
  return call;
}

Call MemberCalls::read(const std::string& order) {
  Call call{.op = Op::kRead};
  executor::GetOrderRequest request;
  request.set_order_id(order);
  const auto reply = this->call(executor::kGetOrder, request, random_.below(members_.size()), call);
  if (reply.ok()) done(call, reply->state());
  return call;
}

base::WallMs MemberCalls::leader_time_ms() {
  for (size_t member = 0; member < members_.size(); ++member) {
    Call call;
    const auto reply = this->call(executor::kStatus, {}, member, call);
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
