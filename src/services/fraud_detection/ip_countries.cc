#include "fraud_detection/ip_countries.h"

#include <algorithm>
#include <charconv>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "base/status.h"

namespace bookstore::fraud_detection {
namespace {

// Parses one bound of a range, such as "16777216" or "2001:200::".
std::optional<base::IpAddress> parse_bound(std::string_view text) {
  uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) {
    return base::IpAddress::parse(text);
  }
  return base::IpAddress::parse(absl::StrCat(number >> 24, ".", number >> 16 & 255, ".",
                                             number >> 8 & 255, ".", number & 255));
}

}  // namespace

absl::StatusOr<IpCountries> IpCountries::read(const std::vector<std::filesystem::path>& files) {
  IpCountries countries;
  for (const auto& file : files) BOOKSTORE_RETURN_IF_ERROR(countries.add_file(file));
  std::sort(countries.ranges_.begin(), countries.ranges_.end(),
            [](const Range& a, const Range& b) { return a.from < b.from; });
  return countries;
}

absl::Status IpCountries::add_file(const std::filesystem::path& file) {
  std::ifstream stream(file);
  if (!stream) return absl::InvalidArgumentError(absl::StrCat(file.string(), ": cannot be read"));
  size_t number = 0;
  for (std::string line; std::getline(stream, line);) {
    ++number;
    if (line.empty() || line.front() == '#') continue;
    const std::string_view text = line;
    const size_t first = text.find(',');
    const size_t second = first == text.npos ? text.npos : text.find(',', first + 1);
    const auto from = parse_bound(text.substr(0, first));
    const auto to = second == text.npos ? std::nullopt
                                        : parse_bound(text.substr(first + 1, second - first - 1));
    if (!from || !to || *to < *from || text.size() != second + 3) {
      return absl::InvalidArgumentError(
          absl::StrCat(file.string(), ":", number, ": expected FROM,TO,CC"));
    }
    if (text[second + 1] == '?') continue;  // "??" marks an unknown country.
    ranges_.push_back({*from, *to, {text[second + 1], text[second + 2]}});
  }
  return absl::OkStatus();
}

std::string_view IpCountries::country_of(const base::IpAddress& address) const {
  const auto after = std::upper_bound(
      ranges_.begin(), ranges_.end(), address,
      [](const base::IpAddress& value, const Range& range) { return value < range.from; });
  if (after == ranges_.begin()) return {};
  const Range& range = *std::prev(after);
  if (range.to < address) return {};
  return {range.country.data(), range.country.size()};
}

}  // namespace bookstore::fraud_detection
