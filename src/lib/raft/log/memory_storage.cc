#include "raft/log/memory_storage.h"

#include <algorithm>

#include "base/check.h"

namespace bookstore::raft {

MemoryStorage::MemoryStorage(ConfState config)
    : snapshot_(std::make_shared<Snapshot>(Snapshot{{}, std::move(config), {}})) {}

std::optional<Term> MemoryStorage::term(Index index) const {
  if (index < before_.index || index > last_index()) return std::nullopt;
  return index == before_.index ? before_.term : entries_[index - before_.index - 1].term;
}

bool MemoryStorage::read(Index from, Index to, uint64_t max_bytes, std::vector<Entry>* out) const {
  if (from <= before_.index) return false;
  BOOKSTORE_CHECK(from < to && to <= last_index() + 1, "[", from, ", ", to, ") of ", last_index());
  const auto first = entries_.begin() + static_cast<std::ptrdiff_t>(from - first_index());
  const std::span<const Entry> requested(&*first, to - from);
  const auto limited = requested.first(count_within(requested, max_bytes));
  out->insert(out->end(), limited.begin(), limited.end());
  return true;
}

void MemoryStorage::append(std::span<const Entry> entries) {
  // Skip entries that are already compacted.
  while (!entries.empty() && entries.front().index <= before_.index) entries = entries.subspan(1);
  if (entries.empty()) return;
  const Index from = entries.front().index;
  BOOKSTORE_CHECK(from <= last_index() + 1, "log gap from ", last_index(), " to ", from);
  entries_.resize(from - first_index());
  entries_.insert(entries_.end(), entries.begin(), entries.end());
}

void MemoryStorage::truncate_to(Index index) {
  BOOKSTORE_CHECK(index >= before_.index && index <= last_index(), index, " is outside ",
                  before_.index, "…", last_index());
  entries_.resize(index - before_.index);
}

bool MemoryStorage::install(SnapshotPtr snapshot) {
  if (snapshot->last_included.index <= snapshot_->last_included.index) return false;
  before_ = snapshot->last_included;
  entries_.clear();
  snapshot_ = std::move(snapshot);
  return true;
}

bool MemoryStorage::compact(Index index) {
  if (index <= before_.index) return false;
  BOOKSTORE_CHECK(index <= last_index(), index, " exceeds the last index ", last_index());
  const EntryId last = {*term(index), index};
  entries_.erase(entries_.begin(),
                 entries_.begin() + static_cast<std::ptrdiff_t>(index - before_.index));
  before_ = last;
  return true;
}

}  // namespace bookstore::raft
