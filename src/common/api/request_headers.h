#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "http/message.h"

namespace bookstore::api {

// Returns true if `if_none_match`, a list of entity tags or *, matches `etag` by weak comparison
// (RFC 9110, 13.1.2).
bool etag_matches(std::string_view if_none_match, std::string_view etag);

// Maximum duration of a long poll.
inline constexpr base::DurationMs kWaitMaxMs = 30'000;
// Returns the duration of `Prefer: wait=<seconds>` (RFC 7240) in milliseconds, capped at
// kWaitMaxMs. Returns nullopt if it is absent or malformed; a preference never causes an error.
std::optional<base::DurationMs> preferred_wait_ms(const http::Headers& headers);

// Returns true if Content-Type is application/json in UTF-8, the only charset of RFC 8259, and the
// body has no Content-Encoding other than identity.
bool is_json_body(const http::Request& request);

// Returns the text after "Bearer " (case-insensitive) in an Authorization header value, or nullopt
// if the value does not start with it. The token is not validated and may be empty.
std::optional<std::string_view> bearer_token(std::string_view authorization);

// Returns the revision in If-Match, or nullopt if any revision is acceptable. Returns 0, which
// matches nothing, if the header is malformed.
std::optional<int64_t> required_revision(const http::Request& request);

// Parses all of `text` as a decimal integer. Returns nullopt if it is malformed or outside [min,
// max].
std::optional<int64_t> parse_number(std::string_view text, int64_t min, int64_t max);

// Returns 304 if the request's If-None-Match matches `etag`, and `response` otherwise. Sets the
// ETag and `Cache-Control: no-cache` on both.
http::Response conditional_response(const http::Request& request, std::string etag,
                                    http::Response response);

}  // namespace bookstore::api
