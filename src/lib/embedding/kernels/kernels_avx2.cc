#define KERNELS_LANES 8
#define KERNELS_TILE_ROWS 6
#define KERNELS_TILE_VECTORS 2
#define KERNELS_ATTENTION_ROWS 4
#define KERNELS_TABLE kAvx2Kernels
#define KERNELS_NAME "avx2"
#include "embedding/kernels/kernels_impl.inc"
