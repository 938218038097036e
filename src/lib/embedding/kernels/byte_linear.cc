#include "embedding/kernels/byte_linear.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "embedding/kernels/byte_kernels.h"

namespace bookstore::embedding {
namespace {

constexpr int kWeightMax = 127;

size_t floats_for(size_t bytes) {
  return (bytes + sizeof(float) - 1) / sizeof(float);
}

class ByteLinear final : public Linear {
 public:
  ByteLinear(const Shape& shape, std::span<const float> weight, std::span<const float> bias,
             std::span<const size_t> outliers, WeightArena& arena)
      : shape_(shape),
        values_(static_cast<int8_t*>(
            arena.allocate((shape.out + kBytePanel - 1) / kBytePanel * kBytePanel * shape.in))),
        scales_(shape.out),
        sums_(shape.out),
        bias_(bias.begin(), bias.end()),
        outliers_(outliers.begin(), outliers.end()),
        outlier_weights_(outliers.size() * shape.out),
        mask_(shape.in, 1.0f) {
    for (const size_t column : outliers_) mask_[column] = 0;
    for (size_t out = 0; out < shape.out; ++out) quantise(out, &weight[out * shape.in]);
  }

  void run(const float* source, size_t rows, float* destination, Scratch& scratch) const override {
    const size_t values = floats_for(rows * shape_.in);
    const size_t needed = values + rows * (2 + outliers_.size());
    if (scratch.size() < needed) scratch.resize(needed);
    float* const scales = scratch.data() + values;
    float* const zeros = scales + rows;
    const ByteRows bytes{reinterpret_cast<uint8_t*>(scratch.data()), scales,
                         reinterpret_cast<int32_t*>(zeros), zeros + rows};
    kernels_.quantise(source, rows, shape_.in, {outliers_.data(), outliers_.size(), mask_.data()},
                      bytes);
    const ByteMatrix weights{values_,
                             shape_.in,
                             shape_.out,
                             scales_.data(),
                             sums_.data(),
                             bias_.data(),
                             outlier_weights_.data(),
                             outliers_.size()};
    kernels_.multiply(bytes, rows, weights, shape_.post_op, destination);
  }

  std::string implementation() const override { return absl::StrCat("int8 ", kernels_.name); }

 private:
  // Quantises the weights of one output symmetrically; the largest magnitude becomes ±127.
  void quantise(size_t out, const float* weight) {
    float largest = 0;
    for (size_t in = 0; in < shape_.in; ++in) {
      largest = std::max(largest, std::abs(weight[in] * mask_[in]));
    }
    scales_[out] = largest > 0 ? largest / kWeightMax : 1.0f;
    int8_t* const panel = values_ + out / kBytePanel * kBytePanel * shape_.in;
    for (size_t in = 0; in < shape_.in; ++in) {
      const auto value = static_cast<int8_t>(std::lround(weight[in] * mask_[in] / scales_[out]));
      panel[in / kByteGroup * kBytePanel * kByteGroup + out % kBytePanel * kByteGroup +
            in % kByteGroup] = value;
      sums_[out] += value;
    }
    for (size_t k = 0; k < outliers_.size(); ++k)
      outlier_weights_[k * shape_.out + out] = weight[outliers_[k]];
  }

  const Shape shape_;
  const ByteKernels& kernels_ = best_byte_kernels();
  int8_t* const values_;  // Owned by the arena.
  std::vector<float> scales_;
  std::vector<int32_t> sums_;
  const std::vector<float> bias_;
  const std::vector<size_t> outliers_;
  std::vector<float> outlier_weights_;
  std::vector<float> mask_;
};

}  // namespace

std::unique_ptr<const Linear> make_byte_linear(const Linear::Shape& shape,
                                               std::span<const float> weight,
                                               std::span<const float> bias,
                                               std::span<const size_t> outliers,
                                               WeightArena& arena) {
  BOOKSTORE_CHECK(weight.size() == shape.in * shape.out && bias.size() == shape.out);
  return std::make_unique<const ByteLinear>(shape, weight, bias, outliers, arena);
}

}  // namespace bookstore::embedding
