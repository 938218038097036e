#pragma once

#include <string_view>

namespace bookstore::catalogue {

// Scores `word` from the catalogue's vocabulary as a spelling correction of the query term `typed`.
// Returns a similarity in [0, 1], where 0 means that it is not a plausible correction. Both
// arguments are UTF-8 in lower case without accents, as the SQL function catalogue.plain() returns.
//
// Allows one edit (insertion, deletion, substitution or transposition) from 4 typed characters, two
// from 6 and three from 10. Allows one more if `sounds_alike` and the edits are at most 40% of
// `word`, because names are often spelled phonetically. Also accepts a word that is at least half
// of a run-together term ("mobydick"). Otherwise, a term with digits is never corrected.
double spelling_similarity(std::string_view typed, std::string_view word, bool sounds_alike);

}  // namespace bookstore::catalogue
