#pragma once

#include <cstddef>
#include <cstdint>

#include "embedding/kernels/kernels.h"

// Products of bytes: unsigned activations times signed weights, summed exactly in 32 bits. One
// source (byte_kernels_impl.inc) for every instruction set, as in kernels.h; every one of them
// gives the same sums.
namespace bookstore::embedding {

// A quantised matrix [depth × columns]: value = byte · scale of its column. In panels of
// kBytePanel columns, in which four rows of a column lie together: [panel][depth / 4][column][4].
// Columns that fill the last panel are zeros.
inline constexpr size_t kBytePanel = 64;
inline constexpr size_t kByteGroup = 4;

struct ByteMatrix {
  const int8_t* values;
  size_t depth;         // a multiple of kRowWidthStep
  size_t columns;       // a multiple of kRowWidthStep
  const float* scales;  // a column
  const int32_t* sums;  // a column: of its bytes
  const float* bias;    // a column
  const float* kept;    // [kept_count × columns]: rows that are not quantised
  size_t kept_count;
};

// Rows of activations: value = (byte - zero of its row) · scale of its row.
struct ByteRows {
  uint8_t* values;  // [rows × depth]
  float* scales;    // a row
  int32_t* zeros;   // a row
  float* kept;      // [rows × kept_count]: values that are not quantised
};

// Which columns of the source are kept as they are.
struct KeptColumns {
  const size_t* columns;
  size_t count;
  const float* mask;  // [depth]: 0 for these, 1 for all others
};

struct ByteKernels {
  const char* name;

  // Each row [depth] of `source` to bytes: its smallest value (or 0) becomes 0, its largest 255.
  // All values are finite.
  void (*quantise)(const float* source, size_t rows, size_t depth, const KeptColumns& kept,
                   const ByteRows& out);

  // destination[rows × columns] = after(source weights + bias).
  void (*multiply)(const ByteRows& source, size_t rows, const ByteMatrix& weights, After after,
                   float* destination);
};

extern const ByteKernels kBaselineByteKernels;
#if defined(__x86_64__)
extern const ByteKernels kAvx2ByteKernels;
extern const ByteKernels kAvx512VnniByteKernels;
#endif

// The widest for this processor and BOOKSTORE_CPU_ISA (isa.h).
const ByteKernels& best_byte_kernels();

}  // namespace bookstore::embedding
