#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "order_executor/clock/cluster_clock.h"
#include "order_executor/coordinator/order_clocks.h"
#include "order_executor/coordinator/participants.h"
#include "order_executor/replication/membership.h"
#include "order_executor/replication/raft_driver.h"
#include "order_executor/replication/state_hash_check.h"
#include "order_executor/state_machine/admin_commands.h"
#include "order_executor/transport/peer_metadata.h"

namespace bookstore::order_executor {

// An entry that the machine has applied.
struct Committed {
  uint64_t index = 0;
  Entry entry;
  Applied applied;
};

// An executor: a member of the group, the orders that its log makes, who waits for which entry,
// and, while it leads, the coordinator that executes them. Values in, values out: clock, disk,
// network and participants are the owner's. One thread, but for write() and save() (raft_driver.h).
//
//   submit(), administer(), on_reply(), …    what happened
//   step()                                   all of it becomes one append to the log
//   take_work()                              calls and letters that may leave at once
//   next_write() → write() → written()       one sync; then entries are applied, and who waits for
//                                            them is answered
//   take_work()                              what they did to orders
//
// It coordinates from the first entry of its own term that it has applied, with a coordinator that
// is made anew from applied state, until it leads no more.
class Replica final : private StateMachine {
 public:
  struct Config {
    Member::Config member = {.raft = {.id = 1}};
    TwoPhase::Config two_phase;
    std::optional<Configure> queue;  // proposed by a leader that finds another
    std::string boot;                // see TimeKeeper
    // The group's format does not rise above it while this member belongs to the group: less than
    // it can read keeps the way back to an older version open.
    uint32_t agrees_to = kFormat;
    std::string version;  // this one, for members that are too old
  };

  enum class Outcome { kAccepted, kKnown, kNotLeader, kQueueFull, kExpired, kDiskFull };
  struct Submitted {
    Outcome outcome = Outcome::kNotLeader;
    Known known;        // kAccepted, kKnown
    std::string clock;  // after the reply's send event; kAccepted only
  };
  struct AdminAnswer {
    enum class Outcome { kDone, kRefused, kUnknownOrder, kNotLeader };
    Outcome outcome = Outcome::kNotLeader;
    Refusal refusal;  // unless done
    Known known;      // kDone, kRefused: as the order is now
  };
  // Called once, in this call or a later one. An error: nobody knows whether it was done.
  template <class Answer>
  using Done = std::function<void(absl::StatusOr<Answer>)>;

  // The directory is a member's: see adopt() and GroupLog::found(). The only member of its group
  // leads when this returns. `notes` gets what recovery has to say to an operator.
  static absl::StatusOr<std::unique_ptr<Replica>> start(Disk& disk, const Config& config,
                                                        base::Random& random, base::SteadyMs now_ms,
                                                        std::vector<std::string>& notes);

  // `disk_full`: orders that are not known yet are refused.
  void submit(Submit submit, bool disk_full, Done<Submitted> done, base::SteadyMs now_ms);
  // What an operator asks (admin_commands.h).
  using Planner = Plan (*)(const OrderMachine&, const base::OrderId&);
  void administer(Planner plan, const base::OrderId& id, Done<AdminAnswer> done);
  std::optional<OrderDetail> describe(const base::OrderId& id, base::SteadyMs now_ms) const;

  // To a call of Work, once: `coordinator` is its own. An error: nobody knows what the call did.
  void on_reply(const Send& send, uint64_t coordinator,
                const absl::StatusOr<std::vector<ClockedAnswer>>& reply, base::SteadyMs now_ms);
  // The terminal rows of these orders are durable.
  void on_projected(const std::vector<RetiredOrder>& orders);
  void on_database_time(base::WallMs database_ms, base::WallMs wall_ms, base::SteadyMs now_ms);

  // For a group of several: time passes for elections, and what a peer sent, after what it told
  // with it.
  void tick(base::SteadyMs now_ms);
  void hear(raft::NodeId from, const Tidings& tidings, base::SteadyMs now_ms);
  void receive(raft::NodeId from, Member::Content content, base::SteadyMs now_ms);
  // To go with every letter. Time only from a leader that knows what has passed.
  Tidings tidings(base::SteadyMs now_ms) const;
  void unreachable(raft::NodeId peer) { member_->report_unreachable(peer); }

