#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace bookstore::catalogue {

// The one form in which the catalogue keeps a language, of any usual way to say it: "en" for "en",
// "eng", "EN-gb", "English"; "de" for "ger", "deu", "Deutsch". Three letters where ISO 639-1 has no
// two ("grc"). Empty: no language that ISO 639-2 knows. Cleans the text itself.
std::optional<std::string> language_code(std::string_view text);

}  // namespace bookstore::catalogue
