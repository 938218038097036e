#pragma once

#include <cstdint>
#include <string>

namespace bookstore::bench {

struct BenchFraudOptions {
  double rate_per_s = 2'000;
  int64_t seconds = 10;
  std::string database;  // libpq URL. Empty starts a temporary database.
  bool as_json = false;
};

// Runs `bench fraud`, which measures scoring latency under open-loop load while the service writes
// its attempt history to PostgreSQL. Returns the exit code: 0 on success, 1 on error, 2 if a call
// failed.
int bench_fraud(const BenchFraudOptions& options);

}  // namespace bookstore::bench
