#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "postgres/pool.h"

namespace bookstore::bench {

// Measures the number of vectors at which the vector index becomes faster than an exact scan
// (`bench search --crossover`) and prints the results to stdout.
//
// For each size from 1,000 to 20,000, copies that many vectors of model `revision` to a temporary
// revision, runs `queries` (embeddings of the same model; must not be empty) sequentially with both
// methods, and deletes the copies. Returns FailedPrecondition if the catalogue has too few vectors.
absl::Status bench_crossover(postgres::Pool& pool, const std::string& conninfo,
                             const std::string& revision,
                             const std::vector<std::vector<float>>& queries, bool as_json);

}  // namespace bookstore::bench
