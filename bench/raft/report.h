#pragma once

#include <optional>
#include <string>
#include <vector>

#include "bench/raft/core_bench.h"
#include "bench/raft/log_bench.h"

namespace bookstore::bench {

// Results of one workload of the Raft core.
struct CoreRow {
  const CoreWorkload* workload = nullptr;
  CoreCost ours;
  std::optional<CoreCost> peer;  // etcd/raft, if it was measured.
};

struct LogReport {
  SyncRates one_writer;
  int writers = 0;
  GroupCommit many_writers;
  Recovery recovery;
};

// Results of `bench raft`. A part that was skipped is empty.
struct RaftReport {
  std::vector<CoreRow> core;
  std::optional<LogReport> log;
};

std::string to_text(const RaftReport& report);
std::string to_json(const RaftReport& report);

}  // namespace bookstore::bench
