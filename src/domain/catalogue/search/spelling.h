#pragma once

#include <string_view>

namespace bookstore::catalogue {

// How likely somebody who wrote `asked` meant `word`, 0..1; 0: another word. Both UTF-8, as
// catalogue.plain() writes words. One letter in four or five may be wrong, missing, too many or
// changed places with its neighbour, three at most ("predjudice"); or the word is half of what was
// written without a blank ("mobydick"). `sounds_alike` allows one letter more: people write
// names as they hear them.
double spelling_likeness(std::string_view asked, std::string_view word, bool sounds_alike);

}  // namespace bookstore::catalogue
