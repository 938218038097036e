#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "raft/log/memory_storage.h"
#include "raft/node.h"

namespace bookstore::raft_scenarios {

// Cluster is a deterministic in-memory Raft cluster for the scenario and fault tests. Each node has
// durable storage and a volatile state machine that lists the applied payloads. Network links can
// be cut. The test drives every step, and Raft's safety properties are CHECKed after each Ready,
// write, delivery and restart. Not thread-safe.
class Cluster {
 public:
  struct Member {
    raft::Options options;
    std::unique_ptr<raft::MemoryStorage> storage;
    std::unique_ptr<raft::Node> node;  // Null while the node is down.
    std::deque<raft::Message> append_work;
    std::deque<raft::Message> apply_work;
    std::vector<std::string> applied;
    raft::Index applied_index = 0;
    raft::ConfState config;
    std::vector<raft::ReadState> reads;
    raft::Term term_seen = 0;
  };

  explicit Cluster(uint64_t seed) : random_(seed) {}

  size_t size() const { return members_.size(); }
  Member& at(raft::NodeId id) { return members_.at(id); }
  raft::Node& node(raft::NodeId id);
  bool is_up(raft::NodeId id) const { return members_.at(id).node != nullptr; }

  // Adds a node with the next id. With an empty `config`, it gets its configuration from a leader.
  void add(const raft::Options& options, const raft::ConfState& config);
  // Restarts a new node with empty entries of the given `terms` and with current term `term`.
  void set_log(raft::NodeId id, const std::vector<raft::Term>& terms, raft::Term term);
  // Discards the node's volatile state. If `keep_writes` is set, its queued writes become durable
  // first.
  void crash(raft::NodeId id, bool keep_writes = false);
  void restart(raft::NodeId id);
  // Takes a snapshot of the applied state and compacts the log up to `index`, at most to that
  // snapshot.
  void compact(raft::NodeId id, raft::Index index);

  void cut(raft::NodeId a, raft::NodeId b) { cut_.insert({a, b}), cut_.insert({b, a}); }
  void cut_one_way(raft::NodeId from, raft::NodeId to) { cut_.insert({from, to}); }
  void isolate(raft::NodeId id);
  void heal() { cut_.clear(); }
  void drop_in_flight();
  // Enables reporting each snapshot's delivery result to its sender, as a real transport must.
  void report_snapshots() { reports_snapshots_ = true; }
  size_t in_flight() const { return network_.size(); }

  // Processes one Ready. With asynchronous writes, queues the storage work instead of doing it.
  void process_ready(raft::NodeId id);
  // Each processes one queued storage message, or returns false if there is none.
  bool process_append(raft::NodeId id);
  bool process_apply(raft::NodeId id);
  // Delivers the in-flight message at `position`. If `duplicate` is set, it also stays in flight.
  void deliver(size_t position, bool duplicate = false);
  void deliver_all_to(raft::NodeId id);
  // Runs until no node has work and no message is in flight.
  void run();

  // Returns the leader with the highest term, or kNoNode.
  raft::NodeId leader() const;
  std::vector<raft::EntryId> log_of(raft::NodeId id);
  void check_safety();

 private:
  void start(Member& member);
  void write(Member& member, const std::optional<raft::HardState>& hard,
             const std::vector<raft::Entry>& entries, const raft::SnapshotPtr& snapshot);
  void apply(Member& member, const std::vector<raft::Entry>& entries);
  void install(Member& member, const raft::Snapshot& snapshot);
  void send(std::vector<raft::Message> messages);
  void report(const raft::Message& message, bool delivered);
  void check_committed(const Member& member);

  base::SeededRandom random_;
  bool reports_snapshots_ = false;
  std::map<raft::NodeId, Member> members_;
  std::vector<raft::Message> network_;
  std::set<std::pair<raft::NodeId, raft::NodeId>> cut_;
  // History for the safety checks: the leader of each term, and every entry seen committed.
  std::map<raft::Term, raft::NodeId> leaders_;
  std::map<raft::Index, raft::Entry> committed_;
};

}  // namespace bookstore::raft_scenarios
