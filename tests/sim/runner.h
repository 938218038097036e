#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tests/sim/simulation.h"

namespace bookstore::sim {

// Selects the simulator: kRaft runs Simulation (simulation.h), kShop runs ShopSimulation (shop.h).
enum class Workload : uint8_t { kRaft, kShop };

// The parameters of run_seeds().
struct Plan {
  Workload workload = Workload::kRaft;
  uint64_t first_seed = 1;
  uint64_t seeds = 1;
  double minutes = 2;  // Simulated time with faults, per seed.
  uint64_t twice = 0;  // The number of seeds that run twice to check determinism.
  unsigned jobs = 1;   // Worker processes.
  bool stop_at_first = false;
  bool progress = false;  // Print progress to stderr.
};

// A seed and the violation that it produced.
struct Failure {
  uint64_t seed = 0;
  std::string violation;
};

// The result of run_seeds().
struct Report {
  uint64_t seeds = 0;  // Completed seeds.
  uint64_t repeated = 0;
  uint64_t halted = 0;
  double seconds = 0;
  Outcome sum;  // Counters summed over all seeds.
  std::vector<Failure> failures;
};

// Returns the names of the workload's faults, in the order of Outcome::faults.
std::vector<const char*> fault_names(Workload workload);

// Returns the shell command that replays `seed` and prints its trace.
std::string replay_command(const Plan& plan, uint64_t seed);

// Runs the seeds in forked worker processes, so that a failed CHECK fails only its own seed. Seeds
// are assigned round-robin; their results do not depend on the number of workers. The failures are
// sorted by seed.
Report run_seeds(const Plan& plan);
// Runs one seed in this process. The result's `violation` is empty on success. Stores the trace in
// `text` and the counters in `outcome` unless they are null.
Failure run_one(Workload workload, uint64_t seed, double minutes, std::string* text,
                Outcome* outcome);

}  // namespace bookstore::sim
