// The cluster-facing part of Node: ticks, peer messages, the writer thread and shutdown.
#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "order_executor/server/node.h"

namespace bookstore::order_executor {
namespace {

constexpr base::DurationMs kLeaveMs = 2'000;  // one election plus a margin
constexpr base::DurationMs kLookAtGroupMs = 200;
// A leader whose log write takes longer than this transfers leadership. It applies nothing during
// the write, so all orders wait, although the other members could commit them.
constexpr base::DurationMs kStalledMs = 500;
// Peer messages are dropped beyond this queue length; Raft retransmits them.
constexpr size_t kLettersMax = 16'384;

}  // namespace

void Node::deliver(raft::NodeId from, std::vector<Member::Content> letters, Tidings tidings) {
  inbox_->try_post(
      [this, from, letters = std::move(letters), tidings = std::move(tidings)]() mutable {
        const base::SteadyMs now_ms = clock_.steady_ms();
        replica_->hear(from, tidings, now_ms);
        for (Member::Content& letter : letters) {
          replica_->receive(from, std::move(letter), now_ms);
        }
      },
      kLettersMax);
}

void Node::change_group(ClusterChange change, raft::NodeId id, std::string address, AdminDone done) {
  ask(done, [this, change, id, address = std::move(address), done] {
    if (config_.peers == nullptr) {
      const Refusal lone{"no_transport", "this order executor was started without a peer address"};
      return done(AdminAnswer{AdminAnswer::Outcome::kRefused, lone, {}});
    }
    if (change == ClusterChange::kAdd) config_.peers->meet(id, address);
    const auto tell = [this, done](const absl::StatusOr<AdminAnswer>& answer) {
      group_due_ms_ = 0;  // refresh the view so that the next Status shows the change
      done(answer);
    };
    replica_->change_group(change, id, tell, clock_.steady_ms());
  });
}

void Node::configure(std::function<void(Configure&)> edit,
                     Replica::Done<std::optional<Configure>> done) {
  ask(done, [this, edit = std::move(edit), done] { replica_->configure(edit, done); });
}

void Node::tick() {
  look_at_group();
  const base::SteadyMs now_ms = clock_.steady_ms();
  if (!ticks() || now_ms < tick_due_ms_) return;
  // Missed ticks are skipped. Otherwise a process that was paused would start an election before
  // reading the leader's queued heartbeats.
  tick_due_ms_ = std::max(tick_due_ms_ + config_.tick_ms, now_ms + config_.tick_ms / 2);
  replica_->tick(now_ms);
  const bool stalled = writing_since_ms_ && now_ms - *writing_since_ms_ > kStalledMs;
  if (left_ || stalled) replica_->hand_over(now_ms);
  if (!left_) return;
  if (!replica_->coordinates() && !replica_->anybody_waits()) {
    std::exchange(left_, std::nullopt)->set_value();
  }
}

// One write is in flight at a time. Entries that arrive meanwhile share the next one.
void Node::write_aside() {
  const std::shared_ptr<const GroupLog::Write> write = replica_->next_write();
  if (write == nullptr) {
    if (!replica_->health().ok()) fail(replica_->health());
    return;
  }
  writing_since_ms_ = clock_.steady_ms();
  const bool taken = log_writer_.try_submit([this, inbox = inbox_, write] {
    const base::SteadyMs begun_ms = clock_.steady_ms();
    const absl::Status status = replica_->write(*write);
    // `this` is used only on the node's thread, which runs no tasks after the queue has closed.
    inbox->post([this, write, status, begun_ms] {
      writing_since_ms_.reset();
      written(*write, status, begun_ms);
    });
  });
  BOOKSTORE_CHECK(taken, "the log writer must be idle when a write starts");
}

// Runs before the task queue closes. Transfers leadership and waits up to kDrainTimeoutMs for
// pending entries.
void Node::leave() {
  if (!thread_.joinable()) return;
  std::promise<void> left;
  const std::future<void> gone = left.get_future();
  const auto shared = std::make_shared<std::promise<void>>(std::move(left));
  const bool posted = inbox_->post([this, shared] {
    if (alone()) return shared->set_value();
    left_ = std::move(*shared);
  });
  if (posted) gone.wait_for(std::chrono::milliseconds(kLeaveMs));
}

void Node::look_at_group() {
  const base::SteadyMs now_ms = clock_.steady_ms();
  const raft::Core& core = replica_->member().node().core();
  const bool new_leader = group_ && group_->leader_id != core.lead();
  if (core.lead() != raft::kNobody) led_ms_ = now_ms;
  if (group_ && !new_leader && now_ms < group_due_ms_) return;
  group_due_ms_ = now_ms + kLookAtGroupMs;
  const auto address = [this](raft::NodeId id) {
    return config_.peers == nullptr || id == raft::kNobody ? "" : config_.peers->address(id);
  };
  const auto view = std::make_shared<GroupView>();
  if (config_.peers != nullptr) view->name = config_.peers->group();
  view->leader_id = core.lead();
  view->leader_address = address(core.lead());
  for (const auto& [id, peer] : core.tracker().progress()) {
    const bool self = id == core.id();
    view->members.push_back({.id = id,
                             .address = address(id),
                             .learner = peer.is_learner,
                             .match_index = peer.match(),
                             .active = self || replica_->answers(id, now_ms),
                             .snapshot = peer.state() == raft::ProgressState::kSnapshot,
                             .reads = replica_->reads(id)});
  }
  view->outside = view->members.empty();
  group_ = view;
}

}  // namespace bookstore::order_executor
