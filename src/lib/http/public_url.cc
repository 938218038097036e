#include "http/public_url.h"

#include <algorithm>

#include "http/cross_origin.h"

namespace bookstore::http {
namespace {

bool is_base_path(const std::string& path) {
  const std::string closed = path + "/";
  for (const char* segment : {"//", "/./", "/../"}) {
    if (closed.find(segment) != std::string::npos) return false;
  }
  std::string characters = path;
  std::erase(characters, '/');
  return percent_encode(characters) == characters;
}

}  // namespace

absl::StatusOr<PublicUrl> parse_public_url(std::string_view text) {
  const size_t slash = std::min(text.find('/', text.find("//") + 2), text.size());
  PublicUrl url{normalise_origin(std::string(text.substr(0, slash))),
                std::string(text.substr(slash))};
  if (url.base_path.ends_with('/')) url.base_path.pop_back();
  // The errors do not quote the text, which may contain a password.
  if (url.origin.empty() || !is_base_path(url.base_path)) {
    return absl::InvalidArgumentError(
        "must be a URL such as https://shop.example or https://example.com/shop, with the host in "
        "ASCII (xn--) and only letters, digits and -._~ in the path");
  }
  for (const std::string reserved : {"/v1", "/admin", "/assets", "/console"}) {
    if ((url.base_path + "/").starts_with(reserved + "/"))
      return absl::InvalidArgumentError("must not have a path that starts with " + reserved);
  }
  return url;
}

std::string local_path(const Router& router, std::string_view base_path, const std::string& path) {
  if (base_path.empty() || !path.starts_with(base_path)) return path;
  const std::string rest = path.size() == base_path.size() ? "/" : path.substr(base_path.size());
  if (!rest.starts_with('/')) return path;
  const auto has_route = [&](const std::string& candidate) {
    return !router.match("GET", candidate).pattern.empty();
  };
  return has_route(rest) || !has_route(path) ? rest : path;
}

}  // namespace bookstore::http
