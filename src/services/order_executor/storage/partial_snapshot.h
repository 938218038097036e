#pragma once

#include <cstdint>
#include <vector>

#include "order_executor/replication/snapshot_chunks.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// What has arrived of a snapshot that is under way, beside the log: a member that is started again
// meanwhile goes on from there. Best effort: what could not be kept or read is sent once more. The
// disk's thread.
//   file = { size u32 little-endian, encode(SnapshotChunk)[size] }, in the order of their offsets
class PartialSnapshot {
 public:
  explicit PartialSnapshot(Disk& disk) : disk_(disk) {}

  // From the first on, without a gap; up to what is damaged.
  std::vector<SnapshotChunk> load();
  // Durable when this returns. One of offset 0 begins anew.
  void add(const SnapshotChunk& chunk);
  // The snapshot has its own file now.
  void remove();

 private:
  Disk& disk_;
  uint64_t size_ = 0;  // of what load() read and add() wrote
};

}  // namespace bookstore::order_executor
