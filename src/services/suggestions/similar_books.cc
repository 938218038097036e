#include "suggestions/similar_books.h"

#include "base/status.h"
#include "postgres/decode.h"
#include "suggestions/ranking/audience.h"
#include "suggestions/ranking/similar.h"
#include "suggestions/vectors/store.h"

namespace bookstore::suggestions {
namespace {

constexpr size_t kSubjectMatchesMax = 300;  // Rows read, however many books have the subjects.
constexpr size_t kBySubjectsMax = 30;       // Those with the most shared subjects are returned.

// The materialised query is planned without the limit, and therefore uses the subject index even
// for a rare subject. It is still executed only as far as the limit. The inner SELECT normalises
// the subjects once rather than for each row.
constexpr postgres::Statement kBySubjects{
    "WITH matching AS MATERIALIZED (SELECT book_id, title, authors, subjects, "
    " isbn13, subtitle, series, volume "
    " FROM catalogue.published_books WHERE"
    " plain_subjects && (SELECT catalogue.plain_each($1::text[]))) "
    "SELECT b.book_id, b.title, b.authors, b.subjects, "
    " b.isbn13, b.subtitle, b.series, b.volume, s.free "
    "FROM (SELECT * FROM matching WHERE book_id <> ALL($2::text[]) LIMIT $3) b "
    "JOIN suggestions.suggestible_stock s USING (book_id) WHERE s.free > 0 "
    "ORDER BY (SELECT count(*) FROM unnest(b.subjects) subject WHERE subject = ANY($1::text[])) "
    " DESC, cardinality(b.subjects), b.book_id LIMIT $4"};

}  // namespace

absl::StatusOr<std::vector<Suggestion>> similar_books(const Book& book,
                                                      std::vector<Candidate> candidates,
                                                      std::vector<std::string> excluded,
                                                      size_t limit, double unrelated_cosine,
                                                      postgres::Connection& connection,
                                                      base::Deadline deadline) {
  std::vector<Suggestion> suggestions = rank_similar(book, candidates, limit, unrelated_cosine);
  if (suggestions.size() == limit) return suggestions;
  std::vector<std::string> subjects = book.subjects;
  std::erase_if(subjects,
                [](const std::string& subject) { return classify({subject}).topics.empty(); });
  if (subjects.empty()) return suggestions;
  for (const Candidate& candidate : candidates) excluded.push_back(candidate.book.id);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      connection.query(kBySubjects, {subjects, excluded, kSubjectMatchesMax, kBySubjectsMax},
                       deadline));
  if (rows.empty()) return suggestions;
  const auto matching = postgres::undamaged<Candidate>(rows, [](const postgres::Row& row) {
    return Candidate{read_book(row), row.int64("free"), {}};
  });
  candidates.insert(candidates.end(), matching.begin(), matching.end());
  return rank_similar(book, candidates, limit, unrelated_cosine);
}

}  // namespace bookstore::suggestions
