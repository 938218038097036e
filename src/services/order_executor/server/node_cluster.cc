// The cluster-facing part of Node: ticks, peer messages and shutdown.
#include <algorithm>
#include <chrono>
#include <utility>

#include "order_executor/server/node.h"

namespace bookstore::order_executor {
namespace {

constexpr base::DurationMs kDrainTimeoutMs = 2'000;  // one election plus a margin
constexpr base::DurationMs kSlowDiskDrainTimeoutMs = 5'000;
constexpr base::DurationMs kClusterViewIntervalMs = 200;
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
                          AdminDone done) {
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
                     Replica::Done<std::optional<Configure>> done) {
  post_request(done, [this, edit = std::move(edit), done] { replica().configure(edit, done); });
}

void Node::tick() {
  refresh_cluster_view();
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (!needs_ticks() || now_ms < tick_due_ms_) return;
  // Missed ticks are skipped. Otherwise a process that was paused would start an election before
  // reading the leader's queued heartbeats.
  tick_due_ms_ = std::max(tick_due_ms_ + config_.tick_ms, now_ms + config_.tick_ms / 2);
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
  view->non_member = view->members.empty();
  cluster_ = view;
}

}  // namespace bookstore::order_executor