  // `done` runs once the machine has whatever was answered anywhere before this call (ReadIndex,
  // thesis §6.4). An error: nobody leads, as far as this member knows, or it was not in time.
  void read(std::function<void(const absl::Status&)> done, base::SteadyMs now_ms);
  // What an operator asks about the group; done once it is applied.
  void change_group(GroupChange change, raft::NodeId id, Done<AdminAnswer> done,
                    base::SteadyMs now_ms);
  // The queue's settings, as `edit` changes them; empty: this member does not lead.
  void configure(const std::function<void(Configure&)>& edit, Done<std::optional<Configure>> done);
  // The process ends: somebody else should lead.
  void hand_over(base::SteadyMs now_ms);
  // Nobody waits for anything any more: whoever does is told that nobody knows.
  void abandon();
  // Who still waits for an entry.
  bool anybody_waits() const { return !waiting_.empty() || !group_changes_.empty(); }
  // Heard of a moment ago.
  bool answers(raft::NodeId peer, base::SteadyMs now_ms) const;

  void step(base::SteadyMs now_ms);
  // When to step() again although nothing happens.
  base::SteadyMs wake_at_ms() const;

  struct OutgoingList {
    Send send;
    OutgoingCall call;
    uint64_t coordinator = 0;  // who asks
  };
  struct Work {
    std::vector<OutgoingList> calls;
    std::vector<Member::Letter> letters;
    // Of a new leader: every order that is not retired, as it is now. What the leader before it did
    // not project is projected now.
    std::vector<Transition> unretired;
    std::vector<Transition> transitions;  // in the order of the log
    std::vector<OrderHistory> histories;  // of orders that ended, wait or were parked
  };
  Work take_work();
  // Histories of all orders, before the process ends.
  void rest_all();

  std::unique_ptr<const GroupLog::Write> next_write() { return member_->next_write(); }
  absl::Status write(const GroupLog::Write& write) { return member_->write(write); }
  void written(const GroupLog::Write& write, const absl::Status& status, base::SteadyMs now_ms);

  raft::SnapshotPtr next_save() { return member_->next_save(); }
  absl::Status save(const raft::Snapshot& snapshot) { return member_->save(snapshot); }
  void saved(const raft::SnapshotPtr& snapshot, const absl::Status& status) {
    member_->saved(snapshot, status);
  }

  // It coordinates, and no participant knows a newer leader.
  bool leading() const { return health().ok() && leading_ && !leading_->two_phase.fenced_off(); }
  // It coordinates, whatever participants say.
  bool coordinates() const { return leading_.has_value(); }
  bool fenced_off() const { return leading_ && leading_->two_phase.fenced_off(); }
  bool paused(Participant participant) const {
    return leading_ && leading_->two_phase.paused(participant);
  }
  uint64_t term() const { return member_->node().core().term(); }
  uint64_t parked() const { return leading_ ? leading_->parked : 0; }
  uint64_t clocks_lost() const { return leading_ ? leading_->clocks.lost() : 0; }
  const OrderMachine& machine() const { return machine_; }
  // The group's format is one that this version cannot read: it takes no part, and says this.
  const std::string& outdated() const { return outdated_; }
  // What the group writes; 0: it has not told this member anything yet.
  uint32_t format() const;
  // The newest format that a member reads, in its own words; 0: it has said nothing yet.
  uint32_t reads(raft::NodeId member) const;
  const StateCheck& states() const { return states_; }
  // Members whose state was last seen to be another than the majority's, and how often one was.
  const std::map<raft::NodeId, StateCheck::Difference>& differences() const { return differ_; }
  uint64_t differences_found() const { return differences_found_; }
  // Ours is such a one: health() says so, and the next start must not go on from it.
  bool state_is_wrong() const { return state_is_wrong_; }
  const Member& member() const { return *member_; }
  // What should be left beside the log for the next leader, if that has changed; once.
  std::optional<TimeKeeper::Mark> take_mark();
  // Space for the log's reserve may be there again.
  void try_reserve() { member_->try_reserve(); }
  const TimeKeeper& time() const { return time_; }
  // Not OK: nothing is written any more until the process starts again.
  const absl::Status& health() const { return member_->health(); }

