#include "http/request_reader.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <limits>

#include "base/check.h"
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

namespace {

constexpr size_t kMaxBlankLines = 2;  // Some old clients send an extra CRLF after a request.

// Headers that must not be repeated, because parsers could disagree on which value applies.
constexpr std::array<std::string_view, 9> kSingleFields{
    "Host",   "Content-Length",  "Transfer-Encoding", "Content-Type", "Content-Encoding",
    "Expect", "Idempotency-Key", "Authorization",     "If-Match"};

bool all_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

bool is_authority(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view(".-_~:[]%").find(c) != std::string_view::npos;
  });
}

// Converts a target in origin form ("/a?b") or absolute form ("http://host/a?b") to origin form.
// Returns an empty string for any other form.
std::string origin_form(std::string_view target) {
  if (target.starts_with('/')) return std::string(target);
  if (!target.starts_with("http://") && !target.starts_with("https://")) return "";
  const size_t authority = target.find("//") + 2;
  const size_t path = std::min(target.find_first_of("/?", authority), target.size());
  if (path == authority || !is_authority(target.substr(authority, path - authority))) return "";
  const std::string rest(target.substr(path));
  return rest.starts_with('/') ? rest : "/" + rest;
}

// Checks a header block from offset `start` and returns an error message, or an empty string if it
// is valid. Lines must end in CRLF, must not start with whitespace (obsolete line folding) and must
// not contain other control characters. The last byte may be a CR whose LF has not arrived yet.
std::string_view find_syntax_error(std::string_view block, size_t start) {
  for (size_t i = start; i < block.size(); ++i) {
    const char c = block[i];
    const bool last = i + 1 == block.size();
    if (c == '\r') {
      if (!last && block[i + 1] != '\n')
        return "The header contains a carriage return without a line feed.";
    } else if (c == '\n') {
      if (i == 0 || block[i - 1] != '\r')
        return "The header contains a line feed without a carriage return.";
      if (!last && (block[i + 1] == ' ' || block[i + 1] == '\t'))
        return "Folded header lines are not supported.";
    } else if (!is_field_byte(c)) {
      return "The header contains a control character.";
    }
  }
  return {};
}

}  // namespace

RequestReader::RequestReader(Limits limits) : limits_(limits), chunks_(limits.max_body_bytes) {
  parser_.emplace();
  parser_->header_limit(static_cast<uint32_t>(limits.max_header_bytes + 4));
  // validate_length() enforces the limit.
  parser_->body_limit(std::numeric_limits<uint64_t>::max());
}

size_t RequestReader::consume(std::string_view bytes) {
  size_t consumed = 0;
  if (state_ == State::kHeader) consumed = consume_header(bytes);
  if (state_ == State::kBody) consumed += consume_body(bytes.substr(consumed));
  return consumed;
}

size_t RequestReader::consume_header(std::string_view bytes) {
  size_t skipped = 0;
  while (bytes.substr(skipped).starts_with("\r\n")) {
    skipped += 2;
    if (++blank_lines_ > kMaxBlankLines) {
      reject("Too many empty lines precede the request line.");
      return skipped;
    }
  }
  // Check syntax before length, and only within the size limit, so that the result does not depend
  // on how the input was split.
  const std::string_view block = bytes.substr(skipped, limits_.max_header_bytes);
  const size_t blank_line = block.find("\r\n\r\n", scanned_);
  const bool complete = blank_line != std::string_view::npos;
  const std::string_view header = complete ? block.substr(0, blank_line + 4) : block;
  const std::string_view syntax_error = find_syntax_error(header, scanned_);
  if (!syntax_error.empty()) {
    reject(syntax_error);
  } else if (complete) {
    parse_header(header);
    return skipped + header.size();
  } else if (block.size() == limits_.max_header_bytes) {
    reject(431, "headers_too_large", "");
  }
  scanned_ = block.size() - std::min<size_t>(block.size(), 3);
  return skipped;
}

void RequestReader::parse_header(std::string_view header) {
  ErrorCode error;
  parser_->put(asio::const_buffer(header.data(), header.size()), error);
  const auto& message = parser_->get();
  for (const auto& field : message) {
    request_.headers.add(std::string(field.name_string()), std::string(field.value()));
  }
  if (error || !parser_->is_header_done()) return reject("The request header is malformed.");
  request_.method = std::string(message.method_string());
  if (!validate_fields() || !validate_framing(message.version()) ||
      !parse_target(message.target()) || !validate_length()) {
    return;
  }
  // An HTTP/1.0 client would mistake "100 Continue" for the final response (RFC 9110, 10.1.1).
  expects_continue_ = message.version() >= 11 && !request_.headers.get("Expect").empty();
  keep_alive_ = message.keep_alive();
  state_ = State::kBody;
}

