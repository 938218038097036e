#include "bench/raft/heap.h"

#include <atomic>
#include <cstdlib>
#include <new>

namespace bookstore::bench {
namespace {

// Updated with a plain load and store, because an atomic increment would distort the measurement.
// The benchmarks that read the counters are single-threaded.
std::atomic<uint64_t> allocations;
std::atomic<uint64_t> allocated_bytes;

void add(std::atomic<uint64_t>& counter, uint64_t amount) {
  counter.store(counter.load(std::memory_order_relaxed) + amount, std::memory_order_relaxed);
}

}  // namespace

HeapUse heap_use() {
  return {allocations.load(std::memory_order_relaxed),
          allocated_bytes.load(std::memory_order_relaxed)};
}

}  // namespace bookstore::bench

// The array and nothrow forms call this one. If operator delete were inlined, GCC would report its
// free() as a mismatched deallocation.
void* operator new(std::size_t size) {
  bookstore::bench::add(bookstore::bench::allocations, 1);
  bookstore::bench::add(bookstore::bench::allocated_bytes, size);
  void* memory = std::malloc(size == 0 ? 1 : size);
  if (memory == nullptr) throw std::bad_alloc();
  return memory;
}
[[gnu::noinline]] void operator delete(void* memory) noexcept {
  std::free(memory);
}
[[gnu::noinline]] void operator delete(void* memory, std::size_t) noexcept {
  std::free(memory);
}
