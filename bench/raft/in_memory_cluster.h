#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "raft/log/memory_storage.h"
#include "raft/node.h"

namespace bookstore::bench {

// A single-threaded Raft cluster with in-memory logs and instant message delivery, so that `bench
// raft` measures only the Raft core. Not thread-safe.
class InMemoryCluster {
 public:
  // Creates `nodes` nodes and elects the first as leader. `fake_voters` additional voters grant
  // every vote and acknowledge every append.
  explicit InMemoryCluster(int nodes, int fake_voters = 0);

  // Proposes `payload` `proposals` times, in a single call if `batched`, and delivers messages
  // until every node has applied all the entries.
  void step(int proposals, std::string_view payload, bool batched);

 private:
  struct Member {
    Member(raft::NodeId id, const raft::ConfState& config);
    raft::MemoryStorage storage;
    base::SeededRandom random;
    raft::Node node;
    raft::Ready ready;  // Reused to avoid allocations.
    raft::Index applied = 0;
  };
  void run_until_idle();
  void deliver(raft::Message&& message);
  void process_ready(Member& member);
  // Keeps the log about as long as the in-memory tail of a production log.
  void compact(Member& member);

  std::vector<std::unique_ptr<Member>> members_;
  std::vector<raft::Message> in_flight_;
};

}  // namespace bookstore::bench
