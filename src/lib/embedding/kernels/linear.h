#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "embedding/kernels/kernels.h"

namespace bookstore::embedding {

// y = after(x Wᵀ + b), for matrices of rows, in one precision or another. Immutable; any thread,
// and the calling thread does all the work.
class Linear {
 public:
  struct Shape {
    size_t in;
    size_t out;
    After after;
  };
  // Memory that a run may need beside its arguments; kept by the caller for the next.
  using Scratch = std::vector<float>;

  virtual ~Linear() = default;

  virtual void run(const float* source, size_t rows, float* destination,
                   Scratch& scratch) const = 0;
  // What computes it, for the log: "brg:avx512_core", "int8 avx512_vnni".
  virtual std::string implementation() const = 0;
};

}  // namespace bookstore::embedding
