#include "order_executor/clock/cluster_clock.h"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "base/bytes.h"
#include "base/status.h"

namespace bookstore::order_executor {
namespace {

// The steady clock and the database clock drift apart by milliseconds per hour. A change above this
// threshold indicates that the database clock was set.
constexpr base::DurationMs kCheckpointDriftMs = 1'000;

}  // namespace

void ClusterClock::lead(base::WallMs last_ms, const std::optional<Checkpoint>& saved,
                        std::string boot, base::SteadyMs steady_ms) {
  boot_ = std::move(boot);
  if (synchronised_) {  // This member has already been a follower or the leader.
    ahead_ms_ = std::max(ahead_ms_, last_ms - steady_ms);
    return;
  }
  ahead_ms_ = last_ms - steady_ms;
  // Without a checkpoint, assume that cluster time equals database time. This holds for a new log.
  database_ahead_ms_ = saved ? saved->database_ahead_ms : 0;
  synchronised_ = saved && !boot_.empty() && saved->boot == boot_;
  if (synchronised_) ahead_ms_ = std::max(ahead_ms_, saved->ahead_ms);
}

void ClusterClock::follow(base::WallMs time_ms, const std::string& boot, base::SteadyMs steady_ms) {
  if (boot_ != boot) boot_ = boot;
  ahead_ms_ = time_ms - steady_ms;
  synchronised_ = true;
}

void ClusterClock::on_database_time(base::WallMs database_ms, base::WallMs wall_ms,
                                    base::SteadyMs steady_ms) {
  offset_ms_ = database_ms - wall_ms;
  if (!synchronised_) {
    // If the database clock was set back, continue from the last entry. Time never decreases.
    ahead_ms_ = std::max(ahead_ms_, database_ms - database_ahead_ms_ - steady_ms);
    synchronised_ = true;
  }
  database_ahead_ms_ = database_ms - now_ms(steady_ms);
}

std::optional<ClusterClock::Checkpoint> ClusterClock::take_checkpoint() {
  if (!synchronised_) return std::nullopt;
  Checkpoint checkpoint{boot_, ahead_ms_, database_ahead_ms_};
  if (last_checkpoint_ &&
      std::abs(last_checkpoint_->database_ahead_ms - database_ahead_ms_) < kCheckpointDriftMs) {
    return std::nullopt;
  }
  last_checkpoint_ = checkpoint;
  return checkpoint;
}

namespace {

constexpr char kName[] = "clock-checkpoint";
constexpr char kTemporary[] = "clock-checkpoint.tmp";
constexpr std::string_view kCheckpointMagic = "BKTIME\r\n";
constexpr uint32_t kCheckpointVersion = 1;
constexpr size_t kSizeMax = 256;

}  // namespace

std::optional<ClusterClock::Checkpoint> load_clock_checkpoint(Disk& disk) {
  const auto names = disk.list();
  if (!names.ok() || std::find(names->begin(), names->end(), kName) == names->end()) return {};
  const auto file = disk.open(kName);
  if (!file.ok()) return std::nullopt;
  const auto bytes = (*file)->read(0, kSizeMax);
  if (!bytes.ok() || bytes->size() < sizeof(uint64_t)) return std::nullopt;
  base::ByteReader in(*bytes);
  if (in.raw(kCheckpointMagic.size()) != kCheckpointMagic || in.u32() != kCheckpointVersion)
    return std::nullopt;
  ClusterClock::Checkpoint checkpoint;
  checkpoint.boot = in.string();
  checkpoint.ahead_ms = static_cast<base::DurationMs>(in.u64());
  checkpoint.database_ahead_ms = static_cast<base::DurationMs>(in.u64());
  const std::string_view checked_bytes(bytes->data(), bytes->size() - sizeof(uint64_t));
  if (in.u64() != base::hash64(checked_bytes) || !in.finished()) return std::nullopt;
  return checkpoint;
}

absl::Status save_clock_checkpoint(Disk& disk, const ClusterClock::Checkpoint& checkpoint) {
  base::ByteWriter out;
  out.raw(kCheckpointMagic);
  out.u32(kCheckpointVersion);
  out.string(checkpoint.boot);
  out.u64(static_cast<uint64_t>(checkpoint.ahead_ms));
  out.u64(static_cast<uint64_t>(checkpoint.database_ahead_ms));
  const uint64_t checksum = base::hash64(out.bytes());
  out.u64(checksum);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, disk.create(kTemporary));
  BOOKSTORE_RETURN_IF_ERROR(file->write(0, out.bytes()));
  BOOKSTORE_RETURN_IF_ERROR(file->sync());
  BOOKSTORE_RETURN_IF_ERROR(disk.rename(kTemporary, kName));
  return disk.sync_directory();
}

}  // namespace bookstore::order_executor
