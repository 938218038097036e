#pragma once

#include <memory>
#include <string_view>

#include "base/random.h"
#include "order_executor/replication/raft_driver.h"

namespace bookstore::bench {

// The leader of a single-node cluster, for the WAL benchmarks. It uses the production Raft driver
// and storage on a real disk, with disk writes on the calling thread. Not thread-safe.
class SingleNode {
 public:
  // Bootstraps a cluster on the empty `disk` and elects the node. `disk` must outlive the result.
  static absl::StatusOr<std::unique_ptr<SingleNode>> start(order_executor::Disk& disk);

  // Proposes one entry. It is durable and applied after the next flush().
  absl::Status propose(std::string_view payload);
  absl::Status flush();

  uint64_t applied() const { return state_machine_.applied; }
  const order_executor::Wal::Counters& log() const { return member_->log().wal().counters(); }

 private:
  struct CountingStateMachine final : order_executor::StateMachine {
    void apply(raft::Index, std::string_view) override { ++applied; }
    std::string encode() const override { return "state"; }
    bool restore(std::string_view) override { return true; }
    uint64_t applied = 0;
  };

  CountingStateMachine state_machine_;
  base::SeededRandom random_{1};
  std::unique_ptr<order_executor::RaftDriver> member_;
};

}  // namespace bookstore::bench
