#include "order_executor/server/node.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/status.h"

namespace bookstore::order_executor {

Node::Node(Config config, std::unique_ptr<Disk> disk, Participants& participants,
           const base::Clock& clock)
    : config_(std::move(config)),
      disk_(std::move(disk)),
      participants_(participants),
      clock_(clock) {}

Node::~Node() {
  stop();
}

absl::Status Node::start(OnTransitions on_transitions, OnFatal on_fatal,
                         std::vector<std::string>& notes) {
  BOOKSTORE_CHECK(member_ == nullptr, "Node::start() called twice");
  const base::SteadyMs started_ms = clock_.steady_ms();
  const raft::NodeId id = config_.replica.driver.raft.id;
  const Member::Config member{.replica = config_.replica,
                              .address = config_.transport ? config_.transport->address(id) : "",
                              .expected_voters = config_.expected_voters,
                              .may_bootstrap = config_.may_bootstrap,
                              .uses_database = config_.database != nullptr};
  BOOKSTORE_ASSIGN_OR_RETURN(member_, Member::start(*disk_, member, random_, started_ms, notes));
  BOOKSTORE_CHECK(is_single_node() || config_.transport != nullptr,
                  "a member of a multi-node cluster needs a transport");
  if (config_.transport != nullptr) {
    // `this` is used only on the node's thread, which runs no tasks after the queue has closed.
    config_.transport->start([this, task_queue = task_queue_](raft::NodeId peer) {
      task_queue->post([this, peer] { replica().unreachable(peer); });
    });
  }
  leader_seen_ms_ = clock_.steady_ms();
  recovery_ms_ = leader_seen_ms_ - started_ms;
  on_transitions_ = std::move(on_transitions);
  on_fatal_ = std::move(on_fatal);
  dispatch_work(replica().take_work());
  check_disk_space();
  publish();
  thread_ = std::thread([this] { run(); });
  return absl::OkStatus();
}

void Node::stop() {
  drain();
  task_queue_->close();
  if (thread_.joinable()) thread_.join();
  log_writer_.stop();
  database_caller_.stop();
  if (snapshot_writer_.joinable()) snapshot_writer_.join();
}

template <class Result>
void Node::post_request(const Replica::Done<Result>& done, TaskQueue::Task task) {
  if (!task_queue_->try_post(std::move(task), config_.queued_tasks_max)) {
    done(task_queue_->closed() ? absl::UnavailableError("the order executor is stopping")
                               : absl::ResourceExhaustedError("the order executor is overloaded"));
  }
}

// Explicit instantiations for the other files of Node.
template void Node::post_request(const Replica::Done<JoinResponse>&, TaskQueue::Task);
template void Node::post_request(const Replica::Done<OrderStateMachine>&, TaskQueue::Task);
template void Node::post_request(const Replica::Done<AdminResult>&, TaskQueue::Task);
template void Node::post_request(const Replica::Done<std::optional<Configure>>&, TaskQueue::Task);

void Node::submit(Submit submit, Replica::Done<Submitted> done) {
  // If the task is not queued, nothing was proposed, which is exactly what QUEUE_FULL and
  // NOT_LEADER guarantee.
  const bool taken = task_queue_->try_post(
      [this, submit = std::move(submit), done]() mutable {
        if (replica().is_leader() && !replica().leading() &&
            !member_->status(clock_.steady_ms()).closure.code.empty()) {
          return done(Submitted{Outcome::kClosed, {}, ""});
        }
        replica().submit(std::move(submit), !disk_full_.empty(), std::move(done),
                         clock_.steady_ms());
      },
      config_.queued_tasks_max);
  if (!taken)
    done(Submitted{task_queue_->closed() ? Outcome::kNotLeader : Outcome::kQueueFull, {}, ""});
}

void Node::find(ids::OrderId id, const Replica::Done<Found>& done) {
  post_request(done, [this, id = std::move(id), done] {
    replica().read(
        [this, id, done](const absl::Status& read) {
          if (!read.ok()) return done(read);
          done(Found{replica().state_machine().find(id),
                     replica().leading() ? replica().term() : 0});
        },
        clock_.steady_ms());
  });
}

void Node::retry(ids::OrderId id, const AdminDone& done) {
  post_request(done,
               [this, id = std::move(id), done] { replica().administer(plan_retry, id, done); });
}

void Node::abort(ids::OrderId id, const AdminDone& done) {
  post_request(done,
               [this, id = std::move(id), done] { replica().administer(plan_abort, id, done); });
}

void Node::cancel(ids::OrderId id, const AdminDone& done) {
  post_request(done,
               [this, id = std::move(id), done] { replica().administer(plan_cancel, id, done); });
}

void Node::describe(ids::OrderId id, const Replica::Done<std::optional<OrderDetail>>& done) {
  post_request(
      done, [this, id = std::move(id), done] { done(replica().describe(id, clock_.steady_ms())); });
}

void Node::projected(std::vector<RetiredOrder> orders) {
  task_queue_->post([this, orders = std::move(orders)] { replica().on_projected(orders); });
}

void Node::set_missing_dependency(std::string reason) {
  // A report that does not fit is replaced by the next one.
  task_queue_->try_post([this, reason = std::move(reason)] { missing_dependency_ = reason; },
                        config_.queued_tasks_max);
}

Node::Status Node::status() const {
  const std::lock_guard lock(status_mutex_);
  return published_;
}

void Node::run() {
  bool closed = false;
  do {
    loop_watch_.ran();
    // Tasks that were posted before the queue closed still run.
    closed = task_queue_->closed();
    for (TaskQueue::Task& task : task_queue_->take(wait_ms())) task();
    run_iteration();
    if (closed) {
      replica().flush_histories();
      replica().abandon();
    }
    dispatch_work(replica().take_work());
    publish();
  } while (!closed);
  loop_watch_.stopped();
}

// Runs one iteration of the event loop, repeating until no more entries are due to be appended.
void Node::run_iteration() {
  check_disk_space();
  tick();
  do {
    replica().step(clock_.steady_ms());
    write_log();
    dispatch_work(replica().take_work());
  } while (replica().wake_at_ms() <= clock_.steady_ms());
  step_member();
  check_drained();
}

base::DurationMs Node::wait_ms() const {
  const base::SteadyMs until_ms =
      std::min({tick_due_ms_, replica().wake_at_ms(), member_->wake_at_ms()});
  return std::max<base::DurationMs>(0, until_ms - clock_.steady_ms());
}

// One write is in flight at a time. Entries that arrive meanwhile share the next one.
void Node::write_log() {
  if (!replica().health().ok()) return fail(replica().health());
  const std::shared_ptr<const RaftStorage::Write> write = replica().next_write();
  if (write == nullptr) return;
  writing_since_ms_ = clock_.steady_ms();
  const bool taken = log_writer_.try_submit([this, write] {
    const base::SteadyMs started_ms = clock_.steady_ms();
    const absl::Status status = replica().write(*write);
    task_queue_->post([this, write, status, write_ms = clock_.steady_ms() - started_ms] {
      written(*write, status, write_ms);
    });
  });
  BOOKSTORE_CHECK(taken, "the log writer has room for one write");
}

void Node::written(const RaftStorage::Write& write, const absl::Status& status,
                   base::DurationMs write_ms) {
  const base::SteadyMs written_ms = clock_.steady_ms();
  writing_since_ms_.reset();
  log_write_ms_ = std::max(log_write_ms_, write_ms);
  if (write.syncs_log()) log_writes_.add(write_ms, written_ms);
  replica().written(write, status, written_ms);
  if (write.try_reserve && !replica().driver().disk_is_full()) disk_due_ms_ = 0;
  apply_ms_ = clock_.steady_ms() - written_ms;
  save_snapshot();
}

void Node::fail(const absl::Status& status) {
  if (std::exchange(failed_, true)) return;
  // If the marker cannot be written, the next start keeps the diverged state and detects it again.
  if (replica().state_diverged()) (void)mark_state_diverged(*disk_, base::describe(status));
  on_fatal_(base::describe(status));
}

void Node::dispatch_work(Replica::Work work) {
  if (!work.messages.empty()) {
    config_.transport->send(std::move(work.messages), member_->peer_metadata(clock_.steady_ms()));
  }
  for (Replica::OutgoingBatch& batch : work.calls) {
    batch.call.cluster_id = member_->cluster_id();
    call(batch);
  }
  if (!work.unretired.empty()) on_transitions_(work.unretired);
  if (!work.transitions.empty()) on_transitions_(work.transitions);
  if (!work.histories.empty() && config_.on_histories) {
    config_.on_histories(std::move(work.histories));
  }
}

void Node::call(const Replica::OutgoingBatch& batch) {
  participants_.call(batch.call, [task_queue = task_queue_, this, send = batch.request,
                                  coordinator = batch.coordinator](auto reply) {
    // `this` is used only on the node's thread, which runs no tasks after the queue has closed.
    task_queue->post([this, send, coordinator, reply = std::move(reply)] {
      if (!reply.ok()) ++calls_failed_;
      replica().on_reply(send, coordinator, reply, clock_.steady_ms());
    });
  });
}

// The snapshot was encoded between two log writes. A separate thread saves it.
void Node::save_snapshot() {
  const raft::SnapshotPtr snapshot = replica().next_save();
  if (snapshot == nullptr) return;
  // The previous save has already posted its result, so this join does not block for long.
  if (snapshot_writer_.joinable()) snapshot_writer_.join();
  saving_snapshot_ = true;
  SnapshotReport report;
  report.index = snapshot->last_included.index;
  report.bytes = snapshot->data.size();
  report.orders = replica().state_machine().orders().size();
  report.retired_ids = replica().state_machine().retired_count();
  report.encode_ms = apply_ms_;
  snapshot_writer_ = std::thread([this, task_queue = task_queue_, snapshot, report]() mutable {
    const base::SteadyMs started_ms = clock_.steady_ms();
    report.status = replica().save(*snapshot);
    report.write_ms = clock_.steady_ms() - started_ms;
    task_queue->post([this, snapshot, report] {
      replica().saved(snapshot, report.status);
      on_saved(report);
    });
  });
}

void Node::on_saved(const SnapshotReport& report) {
  saving_snapshot_ = false;
  if (report.status.ok()) {
    ++snapshots_;
    snapshot_bytes_ = report.bytes;
    snapshot_encode_ms_ = report.encode_ms;
  } else {
    ++snapshots_failed_;
  }
  if (config_.on_snapshot) config_.on_snapshot(report);
}

// The cluster-facing part of Node: ticks, peer messages and shutdown.

namespace {

constexpr base::DurationMs kDrainTimeoutMs = 2'000;  // one election plus a margin
constexpr base::DurationMs kSlowDiskDrainTimeoutMs = 5'000;
constexpr base::DurationMs kClusterViewIntervalMs = 200;
constexpr uint64_t kLogTailEntries = 32;
constexpr base::DurationMs kCatchUpCheckIntervalMs = 250;
// Peer messages are dropped beyond this queue length; Raft retransmits them.
constexpr size_t kPeerTasksMax = 16'384;

}  // namespace

void Node::deliver(raft::NodeId from, std::vector<RaftDriver::Content> messages,
                   PeerMetadata metadata) {
  task_queue_->try_post(
      [this, from, messages = std::move(messages), metadata = std::move(metadata)]() mutable {
        member_->receive(from, metadata, std::move(messages), clock_.steady_ms());
      },
      kPeerTasksMax);
}

void Node::change_cluster(ClusterChange change, raft::NodeId id, std::string address,
                          const AdminDone& done) {
  post_request(done, [this, change, id, address = std::move(address), done] {
    if (config_.transport == nullptr) {
      const Rejection no_transport{"no_transport",
                                   "this order executor was started without a peer address"};
      return done(AdminResult{AdminResult::Outcome::kRejected, no_transport, {}});
    }
    const auto on_done = [this, done](const absl::StatusOr<AdminResult>& result) {
      cluster_view_due_ms_ = 0;  // refresh the view so that the next Status shows the change
      done(result);
    };
    const bool proposed = replica().change_cluster(change, id, on_done, clock_.steady_ms());
    // A rejected request must not change the address of an existing member.
    if (proposed && change == ClusterChange::kAdd) config_.transport->update_peer(id, address);
  });
}

void Node::configure(std::function<void(Configure&)> edit,
                     const Replica::Done<std::optional<Configure>>& done) {
  post_request(done, [this, edit = std::move(edit), done] { replica().configure(edit, done); });
}

void Node::tick() {
  refresh_cluster_view();
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (now_ms < tick_due_ms_) return;
  // Missed ticks are skipped. Otherwise a process that was paused would start an election before
  // reading the leader's queued heartbeats.
  tick_due_ms_ = std::max(tick_due_ms_ + config_.tick_ms, now_ms + config_.tick_ms / 2);
  replica().set_can_execute(missing_dependency_.empty() && disk_full_.empty());
  replica().tick(now_ms);
  check_catch_up();
  if (drained_) replica().step_down(now_ms);
}

// A leader must keep running until its successor has started the election.
void Node::check_drained() {
  const bool leads_peers = !is_single_node() && !replica().suspended() && replica().health().ok() &&
                           replica().driver().node().core().role() == raft::Role::kLeader;
  if (!drained_ || leads_peers || replica().has_pending_entries()) return;
  drained_->set_value();
  drained_.reset();
}

// Runs before the task queue closes. Transfers leadership and waits for pending entries.
void Node::drain() {
  if (!thread_.joinable()) return;
  std::promise<void> drained;
  const std::future<void> drain_finished = drained.get_future();
  const auto shared = std::make_shared<std::promise<void>>(std::move(drained));
  const bool posted = task_queue_->post([this, shared] { drained_ = std::move(*shared); });
  const base::DurationMs timeout_ms =
      status().slow_disk.empty() ? kDrainTimeoutMs : kSlowDiskDrainTimeoutMs;
  if (posted) drain_finished.wait_for(std::chrono::milliseconds(timeout_ms));
}

// A follower cannot see how far it lags, because heartbeats limit the commit index to its own log.
// A linearizable read completes once it has applied everything that the leader had committed.
void Node::check_catch_up() {
  if (cluster_->leader_id == raft::kNoNode || replica().is_leader()) {
    caught_up_term_ = 0;
    return;
  }
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (caught_up_term_ == replica().term() || now_ms < catch_up_due_ms_) return;
  catch_up_due_ms_ = now_ms + kCatchUpCheckIntervalMs;
  replica().read(
      [this, term = replica().term()](const absl::Status& read) {
        if (read.ok()) caught_up_term_ = term;
      },
      now_ms);
}

void Node::refresh_cluster_view() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  const raft::Core& core = replica().driver().node().core();
  const raft::NodeId leader = replica().suspended() ? raft::kNoNode : core.lead();
  const bool new_leader = cluster_ && cluster_->leader_id != leader;
  if (leader != raft::kNoNode) leader_seen_ms_ = now_ms;
  if (cluster_ && !new_leader && now_ms < cluster_view_due_ms_) return;
  cluster_view_due_ms_ = now_ms + kClusterViewIntervalMs;
  const auto address = [this](raft::NodeId id) {
    return config_.transport == nullptr || id == raft::kNoNode ? ""
                                                               : config_.transport->address(id);
  };
  const auto view = std::make_shared<ClusterView>();
  if (config_.transport != nullptr) view->name = config_.transport->cluster();
  view->leader_id = leader;
  view->leader_address = address(leader);
  for (const auto& [id, peer] : core.tracker().progress()) {
    const bool self = id == core.id();
    view->members.push_back({.id = id,
                             .address = address(id),
                             .learner = peer.is_learner,
                             .match_index = peer.match(),
                             .active = self || replica().is_active(id, now_ms),
                             .snapshot = peer.state() == raft::ProgressState::kSnapshot,
                             .max_readable_format = replica().max_readable_format(id)});
  }
  view->changing = replica().is_changing_membership();
  view->non_member = view->members.empty();
  view->log_tail = core.log().tail(kLogTailEntries);
  cluster_ = view;
}

