#pragma once

#include <optional>
#include <vector>

#include "raft/message.h"

namespace bookstore::raft {

// Storage is the read-only interface through which Core accesses the durable log. It is called only
// from Core's thread, and must return only durable data.
//
// There is no error result. If an implementation cannot read (corruption or an I/O error), it must
// stop the process or take the node out of service. Reporting such a failure as a compacted or
// empty log has lost committed entries in other Raft implementations.
class Storage {
 public:
  virtual ~Storage() = default;

  struct InitialState {
    HardState hard_state;
    ConfState config;
  };
  // Returns the persisted hard state and configuration.
  virtual InitialState initial_state() const = 0;

  // Returns the first readable index. Only the term of the preceding entry is still available.
  virtual Index first_index() const = 0;
  // Returns the last index, or first_index() - 1 if there are no entries.
  virtual Index last_index() const = 0;
  // Returns the term at `index`, or nullopt outside [first_index() - 1, last_index()].
  virtual std::optional<Term> term(Index index) const = 0;
  // Appends the entries in [from, to) to `out`, up to `max_bytes` but at least one. Returns false
  // if `from` is compacted. Requires from < to <= last_index() + 1.
  [[nodiscard]] virtual bool read(Index from, Index to, uint64_t max_bytes,
                                  std::vector<Entry>* out) const = 0;
  // Returns the latest snapshot, or null while it is being created; Core then retries later.
  virtual SnapshotPtr snapshot() const = 0;
};

}  // namespace bookstore::raft
