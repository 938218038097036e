#include "suggestions/vectors/store.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "embedding/loading/manifest.h"
#include "postgres/decode.h"
#include "suggestions/vectors/index_settings.h"
#include "suggestions/vectors/vector_index.h"
#include "suggestions/vectors/vector_text.h"

namespace bookstore::suggestions {

BOOST_DESCRIBE_STRUCT(Book, (), (title, authors, subjects, subtitle, series, volume, language))
BOOST_DESCRIBE_STRUCT(Store::IndexStatus, (), (book_count, indexed, covered))

namespace {

using Version = std::array<int, 3>;
// Older versions can lose rows, corrupt HNSW indexes, and overflow a buffer in parallel builds.
constexpr Version kPgvectorMin = {0, 8, 6};

constexpr postgres::Statement kPgvector{
    "SELECT extversion FROM pg_extension WHERE extname = 'vector'"};

constexpr postgres::Statement kPending{
    "SELECT b.book_id, b.title, b.authors, b.subjects, "
    " b.work_id, b.subtitle, b.series, b.volume, b.language, b.description, b.revision, "
    " coalesce(e.text_hash, '') AS stored_hash, b.position "
    "FROM catalogue.published_books b "
    "LEFT JOIN suggestions.book_embedding e ON e.book_id = b.book_id AND e.model_revision = $1 "
    "WHERE b.position > $2 AND (e.book_id IS NULL OR e.book_revision <> b.revision) "
    "ORDER BY b.position LIMIT $3"};

constexpr postgres::Statement kSave{
    "INSERT INTO suggestions.book_embedding AS e "
    "(book_id, model_revision, book_revision, text_hash, embedding) "
    "SELECT book_id, $1, book_revision, text_hash, embedding::vector "
    "FROM unnest($2::text[], $3::bigint[], $4::text[], $5::text[]) "
    " AS row(book_id, book_revision, text_hash, embedding) "
    "ORDER BY book_id "
    "ON CONFLICT (model_revision, book_id) DO UPDATE SET "
    " book_revision = excluded.book_revision, text_hash = excluded.text_hash, "
    " embedding = excluded.embedding, embedded_at = now() "
    "WHERE e.book_revision <= excluded.book_revision"};

constexpr char kMakeStaging[] =
    "CREATE TEMP TABLE IF NOT EXISTS loading_embedding (book_id text, book_revision bigint, "
    "text_hash text, embedding vector(384)) ON COMMIT DELETE ROWS";
constexpr char kCopy[] = "COPY loading_embedding FROM STDIN";
constexpr postgres::Statement kSaveStaged{
    "INSERT INTO suggestions.book_embedding AS e "
    "(book_id, model_revision, book_revision, text_hash, embedding) "
    "SELECT book_id, $1, book_revision, text_hash, embedding FROM loading_embedding "
    "ORDER BY book_id "
    "ON CONFLICT (model_revision, book_id) DO UPDATE SET "
    " book_revision = excluded.book_revision, text_hash = excluded.text_hash, "
    " embedding = excluded.embedding, embedded_at = now() "
    "WHERE e.book_revision <= excluded.book_revision"};

// Locks the rows in a fixed order, because each indexer of a process marks all of its models.
constexpr postgres::Statement kUseModel{
    "INSERT INTO suggestions.model AS m (revision) SELECT DISTINCT unnest($1::text[]) ORDER BY 1 "
    "ON CONFLICT (revision) DO UPDATE SET used_at = now()"};
constexpr postgres::Statement kDropModels{
    "DELETE FROM suggestions.model WHERE used_at < now() - $1::interval"};
constexpr postgres::Statement kDropVectors{
    "DELETE FROM suggestions.book_embedding e WHERE NOT EXISTS "
    "(SELECT FROM suggestions.model m WHERE m.revision = e.model_revision)"};

constexpr char kImportHolder[] = "import";
// $4 takes the lease from any holder. A lease that ends later than any holder requests dates from
// before the database clock was set back, and counts as expired.
constexpr postgres::Statement kAcquireLease{
    "INSERT INTO suggestions.model AS m (revision, loading_by, loading_until) "
    "VALUES ($1, $2, now() + $3 * interval '1 millisecond') "
    "ON CONFLICT (revision) DO UPDATE SET used_at = now(), loading_by = excluded.loading_by, "
    " loading_until = excluded.loading_until "
    "WHERE $4 OR m.loading_by = excluded.loading_by OR m.loading_until IS NULL "
    " OR m.loading_until NOT BETWEEN now() AND now() + interval '2 minutes'"};
static_assert(Store::kImportLeaseMs < 120'000);
constexpr postgres::Statement kReleaseLease{
    "UPDATE suggestions.model SET loading_by = NULL, loading_until = NULL "
    "WHERE revision = $1 AND loading_by = $2"};
constexpr postgres::Statement kWakeIndexers{"SELECT pg_notify('catalogue_changed', '')"};

constexpr postgres::Statement kConfirm{
    "UPDATE suggestions.book_embedding e SET book_revision = row.book_revision "
    "FROM unnest($2::text[], $3::bigint[]) AS row(book_id, book_revision) "
    "WHERE e.book_id = row.book_id AND e.model_revision = $1 "
    " AND e.book_revision < row.book_revision"};

constexpr postgres::Statement kDropOrphans{
    "DELETE FROM suggestions.book_embedding e WHERE NOT EXISTS "
    "(SELECT FROM catalogue.published_books b WHERE b.book_id = e.book_id)"};

constexpr postgres::Statement kIndexStatus{
    "SELECT count(*) AS book_count, count(e.book_id) AS covered, "
    " count(*) FILTER (WHERE e.book_revision = b.revision) AS indexed "
    "FROM catalogue.published_books b "
    "LEFT JOIN suggestions.book_embedding e ON e.book_id = b.book_id "
    " AND e.model_revision = $1"};

constexpr postgres::Statement kMostVectors{
    "SELECT model_revision FROM suggestions.book_embedding GROUP BY model_revision "
    "HAVING model_revision = $1 OR NOT starts_with(model_revision, $2) "
    "ORDER BY count(*) DESC, model_revision = $1 DESC, model_revision LIMIT 1"};

constexpr postgres::Statement kAnchors{
    "SELECT b.book_id, b.title, b.authors, b.subjects, "
    " b.work_id, b.subtitle, b.series, b.volume, b.language, e.book_id IS NOT NULL AS indexed, "
    " octet_length(b.description) AS description_bytes "
    "FROM catalogue.published_books b "
    "LEFT JOIN suggestions.book_embedding e ON e.book_id = b.book_id AND e.model_revision = $1 "
    "WHERE b.book_id = ANY($2::text[])"};

// Finds each anchor's nearest neighbours, then computes the similarity of every neighbour to every
// anchor. The revision is a literal, so that the planner can use that model's partial index. <#> is
// the negative inner product. OFFSET 0 makes each lookup use the whole key.
std::string neighbour_sql(const std::string& model_revision, const char* distance) {
  check_revision(model_revision);
  const std::string vectors =
      absl::StrCat("(SELECT * FROM suggestions.book_embedding e WHERE e.model_revision = '",
                   model_revision, "'");
  return absl::StrCat(
      "WITH anchor AS MATERIALIZED (SELECT book_id, embedding FROM unnest($1::text[]) id, LATERAL ",
      vectors,
      " AND book_id = id OFFSET 0) e ORDER BY book_id), "
      "near AS MATERIALIZED ("
      " SELECT DISTINCT n.book_id, n.free FROM anchor a CROSS JOIN LATERAL ("
      "  SELECT e.book_id, s.free FROM ",
      vectors, " AND e.book_id <> ALL($2::text[]) ORDER BY ", distance,
      " OFFSET 0) e CROSS JOIN suggestions.suggestible_stock(e.book_id) s LIMIT $3) n) "
      "SELECT b.book_id, b.title, b.authors, b.subjects, "
      " b.work_id, b.subtitle, b.series, b.volume, b.language, near.free, "
      " octet_length(b.description) AS description_bytes, "
      // Both arrays are in the order of the materialised rows.
      " ARRAY(SELECT book_id FROM anchor) AS anchor_ids, "
      " ARRAY(SELECT -(e.embedding <#> a.embedding) FROM anchor a) AS similarities "
      "FROM near, LATERAL ",
      vectors,
      " AND book_id = near.book_id OFFSET 0) e, "
      " LATERAL (SELECT * FROM catalogue.published_books WHERE book_id = near.book_id OFFSET 0) b "
      "ORDER BY b.book_id");
}

Book read_embedded_book(const postgres::Row& row) {
  Book book = read_book(row);
  book.described = row.int64("description_bytes") >= kDescriptionBytesMin;
  return book;
}

Candidate read_near_candidate(const postgres::Row& row) {
  Candidate candidate{read_embedded_book(row), row.int64("free"), {}};
  const std::vector<std::string> anchor_ids = row.texts("anchor_ids");
  const std::vector<std::string> similarities = row.texts("similarities");
  for (size_t i = 0; i < std::min(anchor_ids.size(), similarities.size()); ++i) {
    if (double cosine = 0; absl::SimpleAtod(similarities[i], &cosine))
      candidate.similarities.emplace_back(anchor_ids[i], cosine);
  }
  return candidate;
}

std::optional<Version> parse_version(const std::string& text) {
  Version version = {0, 0, 0};
  const char* at = text.data();
  const char* end = at + text.size();
  for (int& part : version) {
    const auto [next, error] = std::from_chars(at, end, part);
    if (error != std::errc() || part < 0) return std::nullopt;
    if (next == end) return version;
    if (*next != '.') return std::nullopt;
    at = next + 1;
  }
  return std::nullopt;
}

}  // namespace

Book read_book(const postgres::Row& row) {
  auto book = postgres::as<Book>(row);
  book.id = row.text("book_id");
  book.work_id = row.raw("work_id");
  if (book.language == "und") book.language.clear();
  return book;
}

absl::Status Store::check_pgvector(const std::string& accepted, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kPgvector, {}, deadline));
  if (rows.empty()) {
    return absl::FailedPreconditionError(
        "the pgvector extension is not installed in the database; run the migrations first");
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto installed, postgres::one<std::string>(rows));
  const auto version = parse_version(installed);
  if (version && *version >= kPgvectorMin) return absl::OkStatus();
  const auto floor = parse_version(accepted);
  if (version && floor && *version >= *floor) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("pgvector ", installed,
                   " is older than 0.8.6, which fixes lost rows and index corruption; install a "
                   "newer version or start with --accept-pgvector ",
                   installed));
}

