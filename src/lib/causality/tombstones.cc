#include "causality/tombstones.h"

#include <algorithm>

#include "base/bytes.h"

namespace bookstore::causality {
namespace {

constexpr size_t kSlotsMin = 64;

}  // namespace

Tombstones::Name Tombstones::name_of(std::string_view order_id) {
  return {base::hash64(order_id, 1), base::hash64(order_id, 2)};
}

size_t Tombstones::slot_of(const Name& name) const {
  size_t at = name.low & (slots_.size() - 1);
  while (slots_[at] != kEmpty && stone(slots_[at]).name != name) {
    at = (at + 1) & (slots_.size() - 1);
  }
  return at;
}

void Tombstones::put(std::string_view order_id, Epoch covers, base::SteadyMs expires_at_ms) {
  if (3 * (count_ + 1) > 2 * slots_.size()) resize(std::max(kSlotsMin, 2 * slots_.size()));
  const Name name = name_of(order_id);
  const size_t slot = slot_of(name);
  if (slots_[slot] != kEmpty) {
    Stone& known = stone(slots_[slot]);
    known.covers = std::max(known.covers, covers);
    return;
  }
  slots_[slot] = first_ + static_cast<uint32_t>(stones_.size());
  if (slots_[slot] == kEmpty) {  // Skip the sequence number reserved for empty slots.
    stones_.push_back({{}, expires_at_ms, {}, false});
    slots_[slot] = first_ + static_cast<uint32_t>(stones_.size());
  }
  stones_.push_back({name, expires_at_ms, covers, true});
  ++count_;
}

std::optional<Epoch> Tombstones::find(std::string_view order_id) const {
  if (count_ == 0) return std::nullopt;
  const uint32_t place = slots_[slot_of(name_of(order_id))];
  if (place == kEmpty) return std::nullopt;
  return stone(place).covers;
}

void Tombstones::remove(std::string_view order_id) {
  if (count_ == 0) return;
  const size_t slot = slot_of(name_of(order_id));
  if (slots_[slot] == kEmpty) return;
  stone(slots_[slot]).used = false;
  take_out(slot);
}

void Tombstones::drop_expired(base::SteadyMs now_ms) {
  while (!stones_.empty() && stones_.front().expires_at_ms <= now_ms) {
    if (stones_.front().used) take_out(slot_of(stones_.front().name));
    stones_.pop_front();
    ++first_;
  }
  // Shrink after a burst, with enough headroom to avoid growing again immediately.
  if (slots_.size() > kSlotsMin && 8 * count_ < slots_.size()) {
    resize(std::max(kSlotsMin, slots_.size() / 4));
  }
}

// Backward-shift deletion for linear probing (Knuth 6.4, algorithm R).
void Tombstones::take_out(size_t slot) {
  const size_t mask = slots_.size() - 1;
  slots_[slot] = kEmpty;
  --count_;
  for (size_t at = (slot + 1) & mask; slots_[at] != kEmpty; at = (at + 1) & mask) {
    const size_t home = stone(slots_[at]).name.low & mask;
    if (((at - home) & mask) < ((at - slot) & mask)) continue;
    slots_[slot] = slots_[at];
    slots_[at] = kEmpty;
    slot = at;
  }
}

void Tombstones::resize(size_t slots) {
  std::vector<uint32_t> old(slots, kEmpty);
  old.swap(slots_);
  for (const uint32_t place : old) {
    if (place != kEmpty) slots_[slot_of(stone(place).name)] = place;
  }
}

}  // namespace bookstore::causality
