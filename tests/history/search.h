#pragma once

#include <cstdint>
#include <vector>

#include "tests/history/operation.h"

namespace bookstore::history {

// The result of a linearizability check.
enum class Verdict : uint8_t {
  kLinearizable,
  kViolation,
  kUndecided,  // The search hit a limit before it had a result.
};

// Resource limits for the search of one order.
struct SearchLimits {
  uint64_t steps_max = 20'000'000;
  size_t memory_bytes_max = size_t{512} << 20;
};

struct SearchResult {
  Verdict verdict = Verdict::kUndecided;
  uint64_t steps = 0;  // Number of times an operation was tried as the next one.
};

// Searches for a linearization of the operations on one order: a sequence in which each operation
// takes effect between its invocation and its response, and every response matches the model
// (Herlihy and Wing 1990). Uses the algorithm of Wing and Gong (1993) with Lowe's memoization; see
// README.md.
SearchResult search(const std::vector<Operation>& operations, const SearchLimits& limits);

}  // namespace bookstore::history
