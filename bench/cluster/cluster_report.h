#pragma once

#include <string>
#include <vector>

#include "bench/cluster/closed_loop_load.h"
#include "terminal/console.h"

namespace bookstore::bench {

// Results of one run of `bench cluster` on one cluster.
struct ClusterResult {
  LoadResult load;
  double cpu_us = 0;  // Per write, total of all three members.
};

// Results for one number of clients, with one entry per round.
struct ClusterRow {
  size_t clients = 0;
  std::vector<ClusterResult> ours, etcd;  // `etcd` is empty if it was not measured.
};

// Both functions report medians over the rounds. `rows` must not be empty.
void print_table(const std::vector<ClusterRow>& rows, terminal::Console& console);
std::string to_json(const std::vector<ClusterRow>& rows);

}  // namespace bookstore::bench
