#pragma once

#include <optional>

#include "absl/status/status.h"
#include "order_executor/clock/cluster_clock.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// The leader's mark as a file beside the log:
//   magic[8], version u32, boot string, ahead u64, database ahead u64, sum u64
// It helps to count and proves nothing: one that is missing or damaged is as if there were none.
std::optional<TimeKeeper::Mark> load_time_mark(Disk& disk);
absl::Status save_time_mark(Disk& disk, const TimeKeeper::Mark& mark);

}  // namespace bookstore::order_executor
