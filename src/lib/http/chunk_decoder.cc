#include "http/chunk_decoder.h"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "http/message.h"

namespace bookstore::http {
namespace {

constexpr size_t kMaxSizeLineBytes = 128;  // Including chunk extensions, which are ignored.
constexpr size_t kMaxTrailerLineBytes = 1'024;
// Limits the framing to this multiple of the body limit. A one-byte chunk takes six bytes.
constexpr size_t kMaxFramingFactor = 8;

// Returns true if `text` is empty or starts chunk extensions. Extensions are skipped and cannot
// contain a line break, so their syntax is not validated.
bool are_extensions(std::string_view text) {
  const size_t first = text.find_first_not_of(" \t");
  return text.empty() || (first != std::string_view::npos && text[first] == ';');
}

// Returns true if `line` has the form "name: value". Trailer fields are discarded, so no further
// validation is needed.
bool is_field_line(std::string_view line) {
  const size_t name_end = line.find_first_of(": \t\"(),/;<=>?@[\\]{}");
  return name_end != std::string_view::npos && name_end > 0 && line[name_end] == ':';
}

}  // namespace

ChunkDecoder::ChunkDecoder(size_t max_body_bytes)
    : body_bytes_left_(max_body_bytes), framing_bytes_left_(kMaxFramingFactor * max_body_bytes) {}

size_t ChunkDecoder::consume(std::string_view bytes, WipingBody::value_type& body) {
  size_t consumed = 0;
  while (consumed < bytes.size() && state_ == State::kReading) {
    if (data_bytes_left_ == 0) {
      consume_line_byte(bytes[consumed++]);
      continue;
    }
    const std::string_view data = bytes.substr(consumed, data_bytes_left_);
    body.append(data.data(), data.size());
    data_bytes_left_ -= data.size();
    consumed += data.size();
  }
  return consumed;
}

size_t ChunkDecoder::max_line_bytes() const {
  switch (line_kind_) {
    case Line::kSize:
      return kMaxSizeLineBytes;
    case Line::kDataEnd:
      return 0;
    case Line::kTrailer:
      return kMaxTrailerLineBytes;
  }
  return 0;
}

void ChunkDecoder::consume_line_byte(char byte) {
  if (framing_bytes_left_ == 0) {
    state_ = State::kTooLarge;
    return;
  }
  --framing_bytes_left_;
  if (carriage_return_) {
    if (byte == '\n') return end_line();
  } else if (byte == '\r') {
    carriage_return_ = true;
    return;
  } else if (is_field_byte(byte) && line_.size() < max_line_bytes()) {
    line_ += byte;
    return;
  }
  state_ = State::kMalformed;
}

void ChunkDecoder::end_line() {
  if (line_kind_ == Line::kSize) {
    begin_chunk();
  } else if (line_kind_ == Line::kDataEnd) {
    line_kind_ = Line::kSize;
  } else if (line_.empty()) {
    state_ = State::kDone;
  } else if (!is_field_line(line_)) {
    state_ = State::kMalformed;
  }
  line_.clear();
  carriage_return_ = false;
}

void ChunkDecoder::begin_chunk() {
  uint64_t size = 0;
  const char* const line_end = line_.data() + line_.size();
  const auto [size_end, error] = std::from_chars(line_.data(), line_end, size, 16);
  if (error != std::errc{} ||
      !are_extensions({size_end, static_cast<size_t>(line_end - size_end)})) {
    state_ = State::kMalformed;
  } else if (size > body_bytes_left_) {
    state_ = State::kTooLarge;
  } else {
    data_bytes_left_ = size;
    body_bytes_left_ -= size;
    line_kind_ = size == 0 ? Line::kTrailer : Line::kDataEnd;
  }
}

}  // namespace bookstore::http
