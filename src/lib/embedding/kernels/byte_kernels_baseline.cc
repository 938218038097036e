#define KERNELS_LANES 4
#define KERNELS_TILE_ROWS 2
#define KERNELS_TILE_VECTORS 2
#define KERNELS_TABLE kBaselineByteKernels
#define KERNELS_NAME "baseline"
#include "embedding/kernels/byte_kernels_impl.inc"
