// SIMD vector types with KERNELS_LANES elements, element-wise functions and the tiling loops.
// Include it after <cstddef>, inside the anonymous namespace of a file that is compiled for one
// instruction set. kernels.h explains why these inline functions must not have external linkage.
constexpr size_t kLanes = KERNELS_LANES;
constexpr size_t kCacheLine = 64;

typedef float Vector __attribute__((vector_size(KERNELS_LANES * 4)));
typedef int IntVector __attribute__((vector_size(KERNELS_LANES * 4)));

inline Vector load(const float* from) {
  Vector value;
  __builtin_memcpy(&value, from, sizeof value);
  return value;
}
inline void store(float* to, Vector value) {
  __builtin_memcpy(to, &value, sizeof value);
}
inline Vector splat(float value) {
  return value - Vector{};
}

inline Vector larger(Vector a, Vector b) {
  return a > b ? a : b;
}
inline Vector smaller(Vector a, Vector b) {
  return a < b ? a : b;
}

inline float sum(Vector value) {
  float total = 0;
  for (size_t i = 0; i < kLanes; ++i) total += value[i];
  return total;
}

// Computes exp(x) for x <= 0 by Cody-Waite range reduction to |r| <= ln2 / 2 and the Cephes
// polynomial.
inline Vector exp_vector(Vector x) {
  constexpr float kRound = 12582912.0f;  // 1.5 * 2^23: adding it leaves an integer in the low bits
  const IntVector alive = x > -87.0f;
  x = alive ? x : splat(-87.0f);
  const Vector shifted = x * 1.44269504088896341f + kRound;
  const Vector n = shifted - kRound;
  const Vector r = (x - n * 0.693359375f) + n * 2.12194440e-4f;
  Vector p = r * 1.9875691500e-4f + 1.3981999507e-3f;
  p = p * r + 8.3334519073e-3f;
  p = p * r + 4.1665795894e-2f;
  p = p * r + 1.6666665459e-1f;
  p = p * r + 5.0000001201e-1f;
  p = p * (r * r) + r + 1.0f;
  // Builds 2^n from its exponent bits. n is in [-126, 0] here.
  const IntVector bits = ((IntVector)shifted - 0x4B400000 + 127) << 23;
  return alive ? p * (Vector)bits : Vector{};
}

// Computes x Φ(x) = x (1 + erf(x / √2)) / 2. z is clamped to |z| <= 3.8, beyond which erf is within
// 8e-8 of ±1. erf(z) / z is approximated by a polynomial in t = 2 z² / 3.8² - 1, which keeps the
// coefficients small. They come from a least-squares fit at Chebyshev nodes, reweighted until the
// error was uniform (5e-8).
inline Vector gelu_vector(Vector x) {
  constexpr float kEdge = 3.8f;
  const Vector z = larger(smaller(x * 0.70710678118654752f, splat(kEdge)), splat(-kEdge));
  const Vector t = z * z * (2 / (kEdge * kEdge)) - 1.0f;
  Vector p = t * 0.00102207647f - 0.00269575231f;
  p = p * t + 0.00236730766f;
  p = p * t - 0.00329948869f;
  p = p * t + 0.00994948484f;
  p = p * t - 0.0183332525f;
  p = p * t + 0.0266930461f;
  p = p * t - 0.0389396623f;
  p = p * t + 0.0550565571f;
  p = p * t - 0.0725154951f;
  p = p * t + 0.0908327103f;
  p = p * t - 0.11118558f;
  p = p * t + 0.137739509f;
  p = p * t - 0.185641199f;
  p = p * t + 0.372107625f;
  return x * 0.5f * (p * z + 1.0f);
}

// Computes the tile of `rows` rows (at most kRows) that starts at `row`. The first tile of a column
// block takes the cache misses on the weights, so it also prefetches the next block.
template <size_t kRows, size_t kVectors, typename Product>
inline void multiply_tile(const Product& product, size_t row, size_t rows, size_t column) {
  if constexpr (kRows > 0) {
    if (rows != kRows) return multiply_tile<kRows - 1, kVectors>(product, row, rows, column);
    if (row == 0) return product.template tile<kRows, kVectors, true>(row, column);
    product.template tile<kRows, kVectors, false>(row, column);
  }
}

// Computes all rows for kVectors vectors of columns. Uses as few tiles as kTileRows allows and
// balances their heights, because a one-row tile would stall on its own accumulators.
template <size_t kTileRows, size_t kVectors, typename Product>
inline void multiply_columns(const Product& product, size_t rows, size_t column) {
  const size_t tiles = (rows + kTileRows - 1) / kTileRows;
  for (size_t tile = 0, row = 0; tile < tiles; ++tile) {
    const size_t height = rows / tiles + (tile < rows % tiles ? 1 : 0);
    multiply_tile<kTileRows, kVectors>(product, row, height, column);
    row += height;
  }
}

// Computes all columns. No tile crosses a panel boundary.
template <size_t kTileRows, size_t kTileVectors, typename Product>
inline void multiply_panels(const Product& product, size_t rows, size_t columns, size_t panel) {
  constexpr size_t kTileColumns = kTileVectors * kLanes;
  for (size_t column = 0; column < columns;) {
    const size_t in_panel = panel - column % panel;
    const size_t left = columns - column < in_panel ? columns - column : in_panel;
    if (left >= kTileColumns) {
      multiply_columns<kTileRows, kTileVectors>(product, rows, column);
      column += kTileColumns;
    } else {
      multiply_columns<kTileRows, 1>(product, rows, column);
      column += kLanes;
    }
  }
}
