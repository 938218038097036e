#include "bench/raft/single_node.h"

#include <limits>

#include "base/status.h"

namespace bookstore::bench {

using order_executor::RaftDriver;
using order_executor::RaftStorage;

absl::StatusOr<std::unique_ptr<SingleNode>> SingleNode::start(order_executor::Disk& disk) {
  raft::ConfState config;
  config.voters = {1};
  BOOKSTORE_RETURN_IF_ERROR(RaftStorage::bootstrap(disk, config, "state"));
  auto node = std::make_unique<SingleNode>();
  RaftDriver::Config options;
  options.raft.id = 1;
  options.snapshot_every = std::numeric_limits<raft::Index>::max() / 2;  // Disables snapshots.
  std::vector<std::string> warnings;
  BOOKSTORE_ASSIGN_OR_RETURN(node->member_, RaftDriver::start(disk, options, node->state_machine_,
                                                              node->random_, warnings));
  const int election_ticks_max = 4 * options.raft.election_ticks;
  for (int tick = 0; tick < election_ticks_max; ++tick) {
    node->member_->tick();
    BOOKSTORE_RETURN_IF_ERROR(node->flush());
  }
  if (node->member_->node().core().role() != raft::Role::kLeader) {
    return absl::InternalError("the single node did not become leader");
  }
  return node;
}

absl::Status SingleNode::propose(std::string_view payload) {
  if (member_->propose(payload) == raft::StepResult::kOk) return absl::OkStatus();
  BOOKSTORE_RETURN_IF_ERROR(member_->health());
  return absl::ResourceExhaustedError("a proposal was dropped");
}

absl::Status SingleNode::flush() {
  while (const auto write = member_->next_write()) member_->written(*write, member_->write(*write));
  return member_->health();
}

}  // namespace bookstore::bench
