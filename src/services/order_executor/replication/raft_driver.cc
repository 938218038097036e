#include "order_executor/replication/raft_driver.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "raft/codec.h"

namespace bookstore::order_executor {

void ElectionTimeout::on_write(int ticks) {
  write_ticks_ = std::min({ticks, std::exchange(last_write_ticks_, ticks), kTicksMax});
}

int ElectionTimeout::update(const raft::Core& core) {
  const bool term_ended = std::exchange(term_, core.term()) != core.term();
  if (term_ended && !term_has_commit_)
    backoff_factor_ = std::min(2 * backoff_factor_, kBackoffFactorMax);
  term_has_commit_ = core.log().committed_id().term >= term_;
  if (term_has_commit_) backoff_factor_ = 1;
  const raft::NodeId vote = core.hard_state().vote;
  const bool voted_for_peer =
      core.role() == raft::Role::kFollower && vote != raft::kNoNode && vote != core.id();
  const bool leaderless = core.lead() == raft::kNoNode;
  const bool in_election =
      leaderless && !term_has_commit_ && (core.role() == raft::Role::kCandidate || voted_for_peer);
  // A member that has lost, has refused its vote or sends PreVotes has no result to wait for.
  if (leaderless && !in_election) return configured_ticks_;

  // A voter finishes its current write, and then syncs the two copies of its vote.
  constexpr int kWritesPerVote = 3;
  const bool waits_for_writes = in_election || core.transferee() != raft::kNoNode;
  const int ticks =
      configured_ticks_ * backoff_factor_ + (waits_for_writes ? kWritesPerVote * write_ticks_ : 0);
  return std::max(configured_ticks_, std::min(ticks, kTicksMax));
}

namespace {

constexpr raft::Index kSecondSnapshot = 100;  // entries before the second snapshot
constexpr size_t kSmallSnapshot = 1 << 20;  // bytes; smaller snapshots are cheap and never deferred
// While this many storage messages wait for the disk, peers' requests that add one are dropped.
constexpr size_t kQueuedWritesMax = 4'096;
// A write that starts a segment has this many syncs, so a smaller ratio proves no slower disk.
constexpr int kSyncsPerWriteMax = 6;
constexpr int kLagTicksMin = 60;

// Returns false for what no correct member sends over the network, beyond raft::is_malformed().
bool is_valid_from_peer(const raft::Message& message, raft::NodeId from, raft::NodeId to) {
  const auto too_large = [](const raft::Entry& entry) { return entry.data.size() > kPayloadMax; };
  return (message.from == from || raft::is_forwarded(message.type)) && message.to == to &&
         !raft::is_local(message.type) && message.type != raft::MessageType::kForgetLeader &&
         std::none_of(message.entries.begin(), message.entries.end(), too_large);
}

}  // namespace

absl::StatusOr<std::unique_ptr<RaftDriver>> RaftDriver::start(Disk& disk, const Config& config,
                                                              StateMachine& state_machine,
                                                              base::Random& random,
                                                              std::vector<std::string>& notes) {
  std::unique_ptr<RaftDriver> driver(new RaftDriver(config, state_machine));
  BOOKSTORE_RETURN_IF_ERROR(driver->recover(disk, random, notes));
  return driver;
}

absl::Status RaftDriver::recover(Disk& disk, base::Random& random,
                                 std::vector<std::string>& notes) {
  BOOKSTORE_ASSIGN_OR_RETURN(log_, RaftStorage::open(disk, config_.log, notes));
  const raft::SnapshotPtr snapshot = log_->newest_snapshot();
  if (!snapshot->empty()) {
    if (!state_machine_.restore(snapshot->data.bytes())) return restore_error(*snapshot);
    configuration_ = snapshot->config;
    applied_ = snapshot->last_included.index;
    record_snapshot(*snapshot);
  }
  receiver_ = std::make_unique<SnapshotReceiver>(config_.snapshot_bytes_max);
  for (const SnapshotChunk& chunk : log_->take_chunks()) receiver_->on_chunk(chunk);
  raft::Options options = config_.raft;
  // The state machine is never ahead of the durable log, and every applied entry is either in a
  // snapshot or reapplied, so the applied index needs no separate storage.
  options.asynchronous_writes = true;
  options.applied = applied_;
  options.lost_after = log_->lost_after();
  disk_is_full_ = log_->wal().on_reserve();
  node_ = std::make_unique<raft::Node>(options, log_->storage(), random);
  process_ready();
  return health_;
}

void RaftDriver::tick() {
  if (!health_.ok()) return;
  if (writing_) ++writing_->ticks;
  ticks_full_ = disk_is_full_ ? ticks_full_ + 1 : 0;
  ++ticks_since_write_;
  node_->set_election_ticks(election_timeout_.update(node_->core()));
  // A member can neither win nor vote before its write ends, so a timeout would only discard the
  // votes that are being written.
  const bool waits_for_disk = writing_ && writing_->syncs_log;
  if (node_->core().role() == raft::Role::kLeader || !waits_for_disk) node_->tick();
  if (writing_ && node_->core().role() == raft::Role::kLeader) {
    step_down_if_followers_are_faster(*writing_);
  }
  // A leader that drops proposals would block all writes to the cluster.
  if (disk_is_full_) step_down();
  tick_transfers();
  record_stored_index();
  process_ready();
}

int RaftDriver::lag_ticks_max() const {
  return kLagTicksMin + kSyncsPerWriteMax * election_timeout_.write_ticks();
}

// The commit index would not reveal that a majority has stalled, so this uses the fastest member.
void RaftDriver::record_stored_index() {
  if (node_->core().role() != raft::Role::kLeader) {
    stored_indexes_.clear();
    required_index_ = 0;
    return;
  }
  raft::Index highest = 0;
  for (const auto& [id, member] : node_->core().tracker().progress())
    highest = std::max(highest, member.match());
  stored_indexes_.push_back(highest);
  for (; std::ssize(stored_indexes_) > lag_ticks_max(); stored_indexes_.pop_front())
    required_index_ = stored_indexes_.front();
}

std::vector<raft::NodeId> RaftDriver::lagging_members() const {
  std::vector<raft::NodeId> lagging;
  if (node_->core().role() != raft::Role::kLeader) return lagging;
  for (const auto& [id, member] : node_->core().tracker().progress()) {
    if (member.match() < required_index_) lagging.push_back(id);
  }
  return lagging;
}

// A leader applies only what it has written, so its slow disk delays all orders. Earlier
// acknowledgements do not show that another disk is faster, because a shared disk may have stalled
// since. The leader therefore appends an empty entry, which only the followers can commit during
// this write, and compares the times.
void RaftDriver::step_down_if_followers_are_faster(WriteInFlight& write) {
  const raft::Log& log = node_->core().log();
  const int timeout_ticks = config_.raft.election_ticks;
  if (!write.probe_ticks) {
    // The write of a probe must not cause the next probe.
    const bool delays_entries =
        log.committed() > log_->storage().last_index() && log.last_index() != probe_index_;
    if (write.ticks < timeout_ticks || !delays_entries) return;
    if (propose("") != raft::StepResult::kOk) return;
    probe_index_ = log.last_index();
    write.probe_ticks = 0;
  } else if (log.committed() < probe_index_) {
    ++*write.probe_ticks;
  } else if (write.ticks >= 2 * timeout_ticks + kSyncsPerWriteMax * *write.probe_ticks) {
    write.followers_were_faster = true;
    // When a shared disk recovers, that is true of its last slow write. A write of the usual length
    // therefore needs a second one as confirmation.
    const bool unusual = write.ticks > kSyncsPerWriteMax * election_timeout_.write_ticks();
    if (unusual || followers_were_faster_) step_down();
  }
}

// If the new leader's disk is full too, it transfers leadership again.
void RaftDriver::step_down() {
  const raft::Core& core = node_->core();
  if (core.role() != raft::Role::kLeader || core.transferee() != raft::kNoNode) return;
  raft::NodeId best = raft::kNoNode;
  raft::Index best_match = 0;
  for (const auto& [id, peer] : core.tracker().progress()) {
    if (id == core.id() || peer.is_learner || !peer.recently_active || peer.match() <= best_match)
      continue;
    best = id;
    best_match = peer.match();
  }
  if (best != raft::kNoNode) transfer_leadership(best);
}

raft::StepResult RaftDriver::receive(raft::NodeId from, Content content) {
  if (!health_.ok()) return raft::StepResult::kProposalDropped;
  if (from == config_.raft.id) return raft::StepResult::kMalformed;
  raft::StepResult result = raft::StepResult::kOk;
  if (auto* message = std::get_if<raft::Message>(&content)) {
    if (!is_valid_from_peer(*message, from, config_.raft.id)) return raft::StepResult::kMalformed;
    // A read index that is never reached must not stay queued forever.
    if (message->type == raft::MessageType::kReadIndexResp && !reads_.empty() &&
        reads_.size() >= config_.raft.max_pending_reads) {
      reads_.erase(reads_.begin());
    }
    // A member without a configuration may have lost its data directory. Its vote could elect a
    // leader that lacks entries which this member had acknowledged.
    const bool is_vote_request =
        message->type == raft::MessageType::kVote || message->type == raft::MessageType::kPreVote;
    if (is_vote_request && configuration_ == raft::ConfState()) {
      return raft::StepResult::kProposalDropped;
    }
    if (is_below_election_floor(*message)) return raft::StepResult::kProposalDropped;
    // A member with a full disk drops appends without responding. A rejection would make the leader
    // resend immediately, whereas no response makes it wait for the next heartbeat.
    const bool carries_entries =
        message->type == raft::MessageType::kAppend || message->type == raft::MessageType::kPropose;
    if (disk_is_full_ && carries_entries && !message->entries.empty()) {
      return raft::StepResult::kProposalDropped;
    }
    if ((carries_entries || is_vote_request) && to_write_.size() >= kQueuedWritesMax) {
      return raft::StepResult::kProposalDropped;
    }
    result = node_->step(std::move(*message));
  } else if (const auto* chunk = std::get_if<SnapshotChunk>(&content)) {
    result = receive_chunk(from, *chunk);
  } else {
    receive_ack(from, std::get<SnapshotChunkAck>(content));
  }
  process_ready();
  return result;
}

raft::StepResult RaftDriver::propose(std::string_view data) {
  if (!health_.ok() || disk_is_full_) return raft::StepResult::kProposalDropped;
  const raft::StepResult result = node_->propose(data);
  process_ready();
  return result;
}

std::optional<raft::EntryId> RaftDriver::append(const std::vector<std::string>& entries) {
  const raft::Core& core = node_->core();
  if (core.role() != raft::Role::kLeader || !accepts_entries()) return std::nullopt;
  std::vector<raft::Entry> batch(entries.size());
  for (size_t i = 0; i < entries.size(); ++i) batch[i].data = raft::Payload(entries[i]);
  if (node_->propose(std::move(batch)) != raft::StepResult::kOk) return std::nullopt;
  const raft::EntryId last = core.log().last_id();
  process_ready();
  return last;
}

raft::StepResult RaftDriver::propose_conf_change(const raft::ConfChange& change) {
  if (!health_.ok() || disk_is_full_) return raft::StepResult::kProposalDropped;
  const raft::StepResult result = node_->propose_conf_change(change);
  process_ready();
  return result;
}

raft::StepResult RaftDriver::read_index(std::string_view context) {
  if (!health_.ok()) return raft::StepResult::kReadDropped;
  const raft::StepResult result = node_->read_index(context);
  process_ready();
  return result;
}

void RaftDriver::campaign() {
  node_->campaign();
  process_ready();
}

void RaftDriver::transfer_leadership(raft::NodeId to) {
  node_->transfer_leadership(to);
  process_ready();
}

void RaftDriver::report_unreachable(raft::NodeId peer) {
  node_->report_unreachable(peer);
  process_ready();
}

std::vector<raft::ReadState> RaftDriver::take_reads() {
  std::vector<raft::ReadState> ready;
  std::erase_if(reads_, [&](raft::ReadState& read) {
    if (read.index > applied_) return false;
    ready.push_back(std::move(read));
    return true;
  });
  return ready;
}

void RaftDriver::process_ready() {
  while (health_.ok() && node_->has_ready()) {
    raft::Ready ready = node_->ready();
    for (raft::ReadState& read : ready.read_states) reads_.push_back(std::move(read));
    for (raft::Message& message : ready.messages) dispatch(std::move(message));
  }
}

void RaftDriver::dispatch(raft::Message message) {
  if (!health_.ok()) return;
  if (message.type == raft::MessageType::kStorageAppend) {
    to_write_.push_back(std::move(message));
  } else if (message.type == raft::MessageType::kStorageApply) {
    apply(message);
  } else if (message.type == raft::MessageType::kSnapshot) {
    send_snapshot(message);
  } else if (!is_below_election_floor(message)) {
    const raft::NodeId to = message.to;
    messages_.push_back({to, std::move(message)});
  }
}

void RaftDriver::respond(const raft::Message& message) {
  for (const raft::Message& response : message.responses) {
    if (response.to == node_->core().id()) {
      (void)node_->step(response);
    } else {
      dispatch(response);
    }
  }
}

void RaftDriver::apply(const raft::Message& message) {
  for (const raft::Entry& entry : message.entries) {
    if (entry.index > applied_) apply(entry);  // a snapshot may already cover it
    if (!health_.ok()) return;
  }
  snapshot_if_due();
  respond(message);
}

void RaftDriver::apply(const raft::Entry& entry) {
  if (entry.is_conf_change()) {
    const auto change = raft::ConfChange::decode(entry.data.bytes());
    if (!change || !node_->can_apply(*change)) {
      return halt(absl::DataLossError(absl::StrCat(
          "entry ", entry.index, " of the order log is not a valid configuration change; ",
          RaftStorage::kRejoinAdvice)));
    }
    configuration_ = node_->apply_conf_change(*change);
  } else if (!entry.data.empty()) {
    state_machine_.apply(entry.index, entry.data.bytes());
    if (const absl::Status error = state_machine_.apply_error(); !error.ok()) return halt(error);
  }
  applied_ = entry.index;
  applied_term_ = entry.term;
  bytes_since_ += entry.data.size();
}

void RaftDriver::record_snapshot(const raft::Snapshot& snapshot) {
  snapshot_at_ = snapshot.last_included.index;
  snapshot_bytes_ = snapshot.data.size();
  bytes_since_ = 0;
}

void RaftDriver::snapshot_if_due() {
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
      raft::Snapshot{{*term, applied_}, configuration_, raft::Payload(state_machine_.encode())});
  record_snapshot(*to_save_);
}

