#define KERNELS_LANES 16
#define KERNELS_TILE_ROWS 6
#define KERNELS_TILE_VECTORS 4
#define KERNELS_ATTENTION_ROWS 8
#define KERNELS_TABLE kAvx512Kernels
#define KERNELS_NAME "avx512"
#include "embedding/kernels/kernels_impl.inc"