 private:
  // An entry that was applied, or null: it was not appended.
  using OnApplied = Done<const Committed*>;
  struct Proposal {
    Command command;
    OnApplied done;  // null for our own
  };
  struct Waiting {
    raft::EntryId at;
    OnApplied done;
  };
  // What a leader has, made anew with each term, and when it takes entries again in the same term:
  // after leadership was handed to somebody who did not take it, or a disk that was full.
  struct Leading {
    uint64_t term;
    uint64_t coordinator;  // its number
    TwoPhase two_phase;
    OrderClocks clocks;
    uint64_t parked = 0;
    bool raises = false;  // the group's format: proposed
  };

  struct Read {
    std::function<void(const absl::Status&)> done;
    base::SteadyMs until_ms = 0;
  };
  struct Formats {
    uint32_t reads = 0, agrees_to = 0;
  };

  Replica(const Config& config, base::Random& random)
      : config_(config), life_(random.next()), states_(config.member.raft.id) {}

  // StateMachine
  void apply(raft::Index index, std::string_view bytes) override;
  std::string encode() const override { return machine_.encode(); }
  bool restore(std::string_view bytes) override;
  absl::Status refusal() const override { return unreadable_; }

  base::SteadyMs append_due_ms() const;
  void append(base::SteadyMs now_ms);
  // After whatever may have applied entries or changed the role.
  void settle(base::SteadyMs now_ms);
  void answer(const Committed& committed);
  void answer_lost(raft::Index until);
  absl::StatusOr<Submitted> answer_of(const Committed& committed);
  AdminAnswer refuse(const base::OrderId& id, const Refusal& refusal) const;

  // replica_membership.cc
  void answer_reads();
  void tell_known(const base::OrderId& id, Done<Submitted> done, base::SteadyMs now_ms);
  void answer_group_changes();
  void promote(base::SteadyMs now_ms);
  bool propose(const raft::ConfChange& change);

  // replica_consistency.cc
  void compare_states(base::SteadyMs now_ms);
  void judge_states();
  void raise_format(base::SteadyMs now_ms);

  // replica_leader.cc
  void lead(uint64_t term, base::SteadyMs now_ms);
  void take_duties(base::SteadyMs now_ms);
  void call(const Send& send);
  void add_clock(Command& command);
  void follow(Committed& committed);

  const Config config_;
  std::unique_ptr<Member> member_;
  OrderMachine machine_;
  absl::Status unreadable_;          // an entry or a state of a later version
  std::vector<Committed> applied_;   // since the last settle(), if anybody cares
  std::vector<Proposal> proposals_;  // of the next append
  std::deque<Waiting> waiting_;      // by index: entries of ours that are not applied yet
  std::optional<Leading> leading_;
  uint64_t coordinators_ = 0;  // since the start
  uint64_t led_term_ = 0;      // the last, and how often a coordinator began in it
  uint64_t beginnings_ = 0;

  const uint64_t life_;  // tells our reads from those of an earlier start
  uint64_t reads_asked_ = 0;
  std::map<uint64_t, Read> reads_;
  std::deque<Waiting> group_changes_;
  raft::Index group_changed_at_ = 0;  // the last change that this leader proposed
  std::map<raft::NodeId, base::SteadyMs> heard_ms_;
  std::map<raft::NodeId, Formats> formats_;
  std::string outdated_;
  StateCheck states_;
  base::SteadyMs compare_due_ms_ = 0;
  std::map<raft::NodeId, StateCheck::Difference> differ_;
  uint64_t differences_found_ = 0;
  bool state_is_wrong_ = false;
  TimeKeeper time_;
  std::optional<TimeKeeper::Mark> mark_;  // the last that was left beside the log
  base::SteadyMs wake_at_ms_ = 0;
  base::SteadyMs appended_ms_ = INT64_MIN / 2;  // when replicated time last moved
  Work work_;
};

}  // namespace bookstore::order_executor
