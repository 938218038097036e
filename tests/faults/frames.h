#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace bookstore::faults {

// An HTTP/2 frame (RFC 9113), including its header. The fault injector parses frames to find and
// replace individual gRPC responses.
struct Frame {
  // kPreface is a pseudo-type for the client connection preface.
  enum Type : uint8_t { kData = 0, kHeaders = 1, kPreface = 255 };

  uint8_t type = 0;
  bool ends_stream = false;
  uint32_t stream = 0;
  std::string bytes;

  // Returns true for frames that carry a request or response, false for control frames.
  bool is_call_frame() const { return type == kData || type == kHeaders; }
};

// Splits one direction of an HTTP/2 connection into frames. Not thread-safe.
class FrameParser {
 public:
  // `from_client` is true for the client-to-server direction, which starts with the preface.
  explicit FrameParser(bool from_client) : preface_pending_(from_client) {}

  // Appends `bytes` and returns the frames that are now complete. Buffers the remainder.
  std::vector<Frame> add(std::string_view bytes);

 private:
  bool preface_pending_;  // True until the preface has been read.
  std::string buffer_;
};

// Returns a trailers-only gRPC response with status INTERNAL for `stream`.
std::string internal_error(uint32_t stream);

}  // namespace bookstore::faults
