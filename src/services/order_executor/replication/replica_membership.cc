// The cluster-facing part of Replica: peer messages, linearizable reads and membership changes.
#include "base/bytes.h"
#include "order_executor/replication/replica.h"

namespace bookstore::order_executor {
namespace {

constexpr base::DurationMs kReadTimeoutMs = 1'000;  // long enough to span an election
constexpr size_t kReadsMax = 10'000;
// A few heartbeat intervals. A member that failed more recently still counts as active, so a
// removal in that window can cost the cluster its majority.
constexpr base::DurationMs kActiveWindowMs = 500;

Replica::AdminResult rejected(Rejection rejection) {
  return {Replica::AdminResult::Outcome::kRejected, std::move(rejection), {}};
}

const Rejection kChangeInProgress{"change_in_progress",
                                  "a membership change is in progress: retry shortly"};

}  // namespace

void Replica::tick(base::SteadyMs now_ms) {
  if (outdated_.empty() && !suspended_) driver_->tick();
  if (is_leader()) promote(now_ms);
  if (leading()) start_hash_round(now_ms);
  for (auto read = reads_.begin(); read != reads_.end() && read->second.deadline_ms <= now_ms;) {
    const auto done = std::move(read->second.done);
    read = reads_.erase(read);
    done(absl::UnavailableError("the read timed out waiting for a majority of the order executor"));
  }
  process_applied(now_ms);
}

raft::StepResult Replica::receive(raft::NodeId from, RaftDriver::Content content,
                                  base::SteadyMs now_ms) {
  last_received_ms_[from] = now_ms;
  if (!outdated_.empty() || suspended_) return raft::StepResult::kProposalDropped;
  const raft::StepResult result = driver_->receive(from, std::move(content));
  process_applied(now_ms);
  return result;
}

bool Replica::is_active(raft::NodeId peer, base::SteadyMs now_ms) const {
  const auto found = last_received_ms_.find(peer);
  return found != last_received_ms_.end() && now_ms - found->second < kActiveWindowMs;
}

void Replica::read(std::function<void(const absl::Status&)> done, base::SteadyMs now_ms) {
  if (reads_.size() >= kReadsMax) {
    return done(absl::ResourceExhaustedError("the order executor has too many pending reads"));
  }
  const uint64_t number = ++reads_started_;
  base::ByteWriter context;
  context.u64(incarnation_);
  context.u64(number);
  reads_.emplace(number, Read{std::move(done), now_ms + kReadTimeoutMs});
  if (!suspended_ && driver_->read_index(context.bytes()) == raft::StepResult::kOk) {
    return process_applied(now_ms);
  }
  const auto dropped = reads_.extract(number);
  dropped.mapped().done(absl::UnavailableError("the order executor has no leader"));
}

void Replica::complete_reads() {
  for (const raft::ReadState& state : driver_->take_reads()) {
    base::ByteReader context(state.context.bytes());
    if (context.u64() != incarnation_) continue;
    const auto read = reads_.find(context.u64());
    if (read == reads_.end()) continue;
    const auto done = std::move(read->second.done);
    reads_.erase(read);
    done(absl::OkStatus());
  }
}

bool Replica::propose(const raft::ConfChange& change) {
  // While a change is pending, Raft would replace a second one with an empty entry.
  if (driver_->applied() < last_conf_change_index_) return false;
  if (driver_->propose_conf_change(change) != raft::StepResult::kOk) return false;
  last_conf_change_index_ = driver_->node().core().log().last_index();
  return true;
}

bool Replica::change_cluster(ClusterChange change, raft::NodeId id, Done<AdminResult> done,
                             base::SteadyMs now_ms) {
  if (!is_leader() || fenced_off()) {
    done(AdminResult());
    return false;
  }
  const raft::Core& core = driver_->node().core();
  const ClusterChangePlan plan = plan_change(
      core, [&](raft::NodeId peer) { return is_active(peer, now_ms); }, change, id);
  if (const auto* rejection = std::get_if<Rejection>(&plan)) {
    done(rejected(*rejection));
    return false;
  }
  if (const auto* entry = std::get_if<raft::ConfChange>(&plan)) {
    if (!propose(*entry)) {
      done(rejected(kChangeInProgress));
      return false;
    }
    const raft::EntryId at{core.term(), last_conf_change_index_};
    membership_changes_.push_back({at, [done = std::move(done)](const auto& applied) {
                                     if (!applied.ok()) return done(applied.status());
                                     done(AdminResult{AdminResult::Outcome::kDone, {}, {}});
                                   }});
    process_applied(now_ms);
    return true;
  }
  driver_->transfer_leadership(id);
  process_applied(now_ms);
  done(AdminResult{AdminResult::Outcome::kDone, {}, {}});
  return false;
}

void Replica::complete_membership_changes() {
  while (!membership_changes_.empty() &&
         membership_changes_.front().entry_id.index <= driver_->applied()) {
    const Waiting change = std::move(membership_changes_.front());
    membership_changes_.pop_front();
    if (driver_->log().storage().term(change.entry_id.index) == change.entry_id.term) {
      change.done(nullptr);
    } else {
      change.done(absl::UnavailableError("the leader changed; check the cluster status"));
    }
  }
}

void Replica::promote(base::SteadyMs now_ms) {
  // A voter under repair would count towards the quorum without being able to vote.
  const auto change = plan_promotion(driver_->node().core(), [&](raft::NodeId peer) {
    return is_active(peer, now_ms) && !repairing_peers_.contains(peer);
  });
  if (change) propose(*change);
}

void Replica::configure(const std::function<void(Configure&)>& edit,
                        const Done<std::optional<Configure>>& done) {
  if (!leading()) return done(std::nullopt);
  Configure settings = state_machine_.configuration();
  edit(settings);
  proposals_.push_back({settings, [settings, done](absl::StatusOr<const Committed*> entry) {
                          if (!entry.ok()) return done(entry.status());
                          done(*entry == nullptr ? std::nullopt : std::optional(settings));
                        }});
}

void Replica::step_down(base::SteadyMs now_ms) {
  if (!proposals_.empty()) append(now_ms);  // Raft refuses proposals during the transfer.
  driver_->step_down();
  process_applied(now_ms);
}

void Replica::abandon() {
  fail_lost_proposals(raft::kMaxIndex);
  const absl::Status stopping = absl::UnavailableError("the order executor is stopping");
  for (const Waiting& change : std::exchange(membership_changes_, {})) change.done(stopping);
  for (const auto& [number, read] : std::exchange(reads_, {})) read.done(stopping);
  for (const Proposal& proposal : std::exchange(proposals_, {})) {
    if (proposal.done) proposal.done(nullptr);
  }
}

}  // namespace bookstore::order_executor
