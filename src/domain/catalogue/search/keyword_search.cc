#include "catalogue/search/keyword_search.h"

#include <algorithm>
#include <numeric>

#include "base/ids.h"
#include "base/status.h"
#include "catalogue/isbn.h"
#include "catalogue/search/filter_sql.h"
#include "catalogue/search/number_words.h"
#include "catalogue/search/rank_fusion.h"
#include "catalogue/search/vocabulary.h"

namespace bookstore::catalogue {
namespace {

// Shares are sums of fractions.
constexpr double kNearlyAll = 0.99;

// The share of the question that a book has: one match a word, of those that there are.
std::string share_sql() {
  std::string sql;
  for (size_t word = 1; word <= KeywordSearch::kWordsMax; ++word) {
    const std::string at = "[" + std::to_string(word) + "]";
    sql += (word == 1 ? "" : " + ") + ("CASE WHEN b.search @@ ($3::tsquery[])" + at) +
           " THEN ($4::float8[])" + at + " ELSE 0 END";
  }
  return sql;
}

// Best first by that share and, among books that have alike, by how like its title the question is.
// A title that is the question, and the author whose name it is, count as much as all its words.
// Trigrams, the dearest part, are compared for the first 30 alone: those are the ones with its
// words in a short title or in the authors' names.
const FilteredStatement& found_statement() {
  static const FilteredStatement statement(
      "SELECT book_id, share, share "
      " + 0.2 * CASE WHEN place <= 30 THEN public.similarity(plain_title, question) ELSE 0 END "
      " + CASE WHEN plain_title = question OR search @@ $8::tsquery THEN 1 ELSE 0 END AS score "
      "FROM ("
      " SELECT book_id, plain_title, search, share, "
      "  row_number() OVER (ORDER BY share DESC, titled DESC, book_id) AS place "
      " FROM (SELECT b.book_id, b.plain_title, b.search, " +
          share_sql() +
          " AS share, ts_rank('{0,0,1,1}', b.search, $7::tsquery) / length(b.plain_title) AS "
          "titled "
          "  FROM catalogue.book b WHERE b.search @@ $1::tsquery FILTERS LIMIT $2) candidate "
          " ORDER BY place LIMIT $5) best, "
          "(SELECT catalogue.plain($6) AS question OFFSET 0) asked "
          "ORDER BY score DESC, place",
      "b", 9);
  return statement;
}

const FilteredStatement& named_statement() {
  static const FilteredStatement statement(
      "SELECT b.book_id FROM catalogue.book b "
      "WHERE (b.book_id = $1 OR b.isbn13 = $2) FILTERS ORDER BY b.book_id LIMIT 10",
      "b", 3);
  return statement;
}

std::vector<std::string> ids(const postgres::Result& rows) {
  std::vector<std::string> result;
  for (const postgres::Row& row : rows) result.push_back(row.text("book_id"));
  return result;
}

}  // namespace

struct KeywordSearch::Asked {
  postgres::Connection& connection;
  const std::string& question;
  const Filters& filters;
  const base::Deadline deadline;
  const AskedWords words;
};

// Adds the books to the answer, each once with its better score. Gives the greatest share of the
// question that one of them has.
absl::StatusOr<double> KeywordSearch::look_up(Asked& asked, const TextMatch& match,
                                              const std::string& candidates, Answer& answer) {
  std::vector<postgres::Param> params = {candidates,
                                         static_cast<int64_t>(kCandidatesMax),
                                         match.terms,
                                         match.shares,
                                         static_cast<int64_t>(kListDepth),
                                         asked.question,
                                         match.any,
                                         match.author};
  FilteredStatement::add_params(asked.filters, params);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      asked.connection.query(found_statement()(asked.filters), std::move(params), asked.deadline));
  double share = 0;
  for (const postgres::Row& row : rows) {
    share = std::max(share, row.real("share"));
    Found book{row.text("book_id"), row.real("score")};
    const auto before = std::find_if(answer.found.begin(), answer.found.end(),
                                     [&](const Found& other) { return other.id == book.id; });
    if (before == answer.found.end()) {
      answer.found.push_back(std::move(book));
    } else {
      before->score = std::max(before->score, book.score);
    }
  }
  std::stable_sort(answer.found.begin(), answer.found.end(),
                   [](const Found& a, const Found& b) { return a.score > b.score; });
  answer.found.resize(std::min(answer.found.size(), kListDepth));
  return share;
}

