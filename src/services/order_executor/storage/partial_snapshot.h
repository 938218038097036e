#pragma once

#include <cstdint>
#include <vector>

#include "order_executor/replication/snapshot_chunks.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// Persists the chunks received so far of a leader's snapshot, so that the transfer can resume after
// a restart. Best effort: chunks that cannot be written or read are transferred again.
//   file = { size u32 little-endian, encode(SnapshotChunk)[size] }, in ascending offset order
//
// Not thread-safe; used on the disk thread.
class PartialSnapshot {
 public:
  explicit PartialSnapshot(Disk& disk) : disk_(disk) {}

  // Returns the stored chunks, from the first one up to the first corrupt one.
  std::vector<SnapshotChunk> load();
  // Appends and syncs `chunk`. A chunk with offset 0 starts a new file. After an error, chunks are
  // ignored until the next one with offset 0.
  void add(const SnapshotChunk& chunk);
  // Deletes the file. Called once the complete snapshot has been saved.
  void remove();

 private:
  Disk& disk_;
  uint64_t size_ = 0;  // Bytes read by load() plus bytes written by add().
};

}  // namespace bookstore::order_executor
