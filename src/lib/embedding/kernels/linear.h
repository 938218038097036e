#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "embedding/kernels/kernels.h"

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

// Interface of the encoder's linear layers: y = post_op(x Wᵀ + b) on row-major matrices,
// implemented in fp32 and int8. Immutable and thread-safe. Computes on the calling thread only.
class Linear {
 public:
  struct Shape {
    size_t in;
    size_t out;
    PostOp post_op;
  };
  // Working memory that run() resizes as needed. The caller keeps it for reuse.
  using Scratch = std::vector<float>;

  virtual ~Linear() = default;

  // Computes `destination` [rows × out] from `source` [rows × in].
  virtual void run(const float* source, size_t rows, float* destination,
                   Scratch& scratch) const = 0;
  // Returns the implementation's name for logging, such as "panels of 64" or "int8 avx512_vnni".
  virtual std::string implementation() const = 0;
};

// Creates an fp32 linear layer that stores its weights in panels (contiguous blocks of columns) and
// uses Kernels::multiply (kernels.h). The long strides of a plain matrix would defeat hardware
// prefetching (docs/adr/0014).
//
// `weight` is [out × in] and `bias` is [out] (CHECKed); both are copied. The weights are stored in
// `arena`, which must outlive the layer.
std::unique_ptr<const Linear> make_float_linear(const Linear::Shape& shape,
                                                std::span<const float> weight,
                                                std::span<const float> bias, WeightArena& arena);

// Creates an int8 linear layer with dynamic quantisation. Weights are quantised once, with one
// scale per output. Activations are quantised on each run, with one scale and zero point per row.
// The input columns listed in `outliers`, and their weights, stay in fp32, because their large
// activations would reduce the precision of all other columns.
//
// `weight` is [out × in] and `bias` is [out] (CHECKed); both are copied. The weights are stored in
// `arena`, which must outlive the layer.
std::unique_ptr<const Linear> make_byte_linear(const Linear::Shape& shape,
                                               std::span<const float> weight,
                                               std::span<const float> bias,
                                               std::span<const size_t> outliers,
                                               WeightArena& arena);

}  // namespace bookstore::embedding
