#pragma once

#include <cstdint>

#include "absl/status/status.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// Detects that the newest WAL segment was deleted or truncated under a running member. Writes to
// the open file would still succeed, although a restart would not find them. Not thread-safe.
class LogFileWatch {
 public:
  // Returns DataLoss if the segment seen by the previous call was removed without a successor, or
  // has become shorter. Other errors, such as a lack of file descriptors, prove nothing and are
  // ignored.
  absl::Status check(Disk& disk);

 private:
  uint64_t segment_ = 0;
  uint64_t size_bytes_ = 0;
};

}  // namespace bookstore::order_executor
