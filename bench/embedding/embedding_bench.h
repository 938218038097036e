#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace bookstore::bench {

struct BenchEmbeddingOptions {
  std::filesystem::path model;
  bool own_model = false;
  std::filesystem::path catalogue;  // Source of the texts, e.g. data/catalogue.csv.
  int threads = 1;
  int rounds = 5;
  uint64_t seed = 1;                  // For the mixed texts and the queries.
  std::string precision;              // "fp32" or "int8". Empty means both.
  std::filesystem::path peer_python;  // Empty skips the baselines.
  std::filesystem::path peer_work;    // Folder that caches the ONNX export.
  bool as_json = false;
};

// Runs `bench embedding`, which measures embedding throughput and latency. Returns the exit code: 0
// on success, 1 on error, 2 if our vectors differ from those of the baselines.
int bench_embedding(const BenchEmbeddingOptions& options);

}  // namespace bookstore::bench
