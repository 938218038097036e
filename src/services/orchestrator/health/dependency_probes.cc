#include "orchestrator/health/dependency_probes.h"

#include <algorithm>
#include <future>
#include <map>
#include <mutex>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "executor_client/cluster_report.h"
#include "rpc/call_context.h"

namespace bookstore::orchestrator {
namespace {

base::HealthIssue to_health_issue(const absl::Status& health) {
  const std::string_view code = absl::IsDeadlineExceeded(health) ? kUnresponsive
                                : absl::IsUnavailable(health)    ? kUnreachable
                                                                 : base::HealthIssue::kFailing;
  return {code, base::str(health.message())};
}

// Merges `one` into `all`. The code kUnresponsive takes precedence, because a hung process needs an
// operator and a crashed one does not.
void merge_issue(const base::HealthIssue& one, base::HealthIssue& all) {
  if (all.empty() || one.code == kUnresponsive) all.code = one.code;
  all.reason += (all.empty() ? "" : "; ") + one.reason;
}

}  // namespace

struct DependencyProbes::Probe {
  std::string name;
  std::function<std::vector<rpc::Client::Peer>()> peers;
  std::function<base::HealthIssue(base::Deadline)> extra_check;
  std::map<std::string, rpc::HealthCheck> checks;  // By address.
  mutable std::mutex mutex;                        // Guards the members below.
  base::HealthIssue issue = base::HealthIssue::not_checked();
  std::vector<process::Readiness::Check> instances;  // Those with a name of their own.

  // Checks in parallel, so that dead instances delay a round by one timeout at most.
  std::vector<std::future<absl::Status>> start_checks(const std::vector<rpc::Client::Peer>& listed,
                                                      const base::Clock& clock) {
    std::erase_if(checks, [&](const auto& check) {
      return std::ranges::find(listed, check.first, &rpc::Client::Peer::address) == listed.end();
    });
    std::vector<std::future<absl::Status>> results;
    for (const rpc::Client::Peer& peer : listed) {
      auto& check = checks.try_emplace(peer.address, name, peer.address, clock).first->second;
      results.push_back(check.start(base::Deadline::after(clock, kTimeoutMs)));
    }
    return results;
  }

