#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "platform/state/install_paths.h"

namespace bookstore::bench {

struct BenchSearchOptions {
  std::filesystem::path state = platform::default_state_folder();
  std::string database;             // empty: the running platform's
  std::filesystem::path questions;  // empty: bench/search/questions.tsv
  std::filesystem::path model;
  bool own_model = false;
  std::string precision;   // empty: the platform's
  bool scale = false;      // recall and latency instead of quality
  bool crossover = false;  // or from how many vectors on an index pays
  int clients = 8;
  int seconds = 10;  // of each load
  uint64_t seed = 1;
  bool as_json = false;
};

// `bench search`. 0: measured; 1: it could not be done.
int bench_search(const BenchSearchOptions& options);

}  // namespace bookstore::bench