void RaftDriver::saved(const raft::SnapshotPtr& snapshot, const absl::Status& status) {
  saving_ = false;
  // A failed snapshot is harmless: the log is kept longer, and the next snapshot is taken when due.
  if (!status.ok()) return;
  const raft::Index prunable_to = log_->saved(snapshot);
  prune_to_ = std::max(prune_to_, prunable_to);
}

// A change of only the commit index need not be durable (raft/ready.h), and syncing it would double
// the syncs of a single sequential client. It is written with the next batch, or alone after an
// idle period.
bool RaftDriver::write_is_due() const {
  if (ticks_since_write_ > config_.raft.election_ticks) return !to_write_.empty();
  return std::any_of(to_write_.begin(), to_write_.end(), [this](const raft::Message& append) {
    const bool hard_state_changed =
        append.term != 0 && (append.term != written_.term || append.vote != written_.vote);
    return hard_state_changed || !append.entries.empty() || append.snapshot != nullptr ||
           !append.responses.empty();
  });
}

std::unique_ptr<const RaftStorage::Write> RaftDriver::next_write() {
  const bool repaired = log_->lost_after().has_value() && !node_->core().log_repair().has_value();
  const bool try_reserve = ticks_full_ > config_.raft.election_ticks;
  const bool has_work =
      write_is_due() || prune_to_ != 0 || repaired || try_reserve || !pending_chunks_.empty();
  if (writing_ || !health_.ok() || !has_work) return nullptr;
  auto write = std::make_unique<RaftStorage::Write>();
  write->repaired = repaired;
  write->try_reserve = try_reserve;
  if (try_reserve) ticks_full_ = 0;
  write->prune_to = std::exchange(prune_to_, 0);
  write->chunks = std::exchange(pending_chunks_, {});
  while (!to_write_.empty()) {
    // A snapshot replaces the log, so it must be first in its batch.
    if (to_write_.front().snapshot != nullptr && !write->appends.empty()) break;
    write->appends.push_back(std::move(to_write_.front()));
    to_write_.pop_front();
  }
  writing_ = WriteInFlight{.syncs_log = write->syncs_log()};
  ticks_since_write_ = 0;
  return write;
}

