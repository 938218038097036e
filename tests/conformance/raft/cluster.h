#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "raft/log/memory_storage.h"
#include "raft/node.h"

namespace bookstore::raft_conformance {

// Storage whose snapshot always reflects the node's latest applied state.
class ScriptStorage final : public raft::MemoryStorage {
 public:
  raft::SnapshotPtr snapshot() const override { return newest; }
  raft::SnapshotPtr newest = std::make_shared<raft::Snapshot>();
};

// A node with its storage and the queues of its storage threads. Its state machine concatenates the
// applied payloads in ScriptStorage::newest.
struct Member {
  std::unique_ptr<ScriptStorage> storage;
  std::unique_ptr<raft::Node> node;
  std::deque<raft::Message> append_work;
  std::deque<raft::Message> apply_work;
};

// Cluster is the set of nodes and in-flight messages that an interaction script drives step by
// step. It appends a trace to `*out` in the format of etcd's scripts. Not thread-safe.
class Cluster {
 public:
  explicit Cluster(std::string* out) : out_(out) {}

  size_t size() const { return members_.size(); }
  Member& member(raft::NodeId id) { return *members_.at(id - 1); }
  // Adds `count` members with consecutive ids. They start from `snapshot` if its index is not 0.
  void add(size_t count, raft::Options options, const raft::Snapshot& snapshot);

  void process_ready(raft::NodeId id);
  void process_append_thread(raft::NodeId id);
  void process_apply_thread(raft::NodeId id);
  // Delivers the messages addressed to `to`, or drops the non-local ones if `drop` is set. A
  // non-empty `type` selects one message type. Returns the number of messages.
  size_t deliver(raft::NodeId to, bool drop, const std::string& type);
  bool has_messages(raft::NodeId to) const;
  // Runs until none of `ids` has work left. Returns false if the round limit is reached first.
  bool stabilize(const std::vector<raft::NodeId>& ids);
  // Runs `body` and indents its output under the heading "> id title".
  void section(raft::NodeId id, const std::string& title, const std::function<void()>& body);
  void send(raft::Message message) { network_.push_back(std::move(message)); }

 private:
  void write(Member& member, const std::optional<raft::HardState>& hard,
             const std::vector<raft::Entry>& entries, const raft::SnapshotPtr& snapshot);
  void apply(Member& member, const std::vector<raft::Entry>& entries);
  std::vector<raft::Message> take(raft::NodeId to, bool drop, const std::string& type);

  std::string* out_;
  base::SeededRandom random_{1};
  std::vector<std::unique_ptr<Member>> members_;
  std::vector<raft::Message> network_;
};

}  // namespace bookstore::raft_conformance
