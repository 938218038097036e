#pragma once

#include <optional>
#include <string>

#include "suggestions/book.h"

namespace bookstore::suggestions {

// The series that a title says it belongs to, in lower case: "the expanse" of "Caliban's War (The
// Expanse, #2)", "berserk" of "Berserk, Vol. 3" and of "Berserk 3". Empty when it says none. The
// catalogue has no such field, so that only numbered titles are found.
std::string series_of(const std::string& title);

// Does `book` come right after `other`, by the same author in the same named series?
bool is_next_volume(const Book& book, const Book& other);

// Volumes of one work: the same named series, or the same author and the same first two words
// ("Harry Potter and …").
bool same_series(const Book& a, const Book& b);

}  // namespace bookstore::suggestions