// The part of Node that runs Member's requests to the database and to the peers.

namespace {

// A slower response is too imprecise as a reading of the database's clock.
constexpr base::DurationMs kClockReadingMaxMs = 1'000;

}  // namespace

void Node::step_member() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (member_->replacement_due() && !writing_since_ms_ && !saving_snapshot_ &&
      !saving_checkpoint_) {
    member_->replace_log(now_ms);
    log_file_watch_ = {};
    cluster_view_due_ms_ = 0;
  }
  if (auto request = member_->next_database_request(now_ms)) call_database(*std::move(request));
  const std::optional<JoinRequest> join = member_->next_join_request(now_ms);
  if (!join || config_.transport == nullptr) return;
  // `this` is used only on the node's thread, which runs no tasks after the queue has closed.
  config_.transport->join(*join, [this, task_queue = task_queue_, request = *join](
                                     raft::NodeId from, const JoinResponse& response) {
    task_queue->post([this, from, request, response] {
      member_->on_join_response(from, request, response, clock_.steady_ms());
    });
  });
}

// The thread may still be returning from the previous call, so its pool has one queue slot.
void Node::call_database(cluster_record::Request request) {
  (void)database_caller_.try_submit([this, task_queue = task_queue_, request = std::move(request)] {
    const base::SteadyMs started_ms = clock_.steady_ms();
    absl::StatusOr<cluster_record::Record> record = config_.database(request);
    const base::DurationMs elapsed_ms = clock_.steady_ms() - started_ms;
    std::optional<DatabaseReading> reading;
    if (record.ok() && elapsed_ms <= kClockReadingMaxMs) {
      reading = {record->now_ms,
                 clock_.wall_ms() - elapsed_ms / 2,
                 {record->free_bytes, record->data_directory}};
    }
    const bool only_commits = record.ok() && request.member.has_value() &&
                              request.orders == cluster_record::OrderSelection::kNone;
    task_queue->post([this, record = std::move(record), reading, only_commits, elapsed_ms] {
      if (only_commits) database_commits_.add(elapsed_ms, clock_.steady_ms());
      member_->on_database(record, clock_.steady_ms());
      if (reading) apply_reading(*reading);
      if (record.ok()) learn_addresses(record->members);
    });
  });
}

