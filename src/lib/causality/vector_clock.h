#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "causality/host_name.h"

namespace bookstore::base {
class ByteReader;
}  // namespace bookstore::base

namespace bookstore::causality {

enum class Order { kEqual, kBefore, kAfter, kConcurrent };

// A vector clock (Mattern 1989; Fidge 1988): per host the number of its events that are known.
// Hosts are few per order, so the storage is fixed and small: copying and merging allocate nothing.
// An absent host counts zero; zeros are never stored, so equal knowledge has one representation.
// A value: not thread safe by itself.
class VectorClock {
 public:
  // An order meets an orchestrator or two, three checkers, inventory, payment and some leaders.
  static constexpr size_t kHostsMax = 16;

  VectorClock() {}
  VectorClock(const VectorClock& other) { *this = other; }
  VectorClock& operator=(const VectorClock& other) {
    std::copy_n(other.entries_.data(), other.size_, entries_.data());
    size_ = other.size_;
    return *this;
  }

  // False when `host` is no valid name or the 17th host: the clock is then unchanged and the caller
  // says so; a clock never forgets a host.
  [[nodiscard]] bool tick(std::string_view host);
  [[nodiscard]] bool tick(const HostName& host);
  [[nodiscard]] bool merge(const VectorClock& other);

  uint64_t at(std::string_view host) const;
  // For renumbered exports: 0 takes the host out. False: no valid name, or no room.
  [[nodiscard]] bool set(std::string_view host, uint64_t count);
  size_t size() const { return size_; }
  Order compare(const VectorClock& other) const;
  // Everything that happened here is known there: this ≤ other.
  bool covered_by(const VectorClock& other) const;

  // What `known` does not cover. Merged into any clock that covers `known`, it brings what all of
  // this clock would: so a reply carries it, and not again what came with the call.
  VectorClock beyond(const VectorClock& known) const;

  // Wire form: version byte, count, then per host (sorted) its name and varint counter.
  std::string encode() const;
  // Empty on anything encode() cannot have made.
  static std::optional<VectorClock> decode(std::string_view bytes);

  // What this clock knows beyond `before`, which it covers: raises before to this. The form of a
  // stored history, whose clocks differ by little.
  void append_changes(const VectorClock& before, std::string& bytes) const;
  // False on anything append_changes() cannot have made.
  [[nodiscard]] bool read_changes(base::ByteReader& reader);

  // {"executor-1.3":4, "inventory":2}: sorted, as ShiViz reads it.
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
  void insert_from(const VectorClock& other, size_t unknown);

  // Invariant: entries_[0, size_) are sorted by host, without repeats, each count > 0.
  // Those beyond are never read, so neither are they set or copied: that would be half of the work.
  std::array<Entry, kHostsMax> entries_;
  size_t size_ = 0;
};

}  // namespace bookstore::causality
