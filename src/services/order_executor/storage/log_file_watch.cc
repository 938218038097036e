#include "order_executor/storage/log_file_watch.h"

#include <algorithm>

#include "order_executor/storage/wal_format.h"

namespace bookstore::order_executor {

absl::Status LogFileWatch::check(Disk& disk) {
  const auto lost = [this](const std::string& how) {
    return absl::DataLossError(segment_name(segment_) + " was " + how +
                               " while this member was running");
  };
  const auto names = disk.list();
  if (!names.ok() && !absl::IsNotFound(names.status())) return absl::OkStatus();
  uint64_t newest = 0;
  for (const std::string& name : names.value_or(std::vector<std::string>())) {
    newest = std::max(newest, segment_number(name).value_or(0));
  }
  if (newest < segment_) return lost("deleted");
  const auto file = disk.open(segment_name(newest));
  const auto size_bytes = file.ok() ? (*file)->size() : file.status();
  if (!size_bytes.ok()) return absl::OkStatus();
  if (newest == segment_ && *size_bytes < size_bytes_) return lost("truncated");
  segment_ = newest;
  size_bytes_ = *size_bytes;
  return absl::OkStatus();
}

}  // namespace bookstore::order_executor
