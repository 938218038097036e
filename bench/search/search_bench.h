#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "platform/state/install_paths.h"

namespace bookstore::bench {

// Command-line options of `bench search`.
struct BenchSearchOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::string database;  // libpq URL; empty uses the running platform's database.
  std::string url;       // Of the shop's HTTP API; empty uses the running platform's.
  std::vector<std::filesystem::path> queries;  // Empty uses bench/search/queries.tsv.
  std::filesystem::path plot;                  // SVG file to write, or empty.
  std::filesystem::path model;
  std::filesystem::path multilingual_model;  // Empty uses the running platform's, if it has one.
  bool own_model = false;
  std::string precision;   // Empty uses the running platform's precision.
  bool scale = false;      // Measure index recall and latency instead of ranking quality.
  bool crossover = false;  // Measure the size at which the index beats an exact scan.
  int clients = 8;
  int seconds = 10;  // Duration of each load test.
  uint64_t seed = 1;
  bool as_json = false;
};

// Runs `bench search` and prints the results. Returns 0 on success and 1 on error.
int bench_search(const BenchSearchOptions& options);

}  // namespace bookstore::bench
