#include "embedding/kernels/weight_arena.h"

#include <sys/mman.h>

#include <cstdint>
#include <utility>

#include "base/check.h"

namespace bookstore::embedding {
namespace {

constexpr size_t kHugePage = 2u << 20;

char* round_up(void* address, size_t step) {
  const auto value = reinterpret_cast<uintptr_t>(address);
  return reinterpret_cast<char*>((value + step - 1) / step * step);
}

}  // namespace

WeightArena::WeightArena(size_t bytes) : mapping_bytes_(bytes + 2 * kHugePage) {
  mapping_ = ::mmap(nullptr, mapping_bytes_, PROT_READ | PROT_WRITE,
                    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  BOOKSTORE_CHECK(mapping_ != MAP_FAILED, mapping_bytes_);
  next_ = round_up(mapping_, kHugePage);
  end_ = next_ + bytes;
  ::madvise(next_, bytes + kHugePage / 2, MADV_HUGEPAGE);  // Best effort.
}

WeightArena::WeightArena(WeightArena&& other) noexcept
    : mapping_(std::exchange(other.mapping_, nullptr)),
      mapping_bytes_(other.mapping_bytes_),
      next_(other.next_),
      end_(other.end_) {}

WeightArena::~WeightArena() {
  if (mapping_ != nullptr) ::munmap(mapping_, mapping_bytes_);
}

void* WeightArena::allocate(size_t bytes) {
  char* const block = round_up(next_, kAlignment);
  BOOKSTORE_CHECK(bytes <= static_cast<size_t>(end_ - block), bytes);
  next_ = block + bytes;
  return block;
}

}  // namespace bookstore::embedding
