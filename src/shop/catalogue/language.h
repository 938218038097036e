#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace bookstore::catalogue {

// Normalizes a language code or name from raw input (CSV import, search filter) to the code that
// the catalogue stores: "en" for "en", "eng", "EN-gb" and "English"; "de" for "ger", "deu" and
// "Deutsch". Returns the ISO 639-1 code, or the ISO 639-2 code if there is no two-letter code
// ("grc"). Returns nullopt for an unknown language. Thread-safe.
std::optional<std::string> language_code(std::string_view text);

}  // namespace bookstore::catalogue
