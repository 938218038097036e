#include "http/router.h"

#include <algorithm>
#include <set>

#include "base/check.h"

namespace bookstore::http {
namespace {

std::vector<std::string> split_path(std::string_view path) {
  std::vector<std::string> segments;
  path.remove_prefix(1);  // Skip the leading '/'.
  for (;;) {
    const size_t end = path.find('/');
    segments.emplace_back(path.substr(0, end));
    if (end == std::string_view::npos) return segments;
    path.remove_prefix(end + 1);
  }
}

bool is_param(const std::string& segment) {
  return segment.size() > 2 && segment[0] == '{';
}

bool matches(const std::vector<std::string>& pattern, const std::vector<std::string>& path) {
  return std::equal(pattern.begin(), pattern.end(), path.begin(), path.end(),
                    [](const std::string& pattern_segment, const std::string& path_segment) {
                      return is_param(pattern_segment) ? !path_segment.empty()
                                                       : pattern_segment == path_segment;
                    });
}

// Compares two patterns that match the same path. Returns true if `a` has a literal at the first
// position where only one of them has a parameter.
bool is_more_specific(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  for (size_t i = 0; i < a.size(); ++i) {
    if (is_param(a[i]) != is_param(b[i])) return is_param(b[i]);
  }
  return false;
}

std::string allow_header(std::set<std::string> methods) {
  if (methods.contains("GET")) methods.insert("HEAD");
  methods.insert("OPTIONS");
  std::string allow;
  for (const std::string& method : methods) allow += (allow.empty() ? "" : ", ") + method;
  return allow;
}

}  // namespace

void Router::add(std::string method, std::string pattern, Handler handler) {
  BOOKSTORE_CHECK(!pattern.empty() && pattern[0] == '/', pattern);
  for (const Entry& entry : entries_) {
    BOOKSTORE_CHECK(entry.method != method || entry.pattern != pattern, "duplicate route ", method,
                    " ", pattern);
  }
  std::vector<std::string> segments = split_path(pattern);
  entries_.push_back(
      {std::move(method), std::move(pattern), std::move(segments), std::move(handler)});
}

void Router::wrap_handlers(const std::function<Handler(const Route&, Handler)>& wrap) {
  for (Entry& entry : entries_)
    entry.handler = wrap({entry.method, entry.pattern}, std::move(entry.handler));
}

Router::Match Router::match(std::string_view method, std::string_view path) const {
  Match match;
  if (path == "*" && method == "OPTIONS") {
    std::set<std::string> methods;
    for (const Entry& entry : entries_) methods.insert(entry.method);
    match.kind = Match::Kind::kOptions;
    match.allow = allow_header(std::move(methods));
    return match;
  }
  if (path.empty() || path[0] != '/') {
    match.kind = Match::Kind::kBadPath;
    return match;
  }
  std::vector<std::string> segments = split_path(path);
  for (std::string& segment : segments) {
    auto decoded = percent_decode(segment);
    if (!decoded) {
      match.kind = Match::Kind::kBadPath;
      return match;
    }
    segment = std::move(*decoded);
  }
  // Select the pattern first, then look up the method among the routes with that pattern.
  const Entry* best = nullptr;
  for (const Entry& entry : entries_) {
    if (!matches(entry.segments, segments)) continue;
    if (best == nullptr || is_more_specific(entry.segments, best->segments)) best = &entry;
  }
  if (best == nullptr) return match;

  match.pattern = best->pattern;
  std::set<std::string> methods;
  for (const Entry& entry : entries_) {
    if (entry.pattern != best->pattern) continue;
    methods.insert(entry.method);
    const bool head_of_get = method == "HEAD" && entry.method == "GET" && !match.handler;
    if (entry.method != method && !head_of_get) continue;
    match.handler = &entry.handler;
  }
  match.allow = allow_header(std::move(methods));
  if (match.handler == nullptr) {
    match.kind = method == "OPTIONS" ? Match::Kind::kOptions : Match::Kind::kMethodNotAllowed;
    return match;
  }
  match.kind = Match::Kind::kHandler;
  for (size_t i = 0; i < segments.size(); ++i) {
    const std::string& pattern_segment = best->segments[i];
    if (is_param(pattern_segment))
      match.path_params[pattern_segment.substr(1, pattern_segment.size() - 2)] = segments[i];
  }
  return match;
}

std::vector<Route> Router::routes() const {
  std::vector<Route> routes;
  routes.reserve(entries_.size());
  for (const Entry& entry : entries_) routes.push_back({entry.method, entry.pattern});
  return routes;
}

}  // namespace bookstore::http
