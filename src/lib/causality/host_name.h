#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace bookstore::causality {

// HostName identifies a host in a vector clock. It has 1 to kLengthMax characters from
// [a-z0-9._#-], all of which the ShiViz log visualiser accepts.
//
// Each side of an RPC compares, encodes and decodes about ten names, so the characters are packed
// into integers for fast comparison. A known service prefix (kServices in host_name.cc) is
// abbreviated to its first letter: "executor-3.11" is stored as that letter plus "-3.11". Names
// without a service prefix sort first; within each of the two classes, the order is lexicographic.
class HostName {
 public:
  static constexpr size_t kLengthMax = 23;

  HostName() = default;  // Uninitialized; call read() or assign before use.
  // Returns nullopt if `name` is invalid.
  static std::optional<HostName> of(std::string_view name);
  std::string text() const;

  friend bool operator==(const HostName& a, const HostName& b) { return a <=> b == 0; }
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

}  // namespace bookstore::causality
