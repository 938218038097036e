#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "order_executor/replication/snapshot_chunks.h"
#include "order_executor/storage/raft_storage.h"
#include "raft/node.h"

namespace bookstore::order_executor {

// The replicated state machine, as the log drives it: the same entries in the same order give the
// same bytes.
class StateMachine {
 public:
  virtual ~StateMachine() = default;
  virtual void apply(raft::Index index, std::string_view entry) = 0;
  virtual std::string encode() const = 0;
  // False for bytes that encode() cannot have made; the state is then the old one.
  virtual bool restore(std::string_view bytes) = 0;
  // Not OK: the last entry, or the last state, is not one that this version can take, and the state
  // is the one before it. The member goes no further: who skipped an entry would have another state
  // than all others, and a snapshot of it would outlive the mistake.
  virtual absl::Status refusal() const { return absl::OkStatus(); }
};

// One member of a group: the consensus core, its log and the state machine, driven by values. It
// does what every Ready says, in its order (raft/ready.h): append and sync, send what that makes
// true, apply. Clock, network and threads are the owner's:
//
//   core's thread   start, tick, step, propose, …; then take what is to be sent, and hand
//                   next_write() to the disk's thread, next_save() to another
//   disk's threads  write(), save(): these touch the disk and nothing of the core
//   core's thread   written(), saved()
//
// One write and one save may be under way. Writes that wait meanwhile are made durable together,
// with one sync. An error of the disk is final: health() says it, nothing is sent any more, and the
// owner starts the process again.
class Member {
 public:
  struct Config {
    raft::Options raft;
    GroupLog::Options log;
    // Entries between two snapshots; after a large one at least as many bytes of them as it had: a
    // long queue must not be written again and again (thesis §5.1.3).
    raft::Index snapshot_every = 10'000;
    uint64_t chunk_bytes = 256 << 10;
    uint64_t snapshot_bytes_max = uint64_t{4} << 30;
    // A piece of a snapshot without an answer for so long is sent again; after `silent_ticks`
    // without any the transfer is given up and the core told.
    int resend_ticks = 10;
    int silent_ticks = 100;
  };
  using Content = std::variant<raft::Message, SnapshotChunk, SnapshotChunkAnswer>;
  struct Letter {
    raft::NodeId to = raft::kNobody;
    Content content;
  };

  // `notes` gets what recovery has to say to an operator. The machine must be new.
  static absl::StatusOr<std::unique_ptr<Member>> start(Disk& disk, const Config& config,
                                                       StateMachine& machine, base::Random& random,
                                                       std::vector<std::string>& notes);

  void tick();
  // What a peer sent; `from` must be known to be who it says it is.
  raft::StepResult receive(raft::NodeId from, Content content);
  // Through the leader, whoever that is.
  [[nodiscard]] raft::StepResult propose(std::string_view data);
  // As the leader: one append of all of them, whose last has this id; the others' indexes stand
  // before its own. Whether they are applied is known once the machine has applied an entry of that
  // index: one of another term has taken its place. Nothing: this member takes no entries now.
  std::optional<raft::EntryId> append(const std::vector<std::string>& entries);
  [[nodiscard]] raft::StepResult propose_conf_change(const raft::ConfChange& change);
  [[nodiscard]] raft::StepResult read_index(std::string_view context);
  void campaign();
  void transfer_leadership(raft::NodeId to);
  // To whoever holds most of the log, if anybody answers.
  void hand_over();
  void report_unreachable(raft::NodeId peer);

  std::vector<Letter> take_letters() { return std::exchange(letters_, {}); }
  // The machine has applied what these reads have to see.
  std::vector<raft::ReadState> take_reads();

  std::unique_ptr<const GroupLog::Write> next_write();
  absl::Status write(const GroupLog::Write& write) { return log_->write(write); }
  void written(const GroupLog::Write& write, const absl::Status& status);

