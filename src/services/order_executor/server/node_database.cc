// The part of Node that runs Member's requests to the database and to the peers.
#include "order_executor/server/node.h"

namespace bookstore::order_executor {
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

void Node::join(JoinRequest request, Replica::Done<JoinResponse> done) {
  post_request(done, [this, request = std::move(request), done] {
    const JoinResponse response = member_->join(request, clock_.steady_ms());
    if (response.admitted_term != 0) config_.transport->update_peer(request.from, request.address);
    done(response);
  });
}

void Node::read_log(Replica::Done<OrderStateMachine> done) {
  post_request(done, [this, done] { done(replica().state_at_end_of_log()); });
}

}  // namespace bookstore::order_executor
