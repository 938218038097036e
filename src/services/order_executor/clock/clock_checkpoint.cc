#include "order_executor/clock/clock_checkpoint.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/status.h"

namespace bookstore::order_executor {
namespace {

constexpr char kName[] = "time-mark";
constexpr char kTemporary[] = "time-mark.tmp";
constexpr std::string_view kMarkMagic = "BKTIME\r\n";
constexpr uint32_t kMarkVersion = 1;
constexpr size_t kSizeMax = 256;

}  // namespace

std::optional<TimeKeeper::Mark> load_time_mark(Disk& disk) {
  const auto names = disk.list();
  if (!names.ok() || std::find(names->begin(), names->end(), kName) == names->end()) return {};
  const auto file = disk.open(kName);
  if (!file.ok()) return std::nullopt;
  const auto bytes = (*file)->read(0, kSizeMax);
  if (!bytes.ok() || bytes->size() < sizeof(uint64_t)) return std::nullopt;
  base::ByteReader in(*bytes);
  if (in.raw(kMarkMagic.size()) != kMarkMagic || in.u32() != kMarkVersion) return std::nullopt;
  TimeKeeper::Mark mark;
  mark.boot = in.string();
  mark.ahead_ms = static_cast<base::DurationMs>(in.u64());
  mark.database_ahead_ms = static_cast<base::DurationMs>(in.u64());
  const std::string_view summed(bytes->data(), bytes->size() - sizeof(uint64_t));
  if (in.u64() != base::hash64(summed) || !in.finished()) return std::nullopt;
  return mark;
}

absl::Status save_time_mark(Disk& disk, const TimeKeeper::Mark& mark) {
  base::ByteWriter out;
  out.raw(kMarkMagic);
  out.u32(kMarkVersion);
  out.string(mark.boot);
  out.u64(static_cast<uint64_t>(mark.ahead_ms));
  out.u64(static_cast<uint64_t>(mark.database_ahead_ms));
  const uint64_t sum = base::hash64(out.bytes());
  out.u64(sum);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, disk.create(kTemporary));
  BOOKSTORE_RETURN_IF_ERROR(file->write(0, out.bytes()));
  BOOKSTORE_RETURN_IF_ERROR(file->sync());
  BOOKSTORE_RETURN_IF_ERROR(disk.rename(kTemporary, kName));
  return disk.sync_directory();
}

}  // namespace bookstore::order_executor
