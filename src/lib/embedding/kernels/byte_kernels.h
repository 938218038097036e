#pragma once

#include <cstddef>
#include <cstdint>

#include "embedding/kernels/kernels.h"

// int8 matrix multiplication kernels, used by linear.h. They multiply uint8 activations by
// int8 weights and accumulate exactly in int32. As in kernels.h, one source (byte_kernels_impl.inc)
// is compiled per instruction set. All variants produce the same sums.
namespace bookstore::embedding {

// Layout of ByteMatrix, a quantised [depth × columns] matrix with value = byte · column scale. It
// is stored in panels of kBytePanel columns, with four consecutive rows of a column adjacent:
// [panel][depth / 4][column][4]. The last panel is padded with zero columns.
inline constexpr size_t kBytePanel = 64;
inline constexpr size_t kByteGroup = 4;

struct ByteMatrix {
  const int8_t* values;
  size_t depth;           // A multiple of kRowWidthStep.
  size_t columns;         // A multiple of kRowWidthStep.
  const float* scales;    // One per column.
  const int32_t* sums;    // Sum of each column's bytes.
  const float* bias;      // One per column.
  const float* outliers;  // [outlier_count × columns]: the rows that stay in fp32.
  size_t outlier_count;
};

// Quantised activations, with value = (byte - row zero point) · row scale.
struct ByteRows {
  uint8_t* values;       // [rows × depth]
  float* scales;         // One per row.
  int32_t* zero_points;  // One per row.
  float* outliers;       // [rows × outlier_count]: the values that stay in fp32.
};

// The input columns that are not quantised.
struct OutlierColumns {
  const size_t* columns;
  size_t count;
  const float* mask;  // [depth]: 0 for outlier columns, 1 for all others.
};

// The kernels for one instruction set. All are thread-safe.
struct ByteKernels {
  const char* name;

  // Quantises each row of `source` asymmetrically: the row's range, extended to include 0, is
  // mapped to 0..255. All values must be finite.
  void (*quantise)(const float* source, size_t rows, size_t depth, const OutlierColumns& outliers,
                   const ByteRows& out);

  // Computes destination[rows × columns] = post_op(source · weights + bias).
  void (*multiply)(const ByteRows& source, size_t rows, const ByteMatrix& weights, PostOp post_op,
                   float* destination);
};

extern const ByteKernels kBaselineByteKernels;
#if defined(__x86_64__)
extern const ByteKernels kAvx2ByteKernels;
extern const ByteKernels kAvx512VnniByteKernels;
#endif

// Returns the kernels for the widest instruction set that best_isa() (isa.h) allows.
const ByteKernels& best_byte_kernels();

}  // namespace bookstore::embedding
