#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "http/response.h"
#include "json/fwd.h"

namespace bookstore::http {

// A parsed HTTP request, as passed to handlers.
struct Request {
  std::string method;  // As received, such as "GET".
  std::string path;    // Still percent-encoded, without the query: "/v1/books/b%2D1".
  std::vector<std::pair<std::string, std::string>> query;  // Percent-decoded, in order.
  Headers headers;
  std::string body;
  // IP address of the TCP peer, which may be a proxy (see http/trusted_proxies.h).
  std::string remote_address;
  std::map<std::string, std::string> path_params;  // By parameter name, percent-decoded.
  // W3C Trace Context header. Always valid: a child span of the client's trace, or a new trace.
  std::string traceparent;

  std::string_view header(std::string_view name) const { return headers.get(name); }
  // Returns a path parameter. CHECK-fails if the route's pattern does not declare it.
  const std::string& path_param(const std::string& name) const;
  // Returns the first query parameter named `name`, or nullopt if there is none.
  std::optional<std::string> query_value(std::string_view name) const;
};

Response json_response(int status, const json::Value& body);
Response text_response(int status, std::string body,
                       std::string content_type = "text/plain; charset=utf-8");

// Returns the reason phrase of a status, such as "Not Found", or "Unknown" if it is not listed.
std::string_view reason_phrase(int status);

// Returns true if a header value may contain `byte`: a tab or any non-control byte (RFC 9110, 5.5).
constexpr bool is_field_byte(char byte) {
  const auto value = static_cast<unsigned char>(byte);
  return value >= 0x20 ? value != 0x7f : byte == '\t';
}

// Decodes percent-encoding. Returns nullopt if a '%' is not followed by two hex digits.
std::optional<std::string> percent_decode(std::string_view text, bool plus_is_space = false);
// Percent-encodes all bytes except the unreserved characters of RFC 3986.
std::string percent_encode(std::string_view text);
// Splits a query string into decoded names and values. Returns nullopt if an escape is malformed.
std::optional<std::vector<std::pair<std::string, std::string>>> parse_query(std::string_view text);

}  // namespace bookstore::http
