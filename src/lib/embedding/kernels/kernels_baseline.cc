#define KERNELS_LANES 4
#define KERNELS_TILE_ROWS 4
#define KERNELS_TILE_VECTORS 2
#define KERNELS_ATTENTION_ROWS 4
#define KERNELS_TABLE kBaselineKernels
#define KERNELS_NAME "baseline"
#include "embedding/kernels/kernels_impl.inc"
