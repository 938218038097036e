#include "fraud_detection/tables/country_tables.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

#include "i18n/locale_data.h"

namespace bookstore::fraud_detection {
namespace {

struct DomesticRange {
  uint32_t from;  // Inclusive range of six-digit IINs.
  uint32_t to;
  std::string_view country;
};
constexpr auto kDomestic = std::to_array<DomesticRange>({
    {220000, 220499, "RU"}, {401178, 401179, "BR"}, {402918, 402918, "AR"}, {431274, 431274, "BR"},
    {438935, 438935, "BR"}, {451416, 451416, "BR"}, {457393, 457393, "BR"}, {457631, 457632, "BR"},
    {504175, 504175, "BR"}, {506099, 506127, "NG"}, {506129, 506129, "NG"}, {506133, 506150, "NG"},
    {506158, 506163, "NG"}, {506166, 506166, "NG"}, {506168, 506168, "NG"}, {506170, 506170, "NG"},
    {506173, 506173, "NG"}, {506176, 506180, "NG"}, {506184, 506184, "NG"}, {506187, 506188, "NG"},
    {506191, 506191, "NG"}, {506195, 506195, "NG"}, {506197, 506197, "NG"}, {506699, 506778, "BR"},
    {507865, 507866, "NG"}, {507868, 507877, "NG"}, {507880, 507888, "NG"}, {507900, 507900, "NG"},
    {507941, 507941, "NG"}, {509000, 509999, "BR"}, {527572, 527572, "AR"}, {589562, 589562, "AR"},
    {606282, 606282, "BR"}, {627780, 627780, "BR"}, {636297, 636297, "BR"}, {636368, 636368, "BR"},
    {637095, 637095, "BR"}, {637568, 637568, "BR"}, {637599, 637599, "BR"}, {637609, 637609, "BR"},
    {637612, 637612, "BR"}, {650031, 650033, "BR"}, {650035, 650051, "BR"}, {650052, 650052, "TR"},
    {979200, 979299, "TR"},
});
static_assert(std::is_sorted(kDomestic.begin(), kDomestic.end(),
                             [](const auto& a, const auto& b) { return a.to < b.from; }));

std::map<std::string, std::set<int>> standard_offsets_minutes() {
  // Standard time is the smaller of the offsets on 15 January and 15 July 2026. The dates are
  // fixed, so that replaying an order gives the same features.
  constexpr std::array<int64_t, 2> kSampleTimesMs = {1'768'435'200'000, 1'784'073'600'000};
  auto offsets = i18n::utc_offsets_minutes(kSampleTimesMs);
  offsets["XK"] = offsets["RS"];  // Kosovo has no zone of its own.
  // These changed their time in 2024, and Debian 12's ICU has the time zones of 2022.
  offsets["KZ"] = {300};
  offsets["PY"] = {-180};
  return offsets;
}

}  // namespace

std::string_view country_of_card(std::string_view bin) {
  uint32_t digits = 0;
  const auto [end, error] = std::from_chars(bin.data(), bin.data() + bin.size(), digits);
  if (bin.size() != 6 || error != std::errc() || end != bin.data() + bin.size()) return {};
  for (const DomesticRange& range : kDomestic) {
    if (range.from <= digits && digits <= range.to) return range.country;
  }
  return {};
}

std::optional<int> utc_offset_minutes(std::string_view country) {
  static const auto offsets = standard_offsets_minutes();
  const auto found = offsets.find(std::string(country));
  if (found == offsets.end() || found->second.size() != 1) return std::nullopt;
  return *found->second.begin();
}

}  // namespace bookstore::fraud_detection
