#include "order_executor/replication/replica.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "order_executor/clock/cluster_clock.h"

namespace bookstore::order_executor {
namespace {

// The longest that a proposal is held back while the previous append is being synced or replicated.
constexpr base::DurationMs kBatchDelayMs = 10;
// How long a Retire entry, for which no order waits, is held back to join another append.
constexpr base::DurationMs kRetireDelayMs = 250;
// Most orders finish within this time, and their history is then stored in one piece.
constexpr base::DurationMs kHistoryDelayMs = 500;

constexpr char kOrderRemoved[] = "the order has just finished and been removed from the executor";

std::optional<crash::DurableWrite> write_of(const Command& command) {
  using crash::DurableWrite;
  if (std::holds_alternative<Submit>(command)) return DurableWrite::kSubmitEntry;
  if (std::holds_alternative<Begin>(command)) return DurableWrite::kBeginEntry;
  if (std::holds_alternative<Decide>(command)) return DurableWrite::kDecideEntry;
  if (std::holds_alternative<Finish>(command)) return DurableWrite::kFinishEntry;
  if (std::holds_alternative<MarkNeedsAttention>(command))
    return DurableWrite::kNeedsAttentionEntry;
  if (std::holds_alternative<Resume>(command)) return DurableWrite::kResumeEntry;
  if (std::holds_alternative<Fail>(command)) return DurableWrite::kFailEntry;
  if (std::holds_alternative<Retire>(command)) return DurableWrite::kRetireEntry;
  if (std::holds_alternative<AdvanceTime>(command)) return DurableWrite::kTimeEntry;
  return std::nullopt;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Replica>> Replica::start(Disk& disk, const Config& config,
                                                        base::Random& random, base::SteadyMs now_ms,
                                                        std::vector<std::string>& notes) {
  std::unique_ptr<Replica> replica(new Replica(config, random));
  replica->checkpoint_ = load_clock_checkpoint(disk);
  BOOKSTORE_ASSIGN_OR_RETURN(replica->driver_,
                             RaftDriver::start(disk, config.driver, *replica, random, notes));
  if (replica->driver_->is_single_node() && !replica->suspended_) {
    replica->elect_single_node(now_ms);
    BOOKSTORE_RETURN_IF_ERROR(replica->health());
    // The cluster shrank to a single member whose log was already corrupt.
    if (!replica->leading()) return absl::DataLossError(replica->driver_->abstention_reason());
  }
  return replica;
}

void Replica::elect_single_node(base::SteadyMs now_ms) {
  BOOKSTORE_CRASH_BEFORE(kLeadEntry);
  driver_->campaign();
  while (const auto batch = next_write()) written(*batch, write(*batch), now_ms);
  BOOKSTORE_CRASH_AFTER(kLeadEntry);
}

void Replica::suspend(base::SteadyMs now_ms) {
  suspended_ = true;
  permit_orders(false, now_ms);
}

void Replica::resume(raft::EntryId election_floor, base::SteadyMs now_ms) {
  driver_->set_election_floor(election_floor);
  if (std::exchange(suspended_, false) && driver_->is_single_node()) elect_single_node(now_ms);
}

void Replica::permit_orders(bool permitted, base::SteadyMs now_ms) {
  permitted_term_ = permitted ? term() : 0;
  process_applied(now_ms);
}

OrderStateMachine Replica::state_at_end_of_log() const {
  OrderStateMachine state = state_machine_;
  const raft::Log& log = driver_->node().core().log();
  std::vector<raft::Entry> rest;
  (void)log.read(driver_->applied() + 1, log.last_index() + 1, raft::kNoLimit, &rest);
  for (const raft::Entry& unapplied : rest) {
    const auto entry =
        unapplied.is_conf_change() ? std::nullopt : decode_entry(unapplied.data.bytes());
    if (entry && !std::holds_alternative<RaiseFormat>(entry->command)) {
      state.apply(unapplied.index, *entry);
    }
  }
  return state;
}

void Replica::apply(raft::Index index, std::string_view bytes) {
  auto entry = decode_entry(bytes);
  if (!entry) {
    unreadable_ = absl::DataLossError(
        absl::StrCat("entry ", index, " of the order log cannot be read by this version"));
    return;
  }
  if (index <= state_machine_.applied_index()) {
    unreadable_ = absl::DataLossError(absl::StrCat(
        "the snapshot before entry ", index, " of the order log has the state after entry ",
        state_machine_.applied_index(), "; ", RaftStorage::kRejoinAdvice));
    return;
  }
  if (const auto* raise = std::get_if<RaiseFormat>(&entry->command)) {
    unreadable_ = check_format(raise->format, raise->version);
    if (!unreadable_.ok()) return;
  }
  Committed committed{index, std::move(*entry), {}};
  committed.applied = state_machine_.apply(index, committed.entry);
  if (index == hash_check_.round().index) hash_check_.record_hash(state_machine_.state_hash());
  if (leader_state_ || !waiting_.empty()) applied_.push_back(std::move(committed));
}

bool Replica::restore(std::string_view bytes) {
  auto state_machine = OrderStateMachine::decode(bytes);
  if (!state_machine) unreadable_ = OrderStateMachine::check_format_of(bytes);
  if (!state_machine) return false;
  state_machine_ = std::move(*state_machine);
  return true;
}

void Replica::written(const RaftStorage::Write& write, const absl::Status& status,
                      base::SteadyMs now_ms) {
  driver_->written(write, status);
  process_applied(now_ms);
}

void Replica::process_applied(base::SteadyMs now_ms) {
  const raft::Term term = orders_permitted() ? driver_->leader_term().value_or(0) : 0;
  if (leader_state_ && term != leader_state_->term) leader_state_.reset();
  for (Committed& committed : std::exchange(applied_, {})) {
    if (leader_state_) on_leader_applied(committed);
    complete_proposal(committed);
    // A client's entry may have created work for the coordinator.
    wake_at_ms_ = 0;
  }
  fail_lost_proposals(health().ok() ? driver_->applied() : raft::kMaxIndex);
  complete_membership_changes();
  complete_reads();
  // Wait until the entries of an earlier coordinator in the same term have been applied.
  const bool all_applied = driver_->applied() == driver_->node().core().log().last_index();
  if (term != 0 && !leader_state_ && all_applied && health().ok()) become_coordinator(term, now_ms);
}

void Replica::step(base::SteadyMs now_ms) {
  wake_at_ms_ = INT64_MAX;
  if (leading()) step_coordinator(now_ms);
  if (leading()) raise_format(now_ms);
  if (!proposals_.empty() && now_ms >= append_due_ms()) append(now_ms);
}

base::SteadyMs Replica::wake_at_ms() const {
  return proposals_.empty() ? wake_at_ms_ : std::min(wake_at_ms_, append_due_ms());
}

// Each append costs every member a sync and a message, regardless of its size. While one append is
// in flight, new proposals are therefore batched for the next, as in Nagle's algorithm (RFC 896).
base::SteadyMs Replica::append_due_ms() const {
  const bool only_retire = std::ranges::all_of(proposals_, [](const Proposal& proposal) {
    return std::holds_alternative<Retire>(proposal.command);
  });
  if (only_retire) return appended_ms_ + kRetireDelayMs;
  return waiting_.empty() ? 0 : appended_ms_ + kBatchDelayMs;
}

void Replica::append(base::SteadyMs now_ms) {
  std::vector<Proposal> batch = std::exchange(proposals_, {});
  const base::WallMs time_ms = time_.now_ms(now_ms);
  std::vector<std::string> entries;
  entries.reserve(batch.size());
  for (Proposal& proposal : batch) {
    if (const auto write = write_of(proposal.command)) BOOKSTORE_CRASH_BEFORE_ONE(*write);
    entries.push_back(
        encode_entry({time_ms, std::move(proposal.command)}, state_machine_.format()));
  }
  const auto last = leader_state_ ? driver_->append(entries) : std::nullopt;
  if (!last) {
    // The coordinator assumes that its proposals are appended. Discard it; the next one starts from
    // the applied state.
    leader_state_.reset();
    for (const Proposal& proposal : batch) {
      if (proposal.done) proposal.done(nullptr);
    }
    return process_applied(now_ms);
  }
  raft::Index index = last->index - batch.size();
  for (Proposal& proposal : batch) {
    waiting_.push_back({{last->term, ++index}, std::move(proposal.done)});
  }
  appended_ms_ = now_ms;
}

// An entry of a later leader may have replaced the awaited entry, so compare the terms.
void Replica::complete_proposal(const Committed& committed) {
  fail_lost_proposals(committed.index - 1);
  if (waiting_.empty() || waiting_.front().entry_id.index != committed.index) return;
  if (driver_->log().storage().term(committed.index) != waiting_.front().entry_id.term) return;
  if (const auto write = write_of(committed.entry.command)) BOOKSTORE_CRASH_AFTER_ONE(*write);
  const OnApplied done = std::move(waiting_.front().done);
  waiting_.pop_front();
  if (done) done(&committed);
}

void Replica::fail_lost_proposals(raft::Index until) {
  while (!waiting_.empty() && waiting_.front().entry_id.index <= until) {
    const OnApplied done = std::move(waiting_.front().done);
    waiting_.pop_front();
    if (!done) continue;
    done(health().ok() ? absl::UnavailableError("the leader changed; query the order by id")
                       : health());
  }
}

void Replica::submit(Submit submit, bool disk_full, Done<Submitted> done, base::SteadyMs now_ms) {
  if (!leading()) return done(Submitted{Outcome::kNotLeader, {}, ""});
  if (const auto known = state_machine_.find(submit.id)) {
    // A resubmission with a later accept_before still needs an entry, to extend the id's retention.
    const bool keeps_longer = submit.accept_before_ms > state_machine_.accept_before_ms(submit.id);
    if (!keeps_longer) return respond_with_known_order(submit.id, std::move(done), now_ms);
  } else if (disk_full) {
    return done(Submitted{Outcome::kDiskFull, {}, ""});
  }
  proposals_.push_back(
      {std::move(submit), [this, done = std::move(done)](absl::StatusOr<const Committed*> entry) {
         if (!entry.ok()) return done(entry.status());
         if (*entry == nullptr) return done(Submitted{Outcome::kNotLeader, {}, ""});
         done(submit_result(**entry));
       }});
}

// Uses ReadIndex because another member may have applied more and already reported it. A client
// must never see an older state afterwards.
void Replica::respond_with_known_order(const ids::OrderId& id, Done<Submitted> done,
                                       base::SteadyMs now_ms) {
  read(
      [this, id, done = std::move(done)](const absl::Status& current) {
        if (!current.ok()) return done(current);
        const auto known = state_machine_.find(id);
        if (!known) return done(absl::UnavailableError(kOrderRemoved));
        done(Submitted{Outcome::kDuplicate, *known, ""});
      },
      now_ms);
}

absl::StatusOr<Replica::Submitted> Replica::submit_result(const Committed& committed) {
  const ids::OrderId& id = std::get<Submit>(committed.entry.command).id;
  // After a partition, the order's entire lifecycle may have been applied in one batch.
  const auto known = state_machine_.find(id);
  const bool in_state_machine = committed.applied.verdict == Verdict::kApplied ||
                                committed.applied.verdict == Verdict::kDuplicate;
  if (in_state_machine && !known) return absl::UnavailableError(kOrderRemoved);
  switch (committed.applied.verdict) {
    case Verdict::kApplied: {
      // The entry is committed, so the order is accepted even if this member has since been
      // deposed.
      std::string clock = known->clock;
      if (leader_state_) {
        clock = leader_state_->clocks.tick(*state_machine_.order(id), "send Submit reply");
        leader_state_->clocks.flush_at(id, appended_ms_ + kHistoryDelayMs);
      }
      return Submitted{Outcome::kAccepted, *known, std::move(clock)};
    }
    case Verdict::kDuplicate:
      return Submitted{Outcome::kDuplicate, *known, ""};
    case Verdict::kExpired:
      return Submitted{Outcome::kExpired, {}, ""};
    case Verdict::kQueueFull:
      return Submitted{Outcome::kQueueFull, {}, ""};
    case Verdict::kNoEffect:
    case Verdict::kIllegal:
      break;
  }
  base::check_failed(__FILE__, __LINE__, "a verdict that a Submit can have",
                     absl::StrCat(static_cast<int>(committed.applied.verdict)));
}

void Replica::administer(Planner plan, const ids::OrderId& id, const Done<AdminResult>& done) {
  if (!leading()) return done(AdminResult());
  Plan planned = plan(state_machine_, id);
  if (const auto* rejection = std::get_if<Rejection>(&planned)) return done(reject(id, *rejection));
  Command& command = std::get<Command>(planned);
  if (std::holds_alternative<Decide>(command) && state_machine_.order(id)->index < first_index_) {
    return done(reject(id, {"may_be_charged",
                            "a recovery has resubmitted the order, which may already have been "
                            "charged: wait until it finishes or needs attention"}));
  }
  add_clock(command);  // an operator's decision is also a causal event
  proposals_.push_back(
      {std::move(command), [this, plan, id, done](absl::StatusOr<const Committed*> entry) {
         if (!entry.ok()) return done(entry.status());
         if (*entry == nullptr) return done(AdminResult());
         if ((*entry)->applied.verdict == Verdict::kApplied) {
           const auto known = state_machine_.find(id);
           if (!known) return done(absl::UnavailableError(kOrderRemoved));
           return done(AdminResult{AdminResult::Outcome::kDone, {}, *known});
         }
         // An earlier entry changed the order. Plan again from its new state.
         administer(plan, id, done);
       }});
}

Replica::AdminResult Replica::reject(const ids::OrderId& id, const Rejection& rejection) const {
  const auto known = state_machine_.find(id);
  if (!known) return {AdminResult::Outcome::kUnknownOrder, rejection, {}};
  return {AdminResult::Outcome::kRejected, rejection, *known};
}

}  // namespace bookstore::order_executor
