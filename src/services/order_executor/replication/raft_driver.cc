#include "order_executor/replication/raft_driver.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"

namespace bookstore::order_executor {

namespace {

constexpr raft::Index kSecondSnapshot = 100;  // entries before the second snapshot
constexpr size_t kSmallSnapshot = 1 << 20;  // bytes; smaller snapshots are cheap and never deferred

}  // namespace

absl::StatusOr<std::unique_ptr<Member>> Member::start(Disk& disk, const Config& config,
                                                      StateMachine& machine, base::Random& random,
                                                      std::vector<std::string>& notes) {
  std::unique_ptr<Member> member(new Member(config, machine));
  BOOKSTORE_RETURN_IF_ERROR(member->begin(disk, random, notes));
  return member;
}

absl::Status Member::begin(Disk& disk, base::Random& random, std::vector<std::string>& notes) {
  BOOKSTORE_ASSIGN_OR_RETURN(log_, GroupLog::open(disk, config_.log, notes));
  const raft::SnapshotPtr snapshot = log_->newest_snapshot();
  if (!snapshot->empty()) {
    if (!machine_.restore(snapshot->data.bytes())) return not_restored(*snapshot);
    configuration_ = snapshot->config;
    applied_ = snapshot->at.index;
    have_snapshot(*snapshot);
  }
  receiver_ = std::make_unique<SnapshotReceiver>(config_.snapshot_bytes_max);
  for (const SnapshotChunk& piece : log_->take_pieces()) receiver_->on_chunk(piece);
  raft::Options options = config_.raft;
  // The state machine is never ahead of the durable log, and every applied entry is either in a
  // snapshot or reapplied, so the applied index needs no separate storage.
  options.asynchronous_writes = true;
  options.applied = applied_;
  options.lost_after = log_->lost_after();
  node_ = std::make_unique<raft::Node>(options, log_->storage(), random);
  pump();
  return health_;
}

void Member::tick() {
  if (!health_.ok()) return;
  ticks_writing_ = writing_ ? ticks_writing_ + 1 : 0;
  ticks_full_ = disk_is_full_ ? ticks_full_ + 1 : 0;
  ++ticks_since_write_;
  const bool stalled = ticks_writing_ > config_.raft.election_ticks;
  // A leader with a stalled disk blocks the cluster. Stop its heartbeats so that it is replaced.
  if (stalled && node_->core().role() == raft::Role::kLeader) return;
  node_->tick();
  // A leader that drops proposals would block all writes to the cluster.
  if (disk_is_full_) hand_over();
  tick_transfers();
  pump();
}

// If the new leader's disk is full too, it transfers leadership again.
void Member::hand_over() {
  const raft::Core& core = node_->core();
  if (core.role() != raft::Role::kLeader || core.transferee() != raft::kNobody) return;
  raft::NodeId best = raft::kNobody;
  raft::Index most = 0;
  for (const auto& [id, peer] : core.tracker().progress()) {
    if (id == core.id() || peer.is_learner || !peer.recently_active || peer.match() <= most)
      continue;
    best = id;
    most = peer.match();
  }
  if (best != raft::kNobody) transfer_leadership(best);
}

raft::StepResult Member::receive(raft::NodeId from, Content content) {
  if (!health_.ok()) return raft::StepResult::kProposalDropped;
  raft::StepResult result = raft::StepResult::kOk;
  if (auto* message = std::get_if<raft::Message>(&content)) {
    // A member without a configuration may have lost its data directory. Its vote could elect a
    // leader that lacks entries which this member had acknowledged.
    const bool asks_for_vote =
        message->type == raft::MessageType::kVote || message->type == raft::MessageType::kPreVote;
    if (asks_for_vote && configuration_ == raft::ConfState()) {
      return raft::StepResult::kProposalDropped;
    }
    // A member with a full disk drops appends without responding. A rejection would make the leader
    // resend immediately, whereas no response makes it wait for the next heartbeat.
    const bool brings_entries =
        message->type == raft::MessageType::kAppend || message->type == raft::MessageType::kPropose;
    if (disk_is_full_ && brings_entries && !message->entries.empty()) {
      return raft::StepResult::kProposalDropped;
    }
    result = node_->step(std::move(*message));
  } else if (const auto* chunk = std::get_if<SnapshotChunk>(&content)) {
    result = receive_chunk(from, *chunk);
  } else {
    receive_answer(from, std::get<SnapshotChunkAnswer>(content));
  }
  pump();
  return result;
}

raft::StepResult Member::propose(std::string_view data) {
  if (!health_.ok() || disk_is_full_) return raft::StepResult::kProposalDropped;
  const raft::StepResult result = node_->propose(data);
  pump();
  return result;
}

std::optional<raft::EntryId> Member::append(const std::vector<std::string>& entries) {
  const raft::Core& core = node_->core();
  if (core.role() != raft::Role::kLeader || !takes_entries()) return std::nullopt;
  std::vector<raft::Entry> batch(entries.size());
  for (size_t i = 0; i < entries.size(); ++i) batch[i].data = raft::Payload(entries[i]);
  if (node_->propose(std::move(batch)) != raft::StepResult::kOk) return std::nullopt;
  const raft::EntryId last = core.log().last_id();
  pump();
  return last;
}

raft::StepResult Member::propose_conf_change(const raft::ConfChange& change) {
  if (!health_.ok() || disk_is_full_) return raft::StepResult::kProposalDropped;
  const raft::StepResult result = node_->propose_conf_change(change);
  pump();
  return result;
}

raft::StepResult Member::read_index(std::string_view context) {
  if (!health_.ok()) return raft::StepResult::kReadDropped;
  const raft::StepResult result = node_->read_index(context);
  pump();
  return result;
}

void Member::campaign() {
  node_->campaign();
  pump();
}

void Member::transfer_leadership(raft::NodeId to) {
  node_->transfer_leadership(to);
  pump();
}

void Member::report_unreachable(raft::NodeId peer) {
  node_->report_unreachable(peer);
  pump();
}

std::vector<raft::ReadState> Member::take_reads() {
  std::vector<raft::ReadState> ready;
  std::erase_if(reads_, [&](raft::ReadState& read) {
    if (read.index > applied_) return false;
    ready.push_back(std::move(read));
    return true;
  });
  return ready;
}

void Member::pump() {
  while (health_.ok() && node_->has_ready()) {
    raft::Ready ready = node_->ready();
    for (raft::ReadState& read : ready.read_states) reads_.push_back(std::move(read));
    for (raft::Message& message : ready.messages) dispatch(std::move(message));
  }
}

void Member::dispatch(raft::Message message) {
  if (!health_.ok()) return;
  if (message.type == raft::MessageType::kStorageAppend) {
    to_write_.push_back(std::move(message));
  } else if (message.type == raft::MessageType::kStorageApply) {
    apply(message);
  } else if (message.type == raft::MessageType::kSnapshot) {
    send_snapshot(std::move(message));
  } else {
    const raft::NodeId to = message.to;
    letters_.push_back({to, std::move(message)});
  }
}

void Member::respond(const raft::Message& message) {
  for (const raft::Message& response : message.responses) {
    if (response.to == node_->core().id()) {
      (void)node_->step(response);
    } else {
      dispatch(response);
    }
  }
}

void Member::apply(const raft::Message& message) {
  for (const raft::Entry& entry : message.entries) {
    if (entry.index > applied_) apply(entry);  // a snapshot may already cover it
    if (!health_.ok()) return;
  }
  snapshot_if_due();
  respond(message);
}

void Member::apply(const raft::Entry& entry) {
  if (!entry.is_conf_change() && !entry.data.empty()) {
    machine_.apply(entry.index, entry.data.bytes());
    if (const absl::Status refusal = machine_.refusal(); !refusal.ok()) return give_up(refusal);
  }
  applied_ = entry.index;
  applied_term_ = entry.term;
  bytes_since_ += entry.data.size();
  if (!entry.is_conf_change()) return;
  const auto change = raft::ConfChange::decode(entry.data.bytes());
  BOOKSTORE_CHECK(change.has_value(), "entry ", entry.index, " is not a valid configuration change");
  configuration_ = node_->apply_conf_change(*change);
}

void Member::have_snapshot(const raft::Snapshot& snapshot) {
  snapshot_at_ = snapshot.at.index;
  snapshot_bytes_ = snapshot.data.size();
  bytes_since_ = 0;
}

void Member::snapshot_if_due() {
  // A new log has only one snapshot. Take the second early, so that recovery does not depend on a
  // single file.
  const raft::Index every = snapshot_at_ <= 1 ? std::min(kSecondSnapshot, config_.snapshot_every)
                                              : config_.snapshot_every;
  if (saving_ || applied_ < snapshot_at_ + every) return;
  if (snapshot_bytes_ > kSmallSnapshot && bytes_since_ < snapshot_bytes_) return;
  const std::optional<raft::Term> term = log_->storage().term(applied_);
  if (!term.has_value()) return;
  saving_ = true;
  to_save_ = std::make_shared<raft::Snapshot>(
      raft::Snapshot{{*term, applied_}, configuration_, raft::Payload(machine_.encode())});
  have_snapshot(*to_save_);
}

void Member::saved(const raft::SnapshotPtr& snapshot, const absl::Status& status) {
  saving_ = false;
  // A failed snapshot is harmless: the log is kept longer, and the next snapshot is taken when due.
  if (!status.ok()) return;
  const raft::Index needless = log_->saved(snapshot);
  prune_to_ = std::max(prune_to_, needless);
}

// A change of only the commit index need not be durable (raft/ready.h), and syncing it would double
// the syncs of a single sequential client. It is written with the next batch, or alone after an
// idle period.
bool Member::write_is_due() const {
  if (ticks_since_write_ > config_.raft.election_ticks) return !to_write_.empty();
  return std::any_of(to_write_.begin(), to_write_.end(), [this](const raft::Message& append) {
    const bool promises =
        append.term != 0 && (append.term != written_.term || append.vote != written_.vote);
    return promises || !append.entries.empty() || append.snapshot != nullptr ||
           !append.responses.empty();
  });
}

std::unique_ptr<const GroupLog::Write> Member::next_write() {
  const bool repaired = log_->lost_after().has_value() && !node_->core().doubt().has_value();
  const bool try_reserve = ticks_full_ > config_.raft.election_ticks;
  const bool something =
      write_is_due() || prune_to_ != 0 || repaired || try_reserve || !pieces_.empty();
  if (writing_ || !health_.ok() || !something) return nullptr;
  auto write = std::make_unique<GroupLog::Write>();
  write->repaired = repaired;
  write->try_reserve = try_reserve;
  if (try_reserve) ticks_full_ = 0;
  write->prune_to = std::exchange(prune_to_, 0);
  write->pieces = std::exchange(pieces_, {});
  while (!to_write_.empty()) {
    // A snapshot replaces the log, so it must be first in its batch.
    if (to_write_.front().snapshot != nullptr && !write->appends.empty()) break;
    write->appends.push_back(std::move(to_write_.front()));
    to_write_.pop_front();
  }
  writing_ = true;
  ticks_since_write_ = 0;
  return write;
}

void Member::written(const GroupLog::Write& write, const absl::Status& status) {
  writing_ = false;
  if (!status.ok()) {
    health_ = status;
    letters_.clear();
    return;
  }
  log_->written(write);
  counters_ = log_->wal().counters();
  disk_is_full_ = log_->wal().on_reserve();
  for (const raft::Message& append : write.appends) {
    if (append.term != 0) written_ = {append.term, append.vote, append.commit};
    if (append.snapshot != nullptr) install(*append.snapshot);
    respond(append);
  }
  pump();
  // This write is durable, but the log may have no space for the next one.
  if (health_.ok()) health_ = log_->wal().health();
}

void Member::install(const raft::Snapshot& snapshot) {
  if (snapshot.at.index <= applied_) return;
  // The bytes passed the checksum, so a failure here means an incompatible version or a bug.
  if (!machine_.restore(snapshot.data.bytes())) return give_up(not_restored(snapshot));
  applied_ = snapshot.at.index;
  have_snapshot(snapshot);
  configuration_ = snapshot.config;
}

absl::Status Member::not_restored(const raft::Snapshot& snapshot) const {
  const absl::Status refusal = machine_.refusal();
  if (!refusal.ok()) return refusal;
  return absl::DataLossError(absl::StrCat("the snapshot of entry ", snapshot.at.index,
                                          " is intact, but this version cannot read it"));
}

void Member::give_up(const absl::Status& why) {
  health_ = why;
  letters_.clear();
}

std::optional<raft::Term> Member::leads() const {
  const raft::Core& core = node_->core();
  const bool current = core.role() == raft::Role::kLeader && applied_term_ == core.term();
  return current && takes_entries() ? std::optional(core.term()) : std::nullopt;
}

bool Member::takes_entries() const {
  const bool has_room = !disk_is_full_ || alone();
  return health_.ok() && has_room && node_->core().transferee() == raft::kNobody;
}

bool Member::alone() const {
  return configuration_ == raft::ConfState{{node_->core().id()}, {}, {}, {}, false};
}

std::string Member::abstains_because() const {
  if (!health_.ok()) return base::str(health_.message());
  const auto& doubt = node_->core().doubt();
  if (!doubt.has_value()) return {};
  const auto& config = node_->core().tracker().config();
  std::string why = doubt->to_string();
  if (doubt->everybody_lost(node_->core().id(), config.voters)) {
    return absl::StrCat(why,
                        ", and so many other copies are damaged that no leader can be elected: ",
                        "restore the data directories of a majority from a backup");
  }
  return absl::StrCat(why, "; it neither votes nor campaigns until a leader has repaired its log");
}

}  // namespace bookstore::order_executor
