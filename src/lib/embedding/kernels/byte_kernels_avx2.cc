#define KERNELS_LANES 8
#define KERNELS_TILE_ROWS 4
#define KERNELS_TILE_VECTORS 2
#define KERNELS_TABLE kAvx2ByteKernels
#define KERNELS_NAME "avx2"
#include "embedding/kernels/byte_kernels_impl.inc"
