#pragma once

#include <memory>

#include "base/check.h"
#include "order_executor/storage/bootstrap.h"

namespace bookstore::order_executor {

// Returns `disk` with the log of a single member 1, for a Node that uses no database. An existing
// log is kept.
inline std::unique_ptr<Disk> bootstrapped(std::unique_ptr<Disk> disk) {
  const absl::Status status = bootstrap_if_empty(*disk, {.raft = {.id = 1}});
  BOOKSTORE_CHECK(status.ok(), status.ToString());
  return disk;
}

}  // namespace bookstore::order_executor
