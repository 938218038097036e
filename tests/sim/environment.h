#pragma once

#include <cstdint>
#include <string>

#include "base/random.h"
#include "raft/options.h"

namespace bookstore::sim {

// Simulated time is in microseconds.
inline constexpr uint64_t kMs = 1'000;
inline constexpr uint64_t kSecond = 1'000 * kMs;

// The kinds of faults that Simulation injects.
enum class Fault : uint8_t {
  kCrash,             // Power loss, followed later by a restart.
  kCrashInWrite,      // Power loss partway through a disk write.
  kProcessCrash,      // The process crashes but the host does not, so the page cache survives.
  kPause,             // The process is suspended while time and the network advance.
  kPartition,         // A temporary partition into two sides.
  kOneWayLink,        // One direction of one link drops messages.
  kClog,              // A link delays all messages for a while, then delivers them.
  kSlowDisk,          // Syncs temporarily take up to five seconds.
  kSyncError,         // One sync fails and the next one succeeds.
  kFullDisk,          // The disk is temporarily full.
  kBitFlip,           // Corrupts bytes of a file while its node is down.
  kWriteFault,        // An acknowledged write is lost or misdirected.
  kMembershipChange,  // A membership change is proposed.
  kTransfer,          // Leadership is transferred.
  kUnreachable,       // The transport reports a peer as unreachable.
  kClockStep,         // A node's clock rate changes.
};
constexpr int kFaults = 16;
const char* name_of(Fault fault);

// The state machine that the cluster replicates (state_machines.h).
enum class StateMachineKind : uint8_t { kHash, kOrders };

// The randomised configuration of one Simulation, derived from the seed: the cluster, its options,
// the network, the workload and the fault rates.
struct Environment {
  size_t initial_voters = 3;  // 1 to 7.
  size_t node_count = 3;      // All nodes, including those that may join later.
  raft::Options options;
  StateMachineKind state_machine = StateMachineKind::kHash;
  uint64_t segment_size = 0;
  uint64_t snapshot_every = 0;
  uint64_t retained_entries = 0;
  uint64_t chunk_bytes = 0;

  // Network behaviour; the probabilities are per message.
  double loss = 0;
  double duplication = 0;
  double chunk_corruption = 0;
  uint64_t delay_us = 0;    // Mean message delay.
  double tail = 0;          // Probability of a delay that is 10 to 100 times longer.
  uint64_t sync_us = 0;     // Mean duration of a write.
  double clock_spread = 0;  // Maximum relative deviation of a node's tick length.

  uint64_t proposal_every_us = 0;
  uint64_t read_every_us = 0;
  uint64_t payload_max = 0;
  // Mean interval between faults of each kind, cluster-wide; 0 disables the kind.
  uint64_t fault_every_us[kFaults] = {};

  std::string to_string() const;
};

// Returns a random environment.
Environment draw_environment(base::Random& random);

}  // namespace bookstore::sim
