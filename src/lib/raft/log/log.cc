#include "raft/log/log.h"

#include <algorithm>

#include "base/check.h"

namespace bookstore::raft {

void Unstable::check() const {
  BOOKSTORE_CHECK(offset_ <= in_progress_ && in_progress_ <= next(), offset_, ", ", in_progress_,
                  ", ", next());
}

std::optional<Index> Unstable::first_index() const {
  if (snapshot_ == nullptr) return std::nullopt;
  return snapshot_->last_included.index + 1;
}

std::optional<Term> Unstable::term(Index index) const {
  if (index >= offset_ && index < next()) return entries_[index - offset_].term;
  if (snapshot_ != nullptr && snapshot_->last_included.index == index)
    return snapshot_->last_included.term;
  return std::nullopt;
}

std::span<const Entry> Unstable::slice(Index from, Index to) const {
  BOOKSTORE_CHECK(offset_ <= from && from <= to && to <= next(), "[", from, ", ", to, ") of [",
                  offset_, ", ", next(), ")");
  return std::span(entries_).subspan(from - offset_, to - from);
}

void Unstable::accept() {
  in_progress_ = next();
  snapshot_in_progress_ = snapshot_ != nullptr;
}

void Unstable::stable_to(EntryId id) {
  if (id.index < offset_ || id.index >= next()) return;
  if (entries_[id.index - offset_].term != id.term) return;
  const auto durable = static_cast<std::ptrdiff_t>(id.index + 1 - offset_);
  entries_.erase(entries_.begin(), entries_.begin() + durable);
  offset_ = id.index + 1;
  in_progress_ = std::max(in_progress_, offset_);
  check();
}

void Unstable::stable_snapshot(Index index) {
  if (snapshot_ == nullptr || snapshot_->last_included.index != index) return;
  snapshot_ = nullptr;
  snapshot_in_progress_ = false;
}

void Unstable::restore(SnapshotPtr snapshot) {
  offset_ = snapshot->last_included.index + 1;
  in_progress_ = offset_;
  entries_.clear();
  snapshot_ = std::move(snapshot);
  snapshot_in_progress_ = false;
}

void Unstable::truncate_and_append(std::span<const Entry> entries) {
  const Index from = entries.front().index;
  BOOKSTORE_CHECK(from <= next(), "log gap from ", next(), " to ", from);
  if (from <= offset_) {
    entries_.clear();
    offset_ = from;
    in_progress_ = from;
  } else {
    entries_.resize(from - offset_);
    in_progress_ = std::min(in_progress_, from);
  }
  entries_.insert(entries_.end(), entries.begin(), entries.end());
  check();
}

Log::Log(const Storage& storage, uint64_t max_applying_bytes)
    : storage_(storage),
      unstable_(storage.last_index() + 1),
      committed_(storage.first_index() - 1),
      applying_(committed_),
      applied_(committed_),
      max_applying_bytes_(max_applying_bytes) {
  check();
}

void Log::check() const {
  BOOKSTORE_CHECK(applied_ <= applying_ && applying_ <= committed_ && committed_ <= last_index(),
                  "applied ", applied_, ", applying ", applying_, ", committed ", committed_,
                  ", last ", last_index());
}

Index Log::first_index() const {
  return unstable_.first_index().value_or(storage_.first_index());
}

EntryId Log::last_id() const {
  const Index last = last_index();
  const std::optional<Term> last_term = term(last);
  BOOKSTORE_CHECK(last_term.has_value(), "the last entry ", last, " has no term");
  return {*last_term, last};
}

std::optional<Term> Log::term(Index index) const {
  // Storage may still hold entries that were truncated or that a pending snapshot replaces, so the
  // unstable log takes precedence.
  const bool use_unstable = index >= unstable_.offset() || unstable_.snapshot() != nullptr;
  return use_unstable ? unstable_.term(index) : storage_.term(index);
}

LogTail Log::tail(uint64_t entries_max) const {
  const Index end = last_index() + 1;
  LogTail result{.first_index = end - std::min<uint64_t>(entries_max, end - first_index()),
                 .committed = committed_};
  for (Index index = result.first_index; index < end; ++index)
    result.terms.push_back(term(index).value_or(0));
  return result;
}

EntryId Log::committed_id() const {
  return {term(committed_).value_or(0), committed_};
}

// Terms never decrease along a log, which bounds the terms of later and of compacted entries.
bool Log::contradicts_committed(EntryId id) const {
  if (id.index > committed_) return id.term < committed_id().term;
  const Index oldest_known = first_index() - 1;
  return id.index < oldest_known ? id.term > term(oldest_known) : !contains(id);
}

bool Log::is_up_to_date(EntryId candidate_last) const {
  const EntryId local = last_id();
  return candidate_last.term > local.term ||
         (candidate_last.term == local.term && candidate_last.index >= local.index);
}

SnapshotPtr Log::snapshot() const {
  return unstable_.snapshot() != nullptr ? unstable_.snapshot() : storage_.snapshot();
}

bool Log::read(Index from, Index to, uint64_t max_bytes, std::vector<Entry>* out) const {
  BOOKSTORE_CHECK(from <= to && to <= last_index() + 1, "[", from, ", ", to, ")");
  if (from < first_index()) return false;
  if (from == to) return true;
  const size_t previous = out->size();
  uint64_t used = 0;
  if (from < unstable_.offset()) {
    const Index stable_end = std::min(to, unstable_.offset());
    if (!storage_.read(from, stable_end, max_bytes, out)) return false;
    const std::span<const Entry> from_storage(out->data() + previous, out->size() - previous);
    used = entries_bytes(from_storage);
    if (from_storage.size() < stable_end - from || used >= max_bytes) return true;
    from = stable_end;
    if (from == to) return true;
  }
  std::span<const Entry> rest = unstable_.slice(from, to);
  rest = rest.first(count_within(rest, max_bytes - used));
  // Storage already supplied the one entry that may exceed the limit.
  if (used > 0 && entries_bytes(rest) > max_bytes - used) return true;
  out->insert(out->end(), rest.begin(), rest.end());
  return true;
}

std::optional<Index> Log::maybe_append(EntryId previous, std::span<const Entry> entries,
                                       Index commit) {
  if (!contains(previous)) return std::nullopt;
  const Index last = previous.index + entries.size();
  const auto conflict = std::find_if(entries.begin(), entries.end(),
                                     [this](const Entry& entry) { return !contains(entry.id()); });
  if (conflict != entries.end()) {
    BOOKSTORE_CHECK(conflict->index > committed_, "entry ", conflict->index,
                    " conflicts with a committed entry (commit index ", committed_, ")");
    append({conflict, entries.end()});
  }
  commit_to(std::min(commit, last));
  return last;
}

void Log::append(std::span<const Entry> entries) {
  if (entries.empty()) return;
  BOOKSTORE_CHECK(entries.front().index > committed_, entries.front().index,
                  " would truncate entries committed up to ", committed_);
  unstable_.truncate_and_append(entries);
}

EntryId Log::find_conflict_by_term(Index index, Term limit) const {
  for (; index > 0; --index) {
    const std::optional<Term> local = term(index);
    // The entry is compacted. It may match, but its term is unknown.
    if (!local.has_value()) return {0, index};
    if (*local <= limit) return {*local, index};
  }
  return {};
}

void Log::commit_to(Index index) {
  if (index <= committed_) return;
  BOOKSTORE_CHECK(index <= last_index(), "commit ", index, " exceeds the last index ", last_index(),
                  ": the log may be corrupt, truncated or lost");
  committed_ = index;
}

bool Log::maybe_commit(Index index, Term term) {
  if (term == 0 || index <= committed_ || !contains({term, index})) return false;
  commit_to(index);
  return true;
}

void Log::applied_to(Index index, uint64_t bytes) {
  BOOKSTORE_CHECK(index >= applied_ && index <= committed_, "applied index ", index, " is outside ",
                  applied_, "…", committed_);
  applied_ = index;
  applying_ = std::max(applying_, index);
  applying_bytes_ -= std::min(applying_bytes_, bytes);
  applying_paused_ = applying_bytes_ >= max_applying_bytes_;
  check();
}

void Log::restore(SnapshotPtr snapshot) {
  committed_ = snapshot->last_included.index;
  unstable_.restore(std::move(snapshot));
  check();
}

bool Log::has_unapplied_conf_change() const {
  for (Index from = applied_ + 1; from <= committed_;) {
    std::vector<Entry> page;
    const bool readable = read(from, committed_ + 1, max_applying_bytes_, &page);
    BOOKSTORE_CHECK(readable && !page.empty(), from,
                    " is committed and unapplied but missing from the log");
    if (std::any_of(page.begin(), page.end(), [](const Entry& e) { return e.is_conf_change(); })) {
      return true;
    }
    from += page.size();
  }
  return false;
}

Index Log::max_appliable(bool allow_unstable) const {
  return allow_unstable ? committed_ : std::min(committed_, unstable_.offset() - 1);
}

bool Log::has_next_committed(bool allow_unstable) const {
  // A pending snapshot must be applied before the entries that follow it.
  return !applying_paused_ && unstable_.snapshot() == nullptr &&
         applying_ < max_appliable(allow_unstable);
}

void Log::next_committed(bool allow_unstable, std::vector<Entry>* out) const {
  if (!has_next_committed(allow_unstable)) return;
  const bool readable = read(applying_ + 1, max_appliable(allow_unstable) + 1,
                             max_applying_bytes_ - applying_bytes_, out);
  BOOKSTORE_CHECK(readable, applying_ + 1, " is compacted and was never applied");
}

void Log::accept_applying(Index index, uint64_t bytes, bool allow_unstable) {
  BOOKSTORE_CHECK(index <= committed_, index, " exceeds the commit index ", committed_);
  applying_ = index;
  applying_bytes_ += bytes;
  // Pause if the size limit is reached or if it truncated this batch.
  applying_paused_ =
      applying_bytes_ >= max_applying_bytes_ || index < max_appliable(allow_unstable);
  check();
}

}  // namespace bookstore::raft
