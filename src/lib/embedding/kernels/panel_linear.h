#pragma once

#include <memory>
#include <span>

#include "embedding/kernels/linear.h"
#include "embedding/kernels/weight_arena.h"

namespace bookstore::embedding {

// Creates an fp32 linear layer that uses Kernels::multiply for all row counts. make_float_linear(),
// which has the same parameters, falls back to it if oneDNN offers no panel layout. oneDNN would
// then read the plain matrix, whose long strides defeat hardware prefetching, and be slower
// (docs/adr/0014).
std::unique_ptr<const Linear> make_panel_linear(const Linear::Shape& shape,
                                                std::span<const float> weight,
                                                std::span<const float> bias, WeightArena& arena);

}  // namespace bookstore::embedding
