// The part of Node that checks disk space and publishes the status.
#include <cstdlib>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/free_space.h"
#include "base/status.h"
#include "order_executor/clock/clock_checkpoint.h"
#include "order_executor/server/node.h"

namespace bookstore::order_executor {
namespace {

constexpr base::DurationMs kLookAtDiskMs = 1'000;

}  // namespace

// Rejects new orders while the log and the database still have space to finish the accepted ones,
// so that neither hits a fatal write error. Accepts orders again once space is available.
void Node::look_at_disk() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (now_ms < disk_due_ms_) return;
  disk_due_ms_ = now_ms + kLookAtDiskMs;
  const Disk::Space log = disk_->space();
  const auto scarce = [this](const Disk::Space& space) {
    return space.free_bytes < config_.disk_reserve_bytes;
  };
  const bool on_reserve = replica_->member().disk_is_full();
  if (!scarce(log) && on_reserve) {
    replica_->try_reserve();
    write_log();
  }
  disk_full_.clear();
  if (scarce(log) || replica_->member().disk_is_full()) {
    disk_full_ = disk_full("the order executor", log);
  } else if (scarce(database_space_)) {
    disk_full_ = disk_full("PostgreSQL", database_space_);
  }
}

std::string Node::disk_full(const char* whose, const Disk::Space& space) const {
  return absl::StrCat("disk_full: ", whose, " has ", base::mebibytes(space.free_bytes), " left in ",
                      space.folder, "; new orders are rejected until ",
                      base::mebibytes(config_.disk_reserve_bytes),
                      " are free, accepted orders still complete");
}

// Best effort: without a checkpoint, a restart derives the elapsed time from the database's clock.
void Node::leave_time_mark() {
  const auto mark = replica_->take_mark();
  if (mark) (void)save_time_mark(*disk_, *mark);
}

std::string Node::not_ready_reason() const {
  if (!replica_->health().ok()) return base::describe(replica_->health());
  if (!replica_->outdated().empty()) return replica_->outdated();
  if (replica_->fenced_off()) {
    return "a participant has seen a newer leader: another executor uses this database, or this "
           "log is out of date";
  }
  if (group_ && group_->outside) {
    return "this member is not in a cluster yet: add it with `bookstorectl cluster add`";
  }
  if (!alone() && group_ && group_->leader_id == raft::kNobody) return no_leader_reason();
  return disk_full_;
}

std::string Node::no_leader_reason() const {
  const std::string why = replica_->member().abstains_because();
  if (!why.empty()) return why;
  size_t voters = 0, heard = 0;
  for (const GroupView::One& member : group_->members) {
    if (member.learner) continue;
    ++voters;
    heard += member.id == config_.replica.member.raft.id || member.active ? 1 : 0;
  }
  return absl::StrCat("no_leader: ", heard, " of ", voters, " members are reachable, ",
                      voters / 2 + 1, " are needed");
}

// Clock skew is only a warning, because replicated time does not follow the wall clock.
std::string Node::warning() const {
  if (!replica_->differences().empty()) {
    return order_executor::describe(replica_->differences().begin()->second);
  }
  if (!replica_->time().skewed()) return "";
  const base::DurationMs ahead_ms = -replica_->time().offset_ms().value_or(0);
  return absl::StrCat("this host's clock is ", std::abs(ahead_ms) / 1'000, " s ",
                      ahead_ms > 0 ? "ahead of" : "behind", " the database's");
}

std::optional<base::WallMs> Node::time_ms() const {
  const std::lock_guard lock(status_mutex_);
  if (!time_ahead_ms_) return std::nullopt;
  return clock_.steady_ms() + *time_ahead_ms_;
}

void Node::publish() {
  const OrderMachine& machine = replica_->machine();
  const Wal::Counters& wal = replica_->member().written_so_far();
  Status now;
  now.member = config_.replica.member.raft.id;
  now.group = group_;
  now.committed_index = replica_->member().node().core().log().committed();
  now.leaderless_ms = clock_.steady_ms() - led_ms_;
  now.leader = replica_->leading();
  now.term = replica_->term();
  now.last_index = replica_->member().log().storage().last_index();
  now.applied_index = replica_->member().applied();
  now.waiting = machine.waiting();
  now.executing = machine.executing().size();
  now.parked = replica_->parked();
  now.unretired = machine.orders().size();
  now.finished_kept = machine.finished_kept();
  now.illegal = machine.illegal();
  now.dispatched = machine.dispatched();
  now.clocks_lost = replica_->clocks_lost();
  now.recovery_ms = recovery_ms_;
  now.log_batches = wal.batches;
  now.log_entries = wal.entries;
  now.log_bytes = wal.bytes;
  now.log_segments = wal.segments;
  now.log_write_ms = std::exchange(log_write_ms_, 0);
  now.snapshots = snapshots_;
  now.snapshots_failed = snapshots_failed_;
  now.snapshot_index = replica_->member().log().newest_snapshot()->at.index;
  now.snapshot_bytes = snapshot_bytes_;
  now.snapshot_encode_ms = snapshot_encode_ms_;
  now.calls_failed = calls_failed_;
  now.inventory_paused = replica_->paused(Participant::kInventory);
  now.payment_paused = replica_->paused(Participant::kPayment);
  now.database_offset_ms = replica_->time().offset_ms().value_or(0);
  now.disk_full = !disk_full_.empty();
  now.clock_skewed = replica_->time().skewed();
  now.fenced_off = replica_->fenced_off();
  now.format = replica_->format();
  now.format_version = machine.format_version();
  now.outdated = replica_->outdated();
  now.states = replica_->states().question();
  for (const auto& [id, difference] : replica_->differences()) {
    now.differences.push_back(difference);
  }
  now.differences_found = replica_->differences_found();
  now.not_ready_reason = not_ready_reason();
  now.warning = warning();
  if (config_.on_status) config_.on_status(now);
  std::optional<base::DurationMs> time_ahead_ms;
  if (now.leader && replica_->time().settled()) time_ahead_ms = replica_->time().now_ms(0);
  const std::lock_guard lock(status_mutex_);
  published_ = std::move(now);
  time_ahead_ms_ = time_ahead_ms;
}

}  // namespace bookstore::order_executor
