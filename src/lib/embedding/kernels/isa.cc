#include "embedding/kernels/isa.h"

#include <algorithm>
#include <cstdlib>
#include <string_view>

namespace bookstore::embedding {
namespace {

Isa processor_isa() {
#if defined(__x86_64__)
  const bool avx512 = __builtin_cpu_supports("avx512f") && __builtin_cpu_supports("avx512bw");
  if (avx512 && __builtin_cpu_supports("avx512vnni")) return Isa::kAvx512Vnni;
  if (avx512) return Isa::kAvx512;
  if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma")) return Isa::kAvx2;
#endif
  return Isa::kBaseline;
}

Isa limit() {
  const char* const text = std::getenv("BOOKSTORE_CPU_ISA");
  const std::string_view name = text == nullptr ? "" : text;
  if (name == "baseline") return Isa::kBaseline;
  if (name == "avx2") return Isa::kAvx2;
  if (name == "avx512") return Isa::kAvx512;
  return Isa::kAvx512Vnni;
}

}  // namespace

Isa best_isa() {
  static const Isa isa = std::min(processor_isa(), limit());
  return isa;
}

bool isa_enabled(Isa isa) {
  return isa <= best_isa();
}

}  // namespace bookstore::embedding