  void run(const base::Clock& clock) {
    const std::vector<rpc::Client::Peer> listed = peers();
    auto results = start_checks(listed, clock);
    bool healthy = false;
    base::HealthIssue all;
    std::vector<process::Readiness::Check> each;
    for (size_t i = 0; i < listed.size(); ++i) {
      const absl::Status status = results[i].get();
      const base::HealthIssue one = status.ok() ? base::HealthIssue() : to_health_issue(status);
      healthy = healthy || status.ok();
      if (!status.ok()) merge_issue(one, all);
      if (listed[i].name != name) each.push_back({listed[i].name, one, /*required=*/false});
    }
    if (healthy)
      all =
          extra_check ? extra_check(base::Deadline::after(clock, kTimeoutMs)) : base::HealthIssue();
    const std::lock_guard lock(mutex);
    issue = std::move(all);
    instances = std::move(each);
  }
  base::HealthIssue current() const {
    const std::lock_guard lock(mutex);
    return issue;
  }
  bool any_unresponsive() const {
    const std::lock_guard lock(mutex);
    return issue.code == kUnresponsive || std::ranges::any_of(instances, [](const auto& one) {
             return one.issue.code == kUnresponsive;
           });
  }
  std::vector<process::Readiness::Check> current_instances() const {
    const std::lock_guard lock(mutex);
    return instances;
  }
};

DependencyProbes::DependencyProbes(const std::vector<Service>& services,
                                   process::Readiness& readiness, const base::Clock& clock)
    : clock_(clock) {
  for (const Service& service : services) {
    auto probe = std::make_shared<Probe>();
    probe->name = service.name;
    probe->extra_check = service.extra_check;
    probe->peers = service.peers;
    services_.push_back(probe);
    const auto reason = [probe, by_policy = service.required_now] {
      base::HealthIssue issue = probe->current();
      if (!issue.empty() && by_policy && by_policy())
        issue.reason +=
            "; the failure policy rejects all orders while it is unavailable (`fallback`)";
      return issue;
    };
    readiness.add_check(
        service.name, reason,
        service.required_now ? service.required_now
                             : [always = service.required] { return always; });
    readiness.add_checks([probe] { return probe->current_instances(); });
  }
  task_.start({.thread_name = "dependencies"}, [this](std::stop_token) {
    for (const auto& service : services_) service->run(clock_);
    return kIntervalMs;
  });
}

void DependencyProbes::export_metrics(telemetry::Registry& metrics) const {
  for (const auto& probe : services_) {
    metrics.export_gauge("bookstore_dependency_unresponsive",
                         "1 if the health check of an instance of the service timed out, else 0.",
                         {{"service", probe->name}},
                         [probe] { return probe->any_unresponsive() ? 1.0 : 0.0; });
  }
}

base::HealthIssue breaker_issue(const rpc::BreakerReport& breaker) {
  using State = resilience::CircuitBreaker::State;
  if (breaker.snapshot.state == State::kForcedOpen) {
    const std::string release = absl::StrCat(
        "run './bookstore breakers release ", breaker.peer, "/",
        base::absl_view(failure_policy::to_text(breaker.traffic_class)), "' to release it");
    return {kForcedOpen,
            absl::StrCat("calls are rejected because an operator has forced the breaker open; ",
                         breaker.by_operator
                             ? release
                             : "change `mode` in the failure policy file to release it")};
  }
  if (breaker.snapshot.state != State::kOpen || breaker.snapshot.probe_in_ms == 0) return {};
  return {kBreakerOpen,
          absl::StrCat("the breaker is open for another ", breaker.snapshot.probe_in_ms,
                       " ms: too many calls failed or were slow")};
}

base::HealthIssue breaker_issue(const rpc::Client& service) {
  base::HealthIssue issue;
  for (const rpc::BreakerReport& breaker : service.breakers()) {
    if (breaker.traffic_class != failure_policy::TrafficClass::kCheckout) continue;
    issue = breaker_issue(breaker);
    if (issue.empty()) break;  // One usable peer is enough.
  }
  return issue;
}

std::vector<std::string> forced_open_breakers(const failure_policy::ActivePolicy& policies) {
  std::vector<std::string> names;
  for (const auto policy = policies.current(); const auto& [target, call] : policy->calls) {
    if (policies.for_target(target).breaker.mode == failure_policy::ActivePolicy::Mode::kForcedOpen)
      names.push_back(target.first + "/" + std::string(failure_policy::to_text(target.second)));
  }
  return names;
}

base::HealthIssue forced_open_warning(const failure_policy::ActivePolicy& policies) {
  const std::vector<std::string> names = forced_open_breakers(policies);
  if (names.empty()) return {};
  return {kForcedOpen,
          absl::StrCat("an operator has forced open ", absl::StrJoin(names, ", "),
                       "; to release an override, run './bookstore breakers release SERVICE/CLASS' "
                       "or use the console's Breakers page")};
}

namespace {

base::HealthIssue missing_leader_issue(const executor_client::Client& executor,
                                       const std::vector<executor_client::MemberStatus>& members,
                                       base::DurationMs leaderless_ms) {
  const absl::Status& first = members.front().status.status();
  if (rpc::circuit_open_retry_after_ms(first)) {
    const bool forced = std::ranges::any_of(executor.breakers(), [](const auto& breaker) {
      return breaker.snapshot.state == resilience::CircuitBreaker::State::kForcedOpen;
    });
    return {forced ? kForcedOpen : kBreakerOpen, base::str(first.message())};
  }
  if (leaderless_ms < executor_client::kElectionMs) return {};
  // A member that names itself has responded, so it must not be reported as hanging.
  for (const executor_client::MemberStatus& member : members) {
    if (member.active() && member.status->leader_id() != 0 &&
        member.status->leader_id() == member.status->member())
      return {base::HealthIssue::kFailing,
              absl::StrCat("member ", member.status->member(),
                           " is elected, but is still taking over or transferring leadership")};
  }
  for (const executor_client::MemberStatus& member : members) {
    if (member.foreign && member.status->leader())
      return {base::HealthIssue::kFailing,
              absl::StrCat("the leader at ", member.address, " belongs to cluster ",
                           member.status->cluster_id(), ", which is not the database's cluster")};
    if (member.active() && !member.status->leader_address().empty())
      return {kUnresponsive, absl::StrCat("member ", member.status->leader_id(),
                                          " is the leader but does not respond to this process (",
                                          member.status->leader_address(), ")")};
  }
  return {base::HealthIssue::kFailing, "no reachable member is the leader"};
}

}  // namespace

base::HealthIssue executor_issue(executor_client::Client& executor, LeaderHistory& leaders,
                                 base::Deadline deadline) {
  const auto members = executor.status({.deadline = deadline});
  leaders.record(members);
  if (auto closure = executor_client::closure_of(members); !closure.code.empty())
    return {kCheckoutClosed, std::move(closure.reason)};
  if (std::string conflict = executor_client::leader_conflict(members); !conflict.empty())
    return {kTwoLeaders, std::move(conflict)};
  const auto leader = std::ranges::find_if(
      members, [status = executor_client::leader_of(members)](const auto& member) {
        return member.status.ok() && &*member.status == status;
      });
  if (leader == members.end())
    return missing_leader_issue(executor, members, leaders.since_last_seen_ms());
  if (!leader->status->not_ready_reason().empty()) return leader->status->not_ready_reason();
  for (const rpc::BreakerReport& breaker : executor.breakers()) {
    const bool of_leader = breaker.address == leader->address;
    if (of_leader && breaker.traffic_class == failure_policy::TrafficClass::kCheckout)
      return breaker_issue(breaker);
  }
  return {};
}

}  // namespace bookstore::orchestrator
