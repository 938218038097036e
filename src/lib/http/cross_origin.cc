#include "http/cross_origin.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/str_cat.h"
#include "http/compression.h"

namespace bookstore::http {
namespace {

// The request headers that the routes read. There is no wildcard, because a page could then set
// X-Forwarded-For, which a proxy that only passes it on would make trusted.
constexpr std::string_view kRequestHeaders =
    "accept, authorization, content-type, idempotency-key, if-match, if-none-match, last-event-id, "
    "prefer, recovery-secret, traceparent, tracestate, x-request-id";
// The response headers that scripts may read, in addition to the CORS-safelisted ones.
constexpr std::string_view kExposedHeaders =
    "Allow, ETag, Idempotency-Replayed, Link, Location, Preference-Applied, "
    "Retry-After, traceparent, WWW-Authenticate, X-Request-Id";
// Two hours, the maximum that Chrome honours.
constexpr std::string_view kPreflightMaxAgeSeconds = "7200";

bool is_host(std::string_view text) {
  const bool ipv6 = text.starts_with('[') && text.ends_with(']');
  if (ipv6) text = text.substr(1, text.size() - 2);
  return !text.empty() && std::all_of(text.begin(), text.end(), [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' ||
           (ipv6 ? c == ':' : c == '-' || c == '_');
  });
}

bool is_port(std::string_view text) {
  int port = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
  return error == std::errc() && end == text.data() + text.size() && port > 0 && port <= 65'535;
}

}  // namespace

std::string normalise_origin(std::string origin) {
  for (char& c : origin) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  if (origin.ends_with('/')) origin.pop_back();
  const bool secure = origin.starts_with("https://");
  if (!secure && !origin.starts_with("http://")) return "";
  const size_t host_start = origin.find("//") + 2;
  const size_t colon = origin.find(':', std::max(host_start, origin.find(']') + 1));
  if (!is_host(std::string_view(origin).substr(host_start, colon - host_start))) return "";
  if (colon == std::string::npos) return origin;
  const std::string_view port = std::string_view(origin).substr(colon + 1);
  if (!is_port(port)) return "";
  return port == (secure ? "443" : "80") ? origin.substr(0, colon) : origin;
}

absl::StatusOr<CorsPolicy> CorsPolicy::parse(std::string_view list,
                                             std::vector<std::string> excluded_prefixes) {
  CorsPolicy policy;
  policy.excluded_prefixes_ = std::move(excluded_prefixes);
  if (list == "none") return policy;
  for (size_t start = 0; start <= list.size();) {
    const size_t comma = std::min(list.find(',', start), list.size());
    const std::string origin(list.substr(start, comma - start));
    start = comma + 1;
    std::string normalised = origin == "*" ? origin : normalise_origin(origin);
    if (normalised.empty()) {
      return absl::InvalidArgumentError(
          absl::StrCat("'", origin, "' is not a valid origin: use a URL without a path, such as ",
                       "https://shop.example or http://localhost:3000, * for all, or none"));
    }
    policy.origins_.push_back(std::move(normalised));
  }
  const auto all = std::find(policy.origins_.begin(), policy.origins_.end(), "*");
  if (all != policy.origins_.end()) policy.origins_ = {"*"};
  return policy;
}

bool CorsPolicy::is_enabled_for(std::string_view pattern) const {
  return !origins_.empty() &&
         std::none_of(excluded_prefixes_.begin(), excluded_prefixes_.end(),
                      [&](const std::string& prefix) { return pattern.starts_with(prefix); });
}

void CorsPolicy::add_response_headers(Headers& response_headers, std::string_view origin,
                                      std::string_view pattern) const {
  if (!is_enabled_for(pattern)) return;
  // A single configured origin is sent unconditionally. It then also appears on responses to
  // unparsable requests, and caches can serve the response to any client.
  std::string_view allowed = origins_.front();
  if (origins_.size() > 1) {
    add_vary(response_headers, "Origin");
    if (std::find(origins_.begin(), origins_.end(), origin) == origins_.end()) return;
    allowed = origin;
  }
  response_headers.set("Access-Control-Allow-Origin", std::string(allowed));
  response_headers.set("Access-Control-Expose-Headers", std::string(kExposedHeaders));
}

void CorsPolicy::add_preflight_headers(Headers& response_headers, std::string_view methods,
                                       std::string_view pattern) const {
  if (!is_enabled_for(pattern)) return;
  response_headers.set("Access-Control-Allow-Methods", std::string(methods));
  response_headers.set("Access-Control-Allow-Headers", std::string(kRequestHeaders));
  response_headers.set("Access-Control-Max-Age", std::string(kPreflightMaxAgeSeconds));
}

bool is_preflight(const Request& request) {
  return request.method == "OPTIONS" && request.headers.has("Origin") &&
         request.headers.has("Access-Control-Request-Method");
}

}  // namespace bookstore::http
