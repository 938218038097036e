#pragma once

#include <cstdint>
#include <filesystem>

namespace bookstore::bench {

struct BenchRecommendOptions {
  std::filesystem::path model;
  bool own_model = false;
  uint64_t seed = 2;     // The weights were tuned on seeds 1 and 3.
  double loyalty = 0.2;  // See recommend::HistoryConfig.
  bool weigh = false;    // Grid-search the weights instead of comparing methods.
  bool as_json = false;
};

// Runs `bench recommend`, an offline comparison of recommenders on a synthetic purchase history.
// Returns the exit code: 0 on success, 1 on error.
int bench_recommend(const BenchRecommendOptions& options);

}  // namespace bookstore::bench
