#pragma once

#include <string>

#include "suggestions/book.h"

namespace bookstore::suggestions {

// Returns the text that is embedded for a book. The indexer, the import and any other producer of
// comparable vectors must use this format:
//
//   Dune by Frank Herbert. science fiction, ecology. A desert planet …
//
// The parts are title and authors, subjects, and description. Lists are joined by ", " and parts by
// ". "; empty parts are omitted. The description comes last, so that truncation to the model's 256
// tokens affects it first. A subtitle and a series extend the title: "Title: Subtitle (Series)".
std::string book_text(const Book& book);

// Returns the XXH3-64 of `text` as 16 hex digits. It is stored with each embedding to detect
// changed texts.
std::string text_hash(const std::string& text);

}  // namespace bookstore::suggestions
