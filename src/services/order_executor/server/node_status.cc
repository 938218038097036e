// The part of Node that checks disk space and publishes the status.
#include <cstdlib>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "order_executor/clock/cluster_clock.h"
#include "order_executor/server/node.h"

namespace bookstore::order_executor {
namespace {

constexpr base::DurationMs kDiskCheckIntervalMs = 1'000;
// The limits of docs/deploy/sizing.md. A commit may first wait for the sync of another session.
constexpr base::DurationMs kSlowSyncMs = 100;
constexpr base::DurationMs kSlowCommitMs = 250;
constexpr base::DurationMs kStalledWriteMs = 3'000;

}  // namespace

// Rejects new orders while the log and the database still have space to finish the accepted ones,
// so that neither hits a fatal write error. Accepts orders again once space is available.
void Node::check_disk_space() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (now_ms < disk_due_ms_) return;
  disk_due_ms_ = now_ms + kDiskCheckIntervalMs;
  if (const absl::Status files = log_file_watch_.check(*disk_); !files.ok()) replica().halt(files);
  const Disk::Space log = disk_->space();
  const auto scarce = [this](const Disk::Space& space) {
    return space.free_bytes < config_.disk_reserve_bytes;
  };
  const bool on_reserve = replica().driver().disk_is_full();
  if (!scarce(log) && on_reserve) replica().try_reserve();
  disk_full_.clear();
  if (scarce(log) || replica().driver().disk_is_full()) {
    disk_full_ = disk_full("the order executor", log);
  } else if (scarce(database_space_)) {
    disk_full_ = disk_full("PostgreSQL", database_space_);
  }
}

std::string Node::disk_full(const char* owner, const Disk::Space& space) const {
  return absl::StrCat("disk_full: ", owner, " has ", base::format_mebibytes(space.free_bytes),
                      " left in ", space.folder, "; new orders are rejected until ",
                      base::format_mebibytes(config_.disk_reserve_bytes),
                      " are free, accepted orders still complete");
}

// Best effort: without a checkpoint, a restart derives the elapsed time from the database's clock.
void Node::save_checkpoint() {
  if (saving_checkpoint_) return;
  const auto checkpoint = replica().take_checkpoint();
  if (!checkpoint) return;
  saving_checkpoint_ = log_writer_.try_submit([this, checkpoint = *checkpoint] {
    (void)save_clock_checkpoint(*disk_, checkpoint);
    task_queue_->post([this] {
      saving_checkpoint_ = false;
      save_checkpoint();  // The clock may have changed meanwhile.
    });
  });
}

