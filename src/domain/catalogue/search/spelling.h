#pragma once

#include <string_view>

namespace bookstore::catalogue {

// Scores `word` from the vocabulary as a spelling correction of the query term `typed`. Returns a
// similarity in [0, 1], where 0 means that it is not a plausible correction. Both arguments are
// UTF-8, normalized by catalogue.plain().
//
// Allows about one edit (insertion, deletion, substitution or transposition) per four characters,
// up to three ("predjudice"), and one more if `sounds_alike`, because names are often spelled
// phonetically. Also accepts a word that is at least half of a run-together term ("mobydick").
double spelling_similarity(std::string_view typed, std::string_view word, bool sounds_alike);

}  // namespace bookstore::catalogue
