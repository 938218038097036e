#include "http/cross_origin.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/str_cat.h"
#include "http/compression.h"

namespace bookstore::http {
namespace {

// What our routes read, and "*" for what front ends add by themselves, such as the headers of their
// tracing. The star never stands for Authorization, and older browsers do not know it.
constexpr std::string_view kRequestHeaders =
    "accept, authorization, content-type, idempotency-key, if-match, if-none-match, last-event-id, "
    "prefer, traceparent, tracestate, x-request-id, *";
// What a page may read beside the body; everything else of an answer stays the browser's.
constexpr std::string_view kAnswerHeaders =
    "Allow, ETag, Idempotency-Replayed, Link, Location, Preference-Applied, "
    "Retry-After, traceparent, WWW-Authenticate, X-Request-Id";
// Two hours, the longest that Chrome believes.
constexpr std::string_view kPreflightSeconds = "7200";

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

// As browsers write it: small letters, no port that is the scheme's own, no path. Empty for what no
// browser sends.
std::string as_sent(std::string origin) {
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

}  // namespace

absl::StatusOr<CrossOrigin> CrossOrigin::parse(std::string_view list,
                                               std::vector<std::string> closed) {
  CrossOrigin rules;
  rules.closed_ = std::move(closed);
  if (list == "none") return rules;
  for (size_t start = 0; start <= list.size();) {
    const size_t comma = std::min(list.find(',', start), list.size());
    const std::string origin(list.substr(start, comma - start));
    start = comma + 1;
    std::string sent = origin == "*" ? origin : as_sent(origin);
    if (sent.empty()) {
      return absl::InvalidArgumentError(
          absl::StrCat("'", origin, "' is no origin: it is like https://shop.example or ",
                       "http://localhost:3000, without a path, * for every page, or none"));
    }
    rules.origins_.push_back(std::move(sent));
  }
  const auto all = std::find(rules.origins_.begin(), rules.origins_.end(), "*");
  if (all != rules.origins_.end()) rules.origins_ = {"*"};
  return rules;
}

bool CrossOrigin::open(std::string_view pattern) const {
  return !origins_.empty() &&
         std::none_of(closed_.begin(), closed_.end(),
                      [&](const std::string& prefix) { return pattern.starts_with(prefix); });
}

void CrossOrigin::allow(Headers& answer, std::string_view origin, std::string_view pattern) const {
  if (!open(pattern)) return;
  // One alone is always named: so it stands also on an answer to a request that could not be read,
  // and a cache may give the answer to anybody.
  std::string_view allowed = origins_.front();
  if (origins_.size() > 1) {
    vary_by(answer, "Origin");
    if (std::find(origins_.begin(), origins_.end(), origin) == origins_.end()) return;
    allowed = origin;
  }
  answer.set("Access-Control-Allow-Origin", std::string(allowed));
  answer.set("Access-Control-Expose-Headers", std::string(kAnswerHeaders));
}

void CrossOrigin::allow_requests(Headers& answer, std::string_view methods,
                                 std::string_view pattern) const {
  if (!open(pattern)) return;
  answer.set("Access-Control-Allow-Methods", std::string(methods));
  answer.set("Access-Control-Allow-Headers", std::string(kRequestHeaders));
  answer.set("Access-Control-Max-Age", std::string(kPreflightSeconds));
}

bool is_preflight(const Request& request) {
  return request.method == "OPTIONS" && request.headers.has("Origin") &&
         request.headers.has("Access-Control-Request-Method");
}

}  // namespace bookstore::http
