#pragma once

#include <memory>
#include <span>

#include "absl/status/statusor.h"
#include "embedding/kernels/linear.h"
#include "embedding/kernels/weight_arena.h"

namespace bookstore::embedding {

// In fp32. The only file that knows oneDNN (2.6 and 3.x).
//
// The weights are reordered once into the layout that oneDNN likes on this processor. Rows go to
// oneDNN in blocks of kFloatBlockRows; the rest, and with it every short query, goes to our own
// kernel, which reads the same weights and is faster there (docs/adr/0014). Blocks also bound
// how many primitives there are: one for each number of blocks, made at its first use. Where oneDNN
// likes no layout that our kernel can read, all rows go to ours (panel_linear.h).
inline constexpr size_t kFloatBlockRows = 64;

// `weight` is [out × in], `bias` is [out]; the caller's copies are not needed afterwards. The
// layer's own weights lie in `arena`, which must outlive it. Internal when oneDNN refuses.
absl::StatusOr<std::unique_ptr<const Linear>> make_float_linear(const Linear::Shape& shape,
                                                                std::span<const float> weight,
                                                                std::span<const float> bias,
                                                                WeightArena& arena);

}  // namespace bookstore::embedding
