#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "catalogue/search/filters.h"
#include "catalogue/search/rank_fusion.h"
#include "catalogue/search/text_match.h"
#include "postgres/pool.h"

namespace bookstore::catalogue {

// Finds books by the words of a question, in PostgreSQL: full text without accents, by the stems of
// English, of the language asked for and of the one it seems to be in, and as written; words that
// no book has are read as those that are spelt or sound nearly so (vocabulary.h). A title that is
// the question and the books of the author who is named come before books that merely have the
// words. Any thread; blocks in the database.
class KeywordSearch {
 public:
  // Words of a question that count; the others are not looked at.
  static constexpr size_t kWordsMax = 12;
  // Books that are scored for one question; see plan_text_match.
  static constexpr size_t kCandidatesMax = 300;

  explicit KeywordSearch(postgres::Pool& pool) : pool_(pool) {}

  struct Answer {
    std::vector<std::string> named;  // the book of that ISBN or id
    std::vector<Found> found;        // by words, best first, at most kListDepth
    bool known = false;              // some book has a word of the question as it is written
    // How the question was read to find the first book, in small letters without accents; empty: as
    // it was asked.
    std::string read_as;
  };
  // A question that is an ISBN has that book alone, or none. Else two round trips; one more for a
  // surname that many books have as a word, and one where no book has the words together. A name or
  // a title with a wrong word takes three more. A number that no book has is looked for once more
  // in words: readers ask for "1984", and the title is "Nineteen Eighty-Four".
  absl::StatusOr<Answer> search(const std::string& question, const Filters& filters,
                                base::Deadline deadline);

 private:
  struct Asked;  // one question while it is answered
  absl::StatusOr<Answer> search_as_written(const std::string& question, const Filters& filters,
                                           base::Deadline deadline);
  static absl::StatusOr<double> look_up(Asked& asked, const TextMatch& match,
                                        const std::string& candidates, Answer& answer);
  static absl::Status read_again(Asked& asked, Answer& answer);

  postgres::Pool& pool_;
};

}  // namespace bookstore::catalogue
