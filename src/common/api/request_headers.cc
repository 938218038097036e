#include "api/request_headers.h"

#include <algorithm>
#include <charconv>
#include <limits>

namespace bookstore::api {
namespace {

std::string_view trim(std::string_view text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  return text;
}

std::string_view opaque(std::string_view etag) {
  return etag.starts_with("W/") ? etag.substr(2) : etag;
}

bool equal_ignoring_case(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return (x | 0x20) == (y | 0x20); });
}

// Removes the first element from a comma-separated list and returns it.
std::string_view next_element(std::string_view& list) {
  const size_t comma = std::min(list.find(','), list.size());
  const std::string_view element = trim(list.substr(0, comma));
  list.remove_prefix(std::min(comma + 1, list.size()));
  return element;
}

}  // namespace

bool etag_matches(std::string_view if_none_match, std::string_view etag) {
  if (trim(if_none_match) == "*") return true;
  while (!if_none_match.empty()) {
    // Our tags contain no commas, so splitting at commas cannot produce a false match.
    if (opaque(next_element(if_none_match)) == opaque(etag)) return true;
  }
  return false;
}

std::optional<base::DurationMs> preferred_wait_ms(const http::Headers& headers) {
  for (const auto& [name, value] : headers) {
    if (!equal_ignoring_case(name, "prefer")) continue;
    std::string_view preferences = value;
    while (!preferences.empty()) {
      const std::string_view preference = next_element(preferences);
      const size_t equals = preference.find('=');
      if (equals == std::string_view::npos) continue;
      if (!equal_ignoring_case(trim(preference.substr(0, equals)), "wait")) continue;
      const auto seconds =
          parse_number(trim(preference.substr(equals + 1)), 0, std::numeric_limits<int32_t>::max());
      if (seconds) return std::min<base::DurationMs>(*seconds * 1'000, kWaitMaxMs);
    }
  }
  return std::nullopt;
}

bool is_json_body(const http::Request& request) {
  const std::string_view encoding = request.header("Content-Encoding");
  if (!encoding.empty() && !equal_ignoring_case(encoding, "identity")) return false;
  std::string_view type = request.header("Content-Type");
  const size_t end = std::min(type.find(';'), type.size());
  if (!equal_ignoring_case(trim(type.substr(0, end)), "application/json")) return false;
  const std::string_view parameter = trim(type.substr(std::min(end + 1, type.size())));
  if (parameter.empty() || !equal_ignoring_case(parameter.substr(0, 8), "charset=")) return true;
  return equal_ignoring_case(parameter.substr(8), "utf-8") ||
         equal_ignoring_case(parameter.substr(8), "\"utf-8\"");
}

std::optional<std::string_view> bearer_token(std::string_view authorization) {
  constexpr std::string_view kScheme = "bearer ";
  const bool is_bearer = authorization.size() >= kScheme.size() &&
                         std::equal(kScheme.begin(), kScheme.end(), authorization.begin(),
                                    [](char ours, char theirs) { return ours == (theirs | 0x20); });
  if (!is_bearer) return std::nullopt;
  return authorization.substr(kScheme.size());
}

std::optional<int64_t> required_revision(const http::Request& request) {
  const std::string_view if_match = request.header("If-Match");
  if (if_match.empty() || if_match == "*") return std::nullopt;
  if (if_match.size() < 3 || if_match.front() != '"' || if_match.back() != '"') return 0;
  return parse_number(if_match.substr(1, if_match.size() - 2), 1, INT64_MAX).value_or(0);
}

std::optional<int64_t> parse_number(std::string_view text, int64_t min, int64_t max) {
  int64_t number = 0;
  const auto [rest, error] = std::from_chars(text.begin(), text.end(), number);
  if (error != std::errc() || rest != text.end() || number < min || number > max)
    return std::nullopt;
  return number;
}

http::Response conditional_response(const http::Request& request, std::string etag,
                                    http::Response response) {
  if (etag_matches(request.header("If-None-Match"), etag)) response = {.status = 304};
  response.headers.set("ETag", std::move(etag));
  response.headers.set("Cache-Control", "no-cache");  // Cache, but always revalidate.
  return response;
}

}  // namespace bookstore::api
