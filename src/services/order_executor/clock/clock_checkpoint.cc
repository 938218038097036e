#include "order_executor/clock/clock_checkpoint.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/status.h"

namespace bookstore::order_executor {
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
