#pragma once

#include <boost/beast/http/parser.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "http/body_limit_override.h"
#include "http/message.h"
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

// Incremental parser for one HTTP/1.x request. It performs no I/O. Beast parses the header, but
// accepts more than is safe behind a proxy: if two parsers disagree on where a request ends,
// request smuggling becomes possible (RFC 9112, 11.2). This class therefore rejects every ambiguous
// request, and the caller must then close the connection. Not thread-safe.
class RequestReader {
 public:
  struct Limits {
    size_t max_header_bytes = 8 * 1024;  // Includes the request line.
    size_t max_body_bytes = 64 * 1024;   // After chunked decoding.
    // Optional. Must outlive the reader.
    const BodyLimitOverride* body_limit_override = nullptr;
  };
  // The reason why a request was rejected: 400 `malformed_request`, 413 `body_too_large`, 417
  // `expectation_failed` or 431 `headers_too_large`. `detail` never contains client input.
  struct Rejection {
    int status = 400;
    std::string_view code = "malformed_request";
    std::string_view detail;
  };
  enum class State { kHeader, kBody, kDone, kRejected };

  explicit RequestReader(Limits limits);

  // Parses a prefix of `bytes` and returns its length. The caller must pass the remainder again in
  // the next call; after kDone, it belongs to the next request. The result does not depend on how
  // the input is split across calls.
  size_t consume(std::string_view bytes);

  State state() const { return state_; }
  const Rejection& rejection() const { return rejection_; }  // Valid in state kRejected.
  // Returns true if the client waits for "100 Continue" before sending the body. Valid from kBody
  // on.
  bool expects_continue() const { return expects_continue_; }
  bool keep_alive() const { return keep_alive_; }  // Valid in state kDone.
  // Returns the Origin header, or an empty string if none was parsed. Also works after a rejection,
  // so that the error response can have CORS headers.
  std::string_view origin() const { return request_.headers.get("Origin"); }
  // Moves the request out. May be called once, in state kDone. Leaves remote_address and
  // traceparent unset. Trailer fields are discarded, because they arrive after the header has been
  // validated.
  Request release();

 private:
  size_t consume_header(std::string_view bytes);
  size_t consume_body(std::string_view bytes);
  size_t consume_chunks(std::string_view bytes);
  void parse_header(std::string_view header);
  // Each of these returns false after calling reject(), and true otherwise.
  bool validate_fields();
  bool validate_framing(unsigned version);
  bool parse_target(std::string_view target);
  bool validate_length();
  void reject(int status, std::string_view code, std::string_view detail);
  void reject(std::string_view detail) { reject(400, "malformed_request", detail); }

  const Limits limits_;
  State state_ = State::kHeader;
  Rejection rejection_;
  size_t blank_lines_ = 0;  // Empty lines before the request line.
  size_t scanned_ = 0;      // Length of the header prefix that needs no further scanning.
  bool expects_continue_ = false;
  bool keep_alive_ = false;
  ChunkDecoder chunks_;
  std::optional<beast::http::request_parser<WipingBody, WipingAllocator<char>>> parser_;
  Request request_;
};

}  // namespace bookstore::http
