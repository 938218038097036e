#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "http/net.h"

namespace bookstore::http {

// Incremental decoder for the chunked transfer coding (RFC 9112, 7.1), used by RequestReader. It
// parses the framing byte by byte, so the result does not depend on packet boundaries. Beast 1.81
// lacks that property: it searches for the end of a quoted extension beyond the end of the line, so
// it can reject a body in one packet that it accepts in two. Not thread-safe.
class ChunkDecoder {
 public:
  enum class State { kReading, kDone, kMalformed, kTooLarge };

  // The state becomes kTooLarge if the decoded body exceeds `max_body_bytes`, or the framing
  // exceeds eight times that. Every state other than kReading is final.
  explicit ChunkDecoder(size_t max_body_bytes);

  // Decodes `bytes` and appends the data to `body`. Returns the number of bytes consumed, which is
  // all of them unless the body ends or an error occurs first.
  size_t consume(std::string_view bytes, WipingBody::value_type& body);
  State state() const { return state_; }

 private:
  // The kind of framing line being read. kDataEnd is the empty line that follows a chunk's data.
  enum class Line { kSize, kDataEnd, kTrailer };

  size_t max_line_bytes() const;
  void consume_line_byte(char byte);
  void end_line();
  void begin_chunk();

  State state_ = State::kReading;
  Line line_kind_ = Line::kSize;
  // The current line without its CRLF. Wiped, because malformed input can put body data here.
  WipingBody::value_type line_;
  bool carriage_return_ = false;  // The last byte was CR, so LF must follow.
  size_t data_bytes_left_ = 0;    // Remaining in the current chunk.
  size_t body_bytes_left_;        // Remaining budget for later chunks.
  size_t framing_bytes_left_;     // Remaining budget for framing lines.
};

}  // namespace bookstore::http
