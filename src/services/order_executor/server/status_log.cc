#include "order_executor/server/status_log.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "telemetry/log.h"

namespace bookstore::order_executor {
namespace {

using std::to_string;
using telemetry::Level;

constexpr base::DurationMs kSlowWriteMs = 100;
constexpr base::DurationMs kSlowWriteEveryMs = 10'000;
constexpr base::DurationMs kQueueStallMs = 30'000;
constexpr base::DurationMs kLeaderlessWarningMs = 1'000;

}  // namespace

StatusLog::Change StatusLog::track(Episode& episode, bool condition, base::SteadyMs now_ms) {
  if (condition == episode.has_value()) return {};
  if (condition) {
    episode = now_ms;
    return {.began = true};
  }
  return {.ended = true, .lasted_ms = now_ms - *std::exchange(episode, std::nullopt)};
}

void StatusLog::update(const Node::Status& now) {
  const base::SteadyMs now_ms = clock_.steady_ms();
  log_standing(now);
  log_leader(now, now_ms);
  if (now.cluster != nullptr) log_membership(*now.cluster);
  if (track(fenced_off_, now.fenced_off, now_ms).began) {
    telemetry::log(Level::kError, "fenced_off",
                   {{"term", to_string(now.term)}, {"reason", now.not_ready_reason}});
  }
  if (const Change full = track(disk_full_, now.disk_full, now_ms); full.began) {
    telemetry::log(Level::kError, "disk_space_low", {{"reason", now.not_ready_reason}});
  } else if (full.ended) {
    telemetry::log(Level::kInfo, "disk_space_recovered", {{"full_ms", to_string(full.lasted_ms)}});
  }
  if (const Change skewed = track(skewed_, now.clock_skewed, now_ms); skewed.began) {
    telemetry::log(Level::kError, "clock_skew",
                   {{"offset_ms", to_string(now.database_offset_ms)}, {"reason", now.warning}});
  } else if (skewed.ended) {
    telemetry::log(Level::kInfo, "clock_skew_cleared",
                   {{"offset_ms", to_string(now.database_offset_ms)},
                    {"skewed_ms", to_string(skewed.lasted_ms)}});
  }
  if (const Change missing = track(missing_dependency_, !now.missing_dependency.empty(), now_ms);
      missing.began) {
    telemetry::log(Level::kWarning, "dependency_missing", {{"reason", now.missing_dependency}});
  } else if (missing.ended) {
    telemetry::log(Level::kInfo, "dependency_recovered",
                   {{"down_ms", to_string(missing.lasted_ms)}});
  }
  log_participant(inventory_paused_, "inventory", now.inventory_paused, now_ms);
  log_participant(payment_paused_, "payment", now.payment_paused, now_ms);
  log_queue(now, now_ms);
  log_slow_writes(now, now_ms);
  log_consistency(now);
}

void StatusLog::log_leader(const Node::Status& now, base::SteadyMs now_ms) {
  const std::string term = to_string(now.term);
  if (const Change led = track(leading_, now.leader, now_ms); led.began) {
    telemetry::log(Level::kInfo, "leadership_acquired",
                   {{"term", term},
                    {"entries", to_string(now.applied_index)},
                    {"unretired", to_string(now.unretired)}});
  } else if (led.ended) {
    telemetry::log(Level::kInfo, "leadership_ended",
                   {{"term", term}, {"led_ms", to_string(led.lasted_ms)}});
  }
  // A normal election takes less than the threshold and is not logged.
  const Change leaderless = track(leaderless_, now.leaderless_ms >= kLeaderlessWarningMs, now_ms);
  if (leaderless.began) {
    telemetry::log(Level::kWarning, "leader_missing",
                   {{"term", term}, {"leaderless_ms", to_string(now.leaderless_ms)}});
  } else if (leaderless.ended) {
    telemetry::log(Level::kInfo, "leader_restored",
                   {{"term", term},
                    {"leaderless_ms", to_string(leaderless.lasted_ms + kLeaderlessWarningMs)}});
  }
  if (now.cluster == nullptr || now.cluster->leader_id == raft::kNoNode) return;
  const raft::NodeId before = std::exchange(followed_, now.cluster->leader_id);
  if (before == followed_ || followed_ == now.member) return;
  telemetry::log(
      Level::kInfo, "leader_changed",
      {{"leader", to_string(followed_)}, {"peer", now.cluster->leader_address}, {"term", term}});
}

void StatusLog::log_standing(const Node::Status& now) {
  const Member::Status& standing = now.standing;
  const bool is_failure =
      standing.state == Member::State::kRefused || standing.state == Member::State::kLostEntries;
  const bool waits_for_something_else =
      standing.state == Member::State::kStarting && standing.reason != standing_.reason;
  if (standing.state != standing_.state || waits_for_something_else) {
    telemetry::log(is_failure ? Level::kError : Level::kInfo, "member_state_changed",
                   {{"state", name_of(standing.state)},
                    {"cluster_id", standing.cluster_id},
                    {"reason", standing.reason}});
  }
  // Only the leader knows whether the cluster accepts orders.
  if (now.leader && standing.reason.empty() && standing.closure.code != closed_code_) {
    closed_code_ = standing.closure.code;
    if (closed_code_.empty()) {
      telemetry::log(Level::kInfo, "checkout_reopened", {});
    } else {
      telemetry::log(Level::kError, "checkout_closed",
                     {{"code", closed_code_}, {"reason", standing.closure.reason}});
    }
  }
  standing_ = standing;
}

void StatusLog::log_membership(const Node::ClusterView& cluster) {
  std::string members;
  for (const Node::ClusterView::MemberView& member : cluster.members) {
    if (!members.empty()) members += ' ';
    members += to_string(member.id);
    if (member.learner) members += " (learner)";
  }
  if (members == members_) return;
  members_ = members;
  telemetry::log(Level::kInfo, "membership_changed", {{"members", std::move(members)}});
}

void StatusLog::log_consistency(const Node::Status& now) {
  if (std::exchange(format_, now.format) != now.format) {
    telemetry::log(
        Level::kInfo, "format_changed",
        {{"format", to_string(now.format)}, {"max_readable_format", to_string(kFormat)}});
  }
  if (!std::exchange(outdated_, !now.outdated.empty()) && outdated_) {
    telemetry::log(Level::kError, "version_outdated", {{"reason", now.outdated}});
  }
  if (std::exchange(mismatch_count_, now.mismatches_found) == now.mismatches_found) return;
  for (const StateHashCheck::Mismatch& mismatch : now.mismatches) {
    telemetry::log(Level::kError, "state_hash_mismatch",
                   {{"member", to_string(mismatch.member)},
                    {"entry", to_string(mismatch.index)},
                    {"hash", absl::StrCat(absl::Hex(mismatch.hash, absl::kZeroPad16))},
                    {"majority", absl::StrCat(absl::Hex(mismatch.majority_hash, absl::kZeroPad16))},
                    {"reason", describe(mismatch)}});
  }
}

void StatusLog::log_participant(Episode& episode, std::string_view name, bool paused,
                                base::SteadyMs now_ms) {
  const Change change = track(episode, paused, now_ms);
  if (change.began) {
    telemetry::log(Level::kWarning, "participant_paused", {{"participant", std::string(name)}});
  } else if (change.ended) {
    telemetry::log(
        Level::kInfo, "participant_resumed",
        {{"participant", std::string(name)}, {"paused_ms", to_string(change.lasted_ms)}});
  }
}

void StatusLog::log_queue(const Node::Status& now, base::SteadyMs now_ms) {
  const bool progressed = std::exchange(dispatched_, now.dispatched) != now.dispatched;
  if (progressed) queue_stalled_.reset();
  track(queue_stalled_, now.waiting > 0, now_ms);
  if (!queue_stalled_ || now_ms - std::max(*queue_stalled_, queue_logged_ms_) < kQueueStallMs)
    return;
  queue_logged_ms_ = now_ms;
  std::string waits_for = "executing orders";
  if (now.payment_paused) waits_for = "payment";
  if (now.inventory_paused) waits_for = "inventory";
  telemetry::log(Level::kWarning, "queue_stalled",
                 {{"waiting", to_string(now.waiting)},
                  {"executing", to_string(now.executing)},
                  {"stalled_ms", to_string(now_ms - *queue_stalled_)},
                  {"waits_for", waits_for}});
}

void StatusLog::log_slow_writes(const Node::Status& now, base::SteadyMs now_ms) {
  if (now.log_write_ms <= kSlowWriteMs) return;
  ++slow_writes_;
  slowest_ms_ = std::max(slowest_ms_, now.log_write_ms);
  if (slow_write_logged_ms_ != 0 && now_ms - slow_write_logged_ms_ < kSlowWriteEveryMs) return;
  slow_write_logged_ms_ = now_ms;
  telemetry::log(Level::kWarning, "slow_sync",
                 {{"ms", to_string(std::exchange(slowest_ms_, 0))},
                  {"writes", to_string(std::exchange(slow_writes_, 0))}});
}

}  // namespace bookstore::order_executor
