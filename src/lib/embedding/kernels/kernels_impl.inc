// Implements kernels.h for vectors of KERNELS_LANES floats and defines KERNELS_TABLE. Do not
// include other headers here; kernels.h explains why.
#include "embedding/kernels/kernels.h"

namespace bookstore::embedding {
namespace {

#include "embedding/kernels/vectors.inc"

// Matrix products are computed in tiles of rows × vectors that fit in registers.
constexpr size_t kTileRows = KERNELS_TILE_ROWS;
constexpr size_t kTileVectors = KERNELS_TILE_VECTORS;
constexpr size_t kAttentionRows = KERNELS_ATTENTION_ROWS;
constexpr size_t kAttentionVectors = 2;
constexpr size_t kTileColumns = kTileVectors * kLanes;
constexpr size_t kPanel = kTileColumns < kRowWidthStep ? kRowWidthStep : kTileColumns;
static_assert(kPanel % kRowWidthStep == 0);
static_assert(kHeadWidthStep % (kAttentionVectors * kLanes) == 0 && kRowWidthStep % kLanes == 0);

// Computes acc = a[kRows × depth] · b[depth × kVectors vectors]. If kAhead is set, also prefetches
// the block that follows b in memory. Only the first tile of a column block sets it.
template <size_t kRows, size_t kVectors, bool kAhead>
inline void accumulate(const float* a, size_t a_stride, const float* b, size_t b_stride,
                       size_t depth, Vector (&acc)[kRows][kVectors]) {
#pragma GCC unroll 16
  for (size_t r = 0; r < kRows; ++r) {
#pragma GCC unroll 4
    for (size_t v = 0; v < kVectors; ++v) acc[r][v] = Vector{};
  }
  for (size_t k = 0; k < depth; ++k) {
    const float* row = b + k * b_stride;
    if constexpr (kAhead) {
      const float* ahead = row + depth * b_stride;
#pragma GCC unroll 4
      for (size_t i = 0; i < kVectors * kLanes; i += kCacheLine / sizeof(float)) {
        __builtin_prefetch(ahead + i, 0, 2);
      }
    }
    Vector right[kVectors];
#pragma GCC unroll 4
    for (size_t v = 0; v < kVectors; ++v) right[v] = load(row + v * kLanes);
#pragma GCC unroll 16
    for (size_t r = 0; r < kRows; ++r) {
      const Vector left = splat(a[r * a_stride + k]);
#pragma GCC unroll 4
      for (size_t v = 0; v < kVectors; ++v) acc[r][v] += left * right[v];
    }
  }
}

template <size_t kRows, size_t kVectors>
inline void store_product(const Vector (&acc)[kRows][kVectors], const float* bias, PostOp post_op,
                          float* to, size_t stride) {
#pragma GCC unroll 16
  for (size_t r = 0; r < kRows; ++r) {
#pragma GCC unroll 4
    for (size_t v = 0; v < kVectors; ++v) {
      float* place = to + r * stride + v * kLanes;
      Vector value = acc[r][v] + load(bias + v * kLanes);
      if (post_op == PostOp::kGelu) value = gelu_vector(value);
      if (post_op == PostOp::kAddToDestination) value += load(place);
      store(place, value);
    }
  }
}

struct Product {
  const float* source;
  const PanelMatrix& weights;
  const float* bias;
  PostOp post_op;
  float* destination;

