#include "causality/vector_clock.h"

#include <endian.h>

#include <algorithm>
#include <bit>
#include <compare>
#include <cstring>
#include <utility>

#include "base/bytes.h"

namespace bookstore::causality {
namespace {

// The indexes are the service codes on the wire, so only append. First letters must be distinct.
constexpr std::array<std::string_view, 7> kServices = {
    "orchestrator", "verification", "fraud", "suggestions", "inventory", "payment", "executor"};
constexpr uint8_t kNoService = 0xff;
constexpr uint8_t kServiceBit = 0x80;

constexpr auto kCodeOfLetter = [] {
  std::array<uint8_t, 256> codes{};
  codes.fill(kNoService);
  for (size_t i = 0; i < kServices.size(); ++i) {
    codes[static_cast<uint8_t>(kServices[i][0])] = static_cast<uint8_t>(i);
  }
  return codes;
}();

constexpr auto kValidCharacters = [] {
  std::array<bool, 256> valid{};
  for (const char c : std::string_view("abcdefghijklmnopqrstuvwxyz0123456789._#-")) {
    valid[static_cast<uint8_t>(c)] = true;
  }
  return valid;
}();

// Returns the code of the service that is a prefix of `name`, or kNoService. `name` must not be
// empty.
uint8_t service_of(std::string_view name) {
  const uint8_t code = kCodeOfLetter[static_cast<uint8_t>(name[0])];
  return code != kNoService && name.starts_with(kServices[code]) ? code : kNoService;
}

void put(char* position, uint64_t word) {
  word = htobe64(word);
  std::memcpy(position, &word, sizeof word);
}

}  // namespace

std::optional<HostName> HostName::of(std::string_view name) {
  if (name.empty()) return {};
  const uint8_t code = service_of(name);
  if (code != kNoService) name.remove_prefix(kServices[code].size());
  HostName host;
  if (!host.read(code, name)) return {};
  return host;
}

bool HostName::read(uint8_t code, std::string_view rest) {
  uint64_t word = 0;  // Accumulates characters in a register, shifting left.
  size_t length = 0;
  if (code < kServices.size()) {
    if (kServices[code].size() + rest.size() > kLengthMax) return false;
    word = static_cast<uint8_t>(kServices[code][0]) | kServiceBit;
    length = 1;
  } else {
    if (code != kNoService || rest.empty() || rest.size() > kLengthMax) return false;
    if (service_of(rest) != kNoService) return false;
  }
  size_t position = 0;
  for (const char c : rest) {
    const auto byte = static_cast<uint8_t>(c);
    if (!kValidCharacters[byte]) return false;
    word = word << 8 | byte;
    if (++length % 8 == 0) words_[position++] = std::exchange(word, 0);
  }
  if (length % 8 != 0) words_[position++] = word << (64 - 8 * (length % 8));
  while (position < words_.size()) words_[position++] = 0;
  return true;
}

bool HostName::is_service() const {
  return (words_[0] >> 56 & kServiceBit) != 0;
}

size_t HostName::length() const {
  size_t last = words_.size() - 1;
  while (last > 0 && words_[last] == 0) --last;
  return 8 * (last + 1) - static_cast<size_t>(std::countr_zero(words_[last])) / 8;
}

char* HostName::write(char* position) const {
  const bool service = is_service();
  // Write whole words. A service's letter lands on the length byte, which is overwritten below.
  char* const name = position + (service ? 1 : 2);
  for (size_t i = 0; i < words_.size(); ++i) put(name + 8 * i, words_[i]);
  const size_t rest = length() - (service ? 1 : 0);
  position[0] =
      static_cast<char>(service ? kCodeOfLetter[words_[0] >> 56 & ~kServiceBit] : kNoService);
  position[1] = static_cast<char>(rest);
  return position + 2 + rest;
}

std::string HostName::text() const {
  std::array<char, kWireMax> wire;
  char* const end = write(wire.data());
  const std::string rest(wire.data() + 2, end);
  return is_service() ? std::string(kServices[static_cast<uint8_t>(wire[0])]) + rest : rest;
}

namespace {

constexpr uint8_t kClockFormat = 1;
constexpr size_t kVarintBytesMax = 10;  // Maximum size of a varint.
constexpr size_t kEntryMax = HostName::kWireMax + kVarintBytesMax;

char* write_varint(char* at, uint64_t number) {
  for (; number >= 0x80; number >>= 7) *at++ = static_cast<char>(number | 0x80);
  *at++ = static_cast<char>(number);
  return at;
}

}  // namespace

VectorClock::Entry* VectorClock::find_or_insert(const HostName& host) {
  Entry* const first = entries_.data();
  Entry* const last = first + size_;
  Entry* const position = std::find_if(first, last, [&](const Entry& e) { return e.name >= host; });
  if (position != last && position->name == host) return position;
  if (size_ == kHostsMax) return nullptr;
  std::move_backward(position, last, last + 1);
  *position = {host, 0};
  ++size_;
  return position;
}

bool VectorClock::tick(const HostName& host) {
  Entry* const entry = find_or_insert(host);
  if (entry == nullptr || entry->count == UINT64_MAX) return false;
  ++entry->count;
  return true;
}

bool VectorClock::tick(std::string_view host) {
  const auto name = HostName::of(host);
  return name && tick(*name);
}

bool VectorClock::merge(const VectorClock& other) {
  std::array<uint8_t, kHostsMax> position;  // For each entry of `other`, its index in this clock.
  size_t new_hosts = 0, at = 0;
  for (size_t theirs = 0; theirs < other.size_; ++theirs) {
    auto order = std::strong_ordering::greater;
    while (at < size_ && (order = entries_[at].name <=> other.entries_[theirs].name) < 0) ++at;
    position[theirs] = static_cast<uint8_t>(at);
    const bool same = at < size_ && order == 0;
    at += same ? 1 : 0;
    new_hosts += same ? 0 : 1;
  }
  if (size_ + new_hosts > kHostsMax) return false;  // Fail before modifying anything.
  if (new_hosts > 0) {
    insert_from(other, new_hosts);
    return true;
  }
  for (size_t theirs = 0; theirs < other.size_; ++theirs) {
    uint64_t& count = entries_[position[theirs]].count;
    count = std::max(count, other.entries_[theirs].count);
  }
  return true;
}

// Merges in place from the back. `new_hosts` is the number of hosts that only `other` has.
void VectorClock::insert_from(const VectorClock& other, size_t new_hosts) {
  size_t mine = size_, theirs = other.size_;
  size_ += new_hosts;
  for (size_t to = size_; theirs > 0;) {
    const Entry& entry = other.entries_[theirs - 1];
    const auto order =
        mine > 0 ? entries_[mine - 1].name <=> entry.name : std::strong_ordering::less;
    const uint64_t count = order == 0 ? entries_[mine - 1].count : 0;
    Entry& joined = entries_[--to];
    joined = order > 0 ? entries_[mine - 1] : entry;
    joined.count = std::max(joined.count, count);
    if (order >= 0) --mine;
    if (order <= 0) --theirs;
  }
}

bool VectorClock::set(std::string_view host, uint64_t count) {
  const auto name = HostName::of(host);
  if (!name) return false;
  if (count > 0) {
    Entry* const entry = find_or_insert(*name);
    if (entry != nullptr) entry->count = count;
    return entry != nullptr;
  }
  Entry* const last = entries_.data() + size_;
  Entry* const position =
      std::find_if(entries_.data(), last, [&](const Entry& entry) { return entry.name == *name; });
  if (position == last) return true;
  std::move(position + 1, last, position);
  --size_;
  return true;
}

uint64_t VectorClock::at(std::string_view host) const {
  const auto name = HostName::of(host);
  for (const Entry& entry : *this) {
    if (name && entry.name == *name) return entry.count;
  }
  return 0;
}

bool VectorClock::covered_by(const VectorClock& other) const {
  const Entry* theirs = other.begin();
  for (const Entry& entry : *this) {
    while (theirs != other.end() && theirs->name < entry.name) ++theirs;
    if (theirs == other.end() || theirs->name != entry.name || theirs->count < entry.count) {
      return false;
    }
  }
  return true;
}

VectorClock VectorClock::delta_since(const VectorClock& known) const {
  VectorClock delta;
  const Entry* theirs = known.begin();
  for (const Entry& entry : *this) {
    while (theirs != known.end() && theirs->name < entry.name) ++theirs;
    const bool covered =
        theirs != known.end() && theirs->name == entry.name && theirs->count >= entry.count;
    if (!covered) delta.entries_[delta.size_++] = entry;
  }
  return delta;
}

Order VectorClock::compare(const VectorClock& other) const {
  const bool below = covered_by(other);
  const bool above = other.covered_by(*this);
  if (below && above) return Order::kEqual;
  if (below) return Order::kBefore;
  return above ? Order::kAfter : Order::kConcurrent;
}

std::string VectorClock::encode() const {
  std::array<char, 2 + kHostsMax * kEntryMax> bytes;
  char* at = bytes.data();
  *at++ = kClockFormat;
  *at++ = static_cast<char>(size_);
  for (const Entry& entry : *this) at = write_varint(entry.name.write(at), entry.count);
  return {bytes.data(), at};
}

std::optional<VectorClock> VectorClock::decode(std::string_view bytes) {
  std::optional<VectorClock> clock(std::in_place);
  if (bytes.empty()) return clock;  // The caller has no events yet.
  // This runs twice per RPC, so it parses the bytes directly instead of using ByteReader. It never
  // reads past `end`.
  const char* at = bytes.data();
  const char* const end = at + bytes.size();
  const auto byte = [&]() -> uint8_t { return at == end ? 0xff : static_cast<uint8_t>(*at++); };
  if (byte() != kClockFormat) return {};
  const size_t size = byte();
  if (size > kHostsMax) return {};
  for (; clock->size_ < size; ++clock->size_) {
    Entry& entry = clock->entries_[clock->size_];
    const uint8_t code = byte();
    const size_t length = byte();
    if (length > static_cast<size_t>(end - at)) return {};
    if (!entry.name.read(code, {at, length})) return {};
    at += length;
    if (clock->size_ > 0 && clock->entries_[clock->size_ - 1].name >= entry.name) return {};
    // Accept only canonical varints, whose last byte is not zero.
    entry.count = 0;
    int shift = 0;
    uint8_t part = 0x80;
    for (; part >= 0x80; shift += 7) {
      if (at == end || shift > 63) return {};
      part = byte();
      if (shift == 63 && part > 1) return {};
      entry.count |= static_cast<uint64_t>(part & 0x7f) << shift;
    }
    if (part == 0) return {};
  }
  if (at != end) return {};
  return clock;
}

void VectorClock::append_changes(const VectorClock& before, std::string& bytes) const {
  std::array<char, 1 + kHostsMax * kEntryMax> changes;
  char* at = changes.data() + 1;
  char changed = 0;
  const Entry* known = before.begin();
  for (const Entry& entry : *this) {
    while (known != before.end() && known->name < entry.name) ++known;
    const bool same = known != before.end() && known->name == entry.name;
    const uint64_t increment = entry.count - (same ? known->count : 0);
    if (increment == 0) continue;
    at = write_varint(entry.name.write(at), increment);
    ++changed;
  }
  changes[0] = changed;
  bytes.append(changes.data(), at);
}

bool VectorClock::read_changes(base::ByteReader& reader) {
  const uint64_t changed = reader.varint();
  if (!reader.ok() || changed > kHostsMax) return false;
  for (uint64_t i = 0; i < changed; ++i) {
    const uint8_t code = reader.u8();
    HostName name;
    if (!name.read(code, reader.raw(reader.varint()))) return false;
    const uint64_t increment = reader.varint();
    if (!reader.ok() || increment == 0) return false;
    Entry* const entry = find_or_insert(name);
    if (entry == nullptr || entry->count + increment < increment) return false;
    entry->count += increment;
  }
  return true;
}

std::string VectorClock::to_json() const {
  std::string text = "{";
  for (const Entry& entry : *this) {
    if (text.size() > 1) text += ", ";
    text += '"';
    text += entry.host();
    text += "\":";
    text += std::to_string(entry.count);
  }
  return text + "}";
}

}  // namespace bookstore::causality
