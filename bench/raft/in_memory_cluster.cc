#include "bench/raft/in_memory_cluster.h"

#include "base/check.h"

namespace bookstore::bench {
namespace {

constexpr raft::Index kKeptEntries = 5'000;

raft::Options options_of(raft::NodeId id) {
  raft::Options options;
  options.id = id;
  return options;
}

}  // namespace

InMemoryCluster::Member::Member(raft::NodeId id, const raft::ConfState& config)
    : storage(config), random(id), node(options_of(id), storage, random) {}

InMemoryCluster::InMemoryCluster(int nodes, int fake_voters) {
  raft::ConfState config;
  for (int id = 1; id <= nodes + fake_voters; ++id) {
    config.voters.push_back(static_cast<raft::NodeId>(id));
  }
  for (int i = 0; i < nodes; ++i) {
    members_.push_back(std::make_unique<Member>(config.voters[i], config));
  }
  members_.front()->node.campaign();
  run_until_idle();
  BOOKSTORE_CHECK(members_.front()->node.core().role() == raft::Role::kLeader,
                  "node 1 was not elected");
}

void InMemoryCluster::step(int proposals, std::string_view payload, bool batched) {
  raft::Node& leader = members_.front()->node;
  const raft::Index before = members_.front()->applied;
  raft::StepResult result = raft::StepResult::kOk;
  if (batched) {
    std::vector<raft::Entry> entries(static_cast<size_t>(proposals));
    for (raft::Entry& entry : entries) entry.data = raft::Payload(payload);
    result = leader.propose(std::move(entries));
  } else {
    for (int i = 0; i < proposals && result == raft::StepResult::kOk; ++i) {
      result = leader.propose(payload);
    }
  }
  BOOKSTORE_CHECK(result == raft::StepResult::kOk, "a proposal was dropped");
  run_until_idle();
  for (const auto& member : members_) {
    BOOKSTORE_CHECK(member->applied == before + static_cast<raft::Index>(proposals),
                    member->applied, " after ", before);
  }
}

void InMemoryCluster::run_until_idle() {
  for (bool busy = true; busy;) {
    busy = false;
    for (const auto& member : members_) {
      if (!member->node.has_ready()) continue;
      process_ready(*member);
      busy = true;
    }
    for (size_t i = 0; i < in_flight_.size(); ++i) {
      deliver(std::move(in_flight_[i]));
    }
    in_flight_.clear();
  }
}

void InMemoryCluster::deliver(raft::Message&& message) {
  if (message.to <= members_.size()) {
    (void)members_[message.to - 1]->node.step(std::move(message));
    return;
  }
  raft::Message response{.from = message.to, .to = message.from, .term = message.term};
  if (message.type == raft::MessageType::kAppend) {
    response.type = raft::MessageType::kAppendResp;
    response.index = message.index + message.entries.size();
  } else if (message.type == raft::MessageType::kVote) {
    response.type = raft::MessageType::kVoteResp;
  } else if (message.type == raft::MessageType::kPreVote) {
    response.type = raft::MessageType::kPreVoteResp;
  } else {
    return;
  }
  (void)members_[message.from - 1]->node.step(std::move(response));
}

void InMemoryCluster::process_ready(Member& member) {
  raft::Ready& ready = member.ready;
  member.node.ready(&ready);
  if (ready.hard_state) member.storage.set_hard_state(*ready.hard_state);
  member.storage.append(ready.entries);
  for (raft::Message& message : ready.messages) in_flight_.push_back(std::move(message));
  if (!ready.committed_entries.empty()) member.applied = ready.committed_entries.back().index;
  member.node.advance();
  compact(member);
}

void InMemoryCluster::compact(Member& member) {
  if (member.applied < member.storage.first_index() + 2 * kKeptEntries) return;
  BOOKSTORE_CHECK(member.storage.compact(member.applied - kKeptEntries));
}

}  // namespace bookstore::bench
