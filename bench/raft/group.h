#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "raft/log/memory_storage.h"
#include "raft/node.h"

namespace bookstore::bench {

// A Raft group in one thread: logs in memory, messages handed over at once. What is left to measure
// is the consensus core.
class Group {
 public:
  // The first of `nodes` leads when this returns. `made_up` more voters say yes to everything.
  explicit Group(int nodes, int made_up = 0);

  // The leader is told `proposals` payloads, in one call or each by itself, and messages move until
  // every node has applied all of them.
  void step(int proposals, std::string_view payload, bool together);

 private:
  struct Member {
    Member(raft::NodeId id, const raft::ConfState& config);
    raft::MemoryStorage storage;
    base::SeededRandom random;
    raft::Node node;
    raft::Ready ready;  // kept for its memory
    raft::Index applied = 0;
  };
  void settle();
  void deliver(raft::Message&& message);
  void work(Member& member);
  // So that the logs stay as long as a real one's tail in memory.
  void compact(Member& member);

  std::vector<std::unique_ptr<Member>> members_;
  std::vector<raft::Message> on_the_way_;
};

}  // namespace bookstore::bench