absl::Status KeywordSearch::read_again(Asked& asked, Answer& answer) {
  if (!may_be_name(asked.words.words)) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto others,
                             other_meanings(asked.connection, asked.words.words, asked.deadline));
  const TextMatch match = plan_second_reading(asked.words.words, others, asked.words.books);
  if (match.candidates.empty()) return absl::OkStatus();
  const double before = answer.found.empty() ? 0 : answer.found[0].score;
  BOOKSTORE_RETURN_IF_ERROR(look_up(asked, match, match.candidates, answer).status());
  if (answer.found.empty() || answer.found[0].score <= before) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(
      answer.read_as, read_for_book(asked.connection, asked.question, asked.words.words, others,
                                    answer.found[0].id, asked.deadline));
  return absl::OkStatus();
}

absl::StatusOr<KeywordSearch::Answer> KeywordSearch::search(const std::string& question,
                                                            const Filters& filters,
                                                            base::Deadline deadline) {
  auto answer = search_as_written(question, filters, deadline);
  if (!answer.ok() || answer->known || !answer->named.empty()) return answer;
  const std::string spelled = spell_numbers(question);
  if (spelled.empty()) return answer;
  auto again = search_as_written(spelled, filters, deadline);
  const bool has_all = again.ok() && !again->found.empty() && again->found[0].score >= kNearlyAll;
  if (!has_all) return answer;
  if (again->read_as.empty()) again->read_as = spelled;
  return again;
}

absl::StatusOr<KeywordSearch::Answer> KeywordSearch::search_as_written(const std::string& question,
                                                                       const Filters& filters,
                                                                       base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  const auto isbn = read_isbn(question);
  const bool may_name = isbn || base::valid_book_id(question);
  if (may_name) {
    std::vector<postgres::Param> named = {question, isbn.value_or("")};
    FilteredStatement::add_params(filters, named);
    batch.add(named_statement()(filters), std::move(named));
  }
  size_t words_at = 0;
  if (!isbn) words_at = add_asked_words(batch, question, filters.language.value_or(""), kWordsMax);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto first, batch.run(deadline));
  Answer answer;
  if (may_name) answer.named = ids(first[0]);
  if (isbn) return answer;

  Asked asked{*lease, question, filters, deadline, read_asked_words(first, words_at)};
  const TextMatch match =
      plan_text_match(asked.words.words, asked.words.books, static_cast<int64_t>(kCandidatesMax));
  answer.known = asked.words.known();
  double share = 0;
  for (const std::string* candidates : {&match.surname, &match.candidates, &match.rarest}) {
    if (candidates->empty() || answer.found.size() == kListDepth) continue;
    if (candidates == &match.rarest && !answer.found.empty()) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(const double has, look_up(asked, match, *candidates, answer));
    share = std::max(share, has);
  }
  // A guess at one word of a sentence is nothing to tell the reader: all words must be found.
  const double whole = std::accumulate(match.shares.begin(), match.shares.end(), 0.0);
  if (share >= kNearlyAll * whole) {
    BOOKSTORE_ASSIGN_OR_RETURN(answer.read_as,
                               read_with_guesses(*lease, question, asked.words.words, deadline));
  } else {
    BOOKSTORE_RETURN_IF_ERROR(read_again(asked, answer));
  }
  return answer;
}

}  // namespace bookstore::catalogue
