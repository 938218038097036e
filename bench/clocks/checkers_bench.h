#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace bookstore::bench {

struct BenchCheckersOptions {
  std::vector<std::string> services;  // Empty means verification, fraud and suggestions.
  int64_t orders = 1'000'000;         // Per service.
  double rate_per_s = 2'000;
  int64_t tombstone_s = 60;
  std::filesystem::path model;
  bool own_model = false;
  bool as_json = false;
};

// Runs `bench checkers`, a soak test of whether the checkers' memory stays bounded over many
// orders. Returns the exit code: 0 if it does, 1 on error, 2 if memory grew, a call failed or an
// order was not cleared.
int bench_checkers(const BenchCheckersOptions& options);

}  // namespace bookstore::bench
