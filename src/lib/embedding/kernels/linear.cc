#include "embedding/kernels/linear.h"

#include <sys/mman.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "embedding/kernels/byte_kernels.h"

namespace bookstore::embedding {
namespace {

constexpr size_t kHugePage = 2u << 20;

char* round_up(void* address, size_t step) {
  const auto value = reinterpret_cast<uintptr_t>(address);
  return static_cast<char*>(address) + (step - value % step) % step;
}

}  // namespace

WeightArena::WeightArena(size_t bytes) : mapping_bytes_(bytes + 2 * kHugePage) {
  mapping_ = ::mmap(nullptr, mapping_bytes_, PROT_READ | PROT_WRITE,
                    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  BOOKSTORE_CHECK(mapping_ != MAP_FAILED, mapping_bytes_);
  next_ = round_up(mapping_, kHugePage);
  end_ = next_ + bytes;
  ::madvise(next_, bytes + kHugePage / 2, MADV_HUGEPAGE);  // Best effort.
}

WeightArena::WeightArena(WeightArena&& other) noexcept
    : mapping_(std::exchange(other.mapping_, nullptr)),
      mapping_bytes_(other.mapping_bytes_),
      next_(other.next_),
      end_(other.end_) {}

WeightArena::~WeightArena() {
  if (mapping_ != nullptr) ::munmap(mapping_, mapping_bytes_);
}

void* WeightArena::allocate(size_t bytes) {
  char* const block = round_up(next_, kAlignment);
  BOOKSTORE_CHECK(bytes <= static_cast<size_t>(end_ - block), bytes);
  next_ = block + bytes;
  return block;
}

namespace {

// Rows are multiplied in blocks of this size, so that a block stays in the L2 cache.
constexpr size_t kBlockRows = 96;

class FloatLinear final : public Linear {
 public:
  FloatLinear(const Shape& shape, std::span<const float> weight, std::span<const float> bias,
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

std::unique_ptr<const Linear> make_float_linear(const Linear::Shape& shape,
                                                std::span<const float> weight,
                                                std::span<const float> bias, WeightArena& arena) {
  BOOKSTORE_CHECK(weight.size() == shape.in * shape.out && bias.size() == shape.out);
  return std::make_unique<const FloatLinear>(shape, weight, bias, arena);
}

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
