#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <vector>

namespace bookstore::embedding {

// Tokens of one pass through the network: bounds the memory of a call (4 MB for MiniLM) and is
// enough rows for the matrix products to run at full speed.
inline constexpr size_t kPassTokens = 512;

// Which texts go through the network together: their tokens lie in one matrix.
using Batch = std::vector<size_t>;  // indices into the lengths

// Every index once, the longest texts first, in batches of at most `tokens_max` tokens; a text that
// is longer than that is a batch of its own. Longest first, because the batch that ends last
// decides when several threads are done. Texts of one length keep their order. Pure.
std::vector<Batch> plan_batches(std::span<const size_t> lengths, size_t tokens_max);

// Runs job(0) … job(count - 1) on `threads` threads (at least one, at most `count` are started),
// each index once, in order of start. Blocks until all are done. `tick` is called on the caller's
// thread after jobs have finished, with how many; when it says false, no further job starts, those
// under way are finished, and the result is false. `job` must not throw.
bool run_jobs(size_t count, size_t threads, const std::function<void(size_t)>& job,
              const std::function<bool(size_t done)>& tick);

}  // namespace bookstore::embedding
