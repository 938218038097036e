#include "frames.h"

namespace bookstore::faults {
namespace {

constexpr size_t kPrefaceBytes = 24;
constexpr size_t kHeaderBytes = 9;
constexpr char kEndStream = 0x1, kEndHeaders = 0x4;

uint32_t read_big_endian(std::string_view bytes) {
  uint32_t value = 0;
  for (const char byte : bytes) value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

// Encodes an HPACK literal header field without indexing (RFC 7541, 6.2.2). The name and the value
// must each be shorter than 127 bytes.
std::string header(std::string_view name, std::string_view value) {
  std::string text(1, '\0');
  for (const std::string_view part : {name, value}) {
    text += static_cast<char>(part.size());
    text += part;
  }
  return text;
}

}  // namespace

std::vector<Frame> FrameParser::add(std::string_view bytes) {
  buffer_ += bytes;
  std::vector<Frame> frames;
  if (preface_pending_ && buffer_.size() >= kPrefaceBytes) {
    preface_pending_ = false;
    frames.push_back({.type = Frame::kPreface, .bytes = buffer_.substr(0, kPrefaceBytes)});
    buffer_.erase(0, kPrefaceBytes);
  }
  while (!preface_pending_ && buffer_.size() >= kHeaderBytes) {
    const std::string_view all = buffer_;
    const size_t size = kHeaderBytes + read_big_endian(all.substr(0, 3));
    if (all.size() < size) break;
    frames.push_back({.type = static_cast<uint8_t>(all[3]),
                      .ends_stream = (all[4] & kEndStream) != 0,
                      .stream = read_big_endian(all.substr(5, 4)) & 0x7fffffff,
                      .bytes = buffer_.substr(0, size)});
    buffer_.erase(0, size);
  }
  return frames;
}

std::string internal_error(uint32_t stream) {
  const std::string headers = '\x88' +  // ":status: 200" in the HPACK static table.
                              header("content-type", "application/grpc") +
                              header("grpc-status", "13") +
                              header("grpc-message", "injected error");
  std::string frame = {0, 0, static_cast<char>(headers.size()), Frame::kHeaders,
                       kEndStream | kEndHeaders};
  for (const int shift : {24, 16, 8, 0}) frame += static_cast<char>(stream >> shift);
  return frame + headers;
}

}  // namespace bookstore::faults
