#pragma once

#include <memory>
#include <span>

#include "embedding/kernels/linear.h"
#include "embedding/kernels/weight_arena.h"

namespace bookstore::embedding {

// Creates an fp32 linear layer that stores its weights in panels (contiguous blocks of columns) and
// uses Kernels::multiply (kernels.h) for all row counts. make_float_linear() falls back to it if
// oneDNN offers no panel layout. oneDNN would then read the plain matrix, whose long strides defeat
// hardware prefetching, and be slower (docs/adr/0014).
//
// `weight` is [out × in] and `bias` is [out]; both are copied. The weights are stored in `arena`,
// which must outlive the layer.
std::unique_ptr<const Linear> make_panel_linear(const Linear::Shape& shape,
                                                std::span<const float> weight,
                                                std::span<const float> bias, WeightArena& arena);

}  // namespace bookstore::embedding
