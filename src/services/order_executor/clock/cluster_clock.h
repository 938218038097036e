#pragma once

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// Provides cluster time, the timestamp that the Raft leader puts into
// each log entry so that all members agree on when a Submit expires and in which sequence orders
// are queued. Its type is WallMs because it counts milliseconds from the Unix epoch and, unlike a
// SteadyMs, is comparable between hosts. It may differ from every wall clock.
//
// A process synchronises the clock in the first of these ways that applies:
// - As a follower, it adopts the leader's time in follow().
// - If it becomes leader first, lead() resumes from the last entry. If the saved checkpoint is from
//   the same boot of the host, the steady clock supplies the time elapsed since then.
// - Otherwise, as after a reboot, the first on_database_time() supplies the elapsed time.
//
// Once synchronised, a leader's time advances only with its steady clock, so setting a wall clock
// neither expires nor delays an order (docs/adr/0031). The third case is the exception: a change of
// the database's clock since the checkpoint counts as elapsed time, although cluster time never
// falls below that of the last entry.
//
// Not thread-safe; owned by the node thread.
class ClusterClock {
 public:
  static constexpr base::DurationMs kSkewMaxMs = 5'000;

  // The state that is saved next to the log so that the clock can resume after a restart.
  struct Checkpoint {
    std::string boot;                        // Boot id of the host whose steady clock was used.
    base::DurationMs ahead_ms = 0;           // Cluster time minus that steady clock.
    base::DurationMs database_ahead_ms = 0;  // Database time minus cluster time.
    friend bool operator==(const Checkpoint&, const Checkpoint&) = default;
  };

  // Called when this member becomes leader. `last_ms` is the time of the last log entry. Unless the
  // clock is already synchronised: if `saved` has the same kernel boot id as `boot`, the steady
  // clock gives the elapsed time; otherwise the clock is not synchronised until on_database_time().
  // `boot` is empty if unknown.
  void lead(base::WallMs last_ms, const std::optional<Checkpoint>& saved, std::string boot,
            base::SteadyMs steady_ms);
  // Adopts the leader's cluster time. A member that has done so needs neither a checkpoint nor the
  // database when it becomes leader.
  void follow(base::WallMs time_ms, const std::string& boot, base::SteadyMs steady_ms);
  // Records that the database clock read `database_ms` when the local wall clock read `wall_ms`.
  void on_database_time(base::WallMs database_ms, base::WallMs wall_ms, base::SteadyMs steady_ms);

  base::WallMs now_ms(base::SteadyMs steady_ms) const { return steady_ms + ahead_ms_; }
  // Returns true once now_ms() includes the time elapsed since the last entry, so that other
  // processes may derive deadlines from it.
  bool synchronised() const { return synchronised_; }
  // Returns a checkpoint to save: once after synchronisation, and again whenever the database
  // offset has changed by a second or more. Otherwise returns nullopt.
  std::optional<Checkpoint> take_checkpoint();

  // Returns true if the local and the database wall clocks differ by more than kSkewMaxMs.
  bool skewed() const {
    return offset_ms_ && (*offset_ms_ > kSkewMaxMs || *offset_ms_ < -kSkewMaxMs);
  }
  // Returns database time minus local wall time at the last reading, or nullopt before the first.
  std::optional<base::DurationMs> offset_ms() const { return offset_ms_; }

 private:
  base::DurationMs ahead_ms_ = 0;
  base::DurationMs database_ahead_ms_ = 0;
  std::string boot_;
  bool synchronised_ = false;
  std::optional<Checkpoint> last_checkpoint_;
  std::optional<base::DurationMs> offset_ms_;
};

// Stores the ClusterClock checkpoint, the clock offsets from which a restarted executor computes
// how long it was down, in the file `clock-checkpoint` next to the Raft log:
//   magic[8], version u32, boot id string, ahead_ms u64, database_ahead_ms u64, checksum u64
// The checkpoint only improves accuracy after a restart, so load_clock_checkpoint() returns nullopt
// for a missing, unreadable or corrupt file. save_clock_checkpoint() replaces the file atomically
// and durably, or returns the disk's error. Both block on the disk.
std::optional<ClusterClock::Checkpoint> load_clock_checkpoint(Disk& disk);
absl::Status save_clock_checkpoint(Disk& disk, const ClusterClock::Checkpoint& checkpoint);

}  // namespace bookstore::order_executor
