#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "embedding/model.h"

namespace bookstore::embedding {

// Progress of encode_all().
struct BulkProgress {
  size_t done;   // Texts encoded so far.
  size_t total;  // Texts passed in.
};

// Encodes many texts in parallel, for catalogue imports. Returns one vector per text, in input
// order, equal to Model::encode() up to rounding. Starts `threads` threads (at least one) and
// blocks the caller. Each thread takes one batch of texts of similar length at a time, longest
// first.
//
// `progress` may be null. It is called on the calling thread, at most once per finished batch of
// about 512 tokens. If it returns false, the result is Cancelled once the batches in flight have
// finished. There are no other errors.
//
// Needs 4 bytes per output element (1.5 kB per text for MiniLM) and about 5 MB per thread, so pass
// millions of texts a few thousand at a time. Thread-safe; concurrent calls share only the model.
absl::StatusOr<std::vector<std::vector<float>>> encode_all(
    const Model& model, std::span<const std::string> texts, size_t threads,
    const std::function<bool(const BulkProgress&)>& progress = nullptr);

}  // namespace bookstore::embedding
