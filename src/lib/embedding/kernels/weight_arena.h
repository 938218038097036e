#pragma once

#include <cstddef>

namespace bookstore::embedding {

// Bump allocator for the encoder's weights. Short queries are limited by memory bandwidth, so the
// weights are stored contiguously on huge pages, in the order in which a forward pass reads them.
// The destructor frees everything. Not thread-safe.
class WeightArena {
 public:
  static constexpr size_t kAlignment = 64;

  // Reserves `bytes` of address space, and CHECK-fails if that is not possible. Memory is committed
  // on first write.
  explicit WeightArena(size_t bytes);
  WeightArena(WeightArena&& other) noexcept;
  WeightArena& operator=(WeightArena&&) = delete;
  ~WeightArena();

  // Returns `bytes` of zeroed memory aligned to kAlignment. CHECKs that the arena has room.
  void* allocate(size_t bytes);

 private:
  void* mapping_ = nullptr;
  size_t mapping_bytes_ = 0;
  char* next_ = nullptr;
  char* end_ = nullptr;
};

}  // namespace bookstore::embedding
