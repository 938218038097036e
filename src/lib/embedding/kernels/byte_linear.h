#pragma once

#include <memory>
#include <span>

#include "absl/status/statusor.h"
#include "embedding/kernels/linear.h"
#include "embedding/kernels/weight_arena.h"

namespace bookstore::embedding {

// In bytes: weights are quantised here once, with a scale for each output; activations at each run,
// with a scale and a zero for each row. Columns of the source named in `kept` stay in fp32 on both
// sides: a few whose activations are so large that the others would lose their bits beside them.
// Arguments as of make_float_linear.
std::unique_ptr<const Linear> make_byte_linear(const Linear::Shape& shape,
                                               std::span<const float> weight,
                                               std::span<const float> bias,
                                               std::span<const size_t> kept, WeightArena& arena);

}  // namespace bookstore::embedding
