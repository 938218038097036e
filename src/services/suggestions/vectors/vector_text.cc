#include "suggestions/vectors/vector_text.h"

#include <bit>
#include <charconv>
#include <cstdint>

namespace bookstore::suggestions {

std::string vector_text(std::span<const float> vector) {
  std::string text = "[";
  char digits[32];
  for (const float value : vector) {
    if (text.size() > 1) text += ',';
    text.append(digits, std::to_chars(digits, digits + sizeof digits, value).ptr);
  }
  text += ']';
  return text;
}

// Input format of vector_recv: a 16-bit dimension, a reserved 16-bit field, then the floats, all
// big-endian.
postgres::Bytes vector_bytes(std::span<const float> vector) {
  std::string bytes;
  bytes.reserve(4 + 4 * vector.size());
  const auto add = [&bytes](uint32_t value, int size) {
    for (int byte = size - 1; byte >= 0; --byte)
      bytes.push_back(static_cast<char>(value >> (8 * byte)));
  };
  add(static_cast<uint32_t>(vector.size()), 2);
  add(0, 2);
  for (const float value : vector) add(std::bit_cast<uint32_t>(value), 4);
  return {std::move(bytes)};
}

}  // namespace bookstore::suggestions
