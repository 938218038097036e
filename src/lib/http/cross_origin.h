#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "http/message.h"

namespace bookstore::http {

// Returns an origin as browsers serialise it: lowercase, without default port or trailing slash.
// Returns an empty string if it is not a valid origin.
std::string normalise_origin(std::string origin);

// The server's CORS policy (Fetch Standard, "CORS protocol"), which lists the origins whose pages
// may call the API from a browser. Credentials are never allowed, so a page can do no more than any
// other HTTP client. Immutable and thread-safe.
class CorsPolicy {
 public:
  // Creates a policy that allows no origin.
  CorsPolicy() = default;
  // Parses a comma-separated list of origins ("https://shop.example,http://localhost:3000"), "*"
  // for all origins, or "none". Routes whose pattern starts with one of `excluded_prefixes` never
  // get CORS headers. Returns INVALID_ARGUMENT if an origin is malformed.
  static absl::StatusOr<CorsPolicy> parse(std::string_view list,
                                          std::vector<std::string> excluded_prefixes = {});

  // Adds the CORS headers to a response, if the policy allows. `origin` is the request's Origin
  // header and `pattern` is the matched route; each is empty if there is none.
  void add_response_headers(Headers& response_headers, std::string_view origin,
                            std::string_view pattern) const;
  // Adds the further headers of a preflight response, unless CORS is disabled for the route.
  // `methods` lists the route's methods, such as "GET, HEAD, OPTIONS".
  void add_preflight_headers(Headers& response_headers, std::string_view methods,
                             std::string_view pattern) const;

 private:
  bool is_enabled_for(std::string_view pattern) const;

  std::vector<std::string> origins_;  // {"*"} allows all origins.
  std::vector<std::string> excluded_prefixes_;
};

// Returns true if `request` is a CORS preflight rather than an ordinary OPTIONS request.
bool is_preflight(const Request& request);

}  // namespace bookstore::http
