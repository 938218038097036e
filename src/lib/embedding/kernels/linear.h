#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "embedding/kernels/kernels.h"

namespace bookstore::embedding {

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
  // Returns the implementation's name for logging, such as "brg:avx512_core" or "int8 avx512_vnni".
  virtual std::string implementation() const = 0;
};

}  // namespace bookstore::embedding
