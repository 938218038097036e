#pragma once

namespace bookstore::embedding {

// Instruction sets that the kernels are compiled for, narrowest first. kAvx512Vnni adds int8 dot
// products to kAvx512.
enum class Isa { kBaseline, kAvx2, kAvx512, kAvx512Vnni };

// Returns the widest instruction set that this CPU supports, capped by the environment variable
// BOOKSTORE_CPU_ISA (baseline, avx2, avx512 or avx512_vnni; other values are ignored). The cap is
// for tests and benchmarks, and is read once.
// Thread-safe.
Isa best_isa();
// Returns true if `isa` is not wider than best_isa().
bool isa_enabled(Isa isa);

}  // namespace bookstore::embedding
