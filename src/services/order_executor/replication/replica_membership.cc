// The cluster-facing part of Replica: peer messages, linearizable reads and membership changes.
#include "base/bytes.h"
#include "order_executor/replication/replica.h"

namespace bookstore::order_executor {
namespace {

constexpr base::DurationMs kReadMs = 1'000;  // long enough to span an election
constexpr size_t kReadsMax = 10'000;
// A few heartbeat intervals. A member that failed more recently still counts as active, so a
// removal in that window can cost the cluster its majority.
constexpr base::DurationMs kSilentMs = 500;

Replica::AdminAnswer refused(Refusal refusal) {
  return {Replica::AdminAnswer::Outcome::kRefused, std::move(refusal), {}};
}

const Refusal kChanging{"change_in_progress", "a membership change is in progress: retry shortly"};

}  // namespace

void Replica::tick(base::SteadyMs now_ms) {
  if (outdated_.empty()) member_->tick();
  if (leading()) promote(now_ms);
  if (leading()) compare_states(now_ms);
  for (auto read = reads_.begin(); read != reads_.end() && read->second.until_ms <= now_ms;) {
    const auto done = std::move(read->second.done);
    read = reads_.erase(read);
    done(absl::UnavailableError("the read timed out waiting for a majority of the order executor"));
  }
  settle(now_ms);
}

void Replica::receive(raft::NodeId from, Member::Content content, base::SteadyMs now_ms) {
  heard_ms_[from] = now_ms;
  if (!outdated_.empty()) return;
  (void)member_->receive(from, std::move(content));
  settle(now_ms);
}

bool Replica::answers(raft::NodeId peer, base::SteadyMs now_ms) const {
  const auto heard = heard_ms_.find(peer);
  return heard != heard_ms_.end() && now_ms - heard->second < kSilentMs;
}

void Replica::read(std::function<void(const absl::Status&)> done, base::SteadyMs now_ms) {
  if (reads_.size() >= kReadsMax) {
    return done(absl::ResourceExhaustedError("the order executor has too many pending reads"));
  }
  const uint64_t number = ++reads_asked_;
  base::ByteWriter context;
  context.u64(life_);
  context.u64(number);
  reads_.emplace(number, Read{std::move(done), now_ms + kReadMs});
  if (member_->read_index(context.bytes()) == raft::StepResult::kOk) return settle(now_ms);
  const auto dropped = reads_.extract(number);
  dropped.mapped().done(absl::UnavailableError("the order executor has no leader"));
}

void Replica::answer_reads() {
  for (const raft::ReadState& state : member_->take_reads()) {
    base::ByteReader context(state.context.bytes());
    if (context.u64() != life_) continue;
    const auto read = reads_.find(context.u64());
    if (read == reads_.end()) continue;
    const auto done = std::move(read->second.done);
    reads_.erase(read);
    done(absl::OkStatus());
  }
}

bool Replica::propose(const raft::ConfChange& change) {
  // While a change is pending, Raft would replace a second one with an empty entry.
  if (member_->applied() < group_changed_at_) return false;
  if (member_->propose_conf_change(change) != raft::StepResult::kOk) return false;
  group_changed_at_ = member_->node().core().log().last_index();
  return true;
}

void Replica::change_group(ClusterChange change, raft::NodeId id, Done<AdminAnswer> done,
                           base::SteadyMs now_ms) {
  if (!leading()) return done(AdminAnswer());
  const raft::Core& core = member_->node().core();
  const GroupPlan plan = plan_change(
      core, [&](raft::NodeId peer) { return answers(peer, now_ms); }, change, id);
  if (const auto* refusal = std::get_if<Refusal>(&plan)) return done(refused(*refusal));
  if (const auto* entry = std::get_if<raft::ConfChange>(&plan)) {
    if (!propose(*entry)) return done(refused(kChanging));
    const raft::EntryId at{core.term(), group_changed_at_};
    group_changes_.push_back({at, [done = std::move(done)](const auto& applied) {
                                if (!applied.ok()) return done(applied.status());
                                done(AdminAnswer{AdminAnswer::Outcome::kDone, {}, {}});
                              }});
    return settle(now_ms);
  }
  member_->transfer_leadership(id);
  settle(now_ms);
  done(AdminAnswer{AdminAnswer::Outcome::kDone, {}, {}});
}

void Replica::answer_group_changes() {
  while (!group_changes_.empty() && group_changes_.front().at.index <= member_->applied()) {
    const Waiting change = std::move(group_changes_.front());
    group_changes_.pop_front();
    if (member_->log().storage().term(change.at.index) == change.at.term) {
      change.done(nullptr);
    } else {
      change.done(absl::UnavailableError("the leader changed; check the cluster status"));
    }
  }
}

void Replica::promote(base::SteadyMs now_ms) {
  const auto change = plan_promotion(member_->node().core(),
                                     [&](raft::NodeId peer) { return answers(peer, now_ms); });
  if (change) propose(*change);
}

void Replica::configure(const std::function<void(Configure&)>& edit,
                        Done<std::optional<Configure>> done) {
  if (!leading()) return done(std::nullopt);
  Configure settings = machine_.configuration();
  edit(settings);
  proposals_.push_back({settings, [settings, done](absl::StatusOr<const Committed*> entry) {
                          if (!entry.ok()) return done(entry.status());
                          done(*entry == nullptr ? std::nullopt : std::optional(settings));
                        }});
}

void Replica::hand_over(base::SteadyMs now_ms) {
  member_->hand_over();
  settle(now_ms);
}

void Replica::abandon() {
  answer_lost(raft::kEveryIndex);
  const absl::Status stopping = absl::UnavailableError("the order executor is stopping");
  for (const Waiting& change : std::exchange(group_changes_, {})) change.done(stopping);
  for (const auto& [number, read] : std::exchange(reads_, {})) read.done(stopping);
  for (const Proposal& proposal : std::exchange(proposals_, {})) {
    if (proposal.done) proposal.done(nullptr);
  }
}

}  // namespace bookstore::order_executor
