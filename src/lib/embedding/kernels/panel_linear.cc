#include "embedding/kernels/panel_linear.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::embedding {
namespace {

// Rows are multiplied in blocks of this size, so that a block stays in the L2 cache.
constexpr size_t kBlockRows = 96;

class PanelLinear final : public Linear {
 public:
  PanelLinear(const Shape& shape, std::span<const float> weight, std::span<const float> bias,
              WeightArena& arena)
      : shape_(shape),
        panels_{into_panels(shape, weight, kernels_.panel, arena), shape.in, shape.out,
                kernels_.panel},
        bias_(bias.begin(), bias.end()) {}

  void run(const float* source, size_t rows, float* destination, Scratch&) const override {
    for (size_t row = 0; row < rows; row += kBlockRows) {
      kernels_.multiply(source + row * shape_.in, std::min(kBlockRows, rows - row), panels_,
                        bias_.data(), shape_.post_op, destination + row * shape_.out);
    }
  }
  std::string implementation() const override { return absl::StrCat("panels of ", panels_.panel); }

 private:
  // Copies the [out × in] weights into the arena in the layout of PanelMatrix.
  static const float* into_panels(const Shape& shape, std::span<const float> weight, size_t panel,
                                  WeightArena& arena) {
    const size_t panels = (shape.out + panel - 1) / panel;
    auto* const values =
        static_cast<float*>(arena.allocate(panels * panel * shape.in * sizeof(float)));
    for (size_t column = 0; column < shape.out; ++column) {
      float* const to = values + column / panel * panel * shape.in + column % panel;
      for (size_t row = 0; row < shape.in; ++row) to[row * panel] = weight[column * shape.in + row];
    }
    return values;
  }

  const Shape shape_;
  const Kernels& kernels_ = best_kernels();
  const PanelMatrix panels_;
  const std::vector<float> bias_;
};

}  // namespace

std::unique_ptr<const Linear> make_panel_linear(const Linear::Shape& shape,
                                                std::span<const float> weight,
                                                std::span<const float> bias, WeightArena& arena) {
  return std::make_unique<const PanelLinear>(shape, weight, bias, arena);
}

}  // namespace bookstore::embedding
