#pragma once

#include <cstddef>

namespace bookstore::embedding {

// One piece of memory for all weights, in the order in which a pass reads them: a short query costs
// the time of streaming them, so they lie on huge pages, one behind the other. Handed out from one
// thread; freed as a whole.
class WeightArena {
 public:
  static constexpr size_t kAlignment = 64;

  // Address space for `bytes`; memory is taken as it is written.
  explicit WeightArena(size_t bytes);
  WeightArena(WeightArena&& other) noexcept;
  WeightArena& operator=(WeightArena&&) = delete;
  ~WeightArena();

  // Zeros, aligned to kAlignment; CHECKs that they fit.
  void* take(size_t bytes);

 private:
  void* mapping_ = nullptr;
  size_t mapping_bytes_ = 0;
  char* next_ = nullptr;
  char* end_ = nullptr;
};

}  // namespace bookstore::embedding
