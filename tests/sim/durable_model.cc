#include "tests/sim/durable_model.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::sim {

void DurableModel::load(const raft::Storage& storage) {
  before_corruption_ = nullptr;
  hard_ = storage.initial_state().hard_state;
  snapshot_id_ = {*storage.term(storage.first_index() - 1), storage.first_index() - 1};
  terms_.clear();
  for (raft::Index i = storage.first_index(); i <= storage.last_index(); ++i) {
    terms_.push_back(*storage.term(i));
  }
}

void DurableModel::write(const order_executor::RaftStorage::Write& write) {
  peak_index_ = last();
  for (const raft::Message& append : write.appends) {
    if (append.term != 0) hard_ = {append.term, append.vote, append.commit};
    if (append.snapshot != nullptr && append.snapshot->last_included.index > snapshot_id_.index) {
      snapshot_id_ = append.snapshot->last_included;
      terms_.clear();
    }
    for (const raft::Entry& entry : append.entries) {
      peak_index_ = std::max(peak_index_, entry.index);
      if (entry.index <= snapshot_id_.index) continue;
      terms_.resize(entry.index - snapshot_id_.index - 1);
      terms_.push_back(entry.term);
    }
  }
}

void DurableModel::compact(raft::Index to) {
  if (to <= snapshot_id_.index || to > last()) return;
  const raft::Term term = terms_[to - snapshot_id_.index - 1];
  terms_.erase(terms_.begin(),
               terms_.begin() + static_cast<std::ptrdiff_t>(to - snapshot_id_.index));
  snapshot_id_ = {term, to};
}

void DurableModel::mark_corrupted(DurableModel found) {
  found.before_corruption_ = std::make_shared<DurableModel>(std::move(*this));
  *this = std::move(found);
}

std::optional<raft::Term> DurableModel::term(raft::Index index) const {
  if (index == snapshot_id_.index) return snapshot_id_.term;
  if (index < snapshot_id_.index || index > last()) return std::nullopt;
  return terms_[index - snapshot_id_.index - 1];
}

bool DurableModel::contains(raft::EntryId id) const {
  const bool present = id.index < snapshot_id_.index || term(id.index) == id.term;
  return present || (before_corruption_ != nullptr && before_corruption_->contains(id));
}

std::string DurableModel::missing_in(const DurableModel& found, raft::Index until,
                                     bool needs_commit) const {
  if (found.hard_.term < hard_.term) {
    return absl::StrCat("term ", hard_.term, ", found ", found.hard_.term);
  }
  if (found.hard_.term == hard_.term && hard_.vote != 0 && found.hard_.vote != hard_.vote) {
    return absl::StrCat("the vote for ", hard_.vote, " in term ", hard_.term);
  }
  if (needs_commit && until == raft::kMaxIndex && found.hard_.commit < hard_.commit) {
    return absl::StrCat("commit ", hard_.commit, ", found ", found.hard_.commit);
  }
  for (raft::Index i = snapshot_id_.index; i <= std::min(last(), until); ++i) {
    if (i > 0 && !found.contains({*term(i), i}))
      return absl::StrCat("entry ", i, " of term ", *term(i));
  }
  return {};
}

}  // namespace bookstore::sim
