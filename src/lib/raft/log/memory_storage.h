#pragma once

#include <string>
#include <vector>

#include "raft/log/storage.h"

namespace bookstore::raft {

// MemoryStorage is an in-memory Storage for tests, conformance scripts and benchmarks. Not
// thread-safe.
class MemoryStorage : public Storage {
 public:
  MemoryStorage() = default;
  // Starts with an empty log and the given configuration.
  explicit MemoryStorage(ConfState config);

  InitialState initial_state() const override { return {hard_state_, snapshot_->config}; }
  Index first_index() const override { return before_.index + 1; }
  Index last_index() const override { return before_.index + entries_.size(); }
  std::optional<Term> term(Index index) const override;
  [[nodiscard]] bool read(Index from, Index to, uint64_t max_bytes,
                          std::vector<Entry>* out) const override;
  SnapshotPtr snapshot() const override { return snapshot_; }

  void set_hard_state(const HardState& state) { hard_state_ = state; }
  // Appends `entries`, replacing existing entries from their first index on. CHECK-fails on a gap.
  void append(std::span<const Entry> entries);
  // Discards the entries after `index`, which must be in [first_index() - 1, last_index()].
  void truncate_to(Index index);
  // Replaces the log with `snapshot`. Returns false if it is not newer than the current snapshot.
  [[nodiscard]] bool install(SnapshotPtr snapshot);
  // Stores a locally created snapshot of an entry in the log. Does not discard entries.
  void set_snapshot(SnapshotPtr snapshot) { snapshot_ = std::move(snapshot); }
  // Discards the entries up to and including `index`. Returns false if they are already compacted.
  // CHECK-fails if `index` exceeds last_index().
  [[nodiscard]] bool compact(Index index);

 private:
  EntryId before_;              // The entry that precedes entries_[0].
  std::vector<Entry> entries_;  // Invariant: entries_[i].index == before_.index + 1 + i
  HardState hard_state_;
  SnapshotPtr snapshot_ = std::make_shared<Snapshot>();
};

}  // namespace bookstore::raft
