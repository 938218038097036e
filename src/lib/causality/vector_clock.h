#pragma once

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace bookstore::base {
class ByteReader;
}  // namespace bookstore::base

namespace bookstore::causality {

// HostName identifies a host in a vector clock. It has 1 to kLengthMax characters from
// [a-z0-9._#-], all of which the ShiViz log visualiser accepts.
//
// Each side of an RPC compares, encodes and decodes about ten names, so the characters are packed
// into integers for fast comparison. A known service prefix (kServices in vector_clock.cc) is
// abbreviated to its first letter: "executor-3.11" is stored as that letter plus "-3.11". Names
// without a service prefix sort first; within each of the two classes, the order is lexicographic.
class HostName {
 public:
  static constexpr size_t kLengthMax = 23;

  HostName() = default;  // Uninitialized; call read() or assign before use.
  // Returns nullopt if `name` is invalid.
  static std::optional<HostName> of(std::string_view name);
  std::string text() const;

  friend bool operator==(const HostName& a, const HostName& b) { return std::is_eq(a <=> b); }
  friend std::strong_ordering operator<=>(const HostName& a, const HostName& b) {
    // Most names differ in the first word.
    if (a.words_[0] != b.words_[0]) return a.words_[0] <=> b.words_[0];
    if (a.words_[1] != b.words_[1]) return a.words_[1] <=> b.words_[1];
    return a.words_[2] <=> b.words_[2];
  }

  // The wire form is the service code (0xff for none), the length of the rest of the name, and the
  // rest. write() returns the end of the encoding. It may overwrite all kWireMax bytes at
  // `position`.
  static constexpr size_t kWireMax = 2 + 24;
  char* write(char* position) const;
  // Sets the name from a decoded service code and rest. Returns false unless they are the canonical
  // encoding of a valid name.
  [[nodiscard]] bool read(uint8_t code, std::string_view rest);

 private:
  bool is_service() const;
  size_t length() const;  // Number of characters in words_.

  // Eight characters per word, big-endian and zero-padded. If the name has a service prefix, the
  // first byte is the service's letter with its high bit set.
  std::array<uint64_t, 3> words_;
};

// Result of VectorClock::compare(). kBefore means that this clock happens before the other.
enum class Order { kEqual, kBefore, kAfter, kConcurrent };

// VectorClock counts the known events of each host (Mattern 1989; Fidge 1988). One is attached to
// every RPC about an order. An order involves few hosts, so storage is inline and copying and
// merging never allocate. An absent host counts as zero and zeros are never stored, so equal clocks
// have the same representation.
//
// Copyable. Not thread-safe.
class VectorClock {
 public:
  // An order typically involves one or two orchestrators, verification, fraud, suggestions,
  // inventory, payment and a few executor leaders.
  static constexpr size_t kHostsMax = 16;

  VectorClock() {}
  VectorClock(const VectorClock& other) { *this = other; }
  VectorClock& operator=(const VectorClock& other) {
    std::copy_n(other.entries_.data(), other.size_, entries_.data());
    size_ = other.size_;
    return *this;
  }

  // tick() increments the host's counter; merge() takes the element-wise maximum. Both return false
  // and leave the clock unchanged if a name is invalid or the result would exceed kHostsMax. Hosts
  // are never evicted.
  [[nodiscard]] bool tick(std::string_view host);
  [[nodiscard]] bool tick(const HostName& host);
  [[nodiscard]] bool merge(const VectorClock& other);

  // Returns the host's counter, or 0 if it is absent.
  uint64_t at(std::string_view host) const;
  // Sets a counter, for parsing and renumbering; 0 removes the host. Returns false if the name is
  // invalid or the clock is full.
  [[nodiscard]] bool set(std::string_view host, uint64_t count);
  size_t size() const { return size_; }
  Order compare(const VectorClock& other) const;
  // Returns true if no counter exceeds that in `other`: this clock happens before or equals it.
  bool covered_by(const VectorClock& other) const;

  // Returns the entries that exceed those in `known`. For any clock that covers `known`, merging
  // the result is equivalent to merging this whole clock. Responses use it to omit what the request
  // carried.
  VectorClock delta_since(const VectorClock& known) const;

  // Returns the wire form: a version byte, the number of hosts, then each host's name and varint
  // counter in sorted order.
  std::string encode() const;
  // Returns nullopt unless `bytes` is a canonical encoding. Empty input decodes as the empty clock.
  static std::optional<VectorClock> decode(std::string_view bytes);

  // Appends the counter increments since `before`, which this clock must cover. Stored histories
  // use this delta encoding because consecutive clocks differ little.
  void append_changes(const VectorClock& before, std::string& bytes) const;
  // Reads one delta written by append_changes() and adds it to this clock. Returns false if it is
  // malformed; the clock may then be partly updated.
  [[nodiscard]] bool read_changes(base::ByteReader& reader);

  // Returns the clock as JSON for ShiViz logs, for example {"executor-1.3":4, "inventory":2}.
  std::string to_json() const;

  struct Entry {
    HostName name;
    uint64_t count;
    std::string host() const { return name.text(); }
  };
  const Entry* begin() const { return entries_.data(); }
  const Entry* end() const { return entries_.data() + size_; }

  friend bool operator==(const VectorClock& a, const VectorClock& b) {
    return a.compare(b) == Order::kEqual;
  }

 private:
  Entry* find_or_insert(const HostName& host);
  void insert_from(const VectorClock& other, size_t new_hosts);

  // Invariant: entries_[0, size_) are strictly sorted by host and have counts above 0. The
  // remaining entries are never read, so they are neither initialized nor copied, which halves the
  // cost.
  std::array<Entry, kHostsMax> entries_;
  size_t size_ = 0;
};

}  // namespace bookstore::causality
