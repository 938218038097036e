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
constexpr base::DurationMs kStandingMs = 30'000;
constexpr base::DurationMs kVacantMs = 1'000;

}  // namespace

StatusLog::News StatusLog::follow(Episode& episode, bool is_so, base::SteadyMs now_ms) {
  if (is_so == episode.has_value()) return {};
  if (is_so) {
    episode = now_ms;
    return {.began = true};
  }
  return {.ended = true, .lasted_ms = now_ms - *std::exchange(episode, std::nullopt)};
}

void StatusLog::look(const Node::Status& now) {
  const base::SteadyMs now_ms = clock_.steady_ms();
  look_at_leader(now, now_ms);
  if (now.group != nullptr) look_at_members(*now.group);
  if (follow(fenced_off_, now.fenced_off, now_ms).began) {
    telemetry::log(Level::kError, "fenced_off",
                   {{"term", to_string(now.term)}, {"reason", now.not_ready_reason}});
  }
  if (const News full = follow(disk_full_, now.disk_full, now_ms); full.began) {
    telemetry::log(Level::kError, "disk_space_low", {{"reason", now.not_ready_reason}});
  } else if (full.ended) {
    telemetry::log(Level::kInfo, "disk_space_recovered", {{"full_ms", to_string(full.lasted_ms)}});
  }
  if (const News skewed = follow(skewed_, now.clock_skewed, now_ms); skewed.began) {
    telemetry::log(Level::kError, "clock_skew",
                   {{"offset_ms", to_string(now.database_offset_ms)}, {"reason", now.warning}});
  } else if (skewed.ended) {
    telemetry::log(Level::kInfo, "clock_skew_cleared",
                   {{"offset_ms", to_string(now.database_offset_ms)},
                    {"skewed_ms", to_string(skewed.lasted_ms)}});
  }
  look_at_participant(inventory_paused_, "inventory", now.inventory_paused, now_ms);
  look_at_participant(payment_paused_, "payment", now.payment_paused, now_ms);
  look_at_queue(now, now_ms);
  look_at_writes(now, now_ms);
  look_at_agreement(now);
}

void StatusLog::look_at_leader(const Node::Status& now, base::SteadyMs now_ms) {
  const std::string term = to_string(now.term);
  if (const News led = follow(leading_, now.leader, now_ms); led.began) {
    telemetry::log(Level::kInfo, "leadership_acquired",
                   {{"term", term},
                    {"entries", to_string(now.applied_index)},
                    {"unretired", to_string(now.unretired)}});
  } else if (led.ended) {
    telemetry::log(Level::kInfo, "leadership_ended",
                   {{"term", term}, {"led_ms", to_string(led.lasted_ms)}});
  }
  // A normal election takes less than the threshold and is not logged.
  const News vacant = follow(leaderless_, now.leaderless_ms >= kVacantMs, now_ms);
  if (vacant.began) {
    telemetry::log(Level::kWarning, "leader_missing",
                   {{"term", term}, {"leaderless_ms", to_string(now.leaderless_ms)}});
  } else if (vacant.ended) {
    telemetry::log(Level::kInfo, "leader_restored",
                   {{"term", term}, {"leaderless_ms", to_string(vacant.lasted_ms + kVacantMs)}});
  }
  if (now.group == nullptr || now.group->leader_id == raft::kNobody) return;
  const raft::NodeId before = std::exchange(followed_, now.group->leader_id);
  if (before == followed_ || followed_ == now.member) return;
  telemetry::log(
      Level::kInfo, "leader_changed",
      {{"leader", to_string(followed_)}, {"peer", now.group->leader_address}, {"term", term}});
}

void StatusLog::look_at_members(const Node::GroupView& group) {
  std::string members;
  for (const Node::GroupView::One& one : group.members) {
    if (!members.empty()) members += ' ';
    members += to_string(one.id);
    if (one.learner) members += " (learner)";
  }
  if (members == members_) return;
  members_ = members;
  telemetry::log(Level::kInfo, "membership_changed", {{"members", std::move(members)}});
}

void StatusLog::look_at_agreement(const Node::Status& now) {
  if (std::exchange(format_, now.format) != now.format) {
    telemetry::log(Level::kInfo, "format_changed",
                   {{"format", to_string(now.format)}, {"max_readable_format", to_string(kFormat)}});
  }
  if (!std::exchange(outdated_, !now.outdated.empty()) && outdated_) {
    telemetry::log(Level::kError, "version_outdated", {{"reason", now.outdated}});
  }
  if (std::exchange(differences_, now.differences_found) == now.differences_found) return;
  for (const StateCheck::Difference& difference : now.differences) {
    telemetry::log(Level::kError, "state_hash_mismatch",
                   {{"member", to_string(difference.member)},
                    {"entry", to_string(difference.index)},
                    {"hash", absl::StrCat(absl::Hex(difference.hash, absl::kZeroPad16))},
                    {"majority", absl::StrCat(absl::Hex(difference.right, absl::kZeroPad16))},
                    {"reason", describe(difference)}});
  }
}

void StatusLog::look_at_participant(Episode& episode, std::string_view name, bool paused,
                                    base::SteadyMs now_ms) {
  const News news = follow(episode, paused, now_ms);
  if (news.began) {
    telemetry::log(Level::kWarning, "participant_paused", {{"participant", std::string(name)}});
  } else if (news.ended) {
    telemetry::log(Level::kInfo, "participant_resumed",
                   {{"participant", std::string(name)}, {"paused_ms", to_string(news.lasted_ms)}});
  }
}

void StatusLog::look_at_queue(const Node::Status& now, base::SteadyMs now_ms) {
  const bool moved = std::exchange(dispatched_, now.dispatched) != now.dispatched;
  if (moved) standing_.reset();
  follow(standing_, now.waiting > 0, now_ms);
  if (!standing_ || now_ms - std::max(*standing_, queue_said_ms_) < kStandingMs) return;
  queue_said_ms_ = now_ms;
  std::string waits_for = "executing orders";
  if (now.payment_paused) waits_for = "payment";
  if (now.inventory_paused) waits_for = "inventory";
  telemetry::log(Level::kWarning, "queue_stalled",
                 {{"waiting", to_string(now.waiting)},
                  {"executing", to_string(now.executing)},
                  {"stalled_ms", to_string(now_ms - *standing_)},
                  {"waits_for", waits_for}});
}

void StatusLog::look_at_writes(const Node::Status& now, base::SteadyMs now_ms) {
  if (now.log_write_ms <= kSlowWriteMs) return;
  ++slow_writes_;
  slowest_ms_ = std::max(slowest_ms_, now.log_write_ms);
  if (slow_said_ms_ != 0 && now_ms - slow_said_ms_ < kSlowWriteEveryMs) return;
  slow_said_ms_ = now_ms;
  telemetry::log(Level::kWarning, "slow_sync",
                 {{"ms", to_string(std::exchange(slowest_ms_, 0))},
                  {"writes", to_string(std::exchange(slow_writes_, 0))}});
}

}  // namespace bookstore::order_executor
