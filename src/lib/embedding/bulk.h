#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "embedding/model.h"

namespace bookstore::embedding {

struct BulkProgress {
  size_t done;   // texts whose vectors are there
  size_t total;  // texts given
};

// The vectors of many texts, in the order of the texts: the same values as Model::encode, up to
// rounding. Computes on `threads` threads of its own (at least one) beside the waiting caller; each
// takes a batch of texts of about one length at a time, the longest first.
//
// `progress` is called on the caller's thread after batches, some ten times a second per core at
// most; false from it gives Cancelled once the batches under way are done. It may be null.
// Memory: four bytes a number of the result, 1.5 kB a text for MiniLM, and about 5 MB a thread; who
// has millions of texts hands over some thousands at a time. Any thread may call; calls at once
// share nothing but the model.
absl::StatusOr<std::vector<std::vector<float>>> encode_all(
    const Model& model, std::span<const std::string> texts, size_t threads,
    const std::function<bool(const BulkProgress&)>& progress = nullptr);

}  // namespace bookstore::embedding
