#include "embedding/kernels/float_linear.h"

#include <dlfcn.h>

#include <limits>
#include <map>
#include <mutex>
#include <numeric>
#include <oneapi/dnnl/dnnl.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "embedding/kernels/panel_linear.h"

namespace bookstore::embedding {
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

}  // namespace bookstore::embedding
