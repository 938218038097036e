#include "embedding/kernels/byte_kernels.h"

#include "embedding/kernels/isa.h"

namespace bookstore::embedding {

const ByteKernels& best_byte_kernels() {
#if defined(__x86_64__)
  if (isa_enabled(Isa::kAvx512Vnni)) return kAvx512VnniByteKernels;
  if (isa_enabled(Isa::kAvx2)) return kAvx2ByteKernels;
#endif
  return kBaselineByteKernels;
}

}  // namespace bookstore::embedding
