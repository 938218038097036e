// The cluster-facing part of Replica: peer messages, linearizable reads and membership changes.
#include <algorithm>

#include "base/bytes.h"
#include "order_executor/replication/replica.h"

namespace bookstore::order_executor {
namespace {

constexpr base::DurationMs kReadTimeoutMs = 1'000;  // long enough to span an election
constexpr size_t kReadsMax = 10'000;
constexpr base::DurationMs kActiveWindowMs = 500;  // a few heartbeat intervals
// Members notice the start and the end of a shared outage a few seconds apart.
constexpr base::DurationMs kSuccessorConfirmationMs = 8'000;

Replica::AdminResult rejected(Rejection rejection) {
  return {Replica::AdminResult::Outcome::kRejected, std::move(rejection), {}};
}

const Rejection kChangeInProgress{"change_in_progress",
                                  "a membership change is in progress: retry shortly"};

}  // namespace

void Replica::tick(base::SteadyMs now_ms) {
  if (outdated_.empty() && !suspended_) driver_->tick();
  if (removal_) continue_removal(now_ms);
  if (is_leader()) promote(now_ms);
  transfer_if_unable_to_execute(now_ms);
  if (leading() && !driver_->is_single_node()) start_hash_round(now_ms);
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

bool Replica::is_lagging(raft::NodeId member) const {
  const bool leads = driver_->node().core().role() == raft::Role::kLeader;
  return std::ranges::count(leads ? driver_->lagging_members() : reported_lagging_, member) > 0;
}

bool Replica::majority_is_lagging() const {
  const std::vector<raft::NodeId>& voters = driver_->configuration().voters;
  const auto lags = [this](raft::NodeId voter) { return is_lagging(voter); };
  return is_leader() && 2 * std::ranges::count_if(voters, lags) >= std::ssize(voters);
}

// Valid only on the leader.
bool Replica::is_healthy(raft::NodeId member, base::SteadyMs now_ms) const {
  const bool responds = member == config_.driver.raft.id || is_active(member, now_ms);
  return responds && !is_lagging(member);
}

// The timers restart with each attempt, so that a transfer that fails is not repeated at once.
void Replica::transfer_if_unable_to_execute(base::SteadyMs now_ms) {
  if (can_execute_ || driver_->node().core().role() != raft::Role::kLeader)
    return successor_since_ms_.clear();
  // The times are kept during a transfer, so that the next voter is tried if it fails.
  if (!is_leader()) return;
  for (const raft::NodeId voter : driver_->configuration().voters) {
    if (!peer_can_execute_[voter] || repairing_peers_.contains(voter)) {
      successor_since_ms_.erase(voter);
      continue;
    }
    const base::SteadyMs since_ms = successor_since_ms_.try_emplace(voter, now_ms).first->second;
    if (now_ms - since_ms < kSuccessorConfirmationMs || !is_healthy(voter, now_ms)) continue;
    successor_since_ms_.erase(voter);
    if (!proposals_.empty()) append(now_ms);  // Raft refuses proposals during the transfer.
    return driver_->transfer_leadership(voter);
  }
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
  if (removal_ || driver_->applied() < last_conf_change_index_) return false;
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
      core, [&](raft::NodeId peer) { return is_healthy(peer, now_ms); }, change, id);
  if (const auto* rejection = std::get_if<Rejection>(&plan)) {
    done(rejected(*rejection));
    return false;
  }
  if (const auto* entry = std::get_if<raft::ConfChange>(&plan)) {
    if (change != ClusterChange::kRemove) return begin_change(*entry, std::move(done));
    // In an idle cluster, only a write reveals a stalled disk.
    const auto probe = removal_ ? std::nullopt : driver_->append({""});
    if (!probe) {
      done(rejected(kChangeInProgress));
      return false;
    }
    removal_ = Removal{.member = id, .probe = *probe, .done = std::move(done)};
    return true;
  }
  driver_->transfer_leadership(id);
  process_applied(now_ms);
  done(AdminResult{AdminResult::Outcome::kDone, {}, {}});
  return false;
}

bool Replica::begin_change(const raft::ConfChange& change, Done<AdminResult> done) {
  if (!propose(change)) {
    done(rejected(kChangeInProgress));
    return false;
  }
  membership_changes_.push_back({{term(), last_conf_change_index_}, std::move(done)});
  return true;
}

void Replica::continue_removal(base::SteadyMs now_ms) {
  Removal removal = *std::exchange(removal_, std::nullopt);
  if (!is_leader() || term() != removal.probe.term) return removal.done(AdminResult());
  const raft::Core& core = driver_->node().core();
  const auto has_stored_probe = [&](raft::NodeId member) {
    return is_healthy(member, now_ms) &&
           core.tracker().progress().find(member)->second.match() >= removal.probe.index;
  };
  const ClusterChangePlan plan =
      plan_change(core, has_stored_probe, ClusterChange::kRemove, removal.member);
  if (const auto* rejection = std::get_if<Rejection>(&plan)) {
    if (rejection->code != "no_majority" || ++removal.ticks > driver_->lag_ticks_max())
      return removal.done(rejected(*rejection));
    removal_ = std::move(removal);
  } else if (removal.member == core.id()) {
    // A removed leader could not append the entry that completes the change.
    step_down(now_ms);
    removal.done(AdminResult());
  } else {
    begin_change(std::get<raft::ConfChange>(plan), std::move(removal.done));
  }
}

// After a restart, a member uses the configuration at its stored commit index. It stores that index
// with the next entry, so a change is done once an entry that follows its commit is applied too.
void Replica::complete_membership_changes() {
  while (!membership_changes_.empty() &&
         membership_changes_.front().entry_id.index <= driver_->applied()) {
    MembershipChange change = std::move(membership_changes_.front());
    membership_changes_.pop_front();
    const bool committed =
        driver_->log().storage().term(change.entry_id.index) == change.entry_id.term;
    if (committed && change.applied) {
      change.done(AdminResult{AdminResult::Outcome::kDone, {}, {}});
    } else if (const auto next = committed ? driver_->append({""}) : std::nullopt) {
      membership_changes_.push_back({*next, std::move(change.done), true});
    } else {
      change.done(absl::UnavailableError("the leader changed; check the cluster status"));
    }
  }
}

void Replica::promote(base::SteadyMs now_ms) {
  // A voter under repair would count towards the quorum without being able to vote.
  const auto change = plan_promotion(driver_->node().core(), [&](raft::NodeId peer) {
    return is_healthy(peer, now_ms) && !repairing_peers_.contains(peer);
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
  if (const auto removal = std::exchange(removal_, std::nullopt)) removal->done(AdminResult());
  for (const auto& change : std::exchange(membership_changes_, {})) change.done(stopping);
  for (const auto& [number, read] : std::exchange(reads_, {})) read.done(stopping);
  for (const Proposal& proposal : std::exchange(proposals_, {})) {
    if (proposal.done) proposal.done(nullptr);
  }
}

}  // namespace bookstore::order_executor
