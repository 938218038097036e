#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>

// Unicode CLDR and the IANA time zone database, through ICU. Text is UTF-8, and a language is an
// ISO 639 code. The results depend on ICU's version, but not on the locale or time zone of the
// process. All functions are thread-safe.
namespace bookstore::i18n {

// Maps each ISO 639-1 code to its ISO 639-2/T code: "de" to "deu".
std::map<std::string, std::string> language_codes();

// Returns the name of `language` in `display_language`, or in English if ICU lacks that language.
std::string language_name(const std::string& language, const std::string& display_language);

// Returns the name of the country with this ISO 3166-1 alpha-2 code, in English if ICU lacks
// `language`. Returns `code` if ICU does not know it.
std::string country_name(const std::string& code, const std::string& language);

// Returns the name of a Gregorian month as it is written in a date, in English if ICU lacks the
// language. Returns the number if ICU fails or `month` is not from 1 to 12.
std::string month_name(int month, const std::string& language);

// Returns a key that is equal for texts that differ only in case and accents. Returns `text` if ICU
// fails.
std::string fold_case_and_accents(std::string_view text);

// Maps each ISO 3166-1 alpha-2 code to the UTC offsets of its time zones. The offset of a zone is
// its smallest at the Unix times `times_ms`, which must not be empty. Returns nothing if ICU fails.
std::map<std::string, std::set<int>> utc_offsets_minutes(std::span<const int64_t> times_ms);

// Returns true for an IANA name such as "Europe/Berlin", and for "UTC". Abbreviations such as "EST"
// are rejected, because some are ambiguous and some have no daylight saving time.
bool is_time_zone(const std::string& name);

// Returns the local time minus UTC at the Unix time `time_ms`. An unknown zone counts as UTC.
int64_t utc_offset_ms(const std::string& zone, int64_t time_ms);

// Returns the first Unix time at which clocks in `zone` show `local_ms`, which counts from
// 1970-01-01 00:00 local time. A skipped time has the offset from before the transition.
int64_t from_local_ms(const std::string& zone, int64_t local_ms);

// Returns the ASCII form of a domain name (UTS #46), or `domain` if it is invalid.
std::string domain_to_ascii(const std::string& domain);

}  // namespace bookstore::i18n