  raft::SnapshotPtr next_save() { return std::exchange(to_save_, nullptr); }
  absl::Status save(const raft::Snapshot& snapshot) { return log_->save(snapshot); }
  void saved(const raft::SnapshotPtr& snapshot, const absl::Status& status);

  const raft::Node& node() const { return *node_; }
  const GroupLog& log() const { return *log_; }
  raft::Index applied() const { return applied_; }
  const raft::ConfState& configuration() const { return configuration_; }
  const absl::Status& health() const { return health_; }
  // The term that this member leads in, once it has applied an entry of it: its state is then not
  // older than what any leader before it has told. Nothing while it takes no entries.
  std::optional<raft::Term> leads() const;
  // There is nobody else: a write may as well be done in place.
  bool alone() const;
  // The disk is full: the log has its reserve left. Entries are refused and leadership is handed
  // over until there is room again. Who is alone goes on with the reserve: its owner takes nothing
  // new and finishes what was begun.
  bool disk_is_full() const { return disk_is_full_; }
  // There may be room: the next write tries to set the reserve aside again.
  void try_reserve() { ticks_full_ = config_.raft.election_ticks + 1; }
  // It takes part no more, whatever its disk does: health() says why from now on.
  void give_up(const absl::Status& why);
  // What the log has written so far, as of the last write that ended.
  const Wal::Counters& written_so_far() const { return counters_; }
  // Why this member does not take part, for a person; empty when it does.
  std::string abstains_because() const;

 private:
  struct Transfer {
    SnapshotSender sender;
    int ticks_since_answer = 0;
    int ticks_since_sent = 0;
  };

  Member(const Config& config, StateMachine& machine) : config_(config), machine_(machine) {}
  absl::Status begin(Disk& disk, base::Random& random, std::vector<std::string>& notes);
  bool takes_entries() const;
  // Whatever the core wants done, until it wants nothing.
  void pump();
  void dispatch(raft::Message message);
  void apply(const raft::Message& message);
  void apply(const raft::Entry& entry);
  void install(const raft::Snapshot& snapshot);
  absl::Status not_restored(const raft::Snapshot& snapshot) const;
  void have_snapshot(const raft::Snapshot& snapshot);
  void snapshot_if_due();
  void respond(const raft::Message& message);
  bool write_is_due() const;

  // raft_driver_snapshots.cc
  void send_snapshot(raft::Message message);
  void send_chunk(raft::NodeId to, Transfer& transfer);
  void tick_transfers();
  raft::StepResult receive_chunk(raft::NodeId from, const SnapshotChunk& chunk);
  void receive_answer(raft::NodeId from, const SnapshotChunkAnswer& answer);

  const Config config_;
  StateMachine& machine_;
  std::unique_ptr<GroupLog> log_;
  std::unique_ptr<raft::Node> node_;
  absl::Status health_;
  bool disk_is_full_ = false;
  int ticks_full_ = 0;

  std::vector<Letter> letters_;
  std::vector<raft::ReadState> reads_;
  std::deque<raft::Message> to_write_;  // kStorageAppend, in order
  bool writing_ = false;
  int ticks_writing_ = 0;
  int ticks_since_write_ = 0;
  raft::HardState written_;  // the newest
  Wal::Counters counters_;

  raft::Index applied_ = 0;
  raft::Term applied_term_ = 0;  // of the last entry applied since the start
  raft::ConfState configuration_;
  raft::Index snapshot_at_ = 0;  // the last one made, durable or not
  size_t snapshot_bytes_ = 0;    // its size
  size_t bytes_since_ = 0;       // of entries applied after it
  raft::SnapshotPtr to_save_;
  bool saving_ = false;
  raft::Index prune_to_ = 0;

  std::map<raft::NodeId, Transfer> transfers_;
  std::unique_ptr<SnapshotReceiver> receiver_;
  std::vector<SnapshotChunk> pieces_;  // that it took and the disk has not
};

}  // namespace bookstore::order_executor
