#pragma once

#include <map>
#include <memory>
#include <queue>
#include <set>
#include <string>
#include <vector>

#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/sim/environment.h"
#include "tests/sim/invariant_checker.h"
#include "tests/sim/state_machines.h"
#include "tests/sim/trace.h"

namespace bookstore::sim {

// The result and counters of one simulated seed.
struct Outcome {
  // Empty if all invariants held and the cluster recovered or halted.
  std::string violation;
  // True if the faults permanently destroyed the quorum, so that recovery was not required.
  bool halted = false;
  uint64_t trace_hash = 0;
  uint64_t events = 0;
  uint64_t faults[kFaults] = {};
  uint64_t acknowledged = 0;  // Proposals.
  uint64_t committed = 0;     // Entries.
  uint64_t elections = 0;     // Elections won.
  uint64_t reads = 0;
  uint64_t restarts = 0;
  uint64_t repairs = 0;    // Completed log repairs.
  uint64_t failed = 0;     // Nodes lost to write faults or unrepairable corruption.
  uint64_t snapshots = 0;  // Snapshots installed from a leader.

  // ShopSimulation only.
  uint64_t replaced_logs = 0;        // Logs replaced after a loss.
  uint64_t resent = 0;               // Acknowledged orders that a log lost and a takeover resent.
  uint64_t recovered = 0;            // 1 if checkout closed and the operator began a new cluster.
  uint64_t recovered_after_one = 0;  // 1 if that happened with only one damaged member.
};

// Deterministic simulation of a Raft cluster for one seed. The production core, log and driver run
// on a simulated clock, network and disk. Faults are injected for `fault_us` of simulated time;
// then they are healed and the cluster must recover. It uses no real clock and no threads, so the
// same seed always gives the same trace. Not thread-safe.
class Simulation {
 public:
  // If `keep_text` is true, the trace is kept as text as well as hashed.
  Simulation(uint64_t seed, uint64_t fault_us, bool keep_text);
  ~Simulation();

  // Runs until the cluster recovers, halts or violates an invariant. Call it once.
  Outcome run();
  const std::string& trace_text() const { return trace_.text(); }
  const Environment& environment() const { return environment_; }

 private:
  struct Node {
    raft::NodeId id = 0;
    std::unique_ptr<order_executor::SimulatedDisk> disk;
    std::unique_ptr<HashedStateMachine> state_machine;
    std::unique_ptr<order_executor::RaftDriver> driver;  // Null while the node is down.
    std::unique_ptr<base::SeededRandom> random;
    uint64_t incarnation = 0;  // Events of earlier incarnations are dropped.
    uint64_t tick_us = 0;
    uint64_t paused_until = 0;
    uint64_t slow_until = 0;     // The disk is slow until this time.
    bool failed = false;         // Permanently failed.
    bool corrupted = false;      // A fault has corrupted its disk.
    bool repairing = false;      // Under log repair when last observed.
    bool loss_recorded = false;  // The disk records a loss; stays set for a while after the repair.
    std::unique_ptr<const order_executor::RaftStorage::Write> write;  // In flight.
    raft::SnapshotPtr save;
    // The disk's contents if the last unacknowledged write did reach it.
    std::optional<DurableModel> unconfirmed;
    raft::ConfState configuration;  // The last applied one; kept while the node is down.
    bool fail_sync = false;
    bool crash_in_write = false;
    // The minimum index of each pending read, by context.
    std::map<std::string, raft::Index> reads;
    raft::Index saved = 0;  // The index of the newest snapshot that the disk has acknowledged.
  };
  enum class EventKind : uint8_t {
    kTick,
    kMessage,
    kWritten,
    kSaved,
    kPropose,
    kRead,
    kFault,
    kRestart
  };
  struct Event {
    uint64_t at_us;
    uint64_t sequence;
    EventKind kind;
    raft::NodeId node;
    uint64_t incarnation;
    raft::NodeId from;
    uint32_t payload;  // An index into messages_, or the Fault.
    bool operator>(const Event& other) const {
      return std::tie(at_us, sequence) > std::tie(other.at_us, other.sequence);
    }
  };
  using PeerMessage = order_executor::RaftDriver::PeerMessage;
  struct Link {
    uint64_t cut_until = 0;
    uint64_t clogged_until = 0;
  };

  // simulation.cc
  void schedule(uint64_t delay_us, EventKind kind, raft::NodeId node, raft::NodeId from = 0,
                uint32_t peer_message = 0);
  void handle(const Event& event);
  void handle_tick(Node& node);
  void deliver(Node& node, raft::NodeId from, const std::string& bytes);
  void propose();
  void read();
  // Checks the invariants after a node's step, then processes its messages, reads and writes.
  void process_output(Node& node);
  void send(Node& from, const PeerMessage& peer_message);
  void finish_write(Node& node);
  void finish_save(Node& node);
  bool chance(double probability);
  // Returns a random duration between 0.5 and 1.5 times `mean_us`.
  uint64_t spread(uint64_t mean_us);

  // node_lifecycle.cc
  void add_node(raft::NodeId id, bool is_initial_voter);
  void start(Node& node);
  void stop(Node& node, bool power_loss);
  void check_recovery(Node& node);
  void fail_permanently(Node& node, const std::string& reason);
  // Returns a random node that is up (or down) and has not failed, or null if there is none.
  Node* pick(bool up);
  // Returns the leader that a client with stale information would use: the one with the lowest
  // term. Returns null if there is no leader.
  Node* lowest_term_leader();

  // faults.cc
  void inject(Fault fault);
  void apply_fault(Fault fault);
  void change_members();
  void partition();
  void flip_bit();
  void inject_write_fault();
  bool may_lose_another() const;
  void restart_later(Node& node);

  // recovery.cc
  void heal();
  bool can_recover();
  bool recovered();
  uint64_t catch_up_time_us(const Node& leader) const;
  std::string describe_nodes() const;

  base::SeededRandom random_;
  Environment environment_;
  const uint64_t fault_us_;
  Trace trace_;
  InvariantChecker checker_;
  InvariantChecker::Models models_;
  std::map<raft::NodeId, Node> nodes_;
  std::map<std::pair<raft::NodeId, raft::NodeId>, Link> links_;
  std::priority_queue<Event, std::vector<Event>, std::greater<>> events_;
  uint64_t sequence_ = 0;
  uint64_t now_us_ = 0;
  std::vector<std::string> messages_;
  std::vector<uint32_t> free_message_slots_;
  bool healed_ = false;
  uint64_t proposals_ = 0;
  uint64_t final_proposal_ = 0;  // made after healing
  uint64_t catch_up_us_ = 0;     // extends the deadline for recovery
  std::map<uint64_t, raft::NodeId> proposed_by_;
  Outcome outcome_;
};

}  // namespace bookstore::sim
