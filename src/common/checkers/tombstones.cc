#include "checkers/tombstones.h"

#include <algorithm>

#include "base/bytes.h"

namespace bookstore::checkers {
namespace {

constexpr size_t kSlotsMin = 64;

}  // namespace

Tombstones::Key Tombstones::key_of(std::string_view order_id) {
  return {base::hash64(order_id, 1), base::hash64(order_id, 2)};
}

size_t Tombstones::slot_of(const Key& key) const {
  size_t index = key.low & (slots_.size() - 1);
  while (slots_[index] != kEmpty && record(slots_[index]).key != key) {
    index = (index + 1) & (slots_.size() - 1);
  }
  return index;
}

void Tombstones::put(std::string_view order_id, Epoch covers, base::SteadyMs expires_at_ms) {
  if (3 * (count_ + 1) > 2 * slots_.size()) resize(std::max(kSlotsMin, 2 * slots_.size()));
  const Key key = key_of(order_id);
  const size_t slot = slot_of(key);
  if (slots_[slot] != kEmpty) {
    Record& existing = record(slots_[slot]);
    existing.covers = std::max(existing.covers, covers);
    return;
  }
  slots_[slot] = first_ + static_cast<uint32_t>(records_.size());
  if (slots_[slot] == kEmpty) {  // Skip the sequence number reserved for empty slots.
    records_.push_back({{}, expires_at_ms, {}, false});
    slots_[slot] = first_ + static_cast<uint32_t>(records_.size());
  }
  records_.push_back({key, expires_at_ms, covers, true});
  ++count_;
}

std::optional<Epoch> Tombstones::find(std::string_view order_id) const {
  if (count_ == 0) return std::nullopt;
  const uint32_t sequence = slots_[slot_of(key_of(order_id))];
  if (sequence == kEmpty) return std::nullopt;
  return record(sequence).covers;
}

void Tombstones::remove(std::string_view order_id) {
  if (count_ == 0) return;
  const size_t slot = slot_of(key_of(order_id));
  if (slots_[slot] == kEmpty) return;
  record(slots_[slot]).used = false;
  erase_slot(slot);
}

void Tombstones::drop_expired(base::SteadyMs now_ms) {
  while (!records_.empty() && records_.front().expires_at_ms <= now_ms) {
    if (records_.front().used) erase_slot(slot_of(records_.front().key));
    records_.pop_front();
    ++first_;
  }
  // Shrink after a burst, with enough headroom to avoid growing again immediately.
  if (slots_.size() > kSlotsMin && 8 * count_ < slots_.size()) {
    resize(std::max(kSlotsMin, slots_.size() / 4));
  }
}

// Backward-shift deletion for linear probing (Knuth 6.4, algorithm R).
void Tombstones::erase_slot(size_t slot) {
  const size_t mask = slots_.size() - 1;
  slots_[slot] = kEmpty;
  --count_;
  for (size_t index = (slot + 1) & mask; slots_[index] != kEmpty; index = (index + 1) & mask) {
    const size_t home = record(slots_[index]).key.low & mask;
    if (((index - home) & mask) < ((index - slot) & mask)) continue;
    slots_[slot] = slots_[index];
    slots_[index] = kEmpty;
    slot = index;
  }
}

void Tombstones::resize(size_t slots) {
  std::vector<uint32_t> old(slots, kEmpty);
  old.swap(slots_);
  for (const uint32_t sequence : old) {
    if (sequence != kEmpty) slots_[slot_of(record(sequence).key)] = sequence;
  }
}

}  // namespace bookstore::checkers