void Node::apply_reading(const DatabaseReading& reading) {
  replica().on_database_time(reading.database_ms, reading.wall_ms, clock_.steady_ms());
  save_checkpoint();
  database_space_ = reading.space;
  disk_due_ms_ = 0;  // check the new value immediately
}

// A known address is replaced only by that of a running peer, because the row of a stopped one may
// be older than the configuration.
void Node::learn_addresses(const std::vector<cluster_record::MemberRow>& members) {
  if (config_.transport == nullptr) return;
  for (const cluster_record::MemberRow& member : members) {
    if (config_.transport->address(member.id).empty()) {
      config_.transport->update_peer(member.id, member.address);
    }
  }
  for (const auto& peer : member_->running_peers()) {
    config_.transport->update_peer(peer.id, peer.address);
  }
}

void Node::on_database(DatabaseReading reading) {
  task_queue_->post([this, reading = std::move(reading)] { apply_reading(reading); });
}

void Node::join(JoinRequest request, const Replica::Done<JoinResponse>& done) {
  post_request(done, [this, request = std::move(request), done] {
    const JoinResponse response = member_->join(request, clock_.steady_ms());
    if (response.admitted_term != 0) config_.transport->update_peer(request.from, request.address);
    done(response);
  });
}

void Node::read_log(const Replica::Done<OrderStateMachine>& done) {
  post_request(done, [this, done] { done(replica().state_at_end_of_log()); });
}

}  // namespace bookstore::order_executor
