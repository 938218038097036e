#include "http/accept.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>

namespace bookstore::http {
namespace {

std::string_view trim(std::string_view text) {
  const size_t first = text.find_first_not_of(" \t");
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(" \t") - first + 1);
}

// Removes everything up to and including `separator` from `text`, and returns that part trimmed.
std::string_view next_part(std::string_view& text, char separator) {
  const size_t end = std::min(text.find(separator), text.size());
  const std::string_view part = trim(text.substr(0, end));
  text.remove_prefix(std::min(end + 1, text.size()));
  return part;
}

bool same(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](char x, char y) {
    const auto small = [](char c) { return c >= 'A' && c <= 'Z' ? c + 32 : c; };
    return small(x) == small(y);
  });
}

// Returns 0 if `range` does not match `type`, 1 for "*/*", 2 for "text/*" and 3 for an exact match.
int closeness(std::string_view range, std::string_view type) {
  if (range == "*/*") return 1;
  const size_t slash = type.find('/');
  if (range.ends_with("/*") && same(range.substr(0, range.size() - 2), type.substr(0, slash))) {
    return 2;
  }
  return same(range, type) ? 3 : 0;
}

// Returns the q value in the parameters of a range, where 0 means not acceptable. A missing or
// malformed q counts as 1.
double weight_of(std::string_view parameters) {
  double weight = 1;
  while (!parameters.empty()) {
    std::string_view parameter = next_part(parameters, ';');
    if (!same(next_part(parameter, '='), "q")) continue;
    const std::string_view number = trim(parameter);
    std::from_chars(number.data(), number.data() + number.size(), weight);
  }
  return weight;
}

}  // namespace

bool acceptable(const Headers& headers, const std::vector<std::string>& media_types) {
  if (!headers.has("Accept")) return true;
  return std::any_of(media_types.begin(), media_types.end(), [&](std::string_view type) {
    int closest = 0;
    bool allowed = false, named = false;
    for (const auto& [name, value] : headers) {
      if (!same(name, "Accept")) continue;
      std::string_view list = value;
      while (!list.empty()) {
        std::string_view element = next_part(list, ',');
        if (element.empty()) continue;
        named = true;
        const int close = closeness(next_part(element, ';'), type);
        if (close <= closest) continue;
        closest = close;
        allowed = weight_of(element) > 0;
      }
    }
    return allowed || !named;
  });
}

bool wants_gzip(const Headers& headers) {
  std::optional<double> gzip, identity, others;
  for (const auto& [name, value] : headers) {
    if (!same(name, "Accept-Encoding")) continue;
    std::string_view list = value;
    while (!list.empty()) {
      std::string_view element = next_part(list, ',');
      const std::string_view coding = next_part(element, ';');
      if (same(coding, "gzip") || same(coding, "x-gzip")) gzip = weight_of(element);
      if (same(coding, "identity")) identity = weight_of(element);
      if (coding == "*") others = weight_of(element);
    }
  }
  const double weight = gzip.value_or(others.value_or(0));
  return weight > 0 && weight >= identity.value_or(0);
}

}  // namespace bookstore::http
