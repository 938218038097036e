#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "order_executor/replication/snapshot_chunks.h"
#include "order_executor/storage/raft_storage.h"
#include "raft/core.h"
#include "raft/node.h"

namespace bookstore::order_executor {

// Adapts a member's election timeout to its disk and to failed terms (docs/adr/0100).
//
// Heartbeats involve no write, so the configured timeout detects a failed leader on any disk.
// Elections and leader transfers wait for the peers' writes, and get three write times more. The
// timeout also doubles for each consecutive term that ends without a commit, which covers what this
// member cannot measure, such as a peer's slower disk. All durations are in ticks. Not thread-safe.
class ElectionTimeout {
 public:
  // The limit of the adaptation: 20 s in the executor.
  static constexpr int kTicksMax = 400;
  static constexpr int kBackoffFactorMax = 16;

  explicit ElectionTimeout(int configured_ticks) : configured_ticks_(configured_ticks) {}

  // Records the duration of a log write.
  void on_write(int ticks);
  // Returns the shorter of the last two writes, so that one stall does not count.
  int write_ticks() const { return write_ticks_; }
  // Returns the value for raft::Node::set_election_ticks(). Call it before every tick.
  int update(const raft::Core& core);

 private:
  const int configured_ticks_;
  int last_write_ticks_ = 0;
  int write_ticks_ = 0;
  raft::Term term_ = 0;
  bool term_has_commit_ = true;
  int backoff_factor_ = 1;
};

// The interface of the replicated state machine that RaftDriver applies entries to. It must be
// deterministic: the same entries in the same order produce the same encode() result.
class StateMachine {
 public:
  virtual ~StateMachine() = default;
  virtual void apply(raft::Index index, std::string_view entry) = 0;
  virtual std::string encode() const = 0;
  // Replaces the state. Returns false, leaving the state unchanged, if `bytes` is not valid output
  // of encode().
  virtual bool restore(std::string_view bytes) = 0;
  // Returns an error if this version could not process the last entry or snapshot; the state is
  // then unchanged. The driver stops permanently, because skipping an entry would make this member
  // diverge, and its snapshots would preserve the divergence.
  virtual absl::Status apply_error() const { return absl::OkStatus(); }
};

// Drives one Raft member: connects the consensus core, its storage and the state machine. It
// processes every Ready (src/lib/raft/ready.h) in order: append and sync, send the messages that
// depend on the write, apply. The owner (Replica) supplies the clock, the network and the threads:
//
//   core thread    any input, such as tick() or receive(); then send take_messages(), and pass
//                  next_write() to the disk thread and next_save() to another thread
//   disk threads   write(), save(); these access only the disk, never the core
//   core thread    written(), saved()
//
// At most one write and one save may be in flight. Appends that queue up meanwhile share one sync
// (group commit). A failed log write is fatal: health() returns the error, no more messages are
// sent, and the owner must restart the process. Not thread-safe, except as shown above.
class RaftDriver {
 public:
  struct Config {
    raft::Options raft;
    RaftStorage::Options log;
    // Entries between snapshots. After a snapshot above 1 MiB, the next one also waits for as many
    // bytes of entries as that snapshot had, so that a large state is not rewritten repeatedly
    // (Raft thesis §5.1.3).
    raft::Index snapshot_every = 10'000;
    // per snapshot transfer message
    uint64_t chunk_bytes = 256 << 10;
    // largest snapshot accepted from a leader
    uint64_t snapshot_bytes_max = uint64_t{4} << 30;
    // An unacknowledged snapshot chunk is resent after `resend_ticks`. After
    // `transfer_timeout_ticks` without any acknowledgement, the transfer is aborted and reported to
    // the core as failed.
    int resend_ticks = 10;
    int transfer_timeout_ticks = 100;
  };
  using Content = std::variant<raft::Message, SnapshotChunk, SnapshotChunkAck>;
  struct PeerMessage {
    raft::NodeId to = raft::kNoNode;
    Content content;
  };

