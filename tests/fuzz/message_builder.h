#pragma once

#include <google/protobuf/message.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace bookstore::fuzz {

// Consumes fuzzer input from the front as a sequence of values. Once the input is exhausted,
// numbers are zero and texts are empty. Does not own the bytes.
class Choices {
 public:
  explicit Choices(std::string_view bytes) : bytes_(bytes) {}

  bool empty() const { return bytes_.empty(); }
  uint64_t number(size_t width = 8) {
    uint64_t value = 0;
    for (size_t i = 0; i < width && !bytes_.empty(); ++i) {
      value = value << 8 | static_cast<unsigned char>(bytes_.front());
      bytes_.remove_prefix(1);
    }
    return value;
  }
  uint64_t below(uint64_t bound) { return number(1) % bound; }
  // Returns up to 255 ASCII characters. Protobuf would reject invalid UTF-8 before it reached a
  // handler.
  std::string text() {
    // A separate statement, because number() shortens bytes_.
    const size_t wanted = number(1);
    const size_t size = std::min(wanted, bytes_.size());
    std::string value(bytes_.substr(0, size));
    bytes_.remove_prefix(size);
    for (char& c : value) c &= 0x7f;
    return value;
  }

 private:
  std::string_view bytes_;
};

// Fills a protobuf message field by field using reflection, so that no fuzzer input is wasted on an
// invalid wire format.
void fill(google::protobuf::Message& message, Choices& choices, int depth = 0);

}  // namespace bookstore::fuzz
