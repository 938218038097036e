#include "embedding/kernels/linear.h"

#include <dlfcn.h>
#include <sys/mman.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <mutex>
#include <numeric>
#include <oneapi/dnnl/dnnl.hpp>
#include <optional>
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

namespace {

using Dims = dnnl::memory::dims;
using Layout = dnnl::memory::format_tag;
constexpr auto kFloat = dnnl::memory::data_type::f32;

// Row count for which oneDNN selects the weight layout. That layout is then used for all row
// counts.
constexpr size_t kLayoutRows = 256;

// Prevents oneDNN from starting OpenMP threads in addition to the caller's thread pool. The
// function is looked up with dlsym() because oneDNN determines which runtime is linked (libgomp or
// libomp). The setting is per thread.
void use_one_thread() {
  using SetThreads = void (*)(int);
  static const auto set_threads =
      reinterpret_cast<SetThreads>(dlsym(RTLD_DEFAULT, "omp_set_num_threads"));
  if (set_threads != nullptr) set_threads(1);
}

const dnnl::engine& cpu() {
  static const dnnl::engine engine(dnnl::engine::kind::cpu, 0);
  return engine;
}

dnnl::primitive_attr attributes(PostOp post_op) {
  dnnl::post_ops post_ops;
  if (post_op == PostOp::kAddToDestination) post_ops.append_sum(1);
  dnnl::primitive_attr attributes;
  attributes.set_post_ops(post_ops);
  // A user-provided scratchpad lets several threads run one primitive concurrently.
  attributes.set_scratchpad_mode(dnnl::scratchpad_mode::user);
  return attributes;
}

dnnl::memory::desc matrix(size_t rows, size_t columns, Layout layout) {
  return {Dims{static_cast<int64_t>(rows), static_cast<int64_t>(columns)}, kFloat, layout};
}

dnnl::matmul::primitive_desc describe(const Linear::Shape& shape, size_t rows,
                                      const dnnl::memory::desc& weights) {
  const auto source = matrix(rows, shape.in, Layout::ab);
  const auto bias = matrix(1, shape.out, Layout::ab);
  const auto destination = matrix(rows, shape.out, Layout::ab);
#if DNNL_VERSION_MAJOR >= 3
  return {cpu(), source, weights, bias, destination, attributes(shape.post_op)};
#else
  return {dnnl::matmul::desc(source, weights, bias, destination), attributes(shape.post_op), cpu()};
#endif
}

float* data(const float* values) {
  return const_cast<float*>(values);
}

void reorder(dnnl::memory from, dnnl::memory to) {
  dnnl::stream stream(cpu());
  dnnl::reorder(from, to).execute(stream, from, to);
  stream.wait();
}

// Returns the panel width if `layout` is that of PanelMatrix (kernels.h), or nullopt for any other
// layout, such as a plain matrix. oneDNN 2 and 3 describe layouts differently, so this reorders a
// matrix of element indices and inspects where each one ends up.
std::optional<size_t> panel_of(const Linear::Shape& shape, const dnnl::memory::desc& layout) {
  constexpr size_t kExactMax = size_t{1} << std::numeric_limits<float>::digits;
  if (shape.in * shape.out > kExactMax) return std::nullopt;
  std::vector<float> numbers(shape.in * shape.out), placed(layout.get_size() / sizeof(float), -1);
  std::iota(numbers.begin(), numbers.end(), 0.0f);
  reorder({matrix(shape.in, shape.out, Layout::ab), cpu(), numbers.data()},
          {layout, cpu(), placed.data()});
  size_t panel = 1;
  while (panel < shape.out && placed[panel] == numbers[panel]) ++panel;
  if (panel == shape.out || panel % kRowWidthStep != 0) return std::nullopt;
  const size_t panels = (shape.out + panel - 1) / panel;
  if (placed.size() != panels * panel * shape.in) return std::nullopt;
  for (size_t row = 0; row < shape.in; ++row) {
    for (size_t column = 0; column < shape.out; ++column) {
      const size_t offset = (column / panel * shape.in + row) * panel + column % panel;
      if (placed[offset] != numbers[row * shape.out + column]) return std::nullopt;
    }
  }
  return panel;
}

class FloatLinear final : public Linear {
 public:
  FloatLinear(const Shape& shape, std::span<const float> weight, std::span<const float> bias,
              WeightArena& arena, const dnnl::matmul::primitive_desc& preferred, size_t panel)
      : shape_(shape),
        weights_(preferred.weights_desc(), cpu(),
                 arena.allocate(preferred.weights_desc().get_size())),
        panels_{static_cast<const float*>(weights_.get_data_handle()), shape.in, shape.out, panel},
        bias_(bias.begin(), bias.end()),
        implementation_(preferred.impl_info_str()) {
    // The file's row-major [out × in] matrix is a column-major [in × out] matrix.
    reorder({matrix(shape.in, shape.out, Layout::ba), cpu(), data(weight.data())}, weights_);
  }

