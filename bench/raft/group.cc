#include "bench/raft/group.h"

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

Group::Member::Member(raft::NodeId id, const raft::ConfState& config)
    : storage(config), random(id), node(options_of(id), storage, random) {}

Group::Group(int nodes, int made_up) {
  raft::ConfState config;
  for (int id = 1; id <= nodes + made_up; ++id) {
    config.voters.push_back(static_cast<raft::NodeId>(id));
  }
  for (int i = 0; i < nodes; ++i) {
    members_.push_back(std::make_unique<Member>(config.voters[i], config));
  }
  members_.front()->node.campaign();
  settle();
  BOOKSTORE_CHECK(members_.front()->node.core().role() == raft::Role::kLeader, "node 1 was not elected");
}

void Group::step(int proposals, std::string_view payload, bool together) {
  raft::Node& leader = members_.front()->node;
  const raft::Index before = members_.front()->applied;
  raft::StepResult result = raft::StepResult::kOk;
  if (together) {
    std::vector<raft::Entry> entries(static_cast<size_t>(proposals));
    for (raft::Entry& entry : entries) entry.data = raft::Payload(payload);
    result = leader.propose(std::move(entries));
  } else {
    for (int i = 0; i < proposals && result == raft::StepResult::kOk; ++i) {
      result = leader.propose(payload);
    }
  }
  BOOKSTORE_CHECK(result == raft::StepResult::kOk, "a proposal was dropped");
  settle();
  for (const auto& member : members_) {
    BOOKSTORE_CHECK(member->applied == before + static_cast<raft::Index>(proposals),
                    member->applied, " after ", before);
  }
}

void Group::settle() {
  for (bool busy = true; busy;) {
    busy = false;
    for (const auto& member : members_) {
      if (!member->node.has_ready()) continue;
      work(*member);
      busy = true;
    }
    for (size_t i = 0; i < on_the_way_.size(); ++i) {
      deliver(std::move(on_the_way_[i]));
    }
    on_the_way_.clear();
  }
}

void Group::deliver(raft::Message&& message) {
  if (message.to <= members_.size()) {
    (void)members_[message.to - 1]->node.step(std::move(message));
    return;
  }
  raft::Message answer{.from = message.to, .to = message.from, .term = message.term};
  if (message.type == raft::MessageType::kAppend) {
    answer.type = raft::MessageType::kAppendResp;
    answer.index = message.index + message.entries.size();
  } else if (message.type == raft::MessageType::kVote) {
    answer.type = raft::MessageType::kVoteResp;
  } else if (message.type == raft::MessageType::kPreVote) {
    answer.type = raft::MessageType::kPreVoteResp;
  } else {
    return;
  }
  (void)members_[message.from - 1]->node.step(std::move(answer));
}

void Group::work(Member& member) {
  raft::Ready& ready = member.ready;
  member.node.ready(&ready);
  if (ready.hard_state) member.storage.set_hard_state(*ready.hard_state);
  member.storage.append(ready.entries);
  for (raft::Message& message : ready.messages) on_the_way_.push_back(std::move(message));
  if (!ready.committed_entries.empty()) member.applied = ready.committed_entries.back().index;
  member.node.advance();
  compact(member);
}

void Group::compact(Member& member) {
  if (member.applied < member.storage.first_index() + 2 * kKeptEntries) return;
  BOOKSTORE_CHECK(member.storage.compact(member.applied - kKeptEntries));
}

}  // namespace bookstore::bench
