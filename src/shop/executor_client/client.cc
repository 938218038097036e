#include "executor_client/client.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <set>
#include <thread>
#include <tuple>
#include <utility>

#include "executor_client/cluster_report.h"
#include "rpc/breaker_wire.h"
#include "rpc/call_context.h"
#include "telemetry/throttle.h"

namespace bookstore::executor_client {
namespace {

namespace executor = contracts::executor;
using GetOrder = decltype(executor::kGetOrder);
using DescribeOrder = decltype(executor::kDescribeOrder);
using Step = Submission::Step;

void pause(base::DurationMs pause_ms) {
  std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
}

// Returns empty for an outcome unknown to this build, which the caller treats as no reply.
std::optional<Submission::Outcome> outcome_of(executor::SubmitOutcome outcome) {
  using Outcome = Submission::Outcome;
  switch (outcome) {
    case executor::SUBMIT_OUTCOME_ACCEPTED:
      return Outcome::kAccepted;
    case executor::SUBMIT_OUTCOME_KNOWN:
      return Outcome::kAlreadyAccepted;
    case executor::SUBMIT_OUTCOME_NOT_LEADER:
      return Outcome::kNotLeader;
    case executor::SUBMIT_OUTCOME_QUEUE_FULL:
      return Outcome::kQueueFull;
    case executor::SUBMIT_OUTCOME_EXPIRED:
      return Outcome::kExpired;
    case executor::SUBMIT_OUTCOME_DISK_FULL:
      return Outcome::kDiskFull;
    case executor::SUBMIT_OUTCOME_CLOSED:
      return Outcome::kClosed;
    default:
      return std::nullopt;
  }
}

// Adds the leader's address as reported by the followers to `names`, if none of the queried members
// is the leader itself. This finds a member that was added after this process started.
void learn_unlisted_leader(const std::vector<MemberStatus>& statuses, MemberNames& names) {
  std::string address;
  uint64_t term = 0;
  for (const MemberStatus& member : statuses) {
    if (!member.active()) continue;
    if (member.status->leader()) return;
    if (member.status->leader_id() == 0 || member.status->term() < term) continue;
    term = member.status->term();
    address = member.status->leader_address();
  }
  if (!address.empty() && !names.members()->find(address)) names.learn(address);
}

bool has_order(const executor::GetOrderReply& reply) {
  return reply.state() != executor::ORDER_STATE_UNSPECIFIED;
}

executor::GetOrderRequest get_order_request(const std::string& order_id) {
  executor::GetOrderRequest request;
  request.set_order_id(order_id);
  return request;
}

absl::Status no_response_error(const absl::Status& cause) {
  return absl::UnavailableError("no executor member responded: " + std::string(cause.message()));
}

// Returns the newest state among the replies; a lagging member may report an older one.
absl::StatusOr<OrderView> view_of(const Members::Replies<GetOrder>& replies) {
  OrderView view;
  bool responded = false;
  for (const auto& reply : replies) {
    if (!reply.ok()) continue;
    responded = true;
    if (!has_order(*reply) || reply->index() < view.index) continue;
    view = {.state = reply->state(),
            .reason = reply->reason(),
            .index = reply->index(),
            .clock = reply->clock()};
  }
  if (!responded) return no_response_error(replies.back().status());
  return view;
}

}  // namespace

bool MemberStatus::active() const {
  return status.ok() && !foreign &&
         (status->state() == executor::MEMBER_STATE_ACTIVE ||
          status->state() == executor::MEMBER_STATE_UNSPECIFIED);
}

const executor::StatusReply* leader_of(const std::vector<MemberStatus>& members) {
  const executor::StatusReply* leader = nullptr;
  for (const MemberStatus& member : members) {
    const bool leads = member.status.ok() && member.status->leader() && !member.foreign;
    if (leads && (leader == nullptr || member.status->term() > leader->term())) {
      leader = &*member.status;
    }
  }
  return leader;
}

Client::Client(Config config, const base::Clock& clock, base::Random& random)
    : config_(std::move(config)),
      clock_(clock),
      names_(config_.members, config_.discovery, clock, random) {}

base::DurationMs Client::leader_wait_ms(const CallScope& scope) const {
  return std::min(config_.leader_wait_ms, scope.deadline.remaining_ms(clock_) / 2);
}

rpc::CallOptions Client::probe_options(const CallScope& scope, base::DurationMs waited_ms) const {
  const auto policy = failure_policy::ActivePolicy::of_process().current();
  const auto entry = policy->calls.find({"executor", failure_policy::TrafficClass::kCheckout});
  const base::DurationMs timeout_ms =
      entry == policy->calls.end() ? config_.probe_timeout_ms : entry->second.deadline_ms;
  return {.deadline = scope.deadline.at_most(clock_, std::max(timeout_ms, waited_ms)),
          .order = {},
          .traceparent = scope.traceparent};
}

void Client::set_cluster_id(std::string cluster_id) {
  const std::lock_guard lock(mutex_);
  cluster_id_ = std::move(cluster_id);
}

// A member without an id has not been admitted yet.
bool Client::is_foreign(const executor::StatusReply& status) const {
  const std::lock_guard lock(mutex_);
  return !cluster_id_.empty() && !status.cluster_id().empty() && status.cluster_id() != cluster_id_;
}

// --- Submitting ----------------------------------------------------------------------------------

SubmitResult Client::submit(const executor::SubmitRequest& request, const CallScope& scope) {
  using Kind = SubmitResult::Kind;
  ++counters_.submits;
  const auto members = names_.members();
  const base::SteadyMs started_ms = clock_.steady_ms();
  Submission submission({.members = members->size(),
                         .leader_wait_ms = leader_wait_ms(scope),
                         .pause_min_ms = config_.pause_min_ms,
                         .pause_max_ms = config_.pause_max_ms,
                         .deadline_ms = scope.deadline.steady_ms()});
  SubmitResult result;
  uint64_t sent_term = 0;
  Step step = submission.start(members->leader(config_.leader_fresh_ms), started_ms);
  while (!step.final()) {
    if (step.kind == Step::Kind::kProbe) {
      const auto probes = probe(*members, scope, started_ms, result);
      step = submission.probed(probes, clock_.steady_ms());
    } else if (step.kind == Step::Kind::kSubmit) {
      sent_term = members->term();
      step = send(*members, submission, step.member, request, scope, result);
    } else if (step.kind == Step::Kind::kQuery) {
      const QueryResult query =
          query_order(*members, request.order_id(), sent_term, scope, started_ms, result);
      step = submission.queried(query.found, query.later_leader, clock_.steady_ms());
    } else if (result.retry_after_ms >= leader_wait_ms(scope) && result.retry_after_ms > 0 &&
               submission.stopped().kind == Step::Kind::kRejected) {
      step = submission.stopped();  // no breaker would admit a call in time
    } else {
      pause(step.pause_ms);
      step = submission.paused(clock_.steady_ms());
    }
  }
  const auto took_ms = [&] { return std::to_string(clock_.steady_ms() - started_ms); };
  if (step.kind == Step::Kind::kAccepted) {
    ++counters_.accepted;
    result.kind = Kind::kAccepted;
    const std::lock_guard lock(mutex_);
    election_ends_ms_.reset();  // A slow leader can miss the timeout of status().
  } else if (step.kind == Step::Kind::kAlreadyAccepted) {
    ++counters_.already_accepted;
    result.kind = Kind::kAlreadyAccepted;
  } else if (step.kind == Step::Kind::kRejected) {
    ++counters_.rejected;
    result = {.kind = Kind::kRejected,
              .rejection = std::string(step.rejection),
              .retry_after_ms = result.retry_after_ms};
    if (result.rejection == "no_leader") {
      telemetry::Throttle("no_leader_found", "", 1'000)
          .log(telemetry::Level::kWarning,
               {{"members", std::to_string(members->size())},
                {"reason", result.retry_after_ms > 0 ? "circuit breaker open" : ""},
                {"ms", took_ms()}});
    }
  } else {
    ++counters_.unknown;
    result = {.kind = Kind::kUnknown};
    telemetry::Throttle("submit_unknown", "", 1'000, 10)
        .log(telemetry::Level::kWarning, {{"order_id", request.order_id()}, {"ms", took_ms()}});
  }
  return result;
}

std::vector<std::optional<Submission::Probe>> Client::probe(Members& members,
                                                            const CallScope& scope,
                                                            base::SteadyMs started_ms,
                                                            SubmitResult& result) {
  // A leader of the highest known term is sufficient; do not wait for unresponsive members.
  const auto enough = [this, term = members.term()](const executor::StatusReply& reply) {
    return reply.leader() && reply.term() >= term && !is_foreign(reply);
  };
  const auto replies =
      members.call_all(executor::kStatus, executor::StatusRequest(),
                       probe_options(scope, clock_.steady_ms() - started_ms), enough);
  const auto breaker_wait_ms = [](const auto& reply) {
    return rpc::circuit_open_retry_after_ms(reply.status()).value_or(0);
  };
  result.retry_after_ms = breaker_wait_ms(replies.front());
  std::vector<std::optional<Submission::Probe>> probes;
  std::vector<MemberStatus> statuses;
  for (size_t member = 0; member < replies.size(); ++member) {
    const auto& reply = replies[member];
    result.retry_after_ms = std::min(result.retry_after_ms, breaker_wait_ms(reply));
    probes.emplace_back();
    if (!reply.ok()) continue;
    const bool foreign = is_foreign(*reply);
    members.record_status(member, *reply, foreign);
    if (!foreign) probes.back() = Submission::Probe{reply->leader(), reply->term()};
    statuses.push_back({members.address(member), reply, foreign});
  }
  learn_unlisted_leader(statuses, names_);
  return probes;
}

absl::StatusOr<executor::SubmitReply> Client::call_submit(Members& members, size_t member,
                                                          const executor::SubmitRequest& request,
                                                          const CallScope& scope) {
  using Reply = absl::StatusOr<executor::SubmitReply>;
  const uint64_t sent_term = members.term();
  const auto promise = std::make_shared<std::promise<Reply>>();
  std::future<Reply> reply = promise->get_future();
  // Not idempotent: only the executor's own reply proves the outcome.
  const rpc::CallHandle call = members.client(member).call(
      executor::kSubmit, request,
      {.deadline = scope.deadline, .order = scope.order, .traceparent = scope.traceparent},
      [promise](Reply ended) { promise->set_value(std::move(ended)); });
  const CallScope unrecorded{.deadline = scope.deadline, .traceparent = scope.traceparent};
  base::Deadline next_query = probe_options(scope).deadline;
  while (reply.wait_for(std::chrono::milliseconds(next_query.remaining_ms(clock_))) ==
             std::future_status::timeout &&
         !scope.deadline.passed(clock_)) {
    next_query = probe_options(scope).deadline;
    // A leader that responds to other calls is slow but not frozen. Queries from every waiting
    // Submit would add to its load, and their timeouts would open the circuit breakers.
    if (members.leader(config_.leader_fresh_ms / 2) == member) continue;
    SubmitResult ignored;
    const QueryResult query = query_order(members, request.order_id(), sent_term, unrecorded,
                                          clock_.steady_ms(), ignored);
    if (!query.found && !query.later_leader) continue;
    call->cancel();
    break;
  }
  return reply.get();
}

Step Client::send(Members& members, Submission& submission, size_t member,
                  const executor::SubmitRequest& request, const CallScope& scope,
                  SubmitResult& result) {
  // A leader hint can name an address at which a member of another cluster now listens.
  if (members.is_foreign(member)) return submission.not_sent(clock_.steady_ms());
  const auto reply = call_submit(members, member, request, scope);
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (!reply.ok()) {
    members.forget_leader(member);
    const auto breaker_wait_ms = rpc::circuit_open_retry_after_ms(reply.status());
    result.retry_after_ms = breaker_wait_ms.value_or(0);
    if (breaker_wait_ms) return submission.not_sent(now_ms);
    return submission.submitted(std::nullopt, std::nullopt, now_ms);
  }
  result.retry_after_ms = 0;
  members.record_time(reply->time_ms());
  members.record_term(reply->term());
  const auto outcome = outcome_of(reply->outcome());
  if (outcome == Submission::Outcome::kNotLeader) {
    members.forget_leader(member);
  } else if (outcome && outcome != Submission::Outcome::kDiskFull) {
    members.record_leader(member);
  }
  result.state = reply->state();
  result.index = reply->index();
  return submission.submitted(outcome, members.find(reply->leader_hint()), now_ms);
}

Client::QueryResult Client::query_order(Members& members, const std::string& order_id,
                                        uint64_t sent_term, const CallScope& scope,
                                        base::SteadyMs started_ms, SubmitResult& result) {
  rpc::CallOptions options = probe_options(scope, clock_.steady_ms() - started_ms);
  options.order = scope.order;
  const auto leads_later = [sent_term](const executor::GetOrderReply& reply) {
    return reply.leader_term() > sent_term;
  };
  // A foreign leader's term proves nothing, so its reply must not end the wait for the others.
  bool any_foreign = false;
  for (size_t member = 0; member < members.size(); ++member)
    any_foreign = any_foreign || members.is_foreign(member);
  const auto replies = members.call_all(
      executor::kGetOrder, get_order_request(order_id), options,
      [&](const auto& reply) { return has_order(reply) || (leads_later(reply) && !any_foreign); });
  QueryResult query;
  for (size_t member = 0; member < replies.size(); ++member) {
    if (!replies[member].ok() || members.is_foreign(member)) continue;
    members.record_time(replies[member]->time_ms());
    members.record_term(replies[member]->leader_term());
    if (leads_later(*replies[member])) query.later_leader = member;
  }
  const auto view = view_of(replies);
  if (!view.ok() || view->state == executor::ORDER_STATE_UNSPECIFIED) return query;
  result.state = view->state;
  result.reason = view->reason;
  result.index = view->index;
  query.found = true;
  return query;
}

// --- Reading -------------------------------------------------------------------------------------

absl::StatusOr<OrderView> Client::get_order(const std::string& order_id, const CallScope& scope) {
  const auto members = names_.members();
  rpc::CallOptions options = probe_options(scope);
  options.order = scope.order;
  return view_of(
      members->call_all(executor::kGetOrder, get_order_request(order_id), options, has_order));
}

namespace {

// Removes duplicates of a member that is reachable at several addresses. Two processes with one
// member id differ in their cluster, state or role, and are both kept.
void remove_duplicate_members(std::vector<MemberStatus>& statuses) {
  std::set<std::tuple<uint64_t, std::string, int, bool>> seen;
  std::erase_if(statuses, [&seen](const MemberStatus& member) {
    if (!member.status.ok() || member.status->member() == 0) return false;
    const executor::StatusReply& status = *member.status;
    return !seen.emplace(status.member(), status.cluster_id(), status.state(), status.leader())
                .second;
  });
}

}  // namespace

std::vector<MemberStatus> Client::status(const CallScope& scope) {
  const auto members = names_.members();
  executor::StatusRequest request;
  request.set_with_breakers(true);
  auto replies = members->call_all(executor::kStatus, request, probe_options(scope));
  std::vector<MemberStatus> statuses;
  for (size_t member = 0; member < replies.size(); ++member) {
    const bool foreign = replies[member].ok() && is_foreign(*replies[member]);
    if (replies[member].ok()) members->record_status(member, *replies[member], foreign);
    statuses.push_back({members->address(member), std::move(replies[member]), foreign});
  }
  const executor::StatusReply* const leading = leader_of(statuses);
  for (size_t member = 0; member < statuses.size(); ++member) {
    if (statuses[member].status.ok() && &*statuses[member].status == leading)
      members->record_leader(member);
  }
  learn_unlisted_leader(statuses, names_);
  remove_duplicate_members(statuses);
  cache_findings(statuses);
  cache_breakers(statuses);
  return statuses;
}

void Client::cache_findings(const std::vector<MemberStatus>& statuses) {
  Findings findings{closure_of(statuses), !leader_conflict(statuses).empty()};
  const executor::StatusReply* const leader = leader_of(statuses);
  // Orders that wait for an unavailable participant are no sign of overload.
  if (leader != nullptr && !leader->inventory_paused() && !leader->payment_paused())
    findings.orders_waiting = leader->waiting();
  findings.queue_full = leader != nullptr && leader->queue_full();
  const auto responded = [](const MemberStatus& member) { return member.status.ok(); };
  const std::lock_guard lock(mutex_);
  // A leader that cannot commit accepts no more orders than a missing one.
  if (leader != nullptr && !leader->majority_lagging()) {
    election_ends_ms_.reset();
  } else if (!election_ends_ms_) {
    election_ends_ms_ = clock_.steady_ms() + kElectionMs;
  }
  if (std::ranges::none_of(statuses, responded)) return;
  findings_ = std::move(findings);
  findings_at_ms_ = clock_.steady_ms();
}

Client::Findings Client::findings() const {
  const std::lock_guard lock(mutex_);
  return clock_.steady_ms() - findings_at_ms_ < kStatusFreshMs ? findings_ : Findings();
}

std::string_view Client::cached_rejection() const {
  const Findings found = findings();
  if (!found.closure.code.empty()) return "checkout_closed";
  if (names_.members()->disk_full()) return "disk_full";
  if (found.queue_full) return "queue_full";
  const std::lock_guard lock(mutex_);
  return election_ends_ms_ && clock_.steady_ms() >= *election_ends_ms_ ? "no_leader" : "";
}

std::string_view Client::expected_rejection(const CallScope& scope) {
  if (cached_rejection().empty()) return "";
  status(scope);
  return cached_rejection();
}

void Client::cache_breakers(const std::vector<MemberStatus>& statuses) {
  const executor::StatusReply* const leader = leader_of(statuses);
  if (leader == nullptr) return;
  const std::lock_guard lock(mutex_);
  execution_breakers_.clear();
  for (const auto& breaker : leader->breakers()) {
    if (auto report = rpc::read_breaker(breaker)) execution_breakers_.push_back(*std::move(report));
  }
}

std::vector<rpc::BreakerReport> Client::execution_breakers() const {
  const std::lock_guard lock(mutex_);
  return execution_breakers_;
}

absl::StatusOr<executor::DescribeOrderReply> Client::describe_order(const std::string& order_id,
                                                                    const CallScope& scope) {
  const auto members = names_.members();
  const auto replies = members->call_all(executor::kDescribeOrder, get_order_request(order_id),
                                         probe_options(scope));
  const executor::DescribeOrderReply* newest = nullptr;
  for (const auto& reply : replies) {
    if (!reply.ok()) continue;
    if (reply->leader()) return *reply;
    if (newest == nullptr || reply->order().index() > newest->order().index()) newest = &*reply;
  }
  if (newest == nullptr) return no_response_error(replies.back().status());
  return *newest;
}

std::string Client::leader() const {
  const auto members = names_.members();
  constexpr base::DurationMs kAnyAgeMs = 1'000'000'000'000;
  const auto member = members->leader(kAnyAgeMs);
  return member ? members->address(*member) : "";
}

std::vector<rpc::BreakerReport> Client::breakers() const {
  const auto members = names_.members();
  std::vector<rpc::BreakerReport> breakers;
  for (size_t member = 0; member < members->size(); ++member) {
    for (rpc::BreakerReport& breaker : members->client(member).breakers())
      breakers.push_back(std::move(breaker));
  }
  return breakers;
}

// The operator commands of Client.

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
