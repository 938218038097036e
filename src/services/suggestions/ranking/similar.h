#pragma once

#include <cstddef>
#include <vector>

#include "suggestions/ranking/ranking.h"

// Decides which books are related (docs/adr/0077). A book is related if customers bought both, or
// by content: the evidence from series, author, subjects and descriptions reaches a threshold, and
// the languages and audiences fit (audience.h). The embedding of a book without a description
// mostly reflects the words of its title, so it is not evidence and only orders the related books.
// All functions are pure.
namespace bookstore::suggestions {

// Returns false if either language is unknown.
bool languages_differ(const Book& a, const Book& b);

bool is_related_by_content(const Candidate& candidate, const Book& anchor, double unrelated_cosine);

// Returns up to `limit` candidates that are related to `book`, best first, with ties broken by book
// id. The list is shorter, or empty, if too few are related. Omits sold-out books and the editions
// and sets of `book` (overlap.h), and applies choose_diverse(). Candidate ids must be distinct.
std::vector<Suggestion> rank_similar(const Book& book, const std::vector<Candidate>& candidates,
                                     size_t limit, double unrelated_cosine);

// Prepares the candidates of a cart for rank(). Removes those that are related to no anchor, and
// the similarities and co-purchases of unrelated pairs, so that they cannot become the reason.
void drop_unrelated(const std::vector<Anchor>& anchors, std::vector<Candidate>& candidates,
                    double unrelated_cosine);

}  // namespace bookstore::suggestions
