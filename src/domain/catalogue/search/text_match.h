#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace bookstore::catalogue {

// A word of the catalogue that a word of the question may mean.
struct Meaning {
  std::string word;       // itself, one of its stems, or one that is spelt nearly so
  int64_t books = 0;      // that have it, as of the last import
  double similarity = 1;  // 0..1; below 1 it is a guess at a misspelling
};

struct QuestionWord {
  std::string text;
  bool stop = false;  // a stop word of the question's language: "the", "und"
  std::vector<Meaning> meanings;
};

// How the words of a question are looked for, in the terms of PostgreSQL's text search.
struct TextMatch {
  std::string candidates;          // a tsquery; a book is looked at when it matches. Empty: none is
  std::vector<std::string> terms;  // a tsquery for each word that counts …
  std::vector<double> shares;      // … and what share of the question it is: 1 together, at most
  std::string any;                 // a tsquery of all of them: any may match
  std::string rarest;              // asked instead when no book has all that `candidates` wants
  // A tsquery; matches when the question is a name and the book by its bearer: one word that is an
  // author's surname, or several that are all in the authors' names. Empty: there is no word.
  std::string author;
  // Of a surname that is also a common word: asked first, as `candidates` would leave books out.
  std::string surname;
};

// A word's share of the question grows with its rarity (inverse document frequency). A word that no
// book has is read as the ones that are spelt most alike, and what they lack in likeness nobody
// gets. Books are looked at when they have one of the rarest words, as many of those as together
// occur in no more than `candidates_max` books: a common word never brings a book in, but counts
// where a rare one did. When even the rarest is more common than that, all words must occur but
// those that one book in five has, if there are others. Stop words are left out unless there is
// nothing else.
TextMatch plan_text_match(std::span<const QuestionWord> words, int64_t books,
                          int64_t candidates_max);

// Names and titles that can be read again have two words that count, and this many at most.
inline constexpr size_t kNameWordsMax = 5;
bool may_be_name(std::span<const QuestionWord> words);

// How to look again where each word is known, but no book has them all: "steven king", "the old man
// and the see". One word is taken for another that is spelt or sounds nearly so, `others` of each
// of `words`, and then all must be in the title or all in the authors' names. No candidates: there
// is nothing to look for.
TextMatch plan_second_reading(std::span<const QuestionWord> words,
                              std::span<const std::vector<Meaning>> others, int64_t books);

}  // namespace bookstore::catalogue
