#pragma once

#include <CLI/CLI.hpp>
#include <memory>

namespace bookstore::bench {

// Adds the subcommand `cluster` to `bench`. It compares the write throughput of three order
// executors with that of etcd, and stores its result in `*exit_code`.
void add_bench_cluster(CLI::App& bench, const std::shared_ptr<int>& exit_code);

}  // namespace bookstore::bench
