#pragma once

#include <cstddef>

// fp32 SIMD kernels for the encoder's operations.
// One source (kernels_impl.inc) is compiled per instruction set, and best_kernels() selects at run
// time.
//
// This header and the .inc files must not include headers with inline functions. The linker could
// otherwise keep a copy that was compiled for an instruction set that the CPU lacks.
namespace bookstore::embedding {

// Attention head widths must be a multiple of kHeadWidthStep, and row widths of kRowWidthStep.
inline constexpr size_t kHeadWidthStep = 32;
inline constexpr size_t kRowWidthStep = 16;

struct AttentionShape {
  size_t tokens;
  size_t heads;
  size_t head_width;
};

// Returns the number of floats of scratch space that attention() needs.
constexpr size_t attention_scratch(size_t tokens, size_t head_width) {
  const size_t padded = (tokens + 31) / 32 * 32;
  return padded * (head_width + 8);
}

// Operation applied to the result of a matrix multiplication before it is stored.
enum class PostOp { kNone, kGelu, kAddToDestination };

// A [depth × columns] matrix split into panels of `panel` columns. Each panel is stored
// contiguously in row-major order. The last panel may be padded.
struct PanelMatrix {
  const float* values;
  size_t depth;
  size_t columns;  // A multiple of kRowWidthStep.
  size_t panel;    // A multiple of kRowWidthStep.
};

// The kernels for one instruction set. All are thread-safe.
struct Kernels {
  const char* name;
  size_t panel;  // Preferred panel width for `multiply`.

  // Computes destination[rows × columns] = post_op(source[rows × depth] · weights + bias). With few
  // rows, reading the weights dominates the time, so they are prefetched. The prefetch continues
  // past their end, where the next layer's weights are stored.
  void (*multiply)(const float* source, size_t rows, const PanelMatrix& weights, const float* bias,
                   PostOp post_op, float* destination);

  // Computes softmax(Q Kᵀ / √head_width) V for one text. Each row of `qkv` is [Q | K | V] for all
  // heads, and rows are contiguous. Each row of `out` is the concatenation of all heads.
  void (*attention)(const float* qkv, const AttentionShape& shape, float* scratch, float* out);

  // Normalises each row in place to mean 0 and variance 1, then applies `weight` and `bias`.
  void (*layer_norm)(float* rows, size_t row_count, size_t width, const float* weight,
                     const float* bias, float epsilon);

  // Computes x Φ(x) in place for `count` values (a multiple of 16). The error is at most 5e-7 ·
  // max(1, |x|). Exposed for tests.
  void (*gelu)(float* values, size_t count);

  // Computes exp(x) in place for `count` non-positive values (a multiple of 16). The relative error
  // is at most 2e-7, and the result is 0 below -87. Exposed for tests.
  void (*exp_of_negative)(float* values, size_t count);
};

extern const Kernels kBaselineKernels;
#if defined(__x86_64__)
extern const Kernels kAvx2Kernels;
extern const Kernels kAvx512Kernels;
#endif

// Returns the kernels for the widest instruction set that best_isa() (isa.h) allows.
const Kernels& best_kernels();

}  // namespace bookstore::embedding
