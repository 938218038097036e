#include "order_executor/server/node.h"

#include <algorithm>

#include "base/check.h"
#include "base/status.h"

namespace bookstore::order_executor {
namespace {

// The longest idle wait, so that disk space is checked even without traffic.
constexpr base::DurationMs kIdleMs = 2'000;

}  // namespace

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
    done(absl::UnavailableError("the order executor is overloaded or stopping"));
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

void Node::find(ids::OrderId id, Replica::Done<Found> done) {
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

void Node::retry(ids::OrderId id, AdminDone done) {
  post_request(done,
               [this, id = std::move(id), done] { replica().administer(plan_retry, id, done); });
}

void Node::abort(ids::OrderId id, AdminDone done) {
  post_request(done,
               [this, id = std::move(id), done] { replica().administer(plan_abort, id, done); });
}

void Node::cancel(ids::OrderId id, AdminDone done) {
  post_request(done,
               [this, id = std::move(id), done] { replica().administer(plan_cancel, id, done); });
}

void Node::describe(ids::OrderId id, Replica::Done<std::optional<OrderDetail>> done) {
  post_request(
      done, [this, id = std::move(id), done] { done(replica().describe(id, clock_.steady_ms())); });
}

void Node::projected(std::vector<RetiredOrder> orders) {
  task_queue_->post([this, orders = std::move(orders)] { replica().on_projected(orders); });
}

Node::Status Node::status() const {
  const std::lock_guard lock(status_mutex_);
  return published_;
}

void Node::run() {
  bool closed = false;
  do {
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
  base::SteadyMs until_ms =
      std::min({clock_.steady_ms() + kIdleMs, replica().wake_at_ms(), member_->wake_at_ms()});
  if (needs_ticks()) until_ms = std::min(until_ms, tick_due_ms_);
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
    call(std::move(batch));
  }
  if (!work.unretired.empty()) on_transitions_(work.unretired);
  if (!work.transitions.empty()) on_transitions_(work.transitions);
  if (!work.histories.empty() && config_.on_histories) {
    config_.on_histories(std::move(work.histories));
  }
}

void Node::call(Replica::OutgoingBatch batch) {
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

}  // namespace bookstore::order_executor
