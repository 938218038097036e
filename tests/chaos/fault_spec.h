#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace bookstore::chaos {

// The faults that `./bookstore chaos` can inject. The comments give the suffix for --processes.
enum class FaultKind {
  kKill,          // No suffix: SIGKILL.
  kFreeze,        // freeze: pauses the process, then resumes it.
  kIsolate,       // cut-off: drops all traffic in both directions.
  kDropInbound,   // deaf: drops inbound traffic.
  kDropOutbound,  // mute: drops outbound traffic.
  // minority: partitions a minority that includes the leader from the other members. If there are
  // several orchestrators, the first one is on the minority side.
  kMinorityPartition,
  kPartialPartition,  // apart: splits the leader from one follower; both reach the rest.
  kSlowLink,          // slow-link: delays all traffic.
  kSlowDisk,          // slow-disk: delays every WAL sync.
  kFullDisk,          // full-disk: fills the leader's disk.
  kRollingRestart,    // rolling: restarts the executors one at a time.
  kAddRemoveMember,   // guest: adds a member, makes it leader, then removes it.
  kChangeAddresses,   // move: restarts the platform on different ports.
};

// A fault and its target, parsed from TARGET[:KIND]. Examples: "payment", "leader" (the executor
// leader at injection time), "follower:deaf" (a random follower), "executors" (all at once) and
// "platform:move".
struct FaultSpec {
  std::string text;  // The spec as given on the command line.
  std::string target;
  FaultKind kind = FaultKind::kKill;

  bool is_network_fault() const {
    return kind >= FaultKind::kIsolate && kind <= FaultKind::kSlowLink;
  }
};
inline constexpr char kLeader[] = "leader";
inline constexpr char kFollower[] = "follower";
inline constexpr char kExecutors[] = "executors";
inline constexpr char kPlatform[] = "platform";

// Parses fault specs. Each target must be in `processes` or be one of the names above, and must
// support the fault kind; otherwise returns InvalidArgument. Empty `texts` kills each process.
absl::StatusOr<std::vector<FaultSpec>> parse_fault_specs(const std::vector<std::string>& texts,
                                                         const std::vector<std::string>& processes);

// Returns every valid spec for the targets leader, follower, executors and platform, except for the
// plain kill of a follower.
std::vector<std::string> all_faults();

}  // namespace bookstore::chaos
