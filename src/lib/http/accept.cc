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

bool equals_ignore_case(std::string_view a, std::string_view b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](char x, char y) {
    const auto to_lower = [](char c) { return c >= 'A' && c <= 'Z' ? c + 32 : c; };
    return to_lower(x) == to_lower(y);
  });
}

// Returns the q value in the parameters of a range, where 0 means not acceptable. A missing or
// malformed q counts as 1.
double parse_quality(std::string_view parameters) {
  double weight = 1;
  while (!parameters.empty()) {
    std::string_view parameter = next_part(parameters, ';');
    if (!equals_ignore_case(next_part(parameter, '='), "q")) continue;
    const std::string_view number = trim(parameter);
    std::from_chars(number.data(), number.data() + number.size(), weight);
  }
  return weight;
}

}  // namespace

bool accepts_encoding(const Headers& headers, std::string_view wanted) {
  std::optional<double> named, identity, wildcard;
  for (const auto& [name, value] : headers) {
    if (!equals_ignore_case(name, "Accept-Encoding")) continue;
    std::string_view list = value;
    while (!list.empty()) {
      std::string_view element = next_part(list, ',');
      const std::string_view coding = next_part(element, ';');
      if (equals_ignore_case(equals_ignore_case(coding, "x-gzip") ? "gzip" : coding, wanted))
        named = parse_quality(element);
      if (equals_ignore_case(coding, "identity")) identity = parse_quality(element);
      if (coding == "*") wildcard = parse_quality(element);
    }
  }
  const double weight = named.value_or(wildcard.value_or(0));
  return weight > 0 && weight >= identity.value_or(0);
}

std::optional<std::string> preferred_language(const Headers& headers,
                                              const std::vector<std::string>& languages) {
  std::optional<std::string> best;
  double best_quality = 0;
  for (std::string_view rest = headers.get("Accept-Language"); !rest.empty();) {
    std::string_view parameters = next_part(rest, ',');
    const std::string_view range = next_part(parameters, ';');
    const double quality = parse_quality(parameters);
    for (const std::string& language : languages) {
      const bool matches = equals_ignore_case(range, language) ||
                           equals_ignore_case(range.substr(0, range.find('-')), language);
      if (!matches || !(quality > best_quality)) continue;
      best = language;
      best_quality = quality;
    }
  }
  return best;
}

}  // namespace bookstore::http
