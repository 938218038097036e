#pragma once

#include <memory>
#include <span>

#include "absl/status/statusor.h"
#include "embedding/kernels/linear.h"
#include "embedding/kernels/weight_arena.h"

namespace bookstore::embedding {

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
