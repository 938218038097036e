#include "executor_client/submission.h"

#include <algorithm>

#include "base/backoff.h"
#include "base/check.h"

namespace bookstore::executor_client {

using Kind = Submission::Step::Kind;

Submission::Step Submission::start(std::optional<size_t> leader, base::SteadyMs now_ms) {
  search_deadline_ms_ = std::min(config_.deadline_ms, now_ms + config_.leader_wait_ms);
  return leader ? submit_to(*leader) : Step{.kind = Kind::kProbe};
}

Submission::Step Submission::submit_to(size_t member) {
  BOOKSTORE_CHECK(member < config_.members, member);
  redirected_.push_back(member);
  in_flight_ = true;
  return {.kind = Kind::kSubmit, .member = member};
}

std::optional<size_t> Submission::leader_among(const std::vector<std::optional<Probe>>& probes) {
  std::optional<size_t> leader;
  for (size_t member = 0; member < probes.size(); ++member) {
    if (!probes[member] || !probes[member]->leader) continue;
    if (!leader || probes[member]->term > probes[*leader]->term) leader = member;
  }
  return leader;
}

Submission::Step Submission::probed(const std::vector<std::optional<Probe>>& probes,
                                    base::SteadyMs now_ms) {
  redirected_.clear();
  const std::optional<size_t> leader = leader_among(probes);
  if (leader && now_ms < config_.deadline_ms) return submit_to(*leader);
  return probe_later(now_ms);
}

Submission::Step Submission::submitted(std::optional<Outcome> outcome,
                                       std::optional<size_t> leader_hint, base::SteadyMs now_ms) {
  in_flight_ = false;
  if (!outcome) {
    unknown_ = true;
    retries_ = 0;
    return {.kind = Kind::kQuery};
  }
  switch (*outcome) {
    case Outcome::kAccepted:
      return {.kind = Kind::kAccepted};
    case Outcome::kAlreadyAccepted:
      return {.kind = Kind::kAlreadyAccepted};
    case Outcome::kExpired:  // any earlier attempt still in flight has expired too
      return {.kind = Kind::kRejected, .rejection = "expired"};
    case Outcome::kQueueFull:
      if (unknown_) return query_later(now_ms);
      return {.kind = Kind::kRejected, .rejection = "queue_full"};
    case Outcome::kClosed:
      if (unknown_) return query_later(now_ms);
      return {.kind = Kind::kRejected, .rejection = "checkout_closed"};
    case Outcome::kDiskFull:
      if (unknown_) return query_later(now_ms);
      rejection_ = "disk_full";
      // In a cluster, a member with more space may become leader. With one member, waiting cannot
      // help.
      if (config_.members == 1) return stopped();
      return probe_later(now_ms);
    case Outcome::kNotLeader:
      break;
  }
  if (unknown_) return query_later(now_ms);
  rejection_ = "no_leader";
  const bool new_hint =
      leader_hint && *leader_hint < config_.members &&
      std::find(redirected_.begin(), redirected_.end(), *leader_hint) == redirected_.end();
  if (new_hint && now_ms < config_.deadline_ms) return submit_to(*leader_hint);
  return probe_later(now_ms);
}

Submission::Step Submission::not_sent(base::SteadyMs now_ms) {
  in_flight_ = false;
  return unknown_ ? query_later(now_ms) : probe_later(now_ms);
}

Submission::Step Submission::queried(bool found, std::optional<size_t> later_leader,
                                     base::SteadyMs now_ms) {
  if (found) return {.kind = Kind::kAlreadyAccepted};
  if (later_leader && now_ms < config_.deadline_ms) return submit_to(*later_leader);
  return query_later(now_ms);
}

Submission::Step Submission::paused(base::SteadyMs now_ms) {
  const base::SteadyMs until_ms = unknown_ ? config_.deadline_ms : search_deadline_ms_;
  if (now_ms >= until_ms) return stopped();
  return {.kind = unknown_ ? Kind::kQuery : Kind::kProbe};
}

Submission::Step Submission::probe_later(base::SteadyMs now_ms) {
  return pause(search_deadline_ms_, now_ms);
}

Submission::Step Submission::pause(base::SteadyMs until_ms, base::SteadyMs now_ms) {
  if (now_ms >= until_ms) return stopped();
  const base::Backoff backoff{config_.pause_min_ms, config_.pause_max_ms};
  const base::DurationMs pause_ms = std::min(backoff.delay_ms(retries_++), until_ms - now_ms);
  return {.kind = Kind::kPause, .pause_ms = pause_ms};
}

Submission::Step Submission::stopped() const {
  if (unknown_ || in_flight_) return {.kind = Kind::kUnknown};
  return {.kind = Kind::kRejected, .rejection = rejection_};
}

}  // namespace bookstore::executor_client
