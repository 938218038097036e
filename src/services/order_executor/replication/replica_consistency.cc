// The parts of Replica that keep members consistent beyond the log: format negotiation and the
// state hash check (docs/adr/0043).
#include <algorithm>

#include "base/status.h"
#include "order_executor/replication/replica.h"

namespace bookstore::order_executor {
namespace {

// Each check costs one hash per member, so at this interval it costs about as much as one extra
// message.
constexpr base::DurationMs kHashRoundIntervalMs = 1'000;

}  // namespace

PeerMetadata Replica::peer_metadata(base::SteadyMs now_ms) const {
  PeerMetadata metadata{.max_readable_format = kFormat,
                        .max_writable_format = config_.max_writable_format,
                        .cluster_format = format(),
                        .cluster_version = state_machine_.format_version(),
                        .hash_round = hash_check_.round(),
                        .repairing = driver_->log().lost_after().has_value(),
                        .can_execute = can_execute_,
                        .lagging = driver_->lagging_members()};
  if (leading() && time_.synchronised()) metadata.time_ms = time_.now_ms(now_ms);
  if (!leader_state_) {
    std::erase_if(metadata.hash_round.hashes,
                  [this](const auto& entry) { return entry.first != config_.driver.raft.id; });
  }
  return metadata;
}

void Replica::receive_metadata(raft::NodeId from, const PeerMetadata& metadata,
                               base::SteadyMs now_ms) {
  if (metadata.time_ms != 0 && !leader_state_) time_.follow(metadata.time_ms, config_.boot, now_ms);
  formats_[from] = {metadata.max_readable_format, metadata.max_writable_format};
  repairing_peers_.erase(from);
  if (metadata.repairing) repairing_peers_.insert(from);
  peer_can_execute_[from] = metadata.can_execute;
  if (from == driver_->node().core().lead()) reported_lagging_ = metadata.lagging;
  const absl::Status readable = check_format(metadata.cluster_format, metadata.cluster_version);
  if (!readable.ok()) outdated_ = base::str(readable.message());
  // A follower ignores the other hashes until the leader has its own. If it halted before sending
  // that, no running member would report the divergence.
  StateHashCheck::Round theirs = metadata.hash_round;
  if (!leader_state_ && !theirs.hashes.contains(config_.driver.raft.id)) theirs.hashes.clear();
  hash_check_.merge(theirs);
  const uint64_t hash_round = hash_check_.round().index;
  const bool reached = hash_round != 0 && hash_round == state_machine_.applied_index();
  if (reached && !hash_check_.has_own_hash()) hash_check_.record_hash(state_machine_.state_hash());
  evaluate_hash_round();
}

uint32_t Replica::format() const {
  return driver_->applied() == 0 ? 0 : state_machine_.format();
}

uint32_t Replica::max_readable_format(raft::NodeId member) const {
  if (member == config_.driver.raft.id) return kFormat;
  const auto found = formats_.find(member);
  return found == formats_.end() ? 0 : found->second.max_readable_format;
}

void Replica::start_hash_round(base::SteadyMs now_ms) {
  if (now_ms < hash_round_due_ms_ || state_machine_.applied_index() == 0) return;
  const bool again = hash_check_.round().index == state_machine_.applied_index();
  if (again && hash_check_.round().term == term()) return;
  hash_round_due_ms_ = now_ms + kHashRoundIntervalMs;
  hash_check_.start_round(term(), state_machine_.applied_index());
  hash_check_.record_hash(state_machine_.state_hash());
}

void Replica::evaluate_hash_round() {
  const StateHashCheck::Round& hash_round = hash_check_.round();
  const auto& members = driver_->node().core().tracker().progress();
  std::erase_if(mismatches_, [&](const auto& known) {
    const auto& [id, mismatch] = known;
    const bool reported_since =
        hash_round.index != mismatch.index && hash_round.hashes.contains(id);
    return reported_since || members.find(id) == members.end();
  });
  for (const auto& mismatch : hash_check_.find_mismatches(driver_->configuration().voters)) {
    if (!mismatches_.emplace(mismatch.member, mismatch).second) continue;
    ++mismatches_found_;
    if (mismatch.member != config_.driver.raft.id || mismatch.undecided) continue;
    state_diverged_ = true;
    driver_->halt(absl::DataLossError(order_executor::describe(mismatch)));
  }
}

// Proposes a format upgrade once every member allows a newer format. An unresponsive member blocks
// the upgrade, because it may have been downgraded.
void Replica::raise_format(base::SteadyMs now_ms) {
  if (leader_state_->format_upgrade_proposed ||
      state_machine_.format() >= config_.max_writable_format)
    return;
  uint32_t common = config_.max_writable_format;
  for (const auto& [id, peer] : driver_->node().core().tracker().progress()) {
    if (id == config_.driver.raft.id) continue;
    const auto found = formats_.find(id);
    const bool known = found != formats_.end() && is_active(id, now_ms);
    common = std::min(common, known ? found->second.max_writable_format : 0);
  }
  if (common <= state_machine_.format()) return;
  leader_state_->format_upgrade_proposed = true;
  proposals_.push_back({RaiseFormat{common, config_.version}, nullptr});
}

}  // namespace bookstore::order_executor