  void run(const float* source, size_t rows, float* destination, Scratch&) const override {
    const size_t blocks = rows / kFloatBlockRows * kFloatBlockRows;
    if (blocks > 0) run_blocks(source, blocks, destination);
    if (rows > blocks) {
      kernels_.multiply(source + blocks * shape_.in, rows - blocks, panels_, bias_.data(),
                        shape_.post_op, destination + blocks * shape_.out);
    }
  }
  std::string implementation() const override { return implementation_; }

 private:
  struct Prepared {
    dnnl::matmul::primitive_desc description;
    dnnl::matmul primitive;
  };

  const Prepared& prepare(size_t rows) const {
    const std::lock_guard lock(mutex_);
    const auto found = prepared_.find(rows);
    if (found != prepared_.end()) return found->second;
    auto description = describe(shape_, rows, weights_.get_desc());
    return prepared_.emplace(rows, Prepared{description, dnnl::matmul(description)}).first->second;
  }

  void run_blocks(const float* source, size_t rows, float* destination) const {
    use_one_thread();
    const Prepared& prepared = prepare(rows);
    const dnnl::memory from(prepared.description.src_desc(), cpu(), data(source));
    const dnnl::memory to(prepared.description.dst_desc(), cpu(), destination);
    const dnnl::memory bias(matrix(1, shape_.out, Layout::ab), cpu(), data(bias_.data()));
    const dnnl::memory scratch(prepared.description.scratchpad_desc(), cpu());
    dnnl::stream stream(cpu());
    prepared.primitive.execute(stream, {{DNNL_ARG_SRC, from},
                                        {DNNL_ARG_WEIGHTS, weights_},
                                        {DNNL_ARG_BIAS, bias},
                                        {DNNL_ARG_DST, to},
                                        {DNNL_ARG_SCRATCHPAD, scratch}});
    stream.wait();
    if (shape_.post_op == PostOp::kGelu) kernels_.gelu(destination, rows * shape_.out);
  }

  const Shape shape_;
  const Kernels& kernels_ = best_kernels();
  const dnnl::memory weights_;
  const PanelMatrix panels_;  // A view of weights_ for Kernels::multiply.
  const std::vector<float> bias_;
  const std::string implementation_;
  mutable std::mutex mutex_;  // Guards prepared_. Entries are never removed or changed.
  mutable std::map<size_t, Prepared> prepared_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<const Linear>> make_float_linear(const Linear::Shape& shape,
                                                                std::span<const float> weight,
                                                                std::span<const float> bias,
                                                                WeightArena& arena) {
  BOOKSTORE_CHECK(weight.size() == shape.in * shape.out && bias.size() == shape.out);
  use_one_thread();
  try {
    const auto preferred = describe(shape, kLayoutRows, matrix(shape.in, shape.out, Layout::any));
    const auto panel = panel_of(shape, preferred.weights_desc());
    if (!panel.has_value()) return make_panel_linear(shape, weight, bias, arena);
    return std::make_unique<const FloatLinear>(shape, weight, bias, arena, preferred, *panel);
  } catch (const dnnl::error& error) {
    return absl::InternalError(absl::StrCat("oneDNN failed on a ", shape.in, " by ", shape.out,
                                            " matrix: ", error.what()));
  }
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
