#pragma once

#include <optional>
#include <string>

#include "suggestions/book.h"

namespace bookstore::suggestions {

// Returns the lowercase series name in a title, or "" if there is none. For example, "Caliban's War
// (The Expanse, #2)" gives "the expanse", and "Berserk, Vol. 3" and "Berserk 3" give "berserk". The
// catalogue has no series field, so only numbered titles are recognised. Used for ranking and
// diversity.
std::string series_of(const std::string& title);

// Returns true if `book` directly follows `other` in the same series and they share an author.
bool is_next_volume(const Book& book, const Book& other);

// Returns true if the books have the same series name, or share an author and the first two words
// of a longer title ("Harry Potter and …").
bool same_series(const Book& a, const Book& b);

}  // namespace bookstore::suggestions
