#include "embedding/kernels/kernels.h"

#include "embedding/kernels/isa.h"

namespace bookstore::embedding {

const Kernels& best_kernels() {
#if defined(__x86_64__)
  if (isa_enabled(Isa::kAvx512)) return kAvx512Kernels;
  if (isa_enabled(Isa::kAvx2)) return kAvx2Kernels;
#endif
  return kBaselineKernels;
}

}  // namespace bookstore::embedding
