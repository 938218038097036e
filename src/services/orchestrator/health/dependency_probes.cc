#include "orchestrator/health/dependency_probes.h"

#include <algorithm>
#include <mutex>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "rpc/error_detail.h"

namespace bookstore::orchestrator {
namespace {

base::Trouble trouble_of(const absl::Status& health) {
  const std::string_view code = absl::IsDeadlineExceeded(health) ? kNoAnswer
                                : absl::IsUnavailable(health)    ? kUnreachable
                                                                 : base::Trouble::kFailing;
  return {code, base::str(health.message())};
}

// Merges `one` into `all`. The code kUnresponsive takes precedence, because a hung process needs an
// operator and a crashed one does not.
void add_trouble(const base::Trouble& one, base::Trouble& all) {
  if (all.none() || one.code == kNoAnswer) all.code = one.code;
  all.reason += (all.none() ? "" : "; ") + one.reason;
}

}  // namespace

struct Dependencies::Probed {
  std::vector<std::unique_ptr<rpc::HealthCheck>> checks;
  std::function<base::Trouble(base::Deadline)> more;
  bool show_each = false;
  mutable std::mutex mutex;  // Guards the members below.
  base::Trouble trouble = base::Trouble::not_asked();
  std::vector<base::Trouble> troubles;  // One per entry of `checks`.

  void ask(const base::Clock& clock) {
    bool serves = false;
    base::Trouble all;
    std::vector<base::Trouble> each(checks.size());
    for (size_t i = 0; i < checks.size() && (show_each || !serves); ++i) {
      const auto status = checks[i]->ask(base::Deadline::after(clock, kTimeoutMs));
      serves = serves || status.ok();
      if (status.ok()) continue;
      each[i] = trouble_of(status);
      add_trouble(each[i], all);
    }
    if (serves) all = more ? more(base::Deadline::after(clock, kTimeoutMs)) : base::Trouble();
    const std::lock_guard lock(mutex);
    trouble = std::move(all);
    troubles = std::move(each);
  }
  base::Trouble current() const {
    const std::lock_guard lock(mutex);
    return trouble;
  }
  base::Trouble current(size_t check) const {
    const std::lock_guard lock(mutex);
    return troubles.empty() ? base::Trouble::not_asked() : troubles[check];
  }
};

Dependencies::Dependencies(std::vector<Service> services, process::Readiness& readiness,
                           const base::Clock& clock)
    : clock_(clock) {
  for (const Service& service : services) {
    auto probed = std::make_shared<Probed>();
    probed->more = service.reason;
    for (const std::string& address : service.addresses) {
      probed->checks.push_back(std::make_unique<rpc::HealthCheck>(service.name, address, clock));
    }
    services_.push_back(probed);
    const auto reason = [probed, by_policy = service.required_now] {
      base::Trouble why = probed->current();
      if (!why.none() && by_policy && by_policy())
        why.reason += "; the failure policy rejects all orders while it is unavailable (`without_it`)";
      return why;
    };
    readiness.ask(
        service.name, reason,
        service.required_now ? service.required_now
                             : [always = service.required] { return always; });
    probed->show_each = service.show_each && service.addresses.size() > 1;
    for (size_t i = 0; probed->show_each && i < service.addresses.size(); ++i) {
      readiness.ask(
          absl::StrCat(service.name, "-", i + 1), [probed, i] { return probed->current(i); },
          /*required=*/false);
    }
  }
  task_.start({.thread_name = "dependencies"}, [this](std::stop_token) {
    for (const auto& service : services_) service->ask(clock_);
    return kIntervalMs;
  });
}

base::Trouble spared_reason(const rpc::BreakerReport& breaker) {
  using State = resilience::CircuitBreaker::State;
  if (breaker.now.state == State::kForcedOpen) {
    const std::string release =
        absl::StrCat("run './bookstore breakers release ", breaker.peer, "/",
                     base::absl_view(resilience::to_text(breaker.work)), "' to release it");
    return {
        kSwitchedOff,
        absl::StrCat("calls are rejected because an operator has forced the breaker open; ",
                     breaker.by_operator ? release : "change `mode` in the failure policy file to release it")};
  }
  if (breaker.now.state != State::kOpen || breaker.now.trial_in_ms == 0) return {};
  return {kBreakerOpen, absl::StrCat("the breaker is open for another ", breaker.now.trial_in_ms,
                                     " ms: too many calls failed or were slow")};
}

base::Trouble spared_reason(const rpc::Client& service) {
  base::Trouble trouble;
  for (const rpc::BreakerReport& breaker : service.breakers()) {
    if (breaker.work != resilience::Work::kCheckout) continue;
    trouble = spared_reason(breaker);
    if (trouble.none()) break;  // One usable peer is enough.
  }
  return trouble;
}

std::vector<std::string> switched_off(const resilience::PolicyInForce& policies) {
  std::vector<std::string> names;
  for (const auto policy = policies.now(); const auto& [target, call] : policy->calls) {
    if (policies.of(target).breaker.mode == resilience::PolicyInForce::Mode::kForcedOpen)
      names.push_back(target.first + "/" + std::string(resilience::to_text(target.second)));
  }
  return names;
}

base::Trouble switched_off_remark(const resilience::PolicyInForce& policies) {
  const std::vector<std::string> names = switched_off(policies);
  if (names.empty()) return {};
  return {kSwitchedOff,
          absl::StrCat("an operator has forced open ", absl::StrJoin(names, ", "),
                       "; see './bookstore breakers' or Breakers in the console to release")};
}

namespace {

// Grace period before a missing leader is reported. An election finishes sooner and causes no order
// to be rejected.
constexpr base::DurationMs kElectionMs = 3'000;

base::Trouble missing_leader(const executor_client::Client& executor,
                             const std::vector<executor_client::MemberStatus>& members,
                             base::DurationMs unseen_ms) {
  const absl::Status& first = members.front().status.status();
  if (rpc::spared_for_ms(first)) {
    const bool forced = std::ranges::any_of(executor.breakers(), [](const auto& breaker) {
      return breaker.now.state == resilience::CircuitBreaker::State::kForcedOpen;
    });
    return {forced ? kSwitchedOff : kBreakerOpen, base::str(first.message())};
  }
  if (unseen_ms < kElectionMs) return {};
  for (const executor_client::MemberStatus& member : members) {
    if (member.status.ok() && !member.status->leader_address().empty())
      return {kNoAnswer, absl::StrCat("member ", member.status->leader_id(),
                                      " is the leader but does not respond to this process (",
                                      member.status->leader_address(), ")")};
  }
  return {base::Trouble::kFailing, "no reachable member is the leader"};
}

}  // namespace

base::Trouble executor_reason(executor_client::Client& executor, LeaderLog& leaders,
                              base::Deadline deadline) {
  const auto members = executor.status({.deadline = deadline});
  leaders.note(members);
  const auto leader = std::find_if(members.begin(), members.end(), [](const auto& member) {
    return member.status.ok() && member.status->leader();
  });
  if (leader == members.end()) return missing_leader(executor, members, leaders.unseen_ms());
  if (!leader->status->not_ready_reason().empty()) return leader->status->not_ready_reason();
  for (const rpc::BreakerReport& breaker : executor.breakers()) {
    const bool of_leader = breaker.address == leader->address;
    if (of_leader && breaker.work == resilience::Work::kCheckout) return spared_reason(breaker);
  }
  return {};
}

}  // namespace bookstore::orchestrator
