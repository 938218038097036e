#pragma once

#include <optional>
#include <span>
#include <vector>

#include "raft/log/storage.h"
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

// The terms of a log's last entries, and its commit index, for display.
struct LogTail {
  Index first_index = 1;  // Of terms[0]. Without terms, the index of the next entry.
  std::vector<Term> terms = {};
  Index committed = 0;
};

// Log is Core's view of the Raft log: the durable prefix in Storage, the unstable (not yet durable)
// suffix in memory, and the commit and applied indexes. It corresponds to raftLog in etcd-io/raft.
// Not thread-safe.
//
// Invariant (CHECKed): applied <= applying <= committed <= last_index().
class Log {
 public:
  // `storage` must outlive the log. At most `max_applying_bytes` of committed entries are being
  // applied at a time, except that one entry is always allowed.
  Log(const Storage& storage, uint64_t max_applying_bytes);

  Index first_index() const;
  // The unstable log starts where storage ends, so it determines the last index even when empty.
  Index last_index() const { return unstable_.next() - 1; }
  EntryId last_id() const;
  // Returns the term at `index`, or nullopt outside [first_index() - 1, last_index()].
  std::optional<Term> term(Index index) const;
  bool contains(EntryId id) const { return term(id.index) == id.term; }
  // Returns true if no log can contain both `id` and this log's committed entries.
  bool contradicts_committed(EntryId id) const;
  // Returns true if a log that ends at `candidate_last` is at least as up to date as this one (Raft
  // paper §5.4.1).
  bool is_up_to_date(EntryId candidate_last) const;
  SnapshotPtr snapshot() const;
  // Describes the last `entries_max` entries, or all that are not compacted if they are fewer.
  LogTail tail(uint64_t entries_max) const;

  Index committed() const { return committed_; }
  EntryId committed_id() const;
  Index applied() const { return applied_; }

  // Appends the entries in [from, to) to `out`, up to `max_bytes` but at least one unless the range
  // is empty. Returns false if `from` is compacted. CHECK-fails unless from <= to <= last_index() +
  // 1.
  [[nodiscard]] bool read(Index from, Index to, uint64_t max_bytes, std::vector<Entry>* out) const;

  // Handles AppendEntries. Returns nullopt if the log does not contain `previous`. Otherwise
  // truncates conflicting entries, appends the new ones, advances the commit index and returns the
  // index of the last entry in the request. CHECK-fails on a conflict with a committed entry.
  std::optional<Index> maybe_append(EntryId previous, std::span<const Entry> entries, Index commit);
  // Appends `entries`, replacing any uncommitted entries from their first index on.
  void append(std::span<const Entry> entries);
  // Returns the last entry at or before `index` whose term is at most `term`, which is the best
  // guess for where two logs match. The returned term is 0 if that entry is compacted.
  EntryId find_conflict_by_term(Index index, Term term) const;

  // Raises the commit index; never lowers it. CHECK-fails if `index` exceeds last_index().
  void commit_to(Index index);
  // Commits `index` and returns true if it is above the commit index and its term is `term`. A
  // leader counts replicas only for entries of its own term (Raft paper §5.4.2).
  bool maybe_commit(Index index, Term term);
  // Records that entries up to `index`, with a total size of `bytes`, were applied.
  void applied_to(Index index, uint64_t bytes);
  // Replaces the whole log with `snapshot`.
  void restore(SnapshotPtr snapshot);
  // Returns true if a committed but unapplied entry is a configuration change.
  bool has_unapplied_conf_change() const;

  Unstable& unstable() { return unstable_; }
  const Unstable& unstable() const { return unstable_; }

  // Returns true if committed entries are ready to be applied. Unless `allow_unstable` is set, only
  // durable entries qualify.
  bool has_next_committed(bool allow_unstable) const;
  // Appends those entries to `out`, subject to max_applying_bytes.
  void next_committed(bool allow_unstable, std::vector<Entry>* out) const;
  // Records that entries up to `index`, of total size `bytes`, were passed to the application.
  void accept_applying(Index index, uint64_t bytes, bool allow_unstable);

 private:
  Index max_appliable(bool allow_unstable) const;
  void check() const;

  const Storage& storage_;
  Unstable unstable_;
  Index committed_;
  Index applying_;
  Index applied_;
  uint64_t max_applying_bytes_;
  uint64_t applying_bytes_ = 0;
  bool applying_paused_ = false;  // Set at the size limit; re-evaluated by applied_to().
};

}  // namespace bookstore::raft
