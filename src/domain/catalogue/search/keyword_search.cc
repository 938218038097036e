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

// Coverage that counts as complete. Below 1 to allow for floating-point rounding.
constexpr double kNearlyAll = 0.99;

// Returns an SQL expression for a book's coverage of the query: the sum of the weights ($4) of the
// terms ($3) that it matches.
std::string share_sql() {
  std::string sql;
  for (size_t word = 1; word <= KeywordSearch::kWordsMax; ++word) {
    const std::string at = "[" + std::to_string(word) + "]";
    sql += (word == 1 ? "" : " + ") + ("CASE WHEN b.search @@ ($3::tsquery[])" + at) +
           " THEN ($4::float8[])" + at + " ELSE 0 END";
  }
  return sql;
}

// Ranks candidates by coverage, then by trigram similarity between title and query. An exact title
// or author match adds 1, the same as full coverage. Trigram similarity is expensive, so it is
// computed only for the top 30 candidates, preferring those with the terms in a short title or in
// the authors' names.
const FilteredStatement& found_statement() {
  static const FilteredStatement statement(
      "SELECT book_id, share, share "
      " + 0.2 * CASE WHEN place <= 30 THEN public.similarity(plain_title, query_text) ELSE 0 END "
      " + CASE WHEN plain_title = query_text OR search @@ $8::tsquery THEN 1 ELSE 0 END AS score "
      "FROM ("
      " SELECT book_id, plain_title, search, share, "
      "  row_number() OVER (ORDER BY share DESC, titled DESC, book_id) AS place "
      " FROM (SELECT b.book_id, b.plain_title, b.search, " +
          share_sql() +
          " AS share, ts_rank('{0,0,1,1}', b.search, $7::tsquery) / length(b.plain_title) AS "
          "titled "
          "  FROM catalogue.book b WHERE b.search @@ $1::tsquery FILTERS LIMIT $2) candidate "
          " ORDER BY place LIMIT $5) best, "
          "(SELECT catalogue.plain($6) AS query_text OFFSET 0) normalized "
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

// Scores the books that match the tsquery `candidates` and merges them into `result`, keeping the
// higher score of a duplicate. Returns the highest coverage among them.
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

// Retries a possible name or title with one term replaced by a similar one. Sets
// `result.corrected_query` if that finds a better top result.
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
  // Reports spelling corrections only if some book matches all terms.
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