bool RequestReader::validate_fields() {
  for (const std::string_view name : kSingleFields) {
    if (request_.headers.count(name) > 1) {
      return reject("A header that must be unique is repeated."), false;
    }
  }
  const std::string_view expect = request_.headers.get("Expect");
  if (!expect.empty() && !beast::iequals(expect, "100-continue")) {
    return reject(417, "expectation_failed", "Expect supports only 100-continue."), false;
  }
  return true;
}

bool RequestReader::validate_framing(unsigned version) {
  const Headers& headers = request_.headers;
  if (version >= 11 && !headers.has("Host")) {
    return reject("Exactly one Host header is required."), false;
  }
  if (!is_authority(headers.get("Host"))) return reject("The Host header is invalid."), false;
  const bool has_length = headers.has("Content-Length");
  if (has_length && !all_digits(headers.get("Content-Length"))) {
    return reject("The Content-Length header is invalid."), false;
  }
  if (!headers.has("Transfer-Encoding")) return true;
  if (has_length)
    return reject("Content-Length and Transfer-Encoding must not be combined."), false;
  if (version < 11 || !beast::iequals(headers.get("Transfer-Encoding"), "chunked")) {
    return reject("Transfer-Encoding must be chunked and requires HTTP/1.1."), false;
  }
  return true;
}

bool RequestReader::parse_target(std::string_view target) {
  if (target == "*" && request_.method == "OPTIONS") {
    request_.path = "*";
    return true;
  }
  const bool plain = std::all_of(target.begin(), target.end(),
                                 [](char c) { return c > ' ' && c < 0x7f && c != '#'; });
  const std::string path_query = plain ? origin_form(target) : "";
  const size_t query_start = std::min(path_query.find('?'), path_query.size());
  auto query = parse_query(
      std::string_view(path_query).substr(std::min(query_start + 1, path_query.size())));
  if (path_query.empty() || !query) return reject("The request target is invalid."), false;
  request_.path = path_query.substr(0, query_start);
  request_.query = std::move(*query);
  return true;
}

bool RequestReader::validate_length() {
  const auto length = parser_->content_length();
  if (!length || *length <= limits_.max_body_bytes) return true;
  const BodyLimitOverride* const limit_override = limits_.body_limit_override;
  if (limit_override != nullptr && *limit_override && *length <= (*limit_override)(request_))
    return true;
  return reject(413, "body_too_large", ""), false;
}

size_t RequestReader::consume_body(std::string_view bytes) {
  if (parser_->chunked()) return consume_chunks(bytes);
  size_t consumed = 0;
  while (!parser_->is_done() && consumed < bytes.size()) {
    const std::string_view rest = bytes.substr(consumed);
    ErrorCode error;
    const size_t used = parser_->put(asio::const_buffer(rest.data(), rest.size()), error);
    consumed += used;
    if (used == 0 || error) {
      reject("The request body is malformed.");
      return consumed;
    }
  }
  if (parser_->is_done()) state_ = State::kDone;
  return consumed;
}

size_t RequestReader::consume_chunks(std::string_view bytes) {
  const size_t consumed = chunks_.consume(bytes, parser_->get().body());
  switch (chunks_.state()) {
    case ChunkDecoder::State::kReading:
      break;
    case ChunkDecoder::State::kDone:
      state_ = State::kDone;
      break;
    case ChunkDecoder::State::kMalformed:
      reject("The chunked encoding of the body is malformed.");
      break;
    case ChunkDecoder::State::kTooLarge:
      reject(413, "body_too_large", "");
  }
  return consumed;
}

Request RequestReader::release() {
  BOOKSTORE_CHECK(state_ == State::kDone, "release() requires a complete request");
  const auto& body = parser_->get().body();
  request_.body.assign(body.data(), body.size());
  parser_.reset();
  return std::move(request_);
}

void RequestReader::reject(int status, std::string_view code, std::string_view detail) {
  state_ = State::kRejected;
  rejection_ = {status, code, detail};
}

}  // namespace bookstore::http
