#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "http/router.h"

namespace bookstore::http {

// The URL under which browsers reach a server, usually through a reverse proxy.
struct PublicUrl {
  std::string origin;     // "https://shop.example"
  std::string base_path;  // Empty, or a path without a trailing slash: "/shop".

  std::string text() const { return origin + base_path; }
};

// Parses an http or https URL without credentials, query or fragment. The path may contain only
// letters, digits and "-._~", so that it needs no escaping in URLs, HTML, JSON or cookies, and must
// not start with a segment of the API. Returns InvalidArgument otherwise.
absl::StatusOr<PublicUrl> parse_public_url(std::string_view text);

// Returns `path` without `base_path`. A proxy may have removed the prefix already, and local
// clients never send it, so a path that has a route only in its present form is returned unchanged.
std::string local_path(const Router& router, std::string_view base_path, const std::string& path);

}  // namespace bookstore::http
