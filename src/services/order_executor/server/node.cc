#include "order_executor/server/node.h"

#include <algorithm>

#include "base/check.h"
#include "base/crash_point.h"
#include "base/status.h"
#include "order_executor/storage/bootstrap.h"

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
  BOOKSTORE_CHECK(replica_ == nullptr, "Node::start() called twice");
  const base::SteadyMs begun_ms = clock_.steady_ms();
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string differed, give_up_wrong_state(*disk_));
  if (!differed.empty()) notes.push_back(differed);
  BOOKSTORE_RETURN_IF_ERROR(config_.joins ? check_data_directory(*disk_, config_.replica.member)
                                          : adopt(*disk_, config_.replica.member));
  BOOKSTORE_CRASH_BEFORE(kLeadEntry);
  BOOKSTORE_ASSIGN_OR_RETURN(
      replica_, Replica::start(*disk_, config_.replica, random_, clock_.steady_ms(), notes));
  BOOKSTORE_CRASH_AFTER(kLeadEntry);
  BOOKSTORE_CHECK(alone() || config_.peers != nullptr, "a member of a multi-node cluster needs a transport");
  if (config_.peers != nullptr) {
    // `this` is used only on the node's thread, which runs no tasks after the queue has closed.
    config_.peers->start([this, inbox = inbox_](raft::NodeId peer) {
      inbox->post([this, peer] { replica_->unreachable(peer); });
    });
  }
  led_ms_ = clock_.steady_ms();
  recovery_ms_ = led_ms_ - begun_ms;
  on_transitions_ = std::move(on_transitions);
  on_fatal_ = std::move(on_fatal);
  carry_out(replica_->take_work());
  look_at_disk();
  publish();
  thread_ = std::thread([this] { run(); });
  return absl::OkStatus();
}

void Node::stop() {
  leave();
  inbox_->close();
  if (thread_.joinable()) thread_.join();
  log_writer_.stop();
  if (snapshot_writer_.joinable()) snapshot_writer_.join();
}

template <class Answer>
void Node::ask(const Replica::Done<Answer>& done, Inbox::Task task) {
  if (!inbox_->try_post(std::move(task), config_.inbox_max)) {
    done(absl::UnavailableError("the order executor is overloaded or stopping"));
  }
}

// Explicit instantiations for node_cluster.cc.
template void Node::ask(const Replica::Done<AdminAnswer>&, Inbox::Task);
template void Node::ask(const Replica::Done<std::optional<Configure>>&, Inbox::Task);

void Node::submit(Submit submit, Replica::Done<Submitted> done) {
  // If the task is not queued, nothing was proposed, which is exactly what QUEUE_FULL and
  // NOT_LEADER guarantee.
  const bool taken = inbox_->try_post(
      [this, submit = std::move(submit), done]() mutable {
        replica_->submit(std::move(submit), !disk_full_.empty(), std::move(done),
                         clock_.steady_ms());
      },
      config_.inbox_max);
  if (!taken) done(Submitted{inbox_->closed() ? Outcome::kNotLeader : Outcome::kQueueFull, {}, ""});
}

void Node::find(base::OrderId id, Replica::Done<Found> done) {
  ask(done, [this, id = std::move(id), done] {
    replica_->read(
        [this, id, done](const absl::Status& read) {
          if (!read.ok()) return done(read);
          done(Found{replica_->machine().find(id), replica_->leading() ? replica_->term() : 0});
        },
        clock_.steady_ms());
  });
}

void Node::retry(base::OrderId id, AdminDone done) {
  ask(done, [this, id = std::move(id), done] { replica_->administer(plan_retry, id, done); });
}

void Node::abort(base::OrderId id, AdminDone done) {
  ask(done, [this, id = std::move(id), done] { replica_->administer(plan_abort, id, done); });
}

void Node::cancel(base::OrderId id, AdminDone done) {
  ask(done, [this, id = std::move(id), done] { replica_->administer(plan_cancel, id, done); });
}

void Node::describe(base::OrderId id, Replica::Done<std::optional<OrderDetail>> done) {
  ask(done, [this, id = std::move(id), done] { done(replica_->describe(id, clock_.steady_ms())); });
}

void Node::projected(std::vector<RetiredOrder> orders) {
  inbox_->post([this, orders = std::move(orders)] { replica_->on_projected(orders); });
}

void Node::on_database(DatabaseReading reading) {
  inbox_->post([this, reading = std::move(reading)] {
    replica_->on_database_time(reading.database_ms, reading.wall_ms, clock_.steady_ms());
    leave_time_mark();
    database_space_ = reading.space;
    disk_due_ms_ = 0;  // check the new value immediately
  });
}

