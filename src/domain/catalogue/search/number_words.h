#pragma once

#include <string>
#include <string_view>

namespace bookstore::catalogue {

// The question with its numbers in English words, as titles have them: "1984" → "nineteen eighty
// four", "20000 leagues" → "twenty thousand leagues". Empty: there is none from 1 to 999,999.
std::string spell_numbers(std::string_view question);

}  // namespace bookstore::catalogue
