#pragma once

#include <cmath>
#include <cstdint>
#include <random>
#include <vector>

#include "embedding/kernels/kernels.h"

// Random inputs and a reference matrix multiplication for the kernel tests.
namespace bookstore::embedding {

// Returns uniformly distributed values in [-scale, scale).
inline std::vector<float> random_floats(size_t count, uint32_t seed, float scale = 1) {
  std::mt19937 engine(seed);
  std::uniform_real_distribution<float> distribution(-scale, scale);
  std::vector<float> values(count);
  for (float& value : values) value = distribution(engine);
  return values;
}

// Computes y = post_op(x Wᵀ + b) naively in double precision. `source` (x) is [rows × in], `weight`
// is [out × in] and the result is [rows × out], all row-major. `before` is the previous content of
// the destination, read only for PostOp::kAddToDestination.
inline std::vector<double> reference_product(const std::vector<float>& source, size_t in,
                                             const std::vector<float>& weight,
                                             const std::vector<float>& bias, PostOp post_op,
                                             const std::vector<float>& before) {
  const size_t out = bias.size(), rows = source.size() / in;
  std::vector<double> result(rows * out);
  for (size_t row = 0; row < rows; ++row) {
    for (size_t o = 0; o < out; ++o) {
      double value = bias[o];
      for (size_t i = 0; i < in; ++i) value += double{source[row * in + i]} * weight[o * in + i];
      if (post_op == PostOp::kGelu) value *= 0.5 * std::erfc(-value / std::sqrt(2.0));
      if (post_op == PostOp::kAddToDestination) value += before[row * out + o];
      result[row * out + o] = value;
    }
  }
  return result;
}

}  // namespace bookstore::embedding
