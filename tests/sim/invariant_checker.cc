#include "tests/sim/invariant_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"

namespace bookstore::sim {

void InvariantChecker::after_step(const order_executor::RaftDriver& driver, const Models& models) {
  const raft::Core& core = driver.node().core();
  Incarnation& incarnation = incarnations_[core.id()];
  const raft::Index committed = core.log().committed();
  if (core.term() < incarnation.term || committed < incarnation.committed ||
      driver.applied() < incarnation.applied) {
    report_violation(absl::StrCat("node ", core.id(), ": term, commit or applied index decreased"));
  }
  incarnation.term = core.term();
  check_node(driver, models);
  const bool is_leader = core.role() == raft::Role::kLeader;
  const bool was_leader =
      is_leader && incarnation.role == raft::Role::kLeader && incarnation.role_term == core.term();
  if (is_leader && !was_leader) check_leader(core, incarnation);
  incarnation.role = core.role();
  incarnation.role_term = core.term();
  // A leader commits entries of earlier terms only together with one of its own (Raft paper
  // §5.4.2). The step that elects it is exempt, because votes can carry an earlier commit index.
  const raft::Term term = core.log().term(committed).value_or(0);
  if (was_leader && committed > incarnation.committed && term != core.term()) {
    report_violation(absl::StrCat("leader ", core.id(), " of term ", core.term(),
                                  " commits up to entry ", committed, " of term ", term));
  }
  if (committed > incarnation.committed) check_commit(core, incarnation, models);
  incarnation.voters = core.tracker().config().voters;
  incarnation.applied = driver.applied();
  if (driver.applied() > committed) {
    report_violation(absl::StrCat("node ", core.id(), " applied ", driver.applied(),
                                  " beyond its commit ", committed));
  }
}

// Checks that the durable term and vote are preserved, that a node under log repair does not
// campaign, and that the core's configuration is the applied one.
void InvariantChecker::check_node(const order_executor::RaftDriver& driver, const Models& models) {
  const raft::Core& core = driver.node().core();
  const auto model = models.find(core.id());
  const raft::HardState now = core.hard_state();
  if (model != models.end()) {
    const raft::HardState& durable = model->second.hard_state();
    const bool other_vote =
        now.term == durable.term && durable.vote != raft::kNoNode && now.vote != durable.vote;
    if (now.term < durable.term || other_vote) {
      report_violation(absl::StrCat("node ", core.id(), " has lost its term ", durable.term,
                                    " or its vote for ", durable.vote));
    }
  }
  if (core.log_repair().has_value() && core.role() != raft::Role::kFollower) {
    report_violation(absl::StrCat("node ", core.id(), " campaigns during log repair"));
  }
  // The core's configuration is ahead while a snapshot is being written.
  if (core.log().unstable().snapshot() == nullptr &&
      core.tracker().config().state() != driver.configuration()) {
    report_violation(absl::StrCat("node ", core.id(), " uses ", core.tracker().config().to_string(),
                                  " but has applied ", driver.configuration().to_string()));
  }
}

// Checks Election Safety and Leader Completeness (Raft paper, figure 3): a term has one leader, and
// its log contains every entry committed in an earlier term.
void InvariantChecker::check_leader(const raft::Core& core, const Incarnation& incarnation) {
  check_votes(core, incarnation);
  const auto [leader, first] = leaders_.emplace(core.term(), core.id());
  if (!first && leader->second != core.id()) {
    report_violation(absl::StrCat("two leaders of term ", core.term(), ": ", leader->second,
                                  " and ", core.id()));
  }
  const raft::Log& log = core.log();
  for (raft::Index i = log.first_index(); i <= committed_.size(); ++i) {
    if (committed_in_[i - 1] >= core.term()) break;  // Committed in this term or a later one.
    if (committed_[i - 1] != 0 && log.term(i) != committed_[i - 1]) {
      report_violation(absl::StrCat("the leader ", core.id(), " of term ", core.term(),
                                    " lacks the committed entry ", i, " of term ",
                                    committed_[i - 1]));
      return;
    }
  }
}

// Checks that a quorum of each half of the configuration voted for the leader. The configuration
// may be the one before or after the step.
void InvariantChecker::check_votes(const raft::Core& core, const Incarnation& incarnation) {
  const auto won_half = [&](const raft::NodeSet& half) {
    const auto votes = std::count_if(half.begin(), half.end(), [&](raft::NodeId id) {
      const auto vote = votes_.find({core.term(), id});
      return id == core.id() || (vote != votes_.end() && vote->second == core.id());
    });
    return half.empty() || static_cast<size_t>(votes) >= raft::majority_of(half.size());
  };
  const auto won = [&](const raft::JointVoters& both) {
    return won_half(both.incoming) && won_half(both.outgoing);
  };
  const raft::JointVoters& voters = core.tracker().config().voters;
  if (!won(voters) && (incarnation.voters.incoming.empty() || !won(incarnation.voters))) {
    report_violation(absl::StrCat("node ", core.id(), " leads term ", core.term(),
                                  " without the votes of a quorum of ", voters.to_string()));
  }
}

void InvariantChecker::check_commit(const raft::Core& core, Incarnation& incarnation,
                                    const Models& models) {
  const raft::Log& log = core.log();
  const raft::Index from = std::max(incarnation.committed + 1, log.first_index());
  for (raft::Index i = from; i <= log.committed(); ++i) {
    const raft::Term term = log.term(i).value_or(0);
    if (i <= committed_.size()) {
      // Term 0 marks an entry that was only ever observed inside a snapshot.
      if (committed_[i - 1] != term && committed_[i - 1] != 0) {
        report_violation(absl::StrCat("entry ", i, " is committed with term ", committed_[i - 1],
                                      " and, at ", core.id(), ", with ", term));
        return;
      }
      continue;
    }
    committed_.resize(i, 0);
    committed_in_.resize(i, core.term());
    committed_[i - 1] = term;
  }
  if (core.role() == raft::Role::kLeader) {
    check_quorum(core, incarnation, {log.term(log.committed()).value_or(0), log.committed()},
                 models);
  }
  incarnation.committed = log.committed();
}

// Checks that the entry that a leader commits is durable on a quorum of each half of its
// configuration. The configuration before the step also counts, because the commit itself may have
// changed it.
void InvariantChecker::check_quorum(const raft::Core& core, const Incarnation& incarnation,
                                    raft::EntryId committed, const Models& models) {
  const auto durable_on_quorum = [&](const raft::NodeSet& half) {
    const auto count = std::count_if(half.begin(), half.end(), [&](raft::NodeId id) {
      const auto model = models.find(id);
      return model != models.end() && model->second.contains(committed);
    });
    return half.empty() || static_cast<size_t>(count) >= raft::majority_of(half.size());
  };
  const raft::JointVoters& voters = core.tracker().config().voters;
  const auto durable = [&](const raft::JointVoters& both) {
    return durable_on_quorum(both.incoming) && durable_on_quorum(both.outgoing);
  };
  if (!durable(voters) && (incarnation.voters.incoming.empty() || !durable(incarnation.voters))) {
    report_violation(absl::StrCat("leader ", core.id(), " of term ", core.term(), " commits entry ",
                                  committed.index, " which is not durable on a quorum of ",
                                  voters.to_string()));
  }
}

void InvariantChecker::on_send(const raft::Core& from,
                               const order_executor::RaftDriver::PeerMessage& peer_message,
                               const DurableModel& model) {
  const auto* message = std::get_if<raft::Message>(&peer_message.content);
  if (message == nullptr || message->reject) return;
  if (message->type == raft::MessageType::kVoteResp) on_vote(from, *message, model);
  if (message->type != raft::MessageType::kAppendResp) return;
  if (message->index > std::max(model.last(), model.peak_index())) {
    report_violation(absl::StrCat("node ", from.id(), " acknowledges entry ", message->index,
                                  " but is durable only up to ", model.last()));
  }
  raft::EntryId& last = acknowledgements_[from.id()];
  if (message->term != last.term) last = {message->term, 0};
  last.index = std::max(last.index, message->index);
}

void InvariantChecker::on_vote(const raft::Core& voter, const raft::Message& vote,
                               const DurableModel& model) {
  const raft::HardState& durable = model.hard_state();
  if (durable.term < vote.term || (durable.term == vote.term && durable.vote != vote.to)) {
    report_violation(absl::StrCat("node ", voter.id(), " sends its vote of term ", vote.term,
                                  " before it is durable"));
  }
  if (voter.log_repair().has_value()) {
    report_violation(absl::StrCat("node ", voter.id(), " votes during log repair"));
  }
  const auto [known, first] = votes_.emplace(std::pair(vote.term, voter.id()), vote.to);
  if (!first && known->second != vote.to) {
    report_violation(absl::StrCat("node ", voter.id(), " votes for ", known->second, " and ",
                                  vote.to, " in term ", vote.term));
  }
}

void InvariantChecker::on_durable(raft::NodeId node,
                                  const order_executor::RaftStorage::Write& write,
                                  const DurableModel& before, const DurableModel& after) {
  const raft::EntryId acknowledged = acknowledgements_[node];
  if (!after.is_corrupted() && after.hard_state().term == acknowledged.term &&
      after.last() < acknowledged.index) {
    report_violation(absl::StrCat("node ", node, " truncates its log to ", after.last(),
                                  " but had acknowledged ", acknowledged.index,
                                  " to the leader of term ", acknowledged.term));
  }
  // A write may overwrite entries that it appended itself.
  std::map<raft::Index, raft::Term> written_now;
  for (const raft::Message& append : write.appends) {
    if (append.snapshot != nullptr) {
      written_now[append.snapshot->last_included.index] = append.snapshot->last_included.term;
    }
    for (const raft::Entry& entry : append.entries) {
      const auto found = written_now.find(entry.index - 1);
      const raft::Term term_before =
          found != written_now.end() ? found->second : before.term(entry.index - 1).value_or(0);
      check_entry(entry, term_before);
      written_now[entry.index] = entry.term;
    }
  }
}

// Checks Log Matching: entries with the same index and term have the same content and the same
// preceding term.
void InvariantChecker::check_entry(const raft::Entry& entry, raft::Term term_before) {
  const uint64_t hash = base::hash64(entry.data.bytes(), static_cast<uint64_t>(entry.kind) + 1);
  const auto [known, first] =
      written_.try_emplace({entry.index, entry.term}, Written{hash, term_before});
  if (first) return;
  const bool other_before = term_before != 0 && known->second.term_before != 0 &&
                            known->second.term_before != term_before;
  if (known->second.hash != hash || other_before) {
    report_violation(absl::StrCat("entry ", entry.index, " of term ", entry.term,
                                  " differs between nodes in its content or its predecessor"));
  }
}

void InvariantChecker::on_repaired(raft::NodeId node, const DurableModel& before,
                                   const DurableModel& now) {
  for (raft::Index i = committed_.size(); i > 0; --i) {
    const raft::EntryId entry{committed_[i - 1], i};
    if (entry.term == 0 || !before.contains(entry) || now.contains(entry)) continue;
    report_violation(absl::StrCat("node ", node, " finished log repair without entry ", i,
                                  " of term ", entry.term, ", which is committed"));
    return;
  }
}

void InvariantChecker::on_applied(raft::NodeId node, raft::Index index, uint64_t state_hash) {
  const auto [known, first] = states_.emplace(index, state_hash);
  if (!first && known->second != state_hash) {
    report_violation(absl::StrCat("the state of node ", node, " after entry ", index,
                                  " differs from that of other nodes"));
  }
}

void InvariantChecker::on_read(raft::NodeId node, raft::Index min_read_index,
                               raft::Index read_index) {
  if (read_index < min_read_index) {
    report_violation(absl::StrCat("a read at node ", node, " sees entry ", read_index, ", but ",
                                  min_read_index, " had been acknowledged when it began"));
  }
}

}  // namespace bookstore::sim
