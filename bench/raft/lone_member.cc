#include "bench/raft/lone_member.h"

#include <limits>

#include "base/status.h"

namespace bookstore::bench {

using order_executor::GroupLog;
using order_executor::Member;

absl::StatusOr<std::unique_ptr<LoneMember>> LoneMember::start(order_executor::Disk& disk) {
  raft::ConfState config;
  config.voters = {1};
  BOOKSTORE_RETURN_IF_ERROR(GroupLog::found(disk, config, "state"));
  auto lone = std::make_unique<LoneMember>();
  Member::Config options;
  options.raft.id = 1;
  options.snapshot_every = std::numeric_limits<raft::Index>::max() / 2;  // Disables snapshots.
  std::vector<std::string> notes;
  BOOKSTORE_ASSIGN_OR_RETURN(lone->member_,
                             Member::start(disk, options, lone->machine_, lone->random_, notes));
  const int enough = 4 * options.raft.election_ticks;
  for (int tick = 0; tick < enough; ++tick) {
    lone->member_->tick();
    BOOKSTORE_RETURN_IF_ERROR(lone->flush());
  }
  if (lone->member_->node().core().role() != raft::Role::kLeader) {
    return absl::InternalError("the single node did not become leader");
  }
  return lone;
}

absl::Status LoneMember::propose(std::string_view payload) {
  if (member_->propose(payload) == raft::StepResult::kOk) return absl::OkStatus();
  BOOKSTORE_RETURN_IF_ERROR(member_->health());
  return absl::ResourceExhaustedError("a proposal was dropped");
}

absl::Status LoneMember::flush() {
  while (const auto write = member_->next_write()) member_->written(*write, member_->write(*write));
  return member_->health();
}

}  // namespace bookstore::bench
