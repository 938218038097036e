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
#include "tests/sim/machines.h"
#include "tests/sim/trace.h"

namespace bookstore::sim {

struct Outcome {
  // Empty: every property held and the group recovered.
  std::string violation;
  // The group could not be asked to recover: its fault plan cost it a quorum for good.
  bool halted = false;
  uint64_t trace_hash = 0;
  uint64_t events = 0;
  uint64_t faults[kFaults] = {};
  uint64_t acknowledged = 0;  // proposals
  uint64_t committed = 0;     // entries
  uint64_t elections = 0;     // that somebody won
  uint64_t reads = 0;
  uint64_t restarts = 0;
  uint64_t repairs = 0;    // members that had lost entries and got them back
  uint64_t failed = 0;     // nodes given up: their disks had lied, or were beyond repair
  uint64_t snapshots = 0;  // installed from a leader
};

// One seed: a group of the production core and log, its world, and what the world does to it. First
// faults for `fault_us`, then the world heals and the group has to go on. Nothing in it looks at a
// clock or a thread: the same seed gives the same trace.
class Simulation {
 public:
  Simulation(uint64_t seed, uint64_t fault_us, bool keep_text);
  ~Simulation();

  Outcome run();
  const std::string& trace_text() const { return trace_.text(); }
  const Environment& environment() const { return environment_; }

 private:
  struct Node {
    raft::NodeId id = 0;
    std::unique_ptr<order_executor::SimulatedDisk> disk;
    std::unique_ptr<JudgedMachine> machine;
    std::unique_ptr<order_executor::Member> member;  // null: down
    std::unique_ptr<base::SeededRandom> random;
    uint64_t life = 0;  // events of an earlier one are stale
    uint64_t tick_us = 0;
    uint64_t paused_until = 0;
    uint64_t slow_until = 0;     // disk
    bool failed = false;         // for good
    bool damaged = false;        // its disk was changed behind its back
    bool doubts = false;         // as last seen
    bool loss_is_noted = false;  // on its disk, also for a while after the repair
    std::unique_ptr<const order_executor::GroupLog::Write> write;  // under way
    raft::SnapshotPtr save;
    // What the disk holds if a write that nobody confirmed is there all the same.
    std::optional<DurableModel> unconfirmed;
    raft::ConfState configuration;  // as last applied, also while it is down
    bool fail_sync = false;
    bool die_in_write = false;
    std::map<std::string, raft::Index> reads;  // by context: what it must see
    raft::Index saved = 0;                     // the newest snapshot that its disk has confirmed
  };
  enum class EventKind : uint8_t {
    kTick,
    kLetter,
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
    uint64_t life;
    raft::NodeId from;
    uint32_t letter;  // in letters_; or the fault
    bool operator>(const Event& other) const {
      return std::tie(at_us, sequence) > std::tie(other.at_us, other.sequence);
    }
  };
  using Letter = order_executor::Member::Letter;
  struct Link {
    uint64_t cut_until = 0;
    uint64_t clogged_until = 0;
  };

  // simulation.cc
  void schedule(uint64_t delay_us, EventKind kind, raft::NodeId node, raft::NodeId from = 0,
                uint32_t letter = 0);
  void handle(const Event& event);
  void handle_tick(Node& node);
  void deliver(Node& node, raft::NodeId from, const std::string& bytes);
  void propose();
  void read();
  // What a step of a node leaves to do: letters, writes, reads; and whether it was right.
  void settle(Node& node);
  void send(Node& from, const Letter& letter);
  void finish_write(Node& node);
  void finish_save(Node& node);
  bool chance(double probability);
  uint64_t spread(uint64_t mean_us);

  // lives.cc
  void add_node(raft::NodeId id, bool founder);
  void start(Node& node);
  void stop(Node& node, bool power_loss);
  void judge_recovery(Node& node);
  void give_up(Node& node, const std::string& why);
  Node* pick(bool up);
  // Whom a client with old news takes for the leader: of several the one that was deposed.
  Node* believed_leader();

  // faults.cc
  void inject(Fault fault);
  void strike(Fault fault);
  void change_members();
  void partition();
  void flip_bit();
  void lie();
  bool may_lose_another() const;
  void restart_later(Node& node);

  // recovery.cc
  void heal();
  void recover();
  bool can_recover();
  bool recovered();
  std::string stuck() const;

  base::SeededRandom random_;
  Environment environment_;
  const uint64_t fault_us_;
  Trace trace_;
  Judge judge_;
  Judge::Models models_;
  std::map<raft::NodeId, Node> nodes_;
  std::map<std::pair<raft::NodeId, raft::NodeId>, Link> links_;
  std::priority_queue<Event, std::vector<Event>, std::greater<>> events_;
  uint64_t sequence_ = 0;
  uint64_t now_us_ = 0;
  std::vector<std::string> letters_;
  std::vector<uint32_t> free_letters_;
  bool healed_ = false;
  uint64_t proposals_ = 0;
  uint64_t final_proposal_ = 0;  // made after healing
  std::map<uint64_t, raft::NodeId> proposed_by_;
  Outcome outcome_;
};

}  // namespace bookstore::sim