absl::StatusOr<std::vector<Store::Pending>> Store::pending(const std::string& after, size_t limit,
                                                           base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             pool_.query(kPending, {model_revision_, after, limit}, deadline));
  std::vector<Pending> result;
  // A damaged book is embedded from its other fields, or else the index would never be complete.
  postgres::read_each(rows, [&](const postgres::Row& row) {
    Pending next{read_book(row), row.int64("revision"), row.text("stored_hash")};
    next.book.description = row.text("description");
    next.position = row.text("position");
    result.push_back(std::move(next));
  }).IgnoreError();
  return result;
}

absl::Status Store::save(std::span<const Embedded> books, base::Deadline deadline) {
  if (books.empty()) return absl::OkStatus();
  std::vector<std::string> ids, hashes, vectors;
  std::vector<int64_t> revisions;
  for (const Embedded& book : books) {
    BOOKSTORE_CHECK(book.vector.size() == kDimension, book.vector.size());
    ids.push_back(book.book_id);
    revisions.push_back(book.book_revision);
    hashes.push_back(book.text_hash);
    vectors.push_back(vector_text(book.vector));
  }
  return pool_.query(kSave, {model_revision_, ids, revisions, hashes, vectors}, deadline).status();
}

absl::Status Store::save_bulk(std::span<const Embedded> books, base::Deadline deadline) {
  std::string data;
  for (const Embedded& book : books) {
    BOOKSTORE_CHECK(book.vector.size() == kDimension, book.vector.size());
    absl::StrAppend(&data, book.book_id, "\t", book.book_revision, "\t", book.text_hash, "\t",
                    vector_text(book.vector), "\n");
  }
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  BOOKSTORE_RETURN_IF_ERROR(lease->run(kMakeStaging, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(auto transaction, postgres::Transaction::begin(*lease, deadline));
  BOOKSTORE_RETURN_IF_ERROR(lease->copy_in(kCopy, data, deadline));
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kSaveStaged, {model_revision_}).status());
  return transaction.commit();
}

