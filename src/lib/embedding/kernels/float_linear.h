#pragma once

#include <memory>
#include <span>

#include "absl/status/statusor.h"
#include "embedding/kernels/linear.h"
#include "embedding/kernels/weight_arena.h"

namespace bookstore::embedding {

// fp32 linear layer. This is the only module that uses oneDNN (2.6 and 3.x).
//
// The weights are reordered once into oneDNN's preferred layout for this CPU. oneDNN multiplies
// whole blocks of kFloatBlockRows rows. The remaining rows, and therefore all short queries, use
// the kernel in kernels.h, which reads the same weights and is faster for few rows (docs/adr/0014).
// Blocking also bounds the number of oneDNN primitives: one per block count, created on first use.
// If that kernel cannot read oneDNN's layout, panel_linear.h handles all rows.
inline constexpr size_t kFloatBlockRows = 64;

// Creates the layer. `weight` is [out × in] and `bias` is [out]; both are copied. The weights are
// stored in `arena`, which must outlive the layer. Returns Internal if oneDNN reports an error.
absl::StatusOr<std::unique_ptr<const Linear>> make_float_linear(const Linear::Shape& shape,
                                                                std::span<const float> weight,
                                                                std::span<const float> bias,
                                                                WeightArena& arena);

}  // namespace bookstore::embedding