  template <size_t kRows, size_t kVectors, bool kAhead>
  void tile(size_t row, size_t column) const {
    const float* panel = weights.values + column / weights.panel * weights.panel * weights.depth +
                         column % weights.panel;
    Vector acc[kRows][kVectors];
    accumulate<kRows, kVectors, kAhead>(source + row * weights.depth, weights.depth, panel,
                                        weights.panel, weights.depth, acc);
    store_product(acc, bias + column, post_op, destination + row * weights.columns + column,
                  weights.columns);
  }
};

void multiply(const float* source, size_t rows, const PanelMatrix& weights, const float* bias,
              PostOp post_op, float* destination) {
  multiply_panels<kTileRows, kTileVectors>(Product{source, weights, bias, post_op, destination}, rows,
                                           weights.columns, weights.panel);
}

// Computes c[rows × columns] = a[rows × depth] · b[depth × columns], scaled per row, for attention.
template <size_t kRows>
inline void multiply_attention(const float* a, size_t a_stride, const float* b, size_t b_stride,
                               size_t depth, size_t columns, const float* scales, float* c,
                               size_t c_stride) {
  constexpr size_t kColumns = kAttentionVectors * kLanes;
  for (size_t column = 0; column < columns; column += kColumns) {
    Vector acc[kRows][kAttentionVectors];
    accumulate<kRows, kAttentionVectors, false>(a, a_stride, b + column, b_stride, depth, acc);
#pragma GCC unroll 16
    for (size_t r = 0; r < kRows; ++r) {
      float* to = c + r * c_stride + column;
      store(to, acc[r][0] * scales[r]);
      store(to + kLanes, acc[r][1] * scales[r]);
    }
  }
}

// Replaces scores[0, tokens) with unnormalised softmax weights and zeroes scores[tokens, padded).
// Returns the reciprocal of their sum.
inline float softmax(float* scores, size_t tokens, size_t padded) {
  for (size_t i = tokens; i < padded; ++i) scores[i] = -__builtin_inff();
  Vector largest_of = load(scores);
  for (size_t i = kLanes; i < padded; i += kLanes) largest_of = larger(largest_of, load(scores + i));
  float largest = largest_of[0];
  for (size_t i = 1; i < kLanes; ++i) largest = largest_of[i] > largest ? largest_of[i] : largest;
  Vector total{};
  for (size_t i = 0; i < padded; i += kLanes) {
    const Vector weight = exp_vector(load(scores + i) - largest);
    store(scores + i, weight);
    total += weight;
  }
  return 1.0f / sum(total);
}

// One attention head of one text. `keys` is already transposed to [head_width × padded].
struct Head {
  const float* q;
  const float* keys;
  const float* v;
  size_t stride;  // Row stride of q and v.
  size_t tokens, padded, head_width;
  float scale;
  float* scores;  // Scratch space, [kAttentionRows × padded].
  float* out;
  size_t out_stride;
};

template <size_t kRows>
inline void attend_rows(const Head& head, size_t row) {
  float scales[kRows];
  for (size_t r = 0; r < kRows; ++r) scales[r] = head.scale;
  multiply_attention<kRows>(head.q + row * head.stride, head.stride, head.keys, head.padded,
                            head.head_width, head.padded, scales, head.scores, head.padded);
  for (size_t r = 0; r < kRows; ++r) {
    scales[r] = softmax(head.scores + r * head.padded, head.tokens, head.padded);
  }
  multiply_attention<kRows>(head.scores, head.padded, head.v, head.stride, head.tokens,
                            head.head_width, scales, head.out + row * head.out_stride,
                            head.out_stride);
}

template <size_t kRows>
inline void attend_rest(const Head& head, size_t row) {
  if constexpr (kRows > 0) {
    if (head.tokens - row == kRows) return attend_rows<kRows>(head, row);
    attend_rest<kRows - 1>(head, row);
  }
}

void attention(const float* qkv, const AttentionShape& shape, float* scratch, float* out) {
  const size_t tokens = shape.tokens, width = shape.heads * shape.head_width;
  const size_t stride = 3 * width;
  constexpr size_t kStep = kAttentionVectors * kLanes;
  const size_t padded = (tokens + kStep - 1) / kStep * kStep;
  const float scale = 1.0f / __builtin_sqrtf(static_cast<float>(shape.head_width));
  float* keys = scratch;
  for (size_t h = 0; h < shape.heads; ++h) {
    const float* q = qkv + h * shape.head_width;
    const float* k = q + width;
    for (size_t d = 0; d < shape.head_width; ++d) {
      for (size_t t = 0; t < tokens; ++t) keys[d * padded + t] = k[t * stride + d];
      for (size_t t = tokens; t < padded; ++t) keys[d * padded + t] = 0;
    }
    const Head head{q,      keys,   k + width,        stride, tokens,
                    padded, shape.head_width, scale, scratch + shape.head_width * padded,
                    out + h * shape.head_width, width};
    size_t row = 0;
    for (; row + kAttentionRows <= tokens; row += kAttentionRows) {
      attend_rows<kAttentionRows>(head, row);
    }
    attend_rest<kAttentionRows - 1>(head, row);
  }
}

void layer_norm(float* rows, size_t row_count, size_t width, const float* weight, const float* bias,
                float epsilon) {
  for (float* row = rows; row < rows + row_count * width; row += width) {
    Vector total{};
    for (size_t i = 0; i < width; i += kLanes) total += load(row + i);
    const float mean = sum(total) / static_cast<float>(width);
    Vector squares{};
    for (size_t i = 0; i < width; i += kLanes) {
      const Vector off = load(row + i) - mean;
      squares += off * off;
    }
    const float variance = sum(squares) / static_cast<float>(width);
    const float inverse = 1.0f / __builtin_sqrtf(variance + epsilon);
    for (size_t i = 0; i < width; i += kLanes) {
      store(row + i, (load(row + i) - mean) * inverse * load(weight + i) + load(bias + i));
    }
  }
}

void gelu(float* values, size_t count) {
  for (size_t i = 0; i < count; i += kLanes) store(values + i, gelu_vector(load(values + i)));
}

void exp_of_negative(float* values, size_t count) {
  for (size_t i = 0; i < count; i += kLanes) store(values + i, exp_vector(load(values + i)));
}

}  // namespace

const Kernels KERNELS_TABLE = {KERNELS_NAME, kPanel, multiply,       attention,
                               layer_norm,   gelu,   exp_of_negative};

}  // namespace bookstore::embedding
