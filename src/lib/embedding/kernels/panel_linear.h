#pragma once

#include <memory>
#include <span>

#include "embedding/kernels/linear.h"
#include "embedding/kernels/weight_arena.h"

namespace bookstore::embedding {

// In fp32 by our own kernel for any number of rows. Arguments as of make_float_linear, which takes
// this where oneDNN has no layout of its own for the weights: there it reads the plain matrix,
// across whose long rows no processor fetches ahead, and is slower (docs/adr/0014).
std::unique_ptr<const Linear> make_panel_linear(const Linear::Shape& shape,
                                                std::span<const float> weight,
                                                std::span<const float> bias, WeightArena& arena);

}  // namespace bookstore::embedding
