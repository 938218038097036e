#define KERNELS_LANES 16
#define KERNELS_TILE_ROWS 6
#define KERNELS_TILE_VECTORS 4
#define KERNELS_TABLE kAvx512VnniByteKernels
#define KERNELS_NAME "avx512_vnni"
#include "embedding/kernels/byte_kernels_impl.inc"
