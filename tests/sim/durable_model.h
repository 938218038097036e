#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "order_executor/storage/raft_storage.h"
#include "raft/log/storage.h"

namespace bookstore::sim {

// What one node's disk has acknowledged, kept by the simulator beside it: hard state and the terms
// of the log. It outlives crashes, so it knows what a restart must find.
class DurableModel {
 public:
  void take(const raft::Storage& storage);
  void write(const order_executor::GroupLog::Write& write);
  void compact(raft::Index to);
  // The log was damaged, `found` is left. Others go on counting on what was there.
  void damaged(DurableModel found);
  bool is_damaged() const { return lost_ != nullptr; }

  const raft::HardState& hard_state() const { return hard_; }
  raft::Index last() const { return before_.index + terms_.size(); }
  // The highest entry that was there at any moment of the last write, also where the same write
  // replaced it: it was acknowledged to another leader, whose answer waited for this write.
  raft::Index reach() const { return reach_; }
  // The entry, or a snapshot that stands for it; or it was there when it was acknowledged.
  bool holds(raft::EntryId id) const;
  std::optional<raft::Term> term(raft::Index index) const;

  // What of this is missing in `found`, up to and including entry `until`; empty: nothing. A
  // snapshot proves that its entries are committed, often alone: once it is damaged, `needs_commit`
  // is false.
  std::string missing_in(const DurableModel& found, raft::Index until, bool needs_commit) const;

 private:
  raft::HardState hard_;
  raft::EntryId before_;
  std::vector<raft::Term> terms_;
  raft::Index reach_ = 0;
  std::shared_ptr<const DurableModel> lost_;  // before the damage
};

}  // namespace bookstore::sim