Node::Status Node::status() const {
  const std::lock_guard lock(status_mutex_);
  return published_;
}

void Node::run() {
  bool closed = false;
  do {
    // Tasks that were posted before the queue closed still run.
    closed = inbox_->closed();
    for (Inbox::Task& task : inbox_->take(wait_ms())) task();
    turn();
    if (closed) {
      replica_->rest_all();
      replica_->abandon();
    }
    carry_out(replica_->take_work());
    publish();
  } while (!closed);
}

// Runs one iteration of the event loop, repeating until no more entries are due to be appended.
void Node::turn() {
  look_at_disk();
  tick();
  do {
    replica_->step(clock_.steady_ms());
    // Send calls before writing, so that the participants work in parallel with the disk.
    carry_out(replica_->take_work());
    write_log();
    carry_out(replica_->take_work());
  } while (replica_->wake_at_ms() <= clock_.steady_ms());
}

base::DurationMs Node::wait_ms() const {
  base::SteadyMs until_ms = std::min(clock_.steady_ms() + kIdleMs, replica_->wake_at_ms());
  if (ticks()) until_ms = std::min(until_ms, tick_due_ms_);
  return std::max<base::DurationMs>(0, until_ms - clock_.steady_ms());
}

void Node::write_log() {
  if (!alone() && replica_->member().node().core().role() == raft::Role::kLeader) {
    return write_aside();
  }
  while (const auto write = replica_->next_write()) {
    const base::SteadyMs begun_ms = clock_.steady_ms();
    written(*write, replica_->write(*write), begun_ms);
  }
  if (!replica_->health().ok()) fail(replica_->health());
}

void Node::written(const GroupLog::Write& write, const absl::Status& status,
                   base::SteadyMs begun_ms) {
  const base::SteadyMs written_ms = clock_.steady_ms();
  log_write_ms_ = std::max(log_write_ms_, written_ms - begun_ms);
  replica_->written(write, status, written_ms);
  apply_ms_ = clock_.steady_ms() - written_ms;
  save_snapshot();
}

void Node::fail(const absl::Status& status) {
  if (std::exchange(failed_, true)) return;
  // If the marker cannot be written, the next start keeps the diverged state and detects it again.
  if (replica_->state_is_wrong()) (void)mark_state_as_wrong(*disk_, base::describe(status));
  on_fatal_(base::describe(status));
}

void Node::carry_out(Replica::Work work) {
  if (!work.letters.empty()) {
    config_.peers->send(std::move(work.letters), replica_->tidings(clock_.steady_ms()));
  }
  for (Replica::OutgoingList& list : work.calls) call(std::move(list));
  if (!work.unretired.empty()) on_transitions_(work.unretired);
  if (!work.transitions.empty()) on_transitions_(work.transitions);
  if (!work.histories.empty() && config_.on_histories) {
    config_.on_histories(std::move(work.histories));
  }
}

void Node::call(Replica::OutgoingList list) {
  participants_.call(list.call, [inbox = inbox_, this, send = list.send,
                                 coordinator = list.coordinator](auto reply) {
    // `this` is used only on the node's thread, which runs no tasks after the queue has closed.
    inbox->post([this, send, coordinator, reply = std::move(reply)] {
      if (!reply.ok()) ++calls_failed_;
      replica_->on_reply(send, coordinator, reply, clock_.steady_ms());
    });
  });
}

// The snapshot was encoded between two log writes. A separate thread saves it.
void Node::save_snapshot() {
  const raft::SnapshotPtr snapshot = replica_->next_save();
  if (snapshot == nullptr) return;
  // The previous save has already posted its result, so this join does not block for long.
  if (snapshot_writer_.joinable()) snapshot_writer_.join();
  SnapshotReport report;
  report.index = snapshot->at.index;
  report.bytes = snapshot->data.size();
  report.orders = replica_->machine().orders().size();
  report.finished_kept = replica_->machine().finished_kept();
  report.encode_ms = apply_ms_;
  snapshot_writer_ = std::thread([this, inbox = inbox_, snapshot, report]() mutable {
    const base::SteadyMs begun_ms = clock_.steady_ms();
    report.status = replica_->save(*snapshot);
    report.write_ms = clock_.steady_ms() - begun_ms;
    inbox->post([this, snapshot, report] {
      replica_->saved(snapshot, report.status);
      on_saved(report);
    });
  });
}

void Node::on_saved(const SnapshotReport& report) {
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
