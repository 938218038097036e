#include "catalogue/exclusions.h"

#include "base/status.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {

BOOST_DESCRIBE_STRUCT(Exclusion, (), (book_id, title, excluded_at_ms))

namespace {

constexpr postgres::Statement kAddExclusion{
    "WITH found AS (SELECT EXISTS (SELECT FROM catalogue.book WHERE book_id = $1) AS known, "
    "  EXISTS (SELECT FROM catalogue.suggestion_exclusion WHERE book_id = $1) AS excluded, "
    "  (SELECT count(*) FROM catalogue.suggestion_exclusion) < $2 AS has_room), "
    "added AS (INSERT INTO catalogue.suggestion_exclusion (book_id) "
    " SELECT $1 FROM found WHERE known AND has_room ON CONFLICT DO NOTHING) "
    "SELECT known, excluded, has_room FROM found"};

struct ExclusionFacts {
  bool known = false, excluded = false, has_room = false;
};
BOOST_DESCRIBE_STRUCT(ExclusionFacts, (), (known, excluded, has_room))

constexpr postgres::Statement kRemoveExclusion{
    "WITH removed AS (DELETE FROM catalogue.suggestion_exclusion WHERE book_id = $1 RETURNING 1) "
    "SELECT EXISTS (SELECT FROM removed) "
    " OR EXISTS (SELECT FROM catalogue.book WHERE book_id = $1) AS known"};

constexpr postgres::Statement kListExclusions{
    "SELECT book_id, b.title, e.excluded_at "
    "FROM catalogue.suggestion_exclusion e LEFT JOIN catalogue.book b USING (book_id) "
    "ORDER BY book_id COLLATE \"C\""};

}  // namespace

absl::StatusOr<ExclusionResult> exclude_from_suggestions(const std::string& book_id,
                                                         postgres::Pool& pool,
                                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto facts,
                             postgres::one<ExclusionFacts>(
                                 pool.query(kAddExclusion, {book_id, kExclusionsMax}, deadline)));
  if (facts.excluded) return ExclusionResult::kDone;
  if (!facts.known) return ExclusionResult::kNoSuchBook;
  return facts.has_room ? ExclusionResult::kDone : ExclusionResult::kListFull;
}

absl::StatusOr<ExclusionResult> include_in_suggestions(const std::string& book_id,
                                                       postgres::Pool& pool,
                                                       base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const bool known, postgres::one<bool>(pool.query(kRemoveExclusion, {book_id}, deadline)));
  return known ? ExclusionResult::kDone : ExclusionResult::kNoSuchBook;
}

absl::StatusOr<std::vector<Exclusion>> list_exclusions(postgres::Pool& pool,
                                                       base::Deadline deadline) {
  return postgres::all<Exclusion>(pool.query(kListExclusions, {}, deadline));
}

}  // namespace bookstore::catalogue
