// The parts of Replica that keep members consistent beyond the log: format negotiation and the
// state hash check (docs/adr/0043).
#include <algorithm>

#include "base/status.h"
#include "order_executor/replication/replica.h"

namespace bookstore::order_executor {
namespace {

// Each check costs one hash per member, so at this interval it costs about as much as one extra
// message.
constexpr base::DurationMs kCompareEveryMs = 1'000;

}  // namespace

Tidings Replica::tidings(base::SteadyMs now_ms) const {
  Tidings tidings{.reads = kFormat,
                  .agrees_to = config_.agrees_to,
                  .group_format = format(),
                  .group_version = machine_.format_version(),
                  .states = states_.question()};
  if (leading() && time_.settled()) tidings.time_ms = time_.now_ms(now_ms);
  if (!leading_) {
    std::erase_if(tidings.states.answers,
                  [this](const auto& answer) { return answer.first != config_.member.raft.id; });
  }
  return tidings;
}

void Replica::hear(raft::NodeId from, const Tidings& tidings, base::SteadyMs now_ms) {
  if (tidings.time_ms != 0 && !leading_) time_.follow(tidings.time_ms, config_.boot, now_ms);
  formats_[from] = {tidings.reads, tidings.agrees_to};
  const absl::Status readable = check_format(tidings.group_format, tidings.group_version);
  if (!readable.ok()) outdated_ = base::str(readable.message());
  states_.hear(tidings.states);
  const uint64_t asked = states_.question().index;
  const bool reached = asked != 0 && asked == machine_.applied_index();
  if (reached && !states_.answered()) states_.answer(machine_.state_hash());
  judge_states();
}

uint32_t Replica::format() const {
  return member_->applied() == 0 ? 0 : machine_.format();
}

uint32_t Replica::reads(raft::NodeId member) const {
  if (member == config_.member.raft.id) return kFormat;
  const auto heard = formats_.find(member);
  return heard == formats_.end() ? 0 : heard->second.reads;
}

void Replica::compare_states(base::SteadyMs now_ms) {
  if (now_ms < compare_due_ms_ || machine_.applied_index() == 0) return;
  const bool again = states_.question().index == machine_.applied_index();
  if (again && states_.question().term == term()) return;
  compare_due_ms_ = now_ms + kCompareEveryMs;
  states_.ask(term(), machine_.applied_index());
  states_.answer(machine_.state_hash());
}

void Replica::judge_states() {
  const StateCheck::Question& asked = states_.question();
  const auto& members = member_->node().core().tracker().progress();
  std::erase_if(differ_, [&](const auto& known) {
    const auto& [id, difference] = known;
    const bool answered_since = asked.index != difference.index && asked.answers.contains(id);
    return answered_since || members.find(id) == members.end();
  });
  for (const auto& difference : states_.judge(member_->configuration().voters)) {
    if (!differ_.emplace(difference.member, difference).second) continue;
    ++differences_found_;
    if (difference.member != config_.member.raft.id || difference.undecided) continue;
    state_is_wrong_ = true;
    member_->give_up(absl::DataLossError(order_executor::describe(difference)));
  }
}

// Proposes a format upgrade once every member allows a newer format. An unresponsive member blocks
// the upgrade, because it may have been downgraded.
void Replica::raise_format(base::SteadyMs now_ms) {
  if (leading_->raises || machine_.format() >= config_.agrees_to) return;
  uint32_t common = config_.agrees_to;
  for (const auto& [id, peer] : member_->node().core().tracker().progress()) {
    if (id == config_.member.raft.id) continue;
    const auto heard = formats_.find(id);
    const bool known = heard != formats_.end() && answers(id, now_ms);
    common = std::min(common, known ? heard->second.agrees_to : 0);
  }
  if (common <= machine_.format()) return;
  leading_->raises = true;
  proposals_.push_back({Raise{common, config_.version}, nullptr});
}

}  // namespace bookstore::order_executor
