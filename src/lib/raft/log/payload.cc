#include "raft/log/payload.h"

#include <cstring>
#include <new>

namespace bookstore::raft {

Payload::Payload(std::string_view bytes) {
  if (bytes.empty()) return;
  void* memory = ::operator new(sizeof(Block) + bytes.size());
  block_ = new (memory) Block{1, bytes.size()};
  std::memcpy(static_cast<void*>(block_ + 1), bytes.data(), bytes.size());
}

std::string_view Payload::bytes() const {
  if (block_ == nullptr) return {};
  return {reinterpret_cast<const char*>(block_ + 1), block_->size};
}

void Payload::release() {
  // A sole owner cannot race with another thread, so it skips the atomic read-modify-write.
  const bool last = block_->ref_count.load(std::memory_order_acquire) == 1 ||
                    block_->ref_count.fetch_sub(1, std::memory_order_acq_rel) == 1;
  if (!last) return;
  block_->~Block();
  ::operator delete(block_);
}

}  // namespace bookstore::raft
