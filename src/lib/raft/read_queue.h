#pragma once

#include <deque>
#include <map>
#include <vector>

#include "raft/log/entry.h"
#include "raft/quorum.h"

namespace bookstore::raft {

// ReadQueue holds a leader's pending ReadIndex requests until a quorum confirms its leadership
// (thesis §6.4). Each read starts a new round. Heartbeats carry the newest round and responses echo
// it. A round is confirmed once a quorum has acknowledged it or a later one, which is the same
// computation as for the commit index.
//
// Rounds are generated here instead of using the request context, so a reused context cannot match
// an old acknowledgement (etcd#20418). They are valid for one term. Not thread-safe.
class ReadQueue {
 public:
  struct Read {
    NodeId from;      // Requesting node; this node for a local read.
    Payload context;  // Opaque; returned to the requester.
    Index index;      // Commit index when the read was queued.
  };

  // Queues `read` in a new round, acknowledges the round for `self` and returns it.
  uint64_t add(Read read, NodeId self);
  // Records a heartbeat response. Ignores rounds that have not been started.
  void acknowledge(NodeId from, uint64_t round);
  // Removes and returns the reads whose round a quorum has acknowledged, oldest first.
  std::vector<Read> take_confirmed(const JointVoters& voters);

  // Returns the round to send in heartbeats, or 0 if no read is pending.
  uint64_t newest_round() const { return waiting_.empty() ? 0 : round_; }
  size_t size() const { return waiting_.size(); }
  void clear();

 private:
  struct Waiting {
    uint64_t round;
    Read read;
  };
  uint64_t round_ = 0;
  std::deque<Waiting> waiting_;  // Invariant: rounds strictly ascend and are at most round_.
  std::map<NodeId, uint64_t> acknowledged_;
};

}  // namespace bookstore::raft
