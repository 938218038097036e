#pragma once

#include <optional>
#include <span>
#include <vector>

#include "raft/message.h"

namespace bookstore::raft {

// Unstable holds the entries and the snapshot that are not yet durable in Storage. It is part of
// Log. Not thread-safe.
//
//   offset_              in_progress_             next()
//      | being written        | not yet in a Ready   |
//
// Invariant: entries_[i].index == offset_ + i; offset_ <= in_progress_ <= next().
class Unstable {
 public:
  explicit Unstable(Index offset) : offset_(offset), in_progress_(offset) {}

  Index offset() const { return offset_; }
  Index next() const { return offset_ + entries_.size(); }
  bool empty() const { return entries_.empty(); }
  const SnapshotPtr& snapshot() const { return snapshot_; }
  // Returns the index after the pending snapshot, or nullopt if there is none.
  std::optional<Index> first_index() const;
  // Returns the term at `index`, or nullopt if it is neither an unstable entry nor the snapshot.
  std::optional<Term> term(Index index) const;
  // Returns the entries in [from, to). Requires offset() <= from <= to <= next().
  std::span<const Entry> slice(Index from, Index to) const;

  // Return the entries and the snapshot that have not been passed to storage yet.
  std::span<const Entry> next_entries() const { return slice(in_progress_, next()); }
  SnapshotPtr next_snapshot() const { return snapshot_in_progress_ ? nullptr : snapshot_; }
  // Marks all current entries and the snapshot as being written.
  void accept();

  // Drops the entries up to `id`, which are now durable. Does nothing unless exactly this entry is
  // present, because it may have been overwritten since the write began (etcd's
  // async_storage_writes_append_aba_race).
  void stable_to(EntryId id);
  // Drops the pending snapshot if its index is `index`.
  void stable_snapshot(Index index);

  // Discards all entries and makes `snapshot` the pending snapshot.
  void restore(SnapshotPtr snapshot);
  // Replaces the entries from the first index of `entries` on. `entries` must not be empty.
  // CHECK-fails on a gap.
  void truncate_and_append(std::span<const Entry> entries);

 private:
  void check() const;

  SnapshotPtr snapshot_;
  bool snapshot_in_progress_ = false;
  std::vector<Entry> entries_;
  Index offset_;
  Index in_progress_;
};

}  // namespace bookstore::raft
