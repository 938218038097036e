#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace bookstore::chaos {

// The faults that `./bookstore chaos` can inject. The comments give the suffix for --processes.
enum class How {
  kKill,  // No suffix: SIGKILL.
  kFreeze,  // freeze: pauses the process, then resumes it.
  kCutOff,  // cut-off: drops all traffic in both directions.
  kDeaf,  // deaf: drops inbound traffic.
  kMute,  // mute: drops outbound traffic.
  // minority: partitions a minority that includes the leader from the other members. If there are
  // several orchestrators, the first one is on the minority side.
  kMinority,
  kApart,  // apart: splits the leader from one follower; both reach the rest.
  kSlowLink,  // slow-link: delays all traffic.
  kSlowDisk,  // slow-disk: delays every WAL sync.
  kFullDisk,  // full-disk: fills the leader's disk.
  kRolling,  // rolling: restarts the executors one at a time.
  kGuest,  // guest: adds a member, makes it leader, then removes it.
  kMove,  // move: restarts the platform on different ports.
};

// A fault and its target, parsed from TARGET[:KIND]. Examples: "payment", "leader" (the executor
// leader at injection time), "follower:deaf" (a random follower), "executors" (all at once) and
// "platform:move".
struct Victim {
  std::string text;  // The spec as given on the command line.
  std::string who;
  How how = How::kKill;

  bool needs_network() const { return how >= How::kCutOff && how <= How::kSlowLink; }
};
inline constexpr char kLeader[] = "leader";
inline constexpr char kFollower[] = "follower";
inline constexpr char kExecutors[] = "executors";
inline constexpr char kPlatform[] = "platform";

// Parses fault specs. Each target must be in `processes` or be one of the names above, and must
// support the fault kind; otherwise returns InvalidArgument. Empty `texts` kills each process.
absl::StatusOr<std::vector<Victim>> read_victims(const std::vector<std::string>& texts,
                                                 const std::vector<std::string>& processes);

// Returns every valid spec for the targets leader, follower, executors and platform, except for the
// plain kill of a follower.
std::vector<std::string> all_faults();

}  // namespace bookstore::chaos