  // Recovers the log from `disk` and restores `state_machine`, which must be in its initial state.
  // Appends recovery warnings for the operator to `notes`. Returns the errors of
  // RaftStorage::open(), or an error if this version cannot read the snapshot or an entry. `disk`,
  // `state_machine` and `random` must outlive the driver.
  static absl::StatusOr<std::unique_ptr<RaftDriver>> start(Disk& disk, const Config& config,
                                                           StateMachine& state_machine,
                                                           base::Random& random,
                                                           std::vector<std::string>& notes);

  // Advances the timers. The election timer does not run while a follower or candidate writes its
  // log, and a leader whose write is much slower than its followers' transfers leadership.
  void tick();
  // Processes a message from a peer. The caller must have authenticated `from`.
  raft::StepResult receive(raft::NodeId from, Content content);
  // Proposes an entry. The Raft core of a follower may forward it to the leader.
  [[nodiscard]] raft::StepResult propose(std::string_view data);
  // Appends `entries` as one batch with consecutive indexes and returns the id of the last one.
  // Their outcome is known once an entry with that index has been applied: if its term differs,
  // they were overwritten. Returns empty if this member is not the leader or accepts no entries
  // now.
  std::optional<raft::EntryId> append(const std::vector<std::string>& entries);
  [[nodiscard]] raft::StepResult propose_conf_change(const raft::ConfChange& change);
  [[nodiscard]] raft::StepResult read_index(std::string_view context);
  void campaign();

  // Drops vote requests, received or sent, of a candidate whose last entry has a lower term or
  // index than `committed`. A majority that has lost entries unnoticed then elects no leader
  // without them.
  void set_election_floor(raft::EntryId committed) { election_floor_ = committed; }
  void transfer_leadership(raft::NodeId to);
  // Transfers leadership to the active voter with the longest log, if there is one.
  void step_down();
  void report_unreachable(raft::NodeId peer);

  std::vector<PeerMessage> take_messages() { return std::exchange(messages_, {}); }
  // Returns the ReadIndex requests whose index has been applied.
  std::vector<raft::ReadState> take_reads();

  // Returns the next batch to pass to write(), or null if none is due or one is in flight.
  std::unique_ptr<const RaftStorage::Write> next_write();
  absl::Status write(const RaftStorage::Write& write) { return log_->write(write); }
  void written(const RaftStorage::Write& write, const absl::Status& status);

  // Returns the next snapshot to pass to save(), or null.
  raft::SnapshotPtr next_save() { return std::exchange(to_save_, nullptr); }
  absl::Status save(const raft::Snapshot& snapshot) { return log_->save(snapshot); }
  void saved(const raft::SnapshotPtr& snapshot, const absl::Status& status);

  const raft::Node& node() const { return *node_; }
  const RaftStorage& log() const { return *log_; }
  raft::Index applied() const { return applied_; }
  const raft::ConfState& configuration() const { return configuration_; }
  const absl::Status& health() const { return health_; }
  // Returns the current term if this member is the leader and has applied an entry of that term, so
  // that its state includes everything that earlier leaders committed. Empty while it accepts no
  // entries.
  std::optional<raft::Term> leader_term() const;
  // Returns how long a member may take to store an entry that another has stored: 3 s in the
  // executor, and more if this member's own disk is slow.
  int lag_ticks_max() const;
  // Returns the members that have exceeded that time, which may include this one. Empty unless this
  // member is the leader.
  std::vector<raft::NodeId> lagging_members() const;
  // Returns true if this is the only member.
  bool is_single_node() const;
  // Returns true if the disk is too full to preallocate the log's reserve (one spare WAL segment).
  // Until space is available, the member drops entries and transfers leadership away. A single node
  // keeps running; its owner must reject new orders and only finish accepted ones.
  bool disk_is_full() const { return disk_is_full_; }
  // Makes the next write try to reallocate the reserve. Call when space may be available again.
  void try_reserve() { ticks_full_ = config_.raft.election_ticks + 1; }
  // Stops participating permanently. health() returns `reason` from then on.
  void halt(const absl::Status& reason);
  // Returns the WAL counters as of the last completed write.
  const Wal::Counters& wal_counters() const { return counters_; }
  // Returns a message that explains why this member neither votes nor campaigns, or an empty string
  // if it participates.
  std::string abstention_reason() const;

