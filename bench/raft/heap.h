#pragma once

#include <cstdint>

namespace bookstore::bench {

// Cumulative heap allocations of this process, for `bench raft`. They are counted by a replacement
// of the global operator new, and are exact only while a single thread allocates.
struct HeapUse {
  uint64_t allocations = 0;
  uint64_t bytes = 0;
  friend HeapUse operator-(HeapUse a, HeapUse b) {
    return {a.allocations - b.allocations, a.bytes - b.bytes};
  }
};
HeapUse heap_use();

}  // namespace bookstore::bench
