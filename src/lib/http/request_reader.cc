#include "http/request_reader.h"

#include <algorithm>
#include <array>
#include <limits>

#include "base/check.h"

namespace bookstore::http {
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