 private:
  struct Transfer {
    SnapshotSender sender;
    int ticks_since_ack = 0;
    int ticks_since_sent = 0;
  };
  struct WriteInFlight {
    bool syncs_log = false;
    int ticks = 0;
    // If the leader has probed its followers during this write: how long they have needed so far.
    std::optional<int> probe_ticks = std::nullopt;
    bool followers_were_faster = false;
  };

  RaftDriver(const Config& config, StateMachine& state_machine)
      : config_(config),
        state_machine_(state_machine),
        election_timeout_(config.raft.election_ticks) {}
  absl::Status recover(Disk& disk, base::Random& random, std::vector<std::string>& notes);
  void step_down_if_followers_are_faster(WriteInFlight& write);
  void record_stored_index();
  bool accepts_entries() const;
  bool is_below_election_floor(const raft::Message& message) const;
  // Processes Ready structs until the core has none left.
  void process_ready();
  void dispatch(raft::Message message);
  void apply(const raft::Message& message);
  void apply(const raft::Entry& entry);
  void install(const raft::Snapshot& snapshot);
  absl::Status restore_error(const raft::Snapshot& snapshot) const;
  void record_snapshot(const raft::Snapshot& snapshot);
  void snapshot_if_due();
  void respond(const raft::Message& message);
  bool write_is_due() const;

  // Snapshot transfer.
  void send_snapshot(const raft::Message& message);
  void send_chunk(raft::NodeId to, Transfer& transfer);
  void tick_transfers();
  raft::StepResult receive_chunk(raft::NodeId from, const SnapshotChunk& chunk);
  void receive_ack(raft::NodeId from, const SnapshotChunkAck& ack);

  const Config config_;
  StateMachine& state_machine_;
  std::unique_ptr<RaftStorage> log_;
  std::unique_ptr<raft::Node> node_;
  absl::Status health_;
  raft::EntryId election_floor_;
  ElectionTimeout election_timeout_;
  bool disk_is_full_ = false;
  int ticks_full_ = 0;

  std::vector<PeerMessage> messages_;
  std::vector<raft::ReadState> reads_;
  std::deque<raft::Message> to_write_;  // kStorageAppend messages, in order
  std::optional<WriteInFlight> writing_;
  raft::Index probe_index_ = 0;         // of the last probe entry
  bool followers_were_faster_ = false;  // during the last slow write that had a probe
  int ticks_since_write_ = 0;
  raft::HardState written_;  // last hard state written
  Wal::Counters counters_;
  // The highest match index at each recent tick of this leader, and at the tick before those.
  std::deque<raft::Index> stored_indexes_;
  raft::Index required_index_ = 0;

  raft::Index applied_ = 0;
  raft::Term applied_term_ = 0;  // term of the last entry applied since startup
  raft::ConfState configuration_;
  raft::Index snapshot_at_ = 0;  // index of the last snapshot taken, durable or not
  size_t snapshot_bytes_ = 0;    // size of that snapshot
  size_t bytes_since_ = 0;       // entry bytes applied since that snapshot
  raft::SnapshotPtr to_save_;
  bool saving_ = false;
  raft::Index prune_to_ = 0;

  std::map<raft::NodeId, Transfer> transfers_;
  std::unique_ptr<SnapshotReceiver> receiver_;
  std::vector<SnapshotChunk> pending_chunks_;  // received but not yet written to disk
};

}  // namespace bookstore::order_executor
