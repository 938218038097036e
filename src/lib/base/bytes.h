#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace bookstore::base {

// Encodes values in the binary format of Raft log entries, snapshots and vector clocks. Fixed-width
// integers are little-endian, varints are LEB128, and a string is a varint length followed by its
// bytes. Protobuf is not used for data that is stored or hashed because its encoding is not
// canonical. Not thread-safe.
class ByteWriter {
 public:
  void u8(uint8_t value) { bytes_.push_back(static_cast<char>(value)); }
  void u32(uint32_t value);
  void u64(uint64_t value);
  void varint(uint64_t value);
  void string(std::string_view value);
  // Appends `value` without a length prefix.
  void raw(std::string_view value) { bytes_.append(value); }

  const std::string& bytes() const { return bytes_; }
  // Moves the encoded bytes out of the writer.
  std::string take() { return std::move(bytes_); }

 private:
  std::string bytes_;
};

// Decodes the output of ByteWriter. Safe on corrupt input: after the first failed read, ok() stays
// false and every read returns zero or an empty string. The input must outlive the reader. Not
// thread-safe.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : bytes_(bytes) {}

  uint8_t u8();
  uint32_t u32();
  uint64_t u64();
  uint64_t varint();
  std::string string();
  // Returns a view of the next `size` bytes of the input.
  std::string_view raw(size_t size);

  bool ok() const { return ok_; }
  // Returns true if all input was consumed without an error.
  bool finished() const { return ok_ && bytes_.empty(); }
  size_t remaining() const { return bytes_.size(); }

 private:
  std::string_view take(size_t size);

  std::string_view bytes_;
  bool ok_ = true;
};

// Returns the non-cryptographic XXH3-64 hash (https://xxhash.com) of `bytes`. To chain hashes, pass
// the previous one as `seed`.
uint64_t hash64(std::string_view bytes, uint64_t seed = 0);

// Returns two lowercase hex digits per byte.
std::string to_hex(std::string_view bytes);
// The inverse of to_hex(), for either letter case. Returns "" if `hex` is malformed.
std::string from_hex(std::string_view hex);

}  // namespace bookstore::base