void Node::report_write_times(Status& status) const {
  constexpr char kAdvice[] = "; a restart does not help, see docs/runbook/slow-disk.md";
  const base::SteadyMs now_ms = clock_.steady_ms();
  const RecentDurations::Summary writes = log_writes_.summary(now_ms);
  const base::DurationMs writing_ms = now_ms - writing_since_ms_.value_or(now_ms);
  status.sync_ms = writes.median_ms;
  if (writing_ms >= std::max(kStalledWriteMs, 2 * writes.median_ms)) {
    status.sync_ms = writing_ms;
    status.slow_disk = absl::StrCat("the disk is stalled: a write of the order log began ",
                                    writing_ms / 1'000, " s ago and has not finished", kAdvice);
  } else if (writes.median_ms >= (writes.sustained ? kSlowSyncMs : kStalledWriteMs)) {
    status.slow_disk = absl::StrCat("the disk is slow: a sync of the order log takes ",
                                    writes.median_ms, " ms", kAdvice);
  }
  const RecentDurations::Summary commits = database_commits_.summary(now_ms);
  status.database_commit_ms = commits.median_ms;
  if (status.leader && commits.sustained && commits.median_ms >= kSlowCommitMs) {
    status.slow_database =
        absl::StrCat("a commit in PostgreSQL takes ", commits.median_ms,
                     " ms, so its disk is slow or its host is overloaded", kAdvice);
  }
}

std::string Node::not_ready_reason(const Member::Status& standing) const {
  if (!replica().health().ok()) return base::describe(replica().health());
  if (!replica().outdated().empty()) return replica().outdated();
  const bool is_active = standing.state == Member::State::kActive;
  const raft::Core& core = replica().driver().node().core();
  if (is_active && standing.closure.code == cluster_record::kBehind &&
      !core.tracker().config().is_member(core.id()))
    return "this member is not in the cluster: stop it, or add it with './bookstore cluster add'";
  if (is_active && !standing.closure.code.empty()) return standing.closure.reason;
  if (!standing.reason.empty()) return standing.reason;
  if (replica().fenced_off()) {
    return "a participant has seen a newer leader: another executor uses this database, or this "
           "log is out of date; if this persists, see docs/runbook/wrong-fencing-token.md";
  }
  if (cluster_ && cluster_->non_member) {
    return "this member is not in a cluster yet";
  }
  if (!is_single_node() && cluster_ && cluster_->leader_id == raft::kNoNode)
    return no_leader_reason();
  if (core.tracker().config().learners.contains(core.id())) {
    return "this member is a learner and does not vote yet";
  }
  if (!disk_full_.empty()) return disk_full_;
  if (replica().majority_is_lagging())
    return "nothing can be committed, because no majority of the voters stores new log entries";
  return lag_reason();
}

std::string Node::lag_reason() const {
  if (!replica().is_lagging(config_.replica.driver.raft.id)) return "";
  return "this member is behind: it has not stored the log entries that others stored seconds ago; "
         "if this persists, check its disk and its network";
}

// Unlike not_ready_reason(), ignores what a restart of another member cannot worsen, such as a
// closed checkout or an unavailable database.
std::string Node::not_voting_reason(const Member::Status& standing) const {
  if (!replica().health().ok()) return base::describe(replica().health());
  if (!replica().outdated().empty()) return replica().outdated();
  if (standing.state != Member::State::kActive)
    return absl::StrCat("this member is not active: ", standing.reason);
  if (replica().is_leader()) return lag_reason();
  const raft::Core& core = replica().driver().node().core();
  const auto& members = core.tracker().progress();
  if (members.find(core.id()) == members.end() ||
      core.tracker().config().learners.contains(core.id()))
    return "this member is not a voter";
  if (core.lead() == raft::kNoNode) return "this member knows no leader";
  return caught_up_term_ == replica().term() ? lag_reason()
                                             : "this member is catching up with the leader";
}

std::string Node::no_leader_reason() const {
  std::string reason = replica().driver().abstention_reason();
  if (!reason.empty()) return reason;
  size_t voters = 0, reachable = 0;
  for (const ClusterView::MemberView& member : cluster_->members) {
    if (member.learner) continue;
    ++voters;
    reachable += member.id == config_.replica.driver.raft.id || member.active ? 1 : 0;
  }
  return absl::StrCat("no_leader: ", reachable, " of ", voters, " members are reachable, ",
                      voters / 2 + 1, " are needed");
}

// Clock skew is only a warning, because replicated time does not follow the wall clock.
std::string Node::warning() const {
  if (!replica().mismatches().empty()) {
    return order_executor::describe(replica().mismatches().begin()->second);
  }
  if (!replica().time().skewed()) return "";
  const base::DurationMs ahead_ms = -replica().time().offset_ms().value_or(0);
  return absl::StrCat("this host's clock is ", std::abs(ahead_ms) / 1'000, " s ",
                      ahead_ms > 0 ? "ahead of" : "behind", " the database's");
}

std::optional<base::WallMs> Node::time_ms() const {
  const std::lock_guard lock(status_mutex_);
  if (!time_ahead_ms_) return std::nullopt;
  return clock_.steady_ms() + *time_ahead_ms_;
}

void Node::publish() {
  const OrderStateMachine& state_machine = replica().state_machine();
  const Wal::Counters& wal = replica().driver().wal_counters();
  Status now;
  now.member = config_.replica.driver.raft.id;
  now.standing = member_->status(clock_.steady_ms());
  now.may_project =
      replica().leading() || (!replica().suspended() && now.standing.closure.code.empty());
  now.expected_voters = config_.expected_voters;
  now.known_projected_index = member_->known_projected_index();
  now.cluster = cluster_;
  now.committed_index = replica().driver().node().core().log().committed();
  now.leaderless_ms = clock_.steady_ms() - leader_seen_ms_;
  now.leader = replica().leading() || (replica().is_leader() && !replica().orders_permitted());
  now.term = replica().term();
  now.last_index = replica().driver().log().storage().last_index();
  now.applied_index = replica().driver().applied();
  now.waiting = state_machine.waiting();
  now.queue_full = now.waiting >= state_machine.configuration().queue_capacity;
  now.executing = state_machine.executing().size();
  now.needs_attention = replica().needs_attention();
  now.unretired = state_machine.orders().size();
  now.retired_ids = state_machine.retired_count();
  now.illegal = state_machine.illegal();
  now.dispatched = state_machine.dispatched();
  now.clocks_lost = replica().clocks_lost();
  now.recovery_ms = recovery_ms_;
  now.log_batches = wal.batches;
  now.log_entries = wal.entries;
  now.log_bytes = wal.bytes;
  now.log_segments = wal.segments;
  now.log_write_ms = std::exchange(log_write_ms_, 0);
  report_write_times(now);
  now.snapshots = snapshots_;
  now.snapshots_failed = snapshots_failed_;
  now.snapshot_index = replica().driver().log().newest_snapshot()->last_included.index;
  now.snapshot_bytes = snapshot_bytes_;
  now.snapshot_encode_ms = snapshot_encode_ms_;
  now.calls_failed = calls_failed_;
  now.inventory_paused = replica().paused(Participant::kInventory);
  now.payment_paused = replica().paused(Participant::kPayment);
  now.database_offset_ms = replica().time().offset_ms().value_or(0);
  now.disk_full = !disk_full_.empty();
  now.clock_skewed = replica().time().skewed();
  now.fenced_off = replica().fenced_off();
  now.format = replica().format();
  now.format_version = state_machine.format_version();
  now.outdated = replica().outdated();
  now.hash_round = replica().hash_check().round();
  for (const auto& [id, mismatch] : replica().mismatches()) {
    now.mismatches.push_back(mismatch);
  }
  // A diverged leader halts before the others can compare, so it reports that after its restart.
  now.mismatches_found = replica().mismatches_found() + (member_->had_diverged() ? 1 : 0);
  now.not_ready_reason = not_ready_reason(now.standing);
  now.not_voting_reason = not_voting_reason(now.standing);
  now.majority_lagging = replica().majority_is_lagging();
  now.missing_dependency = missing_dependency_;
  now.warning = warning();
  if (config_.on_status) config_.on_status(now);
  std::optional<base::DurationMs> time_ahead_ms;
  if (replica().leading() && replica().time().synchronised())
    time_ahead_ms = replica().time().now_ms(0);
  const std::lock_guard lock(status_mutex_);
  published_ = std::move(now);
  time_ahead_ms_ = time_ahead_ms;
}

}  // namespace bookstore::order_executor
