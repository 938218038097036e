#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "cluster_record/cluster_record.h"
#include "order_executor/state_machine/order_state_machine.h"
#include "tests/models/interner.h"
#include "tests/models/scope.h"

namespace bookstore::models {

// Stores every log reached during exploration as a node of a prefix tree. A number identifies a log
// and the production OrderStateMachine that has applied it. Each entry passes through the
// production codec before it is applied. Not thread-safe.
class ReplicatedLog {
 public:
  struct Node {
    order_executor::OrderStateMachine state_machine;
    order_executor::ApplyResult applied;  // The result of the last entry.
    uint32_t parent = 0;
    uint16_t command = 0;
    int16_t time = 0;
    uint16_t index = 0;
    // The state machine's state, split into its structure, its times and its log indexes. Two state
    // machines are equivalent if they have the same shape and their times and indexes are in the
    // same relative order.
    uint32_t shape = 0;
    std::vector<int16_t> times;
    std::vector<uint16_t> indexes;
  };

  ReplicatedLog(const order_executor::Configure& configure, Mutant mutant);

  uint32_t root() const { return root_; }
  const Node& operator[](uint32_t log) const { return *nodes_[log]; }
  const order_executor::OrderStateMachine& state_machine(uint32_t log) const {
    return nodes_[log]->state_machine;
  }
  size_t size() const { return nodes_.size(); }

  // Interns `command` and returns its number.
  uint16_t number(const order_executor::Command& command);
  const order_executor::Command& command(uint16_t number) const { return commands_[number]; }

  // Returns the number of the log that extends `log` by one entry.
  uint32_t append(uint32_t log, uint16_t command, int16_t time);
  // Returns the number of the log that consists of a new cluster's first snapshot.
  uint32_t rebuild(const cluster_record::ClusterRow& cluster,
                   const std::vector<cluster_record::OrderRow>& rows);

 private:
  Node make_child(uint32_t log, uint16_t command, int16_t time);
  void compute_shape(Node& node);
  // For mutants: replays `log` with the Decide of order `id` replaced by `replacement`, or, if that
  // is null, without the order's Begin.
  order_executor::OrderStateMachine rewritten(uint32_t log, const ids::OrderId& id,
                                              const order_executor::Command* replacement);
  void mutate(uint32_t log, Node& node, order_executor::Entry& entry);

  const Mutant mutant_;
  Interner<order_executor::Command> commands_;
  Interner<char> shapes_;
  std::vector<std::unique_ptr<Node>> nodes_;
  std::map<std::tuple<uint32_t, uint16_t, int16_t>, uint32_t> children_;
  std::map<std::string, uint32_t> rebuilt_;  // By serialised state.
  uint32_t root_ = 0;
};

}  // namespace bookstore::models