absl::StatusOr<int64_t> Store::use_model(base::Deadline deadline,
                                         std::vector<std::string> other_revisions) {
  other_revisions.push_back(model_revision_);
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  batch.add(kUseModel, {other_revisions});
  const size_t dropped = batch.add(kDropModels, {kModelRetention});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  if (results[dropped].affected() > 0) {
    BOOKSTORE_RETURN_IF_ERROR(lease->query(kDropVectors, {}, deadline).status());
  }
  return results[dropped].affected();
}

absl::StatusOr<bool> Store::acquire_lease(const std::string& holder, base::DurationMs duration_ms,
                                          base::Deadline deadline) {
  BOOKSTORE_CHECK(duration_ms <= kImportLeaseMs, duration_ms);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool_.query(kAcquireLease, {model_revision_, holder, duration_ms, false}, deadline));
  return rows.affected() > 0;
}

absl::Status Store::release_lease(const std::string& holder, base::Deadline deadline) {
  return pool_.query(kReleaseLease, {model_revision_, holder}, deadline).status();
}

absl::Status Store::acquire_import_lease(base::Deadline deadline) {
  return pool_
      .query(kAcquireLease, {model_revision_, kImportHolder, kImportLeaseMs, true}, deadline)
      .status();
}

absl::Status Store::release_import_lease(base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(release_lease(kImportHolder, deadline));
  return pool_.query(kWakeIndexers, {}, deadline).status();
}

