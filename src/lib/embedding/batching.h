#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <vector>

namespace bookstore::embedding {

// Batching and threading helpers for the encoder and for bulk encoding (bulk.h).

// Maximum number of tokens in one forward pass. Bounds the memory of a call (4 MB for MiniLM) and
// gives the matrix multiplications enough rows to run at full speed.
inline constexpr size_t kPassTokens = 512;

// Texts that share one forward pass. Their tokens form one matrix.
using Batch = std::vector<size_t>;  // Indices into the `lengths` of plan_batches().

// Partitions the indices of `lengths`, the token counts of the texts, into batches of at most
// `tokens_max` tokens. A longer text gets its own batch. Texts are stably sorted by descending
// length, so that the cheapest batches run last and parallel threads finish close together. Pure.
std::vector<Batch> plan_batches(std::span<const size_t> lengths, size_t tokens_max);

// Runs job(0) to job(count - 1) once each, started in index order, on `threads` new threads (at
// least one, at most `count`). Blocks until they finish. `job` must not throw.
//
// `on_progress` is called on the calling thread with the number of finished jobs. If it returns
// false, no further job starts, jobs in flight finish, and the function returns false.
bool run_jobs(size_t count, size_t threads, const std::function<void(size_t)>& job,
              const std::function<bool(size_t done)>& on_progress);

}  // namespace bookstore::embedding
