#pragma once

namespace bookstore::embedding {

// Instruction sets that our kernels are compiled for, narrowest first. kAvx512Vnni adds products of
// bytes to what kAvx512 has.
enum class Isa { kBaseline, kAvx2, kAvx512, kAvx512Vnni };

// The widest that this processor has, and not wider than BOOKSTORE_CPU_ISA (baseline, avx2, avx512,
// avx512_vnni; anything else is ignored) says: for tests and measurements of narrower machines.
// Read once. oneDNN has a switch of its own, ONEDNN_MAX_CPU_ISA.
Isa best_isa();
bool runs(Isa isa);

}  // namespace bookstore::embedding