absl::Status Store::confirm(std::span<const Unchanged> books, base::Deadline deadline) {
  if (books.empty()) return absl::OkStatus();
  std::vector<std::string> ids;
  std::vector<int64_t> revisions;
  for (const Unchanged& book : books) {
    ids.push_back(book.book_id);
    revisions.push_back(book.book_revision);
  }
  return pool_.query(kConfirm, {model_revision_, ids, revisions}, deadline).status();
}

absl::Status Store::drop_orphans(base::Deadline deadline) {
  return pool_.query(kDropOrphans, {}, deadline).status();
}

absl::StatusOr<Store::IndexStatus> Store::index_status(base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  const size_t status_at = batch.add(kIndexStatus, {model_revision_});
  const size_t most_at = batch.add(
      kMostVectors, {model_revision_, std::string(embedding::kMultilingualMiniLmL12V2.name)});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto most, postgres::maybe_one<std::string>(results[most_at]));
  std::string revision = most.value_or(model_revision_);
  if (!is_valid_revision(revision)) {
    postgres::damaged_row_error("", "model_revision", "is malformed").IgnoreError();
    revision = model_revision_;
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const bool usable, VectorIndex::usable(*lease, revision, deadline));
  {
    const std::lock_guard lock(mutex_);
    neighbours_revision_ = std::move(revision);
    neighbours_indexed_ = usable;
  }
  return postgres::one<IndexStatus>(results[status_at]);
}

std::string Store::neighbours_revision() const {
  const std::lock_guard lock(mutex_);
  return neighbours_revision_;
}

Store::NeighbourStatement Store::neighbour_statement() const {
  const std::lock_guard lock(mutex_);
  const auto [found, is_new] =
      neighbour_sql_.try_emplace({neighbours_revision_, neighbours_indexed_});
  if (is_new) {
    found->second = neighbour_sql(neighbours_revision_,
                                  neighbours_indexed_
                                      ? "e.embedding::halfvec(384) <#> a.embedding::halfvec(384)"
                                      : "e.embedding <#> a.embedding, e.book_id");
  }
  return {neighbours_revision_, neighbours_indexed_, {found->second}};
}

Store::ResultIndices Store::add_neighbour_queries(postgres::Batch& batch,
                                                  const NeighbourQuery& query) const {
  const auto& all = query.anchors;
  const std::vector<std::string> anchors(
      all.begin(),
      all.begin() + static_cast<ptrdiff_t>(std::min({all.size(), query.anchors_max, kAnchorsMax})));
  const NeighbourStatement near = neighbour_statement();
  ResultIndices indices;
  indices.anchors = batch.add(kAnchors, {near.revision, all});
  if (near.indexed) batch.add(kHnswSettings, {std::to_string(kEfSearch), kIterativeScanOn});
  indices.near =
      batch.add(near.statement, {anchors, query.excluded, static_cast<int64_t>(query.per_anchor)});
  if (near.indexed) batch.add(kRestoreSettings, {});
  return indices;
}

Store::Neighbourhood Store::read_neighbours(const std::vector<postgres::Result>& results,
                                            ResultIndices indices) {
  Neighbourhood result;
  result.unknown = results[indices.anchors].empty();
  result.unindexed = true;
  // A damaged anchor still has its embedding.
  postgres::read_each(results[indices.anchors], [&](const postgres::Row& row) {
    result.anchors.push_back(read_embedded_book(row));
    result.unindexed = result.unindexed && !row.boolean("indexed");
  }).IgnoreError();
  result.candidates = postgres::undamaged(results[indices.near], read_near_candidate);
  return result;
}

}  // namespace bookstore::suggestions
