#pragma once

#include <functional>
#include <memory>
#include <string>

#include "order_executor/replication/raft_driver.h"
#include "order_executor/state_machine/order_state_machine.h"
#include "tests/sim/environment.h"

namespace bookstore::sim {

// A state machine with a hash, so that replicas can be compared entry by entry.
class JudgedMachine : public order_executor::StateMachine {
 public:
  virtual uint64_t hash() const = 0;
  // Called after each entry, with the number it was made with.
  std::function<void(raft::Index, uint64_t number)> on_applied;
};

// A state before any entry; the founders' snapshot has its bytes.
std::unique_ptr<JudgedMachine> make_machine(MachineKind kind);
// An entry of that machine, recognisable by its number.
std::string make_entry(MachineKind kind, uint64_t number, uint64_t now_ms, size_t padding,
                       base::Random& random);
// The number of a made entry.
uint64_t entry_number(std::string_view entry);

}  // namespace bookstore::sim
