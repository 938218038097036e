#include "raft/log/entry.h"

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

uint64_t entries_bytes(std::span<const Entry> entries) {
  uint64_t sum = 0;
  for (const Entry& entry : entries) sum += entry_bytes(entry);
  return sum;
}

uint64_t payload_bytes(std::span<const Entry> entries) {
  uint64_t sum = 0;
  for (const Entry& entry : entries) sum += entry.data.size();
  return sum;
}

size_t count_within(std::span<const Entry> entries, uint64_t max_bytes) {
  uint64_t sum = 0;
  for (size_t i = 0; i < entries.size(); ++i) {
    sum += entry_bytes(entries[i]);
    if (sum > max_bytes) return i == 0 ? 1 : i;
  }
  return entries.size();
}

}  // namespace bookstore::raft
