#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "http/net.h"

namespace bookstore::http {

// Decodes a body that comes in chunks (RFC 9112, 7.1). It goes from byte to byte, so the result
// does not depend on how they were cut. Beast has a decoder too, but 1.81 looks for the end of a
// quoted extension beyond its line, as far as bytes have arrived: what came in one packet was
// refused, what came in two was not.
class ChunkDecoder {
 public:
  enum class State { kReading, kDone, kMalformed, kTooLarge };

  explicit ChunkDecoder(size_t body_bytes_max);

  // Appends to `body` what `bytes` hold of it and says how many were taken: all, unless the body
  // ends or is refused in their midst.
  size_t take(std::string_view bytes, WipingBody::value_type& body);
  State state() const { return state_; }

 private:
  // What the line is that is being read. Data stands between a size and its end.
  enum class Line { kSize, kDataEnd, kTrailer };

  size_t line_bytes_max() const;
  void take_line_byte(char byte);
  void end_line();
  void begin_chunk();

  State state_ = State::kReading;
  Line line_kind_ = Line::kSize;
  WipingBody::value_type
      line_;  // without its CRLF; where chunks are wrong, it may hold a body's bytes
  bool carriage_return_ = false;  // was the last byte: a line feed must follow
  size_t data_bytes_left_ = 0;    // of this chunk
  size_t body_bytes_left_;        // that later chunks may have
  size_t framing_bytes_left_;     // that later lines may have
};

}  // namespace bookstore::http