void RaftDriver::written(const RaftStorage::Write& write, const absl::Status& status) {
  if (writing_ && writing_->syncs_log) {
    election_timeout_.on_write(writing_->ticks);
    if (writing_->probe_ticks || writing_->ticks < config_.raft.election_ticks) {
      followers_were_faster_ = writing_->followers_were_faster;
    }
  }
  writing_.reset();
  if (!status.ok()) {
    health_ = status;
    messages_.clear();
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
  process_ready();
  // This write is durable, but the log may have no space for the next one.
  if (health_.ok()) health_ = log_->wal().health();
}

void RaftDriver::install(const raft::Snapshot& snapshot) {
  if (snapshot.last_included.index <= applied_) return;
  // The bytes passed the checksum, so a failure here means an incompatible version or a bug.
  if (!state_machine_.restore(snapshot.data.bytes())) return halt(restore_error(snapshot));
  applied_ = snapshot.last_included.index;
  record_snapshot(snapshot);
  configuration_ = snapshot.config;
}

absl::Status RaftDriver::restore_error(const raft::Snapshot& snapshot) const {
  absl::Status error = state_machine_.apply_error();
  if (!error.ok()) return error;
  return absl::DataLossError(absl::StrCat("the snapshot of entry ", snapshot.last_included.index,
                                          " is intact, but this version cannot read it"));
}

void RaftDriver::halt(const absl::Status& reason) {
  health_ = reason;
  messages_.clear();
}

std::optional<raft::Term> RaftDriver::leader_term() const {
  const raft::Core& core = node_->core();
  const bool current = core.role() == raft::Role::kLeader && applied_term_ == core.term();
  return current && accepts_entries() ? std::optional(core.term()) : std::nullopt;
}

bool RaftDriver::accepts_entries() const {
  const bool has_room = !disk_is_full_ || is_single_node();
  return health_.ok() && has_room && node_->core().transferee() == raft::kNoNode;
}

bool RaftDriver::is_below_election_floor(const raft::Message& message) const {
  const bool is_candidacy =
      message.type == raft::MessageType::kVote || message.type == raft::MessageType::kPreVote;
  return is_candidacy &&
         (message.log_term < election_floor_.term || message.index < election_floor_.index);
}

bool RaftDriver::is_single_node() const {
  return configuration_ == raft::ConfState{{node_->core().id()}, {}, {}, {}, false};
}

std::string RaftDriver::abstention_reason() const {
  if (!health_.ok()) return base::str(health_.message());
  const auto& repair = node_->core().log_repair();
  if (!repair.has_value()) return {};
  const auto& config = node_->core().tracker().config();
  std::string reason = repair->to_string();
  if (repair->quorum_lost(node_->core().id(), config.voters)) {
    return absl::StrCat(reason,
                        ", and so many other copies are damaged that no leader can be elected: ",
                        "run './bookstore cluster force-new'");
  }
  return absl::StrCat(reason,
                      "; it neither votes nor campaigns until a leader has repaired its log");
}

// Chunked snapshot transfer for RaftDriver. The Raft core sees only a complete snapshot message or
// a failed transfer.

void RaftDriver::send_snapshot(const raft::Message& message) {
  const raft::NodeId to = message.to;
  SnapshotSender sender(message.snapshot->last_included, message.term,
                        raft::encode(*message.snapshot), config_.chunk_bytes);
  transfers_.erase(to);
  send_chunk(to, transfers_.emplace(to, Transfer{std::move(sender)}).first->second);
}

void RaftDriver::send_chunk(raft::NodeId to, Transfer& transfer) {
  if (auto chunk = transfer.sender.next()) {
    transfer.ticks_since_sent = 0;
    messages_.push_back({to, std::move(*chunk)});
  }
}

void RaftDriver::tick_transfers() {
  const bool is_leader = node_->core().role() == raft::Role::kLeader;
  for (auto transfer = transfers_.begin(); transfer != transfers_.end();) {
    const raft::NodeId to = transfer->first;
    Transfer& state = transfer->second;
    if (!is_leader || ++state.ticks_since_ack > config_.transfer_timeout_ticks) {
      transfer = transfers_.erase(transfer);
      if (is_leader) node_->report_snapshot(to, false);
      continue;
    }
    if (++state.ticks_since_sent >= config_.resend_ticks) {
      state.sender.send_again();
      send_chunk(to, state);
    }
    ++transfer;
  }
}

raft::StepResult RaftDriver::receive_chunk(raft::NodeId from, const SnapshotChunk& chunk) {
  // Ignore chunks from a deposed leader.
  if (chunk.term < node_->core().term()) return raft::StepResult::kOk;
  const auto ack = receiver_->on_chunk(chunk);
  if (!ack) return raft::StepResult::kMalformed;
  if (ack->offset == chunk.offset + chunk.bytes.size()) pending_chunks_.push_back(chunk);
  messages_.emplace_back(PeerMessage{.to = from}).content = *ack;
  const auto bytes = receiver_->take();
  if (!bytes) return raft::StepResult::kOk;
  auto snapshot = raft::decode_snapshot(*bytes);
  if (!snapshot || snapshot->last_included != chunk.last_entry) return raft::StepResult::kMalformed;
  return node_->step({.type = raft::MessageType::kSnapshot,
                      .from = from,
                      .to = node_->core().id(),
                      .term = chunk.term,
                      .snapshot = std::make_shared<raft::Snapshot>(std::move(*snapshot))});
}

void RaftDriver::receive_ack(raft::NodeId from, const SnapshotChunkAck& ack) {
  const auto transfer = transfers_.find(from);
  if (transfer == transfers_.end()) return;
  transfer->second.ticks_since_ack = 0;
  transfer->second.sender.on_ack(ack);
  if (transfer->second.sender.finished()) {
    transfers_.erase(transfer);
    node_->report_snapshot(from, true);
  } else {
    send_chunk(from, transfer->second);
  }
}

}  // namespace bookstore::order_executor
