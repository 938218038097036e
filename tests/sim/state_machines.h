#pragma once

#include <functional>
#include <memory>
#include <string>

#include "order_executor/replication/raft_driver.h"
#include "order_executor/state_machine/order_state_machine.h"
#include "tests/sim/environment.h"

namespace bookstore::sim {

// A state machine that exposes a hash, so that Simulation can compare replicas after each entry.
class HashedStateMachine : public order_executor::StateMachine {
 public:
  virtual uint64_t hash() const = 0;
  // Called after each entry with its index and the number passed to make_entry().
  std::function<void(raft::Index, uint64_t number)> on_applied;
};

// Returns a state machine in its initial state. Its encoding is the bootstrap snapshot.
std::unique_ptr<HashedStateMachine> make_state_machine(StateMachineKind kind);
// Returns a log entry for a state machine of `kind`, tagged with `number`. The hash state machine's
// entries have `padding` extra bytes.
std::string make_entry(StateMachineKind kind, uint64_t number, uint64_t now_ms, size_t padding,
                       base::Random& random);
// Returns the number with which make_entry() tagged `entry`.
uint64_t entry_number(std::string_view entry);

}  // namespace bookstore::sim
