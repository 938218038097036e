#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "catalogue/search/browse_request.h"

namespace bookstore::catalogue {

// The best of each way to search that take part in an answer; a page never leads beyond.
inline constexpr size_t kListDepth = 50;
// So an answer has at most that many books of two lists, and those that the question names.
inline constexpr size_t kAnswersMax = 2 * kListDepth + 1;

// A book that a way to search found, and how well it answers: by words the share of the question
// that it has, by meaning the cosine.
struct Found {
  std::string id;
  double score = 0;
  bool operator==(const Found&) const = default;
};

// One ranking of both: the cosine and half the share of the words are added. That is a convex
// combination of scores (Bruch, Gai, Ingber, ACM TOIS 2023) in which neither needs to be scaled to
// its list: words that a book has all of decide, and a few common ones hardly move it. A book that
// meaning did not find counts as near as the last one that it found. Best first, ids break ties.
std::vector<std::string> fuse(std::span<const Found> words, std::span<const Found> meaning);

// `named`, the books that the question names by id or ISBN, before all others.
std::vector<std::string> put_first(std::vector<std::string> named,
                                   const std::vector<std::string>& others);

// What the ways to search found for one question, each best first.
struct SearchLists {
  std::vector<std::string> named;             // by id or ISBN
  std::vector<Found> words;                   // by keyword search
  std::optional<std::vector<Found>> meaning;  // by vectors; empty: nobody could say
  bool meaning_complete = true;               // every book had a vector to compare with
  bool known = true;                          // some book has a word of the question
};

// The answers to a question, best first. Without vectors, or while some books have none, words
// stand in for them whatever the mode. Some book is always the nearest: what meaning finds is an
// answer only if it is near enough, so that a question without sense has none.
std::vector<std::string> rank_answers(SearchMode mode, SearchLists lists);

// At most `most` books for who got no answer, nearest first: those that meaning found and
// rank_answers() does not count. None where no word of the question is known.
std::vector<std::string> near_misses(const SearchLists& lists, size_t most);

}  // namespace bookstore::catalogue
