#pragma once

#include <boost/beast/http/parser.hpp>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "http/body_rule.h"
#include "http/chunk_decoder.h"
#include "http/message.h"
#include "http/net.h"

namespace bookstore::http {

// Reads one request from bytes, without a socket. Beast's parser knows the header's grammar but
// takes more than is safe behind a proxy (RFC 9112, 11.2): where two readers disagree about the end
// of a request, one client's bytes become another's request. So whatever could be read in two ways
// is refused first, and its connection is closed.
class RequestReader {
 public:
  struct Limits {
    size_t header_bytes_max = 8 * 1024;  // the request line too
    size_t body_bytes_max = 64 * 1024;   // decoded
    const BodyRule* body_rule = nullptr;
  };
  // Why there is no request. `detail` never carries what the client sent.
  struct Refusal {
    int status = 400;
    std::string_view code = "malformed_request";
    std::string_view detail;
  };
  enum class State { kHeader, kBody, kDone, kRefused };

  explicit RequestReader(Limits limits);

  // Takes what it can of `bytes` and says how many; the rest comes again with the next call, or,
  // once done, belongs to the next request. However a request is cut into calls, the result is the
  // same.
  size_t take(std::string_view bytes);

  State state() const { return state_; }
  const Refusal& refusal() const { return refusal_; }  // kRefused
  // From kBody on: the client waits for "100 Continue" before it sends the body.
  bool expects_continue() const { return expects_continue_; }
  bool keep_alive() const { return keep_alive_; }  // kDone
  // Of the page that sends the request; empty when the header was not read, or has none. Also of a
  // request that was refused: the page is to learn why.
  std::string_view origin() const { return request_.headers.get("Origin"); }
  // kDone, once. Without remote_address and traceparent, which are not in the bytes. Trailer fields
  // are dropped: they came after the header had been judged.
  Request release();

 private:
  size_t take_header(std::string_view bytes);
  size_t take_body(std::string_view bytes);
  size_t take_chunks(std::string_view bytes);
  void parse_header(std::string_view header);
  // Each refuses and gives false, or gives true.
  bool judge_fields();
  bool judge_framing(unsigned version);
  bool read_target(std::string_view target);
  bool judge_length();
  void refuse(int status, std::string_view code, std::string_view detail);
  void refuse(std::string_view detail) { refuse(400, "malformed_request", detail); }

  const Limits limits_;
  State state_ = State::kHeader;
  Refusal refusal_;
  size_t blank_lines_ = 0;  // before the request line
  size_t scanned_ = 0;      // bytes of the header block that hold no fault and no end
  bool expects_continue_ = false;
  bool keep_alive_ = false;
  ChunkDecoder chunks_;
  std::optional<beast::http::request_parser<WipingBody, WipingAllocator<char>>> parser_;
  Request request_;
};

}  // namespace bookstore::http
