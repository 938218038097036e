#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace bookstore::causality {

// The name of a host in a vector clock: 1 to kLengthMax of [a-z0-9._#-], which ShiViz can read.
//
// Each side of a call compares, writes and reads ten of these, so a name is kept in numbers that
// compare at once, and begins with a letter where a service of ours is meant: "executor-3.11" is
// that letter and "-3.11". The order is the names' own, those of no service of ours before the
// others. A value.
class HostName {
 public:
  static constexpr size_t kLengthMax = 23;

  HostName() = default;  // no name yet: only to be read() or assigned
  // Empty when that is no valid name.
  static std::optional<HostName> of(std::string_view name);
  std::string text() const;

  friend bool operator==(const HostName& a, const HostName& b) { return a <=> b == 0; }
  friend std::strong_ordering operator<=>(const HostName& a, const HostName& b) {
    // Nearly all differ in the first word.
    if (a.words_[0] != b.words_[0]) return a.words_[0] <=> b.words_[0];
    if (a.words_[1] != b.words_[1]) return a.words_[1] <=> b.words_[1];
    return a.words_[2] <=> b.words_[2];
  }

  // The wire form: a service's code or the one for none, the length of the rest of the name, and
  // that rest. write() returns the form's end; it needs kWireMax bytes of room and may use them
  // all.
  static constexpr size_t kWireMax = 2 + 24;
  char* write(char* at) const;
  // From the code and the rest. False on what write() cannot have written.
  [[nodiscard]] bool read(uint8_t code, std::string_view rest);

 private:
  bool is_service() const;
  size_t length() const;  // of what words_ hold

  // Eight characters in a word, the first in its highest byte, zeros behind the end. The very first
  // is the name's own, or a service's letter with a bit that no character has.
  std::array<uint64_t, 3> words_;
};

}  // namespace bookstore::causality
