#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/clock.h"

namespace bookstore::chaos {

// Options of `./bookstore chaos`, the Jepsen-style test that injects faults under checkout load.
struct ChaosOptions {
  int rounds = 3;
  int minutes = 0;    // If not 0, runs for this long in shuffled rounds and ignores `rounds`.
  uint64_t seed = 0;  // Seeds the fault order. 0 picks a random seed.
  double rate_per_s = 50;
  bool raw_cards = false;  // Pays with card numbers instead of payment methods.
  int orchestrators = 2;
  std::vector<std::string> processes;  // Fault specs (fault_spec.h). Empty selects all.
  base::DurationMs pause_ms = 700;     // Pause between recovery and the next fault.
  std::filesystem::path history;       // File for the executor history. Empty: none is recorded.
  std::filesystem::path model;
  bool own_model = false;
  bool keep = false;  // Keeps the state folder even if the run passes.
  bool as_json = false;
  bool check_causality = false;
  std::filesystem::path timelines;  // ShiViz log of all accepted orders. Implies check_causality.
};

// Starts a temporary platform and injects the selected faults one at a time (process kills,
// including the supervisor and PostgreSQL, partitions, slow links and disks, address changes) while
// clients place orders and retry them. Then audits the database and removes the platform.
// Returns the exit code: 0 if every invariant holds, 1 if the run failed, 2 on a violation.
int chaos(const ChaosOptions& options);

}  // namespace bookstore::chaos
