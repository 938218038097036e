#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "order_executor/replication/snapshot_chunks.h"
#include "order_executor/storage/disk.h"

namespace bookstore::order_executor {

// The contents of a snapshot file: the state after the log entry with `index` and `term`.
struct Snapshot {
  static constexpr uint32_t kVersion = 3;

  uint64_t index = 0;
  uint64_t term = 0;
  std::string state;  // Result of raft::encode(raft::Snapshot).
  uint32_t version = kVersion;
};

// Stores snapshots next to the log, one per file, for RaftStorage. Integers are little-endian:
//   file = magic[8], version u32, term u64, index u64, size u64, state checksum u64,
//          header checksum u64, state[size]
// Both checksums are XXH3-64. The two newest snapshots are retained, and the log reaches back to
// the older one, so corruption of the newest loses no data. Holds no state other than `disk`, which
// must outlive it.
class SnapshotStore {
 public:
  explicit SnapshotStore(Disk& disk) : disk_(disk) {}

  struct Loaded {
    std::optional<Snapshot> newest;    // The newest readable snapshot.
    std::vector<std::string> damaged;  // Names of newer files that are corrupt.
    std::vector<uint64_t> indexes;     // Indexes of the remaining files, ascending.
  };
  // Loads the newest readable snapshot. Returns FailedPrecondition if it has a version other than
  // kVersion.
  absl::StatusOr<Loaded> load();
  // Appends `.damaged` to the names of the files in `damaged`, so that they are not loaded again.
  absl::Status quarantine(const std::vector<std::string>& damaged);

  // Writes `snapshot` atomically: after a crash the file is either complete or absent. It is
  // durable when this returns OK.
  absl::Status save(const Snapshot& snapshot);
  // Returns the indexes of all snapshot files in ascending order.
  absl::StatusOr<std::vector<uint64_t>> indexes();
  // Reads one snapshot. Returns nullopt if the file is corrupt.
  absl::StatusOr<std::optional<Snapshot>> read(uint64_t index);
  // Removes all but the two newest snapshots, and then the WAL `segments` in the given order.
  absl::Status prune(const std::vector<std::string>& segments);

 private:
  absl::Status write(const std::string& name, const Snapshot& snapshot);

  Disk& disk_;
};

// Convert between an index and its file name. snapshot_index() returns nullopt for other names.
std::string snapshot_name(uint64_t index);
std::optional<uint64_t> snapshot_index(std::string_view name);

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
