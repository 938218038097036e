#include "catalogue/revision_blocks.h"

#include "base/status.h"
#include "postgres/decode.h"

namespace bookstore::catalogue {

BOOST_DESCRIBE_STRUCT(BookChange, (), (book_id, date))

namespace {

// A loose index scan (https://wiki.postgresql.org/wiki/Loose_indexscan). $1: block size, $2: limit.
constexpr postgres::Statement kListRevisionBlocks{
    "WITH RECURSIVE block AS ("
    " SELECT min(revision) / $1::bigint AS number FROM catalogue.book UNION ALL "
    " SELECT (SELECT min(revision) FROM catalogue.book "
    "  WHERE revision >= (number + 1) * $1::bigint) / $1::bigint "
    " FROM block WHERE number IS NOT NULL) "
    "SELECT number FROM block WHERE number IS NOT NULL LIMIT $2::bigint"};

// $1: first revision, $2: block size.
constexpr postgres::Statement kReadRevisionBlock{
    "SELECT book_id, to_char(updated_at AT TIME ZONE 'UTC', 'YYYY-MM-DD') AS date "
    "FROM catalogue.book WHERE revision >= $1::bigint AND revision < $1::bigint + $2::bigint "
    "ORDER BY revision LIMIT $2::bigint"};

}  // namespace

absl::StatusOr<std::vector<int64_t>> list_revision_blocks(postgres::Pool& pool, int64_t limit,
                                                          base::Deadline deadline) {
  return postgres::all<int64_t>(
      pool.query(kListRevisionBlocks, {kRevisionsPerBlock, limit}, deadline));
}

absl::StatusOr<std::vector<BookChange>> read_revision_block(postgres::Pool& pool, int64_t block,
                                                            base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const postgres::Result rows,
      pool.query(kReadRevisionBlock, {block * kRevisionsPerBlock, kRevisionsPerBlock}, deadline));
  return postgres::undamaged<BookChange>(rows);
}

}  // namespace bookstore::catalogue
