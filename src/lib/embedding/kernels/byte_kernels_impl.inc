// Implements byte_kernels.h for vectors of KERNELS_LANES 32-bit elements and defines KERNELS_TABLE.
// Including the intrinsics is safe despite the rule in kernels.h, because they are never emitted
// out of line.
#if defined(__x86_64__)
#include <immintrin.h>
#endif

#include "embedding/kernels/byte_kernels.h"

namespace bookstore::embedding {
namespace {

#include "embedding/kernels/vectors.inc"

constexpr size_t kTileRows = KERNELS_TILE_ROWS;
constexpr size_t kTileVectors = KERNELS_TILE_VECTORS;
static_assert(kBytePanel % (kTileVectors * kLanes) == 0 && kRowWidthStep % kLanes == 0);

typedef uint8_t ByteVector __attribute__((vector_size(KERNELS_LANES)));

inline IntVector load_bytes(const void* from) {
  IntVector value;
  __builtin_memcpy(&value, from, sizeof value);
  return value;
}

template <size_t kVectors>
inline void fetch_ahead(const int8_t* from) {
#pragma GCC unroll 4
  for (size_t i = 0; i < kVectors * sizeof(IntVector); i += kCacheLine)
    __builtin_prefetch(from + i, 0, 2);
}

#if KERNELS_LANES == 16
// Adds the dot product of four unsigned and four signed bytes to each lane of `acc`.
inline IntVector add_products(IntVector acc, IntVector left, IntVector right) {
  return (IntVector)_mm512_dpbusd_epi32((__m512i)acc, (__m512i)left, (__m512i)right);
}

template <size_t kRows, size_t kVectors, bool kAhead>
inline void accumulate(const uint8_t* rows, size_t depth, const int8_t* panel,
                       IntVector (&acc)[kRows][kVectors]) {
  for (size_t k = 0; k < depth; k += kByteGroup) {
    const int8_t* group = panel + k * kBytePanel;
    if constexpr (kAhead) fetch_ahead<kVectors>(group + depth * kBytePanel);
    IntVector right[kVectors];
#pragma GCC unroll 4
    for (size_t v = 0; v < kVectors; ++v) right[v] = load_bytes(group + v * sizeof(IntVector));
#pragma GCC unroll 16
    for (size_t r = 0; r < kRows; ++r) {
      int four;
      __builtin_memcpy(&four, rows + r * depth + k, sizeof four);
      const IntVector left = four - IntVector{};
#pragma GCC unroll 4
      for (size_t v = 0; v < kVectors; ++v) acc[r][v] = add_products(acc[r][v], left, right[v]);
    }
  }
}
#else
// maddubs would be shorter, but it adds pairs in 16 bits, where 2 · 255 · 127 saturates. Instead,
// the even and odd bytes of a group are widened to 16 bits and their products are added in 32 bits.
typedef int16_t ShortVector __attribute__((vector_size(KERNELS_LANES * 4)));

inline IntVector add_pairs(IntVector acc, IntVector a, IntVector b) {
#if KERNELS_LANES == 8
  return acc + (IntVector)_mm256_madd_epi16((__m256i)a, (__m256i)b);
#elif defined(__x86_64__)
  return acc + (IntVector)_mm_madd_epi16((__m128i)a, (__m128i)b);
#else
  return acc + ((a << 16) >> 16) * ((b << 16) >> 16) + (a >> 16) * (b >> 16);
#endif
}

// Number of bytes per row that are widened at a time, once for all columns of the tile.
constexpr size_t kWidenBytes = 384;

template <size_t kRows, size_t kVectors, bool kAhead>
inline void accumulate(const uint8_t* rows, size_t depth, const int8_t* panel,
                       IntVector (&acc)[kRows][kVectors]) {
  IntVector sum[kRows][kVectors] = {};  // Local, or every step would store to `acc`.
  alignas(kCacheLine) int even[kRows][kWidenBytes / kByteGroup], odd[kRows][kWidenBytes / kByteGroup];
  for (size_t from = 0; from < depth; from += kWidenBytes) {
    const size_t count = (depth - from < kWidenBytes ? depth - from : kWidenBytes) / kByteGroup;
    for (size_t r = 0; r < kRows; ++r) {
      const uint8_t* row = rows + r * depth + from;
      size_t i = 0;
      for (; i + kLanes <= count; i += kLanes) {
        const IntVector bytes = load_bytes(row + i * kByteGroup);
        const IntVector low = bytes & 0x00FF00FF, high = (bytes >> 8) & 0x00FF00FF;
        __builtin_memcpy(even[r] + i, &low, sizeof low);
        __builtin_memcpy(odd[r] + i, &high, sizeof high);
      }
      for (; i < count; ++i) {
        int four;
        __builtin_memcpy(&four, row + i * kByteGroup, sizeof four);
        even[r][i] = four & 0x00FF00FF;
        odd[r][i] = (four >> 8) & 0x00FF00FF;
      }
    }
    for (size_t i = 0; i < count; ++i) {
      const int8_t* group = panel + (from + i * kByteGroup) * kBytePanel;
      if constexpr (kAhead) fetch_ahead<kVectors>(group + depth * kBytePanel);
      IntVector right[kVectors];
#pragma GCC unroll 4
      for (size_t v = 0; v < kVectors; ++v) {
        const IntVector bytes = load_bytes(group + v * sizeof(IntVector));
        right[v] = (IntVector)((ShortVector)(bytes << 8) >> 8);
      }
#pragma GCC unroll 16
      for (size_t r = 0; r < kRows; ++r) {
        const IntVector left = even[r][i] - IntVector{};
#pragma GCC unroll 4
        for (size_t v = 0; v < kVectors; ++v) sum[r][v] = add_pairs(sum[r][v], left, right[v]);
      }
#pragma GCC unroll 4
      for (size_t v = 0; v < kVectors; ++v) {
        right[v] = (IntVector)((ShortVector)load_bytes(group + v * sizeof(IntVector)) >> 8);
      }
#pragma GCC unroll 16
      for (size_t r = 0; r < kRows; ++r) {
        const IntVector left = odd[r][i] - IntVector{};
#pragma GCC unroll 4
        for (size_t v = 0; v < kVectors; ++v) sum[r][v] = add_pairs(sum[r][v], left, right[v]);
      }
    }
  }
#pragma GCC unroll 16
  for (size_t r = 0; r < kRows; ++r) {
#pragma GCC unroll 4
    for (size_t v = 0; v < kVectors; ++v) acc[r][v] = sum[r][v];
  }
}
#endif

struct Product {
  const ByteRows& source;
  const ByteMatrix& weights;
  PostOp post_op;
  float* destination;

