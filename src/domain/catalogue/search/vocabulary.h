#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/search/text_match.h"
#include "postgres/connection.h"

namespace bookstore::catalogue {

// The words of a question, each with the words of the catalogue that it may mean: itself and its
// stems or, where no book has them, those that are spelt or sound nearly so.
struct AskedWords {
  std::vector<QuestionWord> words;  // in the question's order
  int64_t books = 0;                // of the catalogue, as of the last import

  // Some book has one of them as it is written. Letters without sense have none.
  bool known() const;
};

// Asks for the words in the caller's batch; read_asked_words() reads the results from the index
// returned on. `language` is a code, or empty.
size_t add_asked_words(postgres::Batch& batch, const std::string& question,
                       const std::string& language, size_t words_max);
AskedWords read_asked_words(const std::vector<postgres::Result>& results, size_t at);

// For each of the words what it may be a misspelling of although books have it; likeliest first.
absl::StatusOr<std::vector<std::vector<Meaning>>> other_meanings(
    postgres::Connection& connection, const std::vector<QuestionWord>& words,
    base::Deadline deadline);

// How the question reads with the likeliest guesses in it, in small letters without accents. Empty:
// nothing was guessed.
absl::StatusOr<std::string> read_with_guesses(postgres::Connection& connection,
                                              const std::string& question,
                                              const std::vector<QuestionWord>& words,
                                              base::Deadline deadline);
// The same with those of the other meanings that the title or the authors of a book have instead of
// the words themselves.
absl::StatusOr<std::string> read_for_book(postgres::Connection& connection,
                                          const std::string& question,
                                          const std::vector<QuestionWord>& words,
                                          const std::vector<std::vector<Meaning>>& others,
                                          const std::string& book_id, base::Deadline deadline);

}  // namespace bookstore::catalogue
