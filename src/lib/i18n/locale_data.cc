#include "i18n/locale_data.h"

#include <unicode/basictz.h>
#include <unicode/dtfmtsym.h>
#include <unicode/idna.h>
#include <unicode/locid.h>
#include <unicode/normalizer2.h>
#include <unicode/strenum.h>
#include <unicode/timezone.h>
#include <unicode/uchar.h>

#include <algorithm>
#include <array>
#include <limits>
#include <memory>

namespace bookstore::i18n {
namespace {

std::string to_utf8(const icu::UnicodeString& text) {
  std::string bytes;
  text.toUTF8String(bytes);
  return bytes;
}

// For a language without data, ICU would use the locale of the process.
icu::Locale locale_or_english(const std::string& language) {
  icu::Locale locale(language.c_str());
  for (int32_t i = 0; i < uloc_countAvailable(); ++i) {
    if (std::string_view(uloc_getAvailable(i)) == locale.getLanguage()) return locale;
  }
  return {"en"};
}

// Every zone that ICU creates is a BasicTimeZone.
std::unique_ptr<icu::BasicTimeZone> time_zone(const std::string& name) {
  return std::unique_ptr<icu::BasicTimeZone>(static_cast<icu::BasicTimeZone*>(
      icu::TimeZone::createTimeZone(icu::UnicodeString::fromUTF8(name))));
}

}  // namespace

std::map<std::string, std::string> language_codes() {
  std::map<std::string, std::string> codes;
  for (const char* const* code = uloc_getISOLanguages(); *code != nullptr; ++code) {
    if (std::string_view(*code).size() == 2) codes[*code] = uloc_getISO3Language(*code);
  }
  return codes;
}

std::string language_name(const std::string& language, const std::string& display_language) {
  icu::UnicodeString name;
  icu::Locale(language.c_str()).getDisplayLanguage(locale_or_english(display_language), name);
  return to_utf8(name);
}

std::string country_name(const std::string& code, const std::string& language) {
  icu::UnicodeString name;
  icu::Locale("und", code.c_str()).getDisplayCountry(locale_or_english(language), name);
  return name.isEmpty() ? code : to_utf8(name);
}

std::string month_name(int month, const std::string& language) {
  UErrorCode error = U_ZERO_ERROR;
  const icu::DateFormatSymbols symbols(locale_or_english(language), error);
  if (U_FAILURE(error)) return std::to_string(month);
  int32_t count = 0;
  const icu::UnicodeString* const names = symbols.getMonths(count);
  // NOLINTNEXTLINE(bugprone-pointer-arithmetic-on-polymorphic-object): ICU returns an array.
  return month >= 1 && month <= count ? to_utf8(names[month - 1]) : std::to_string(month);
}

std::string fold_case_and_accents(std::string_view text) {
  UErrorCode error = U_ZERO_ERROR;
  const icu::Normalizer2* const nfd = icu::Normalizer2::getNFDInstance(error);
  if (U_FAILURE(error)) return std::string(text);
  const icu::UnicodeString decomposed =
      nfd->normalize(icu::UnicodeString::fromUTF8(text).foldCase(), error);
  icu::UnicodeString key;
  for (int32_t i = 0; i < decomposed.length(); ++i) {
    if (ublock_getCode(decomposed[i]) != UBLOCK_COMBINING_DIACRITICAL_MARKS) key += decomposed[i];
  }
  return U_FAILURE(error) ? std::string(text) : to_utf8(key);
}

std::map<std::string, std::set<int>> utc_offsets_minutes(std::span<const int64_t> times_ms) {
  UErrorCode error = U_ZERO_ERROR;
  const std::unique_ptr<icu::StringEnumeration> ids(icu::TimeZone::createTimeZoneIDEnumeration(
      UCAL_ZONE_TYPE_CANONICAL_LOCATION, nullptr, nullptr, error));
  if (U_FAILURE(error)) return {};
  std::map<std::string, std::set<int>> offsets;
  while (const icu::UnicodeString* const id = ids->snext(error)) {
    const std::unique_ptr<icu::TimeZone> zone(icu::TimeZone::createTimeZone(*id));
    int32_t smallest_ms = std::numeric_limits<int32_t>::max();
    for (const int64_t time_ms : times_ms) {
      int32_t raw_ms = 0, daylight_ms = 0;
      zone->getOffset(static_cast<UDate>(time_ms), /*local=*/false, raw_ms, daylight_ms, error);
      smallest_ms = std::min(smallest_ms, raw_ms + daylight_ms);
    }
    std::array<char, ULOC_COUNTRY_CAPACITY> country{};
    icu::TimeZone::getRegion(*id, country.data(), country.size(), error);
    offsets[country.data()].insert(smallest_ms / 60'000);
  }
  if (U_FAILURE(error)) return {};
  return offsets;
}

bool is_time_zone(const std::string& name) {
  icu::UnicodeString id;
  return name == "UTC" || (name.find('/') != std::string::npos &&
                           to_utf8(time_zone(name)->getID(id)) != UCAL_UNKNOWN_ZONE_ID);
}

int64_t utc_offset_ms(const std::string& zone, int64_t time_ms) {
  UErrorCode error = U_ZERO_ERROR;
  int32_t raw_ms = 0, daylight_ms = 0;
  time_zone(zone)->getOffset(static_cast<UDate>(time_ms), /*local=*/false, raw_ms, daylight_ms,
                             error);
  return raw_ms + daylight_ms;
}

int64_t from_local_ms(const std::string& zone, int64_t local_ms) {
  UErrorCode error = U_ZERO_ERROR;
  int32_t raw_ms = 0, daylight_ms = 0;
  time_zone(zone)->getOffsetFromLocal(static_cast<UDate>(local_ms), UCAL_TZ_LOCAL_FORMER,
                                      UCAL_TZ_LOCAL_FORMER, raw_ms, daylight_ms, error);
  return local_ms - raw_ms - daylight_ms;
}

std::string domain_to_ascii(const std::string& domain) {
  UErrorCode error = U_ZERO_ERROR;
  const std::unique_ptr<icu::IDNA> idna(
      icu::IDNA::createUTS46Instance(UIDNA_NONTRANSITIONAL_TO_ASCII | UIDNA_USE_STD3_RULES, error));
  if (U_FAILURE(error)) return domain;
  icu::UnicodeString ascii;
  icu::IDNAInfo info;
  idna->nameToASCII(icu::UnicodeString::fromUTF8(domain), ascii, info, error);
  return U_FAILURE(error) || info.hasErrors() ? domain : to_utf8(ascii);
}

}  // namespace bookstore::i18n