  template <size_t kRows, size_t kVectors, bool kAhead>
  void tile(size_t row, size_t column) const {
    const int8_t* panel = weights.values + column / kBytePanel * kBytePanel * weights.depth +
                          column % kBytePanel * kByteGroup;
    IntVector acc[kRows][kVectors] = {};
    accumulate<kRows, kVectors, kAhead>(source.values + row * weights.depth, weights.depth, panel,
                                        acc);
#pragma GCC unroll 16
    for (size_t r = 0; r < kRows; ++r) {
#pragma GCC unroll 4
      for (size_t v = 0; v < kVectors; ++v) finish(acc[r][v], row + r, column + v * kLanes);
    }
  }

  // Dequantises with Σ (byte - zero) · weight = acc - zero · Σ weight, then applies the scales and
  // adds the bias and the outlier columns.
  void finish(IntVector acc, size_t row, size_t column) const {
    const IntVector sum = acc - source.zero_points[row] * load_bytes(weights.sums + column);
    const Vector scale = source.scales[row] * load(weights.scales + column);
    Vector value = __builtin_convertvector(sum, Vector) * scale + load(weights.bias + column);
    for (size_t k = 0; k < weights.outlier_count; ++k) {
      value += source.outliers[row * weights.outlier_count + k] *
               load(weights.outliers + k * weights.columns + column);
    }
    float* place = destination + row * weights.columns + column;
    if (post_op == PostOp::kGelu) value = gelu_vector(value);
    if (post_op == PostOp::kAddToDestination) value += load(place);
    store(place, value);
  }
};

void multiply(const ByteRows& source, size_t rows, const ByteMatrix& weights, PostOp post_op,
              float* destination) {
  multiply_panels<kTileRows, kTileVectors>(Product{source, weights, post_op, destination}, rows,
                                           weights.columns, kBytePanel);
}

inline float extreme(Vector values, bool largest) {
  float found = values[0];
  for (size_t i = 1; i < kLanes; ++i) {
    found = (values[i] > found) == largest ? values[i] : found;
  }
  return found;
}

void quantise_row(const float* row, size_t depth, const float* mask, uint8_t* out, float& scale,
                  int32_t& zero) {
  Vector least{}, most{};
  for (size_t i = 0; i < depth; i += kLanes) {
    const Vector value = load(row + i) * load(mask + i);
    least = smaller(least, value);
    most = larger(most, value);
  }
  const float low = extreme(least, false), high = extreme(most, true);
  scale = high > low ? (high - low) / 255.0f : 1.0f;
  const float inverse = 1.0f / scale;
  zero = static_cast<int32_t>(0.5f - low * inverse);
  const float offset = static_cast<float>(zero);
  constexpr float kRound = 12582912.0f;  // See exp_vector().
  for (size_t i = 0; i < depth; i += kLanes) {
    const Vector value = load(row + i) * load(mask + i) * inverse + offset;
    const Vector inside = larger(smaller(value, splat(255.0f)), Vector{});
    const ByteVector bytes =
        __builtin_convertvector((IntVector)(inside + kRound) & 0xFF, ByteVector);
    __builtin_memcpy(out + i, &bytes, sizeof bytes);
  }
}

void quantise(const float* source, size_t rows, size_t depth, const OutlierColumns& outliers,
              const ByteRows& out) {
  for (size_t row = 0; row < rows; ++row) {
    const float* from = source + row * depth;
    for (size_t k = 0; k < outliers.count; ++k) out.outliers[row * outliers.count + k] = from[outliers.columns[k]];
    quantise_row(from, depth, outliers.mask, out.values + row * depth, out.scales[row],
                 out.zero_points[row]);
  }
}

}  // namespace

const ByteKernels KERNELS_TABLE = {KERNELS_NAME, quantise, multiply};

}  // namespace bookstore::embedding
