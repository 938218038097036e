#include "covers/store.h"

#include "base/bytes.h"
#include "base/status.h"
#include "catalogue/store.h"
#include "crypto/hash.h"
#include "postgres/decode.h"

namespace bookstore::covers {

BOOST_DESCRIBE_STRUCT(DownloadJob, (), (book_id, url, attempts))
BOOST_DESCRIBE_STRUCT(Cover, (), (content_type, bytes))

namespace {

using postgres::Statement;

constexpr size_t kNameBytes = 16;  // SHA-256 prefix; long enough to rule out collisions.

constexpr Statement kClaim{
    "UPDATE catalogue.cover SET tries = tries + 1, "
    " next_try_at = now() + $1::bigint * interval '1 ms' "
    "WHERE book_id = (SELECT book_id FROM catalogue.cover WHERE next_try_at <= now() "
    " ORDER BY next_try_at LIMIT 1 FOR UPDATE SKIP LOCKED) "
    "RETURNING book_id, url, tries AS attempts"};
constexpr Statement kSave{
    "UPDATE catalogue.cover SET next_try_at = NULL, name = $3, content_type = $4, width = $5, "
    " height = $6, bytes = $7 WHERE book_id = $1 AND url = $2 AND next_try_at IS NOT NULL"};
constexpr Statement kReschedule{
    "UPDATE catalogue.cover SET next_try_at = now() + $3::bigint * interval '1 ms' "
    "WHERE book_id = $1 AND url = $2 AND next_try_at IS NOT NULL"};
constexpr Statement kRead{
    "SELECT content_type, bytes FROM catalogue.cover WHERE name = $1 LIMIT 1"};
constexpr Statement kUpload{R"(
  INSERT INTO catalogue.cover (book_id, url, next_try_at, name, content_type, width, height, bytes)
  SELECT book_id, '', NULL, $2, $3, $4, $5, $6 FROM catalogue.book WHERE book_id = $1
  ON CONFLICT (book_id) DO UPDATE
    SET next_try_at = NULL, name = $2, content_type = $3, width = $4, height = $5, bytes = $6
  RETURNING book_id)"};
constexpr Statement kRemove{
    "WITH removed AS (DELETE FROM catalogue.cover WHERE book_id = $1) "
    "SELECT book_id FROM catalogue.book WHERE book_id = $1"};
constexpr Statement kProtectCover{R"(
  UPDATE catalogue.book SET protected_fields = ARRAY(
    SELECT DISTINCT unnest(protected_fields || '{cover_url}') COLLATE "C" ORDER BY 1)
  WHERE book_id = $1 AND condition = 'new')"};

std::string name_of_image(std::string_view bytes) {
  return base::to_hex(crypto::sha256(bytes).substr(0, kNameBytes));
}

enum class Origin { kDownload, kOwner };

// Runs `statement` and gives the book a new revision. The owner's change is protected from feeds.
// Returns whether the statement returned a row.
absl::StatusOr<bool> change_cover(postgres::Pool& pool, const std::string& book_id, Origin origin,
                                  const Statement& statement,
                                  const std::vector<postgres::Param>& params,
                                  base::Deadline deadline) {
  bool found = false;
  absl::Status status = postgres::in_transaction(
      pool, deadline, [&](postgres::Transaction& transaction) -> absl::Status {
        // First, because an import also takes the import lock before the cover's row.
        BOOKSTORE_RETURN_IF_ERROR(catalogue::Store::bump_revision(transaction, book_id));
        BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, transaction.query(statement, params));
        found = !rows.empty();
        if (origin == Origin::kDownload) return absl::OkStatus();
        BOOKSTORE_RETURN_IF_ERROR(catalogue::Store::mark_edited(transaction, book_id));
        return transaction.query(kProtectCover, {book_id}).status();
      });
  if (!status.ok()) return status;
  return found;
}

}  // namespace

absl::StatusOr<std::optional<DownloadJob>> Store::claim(base::Deadline deadline) {
  return postgres::maybe_one<DownloadJob>(pool_.query(kClaim, {kClaimMs}, deadline));
}

absl::Status Store::save(const DownloadJob& job, const ImageInfo& image, std::string_view bytes,
                         base::Deadline deadline) {
  return change_cover(pool_, job.book_id, Origin::kDownload, kSave,
                      {job.book_id, job.url, name_of_image(bytes), image.content_type, image.width,
                       image.height, postgres::Bytes{std::string(bytes)}},
                      deadline)
      .status();
}

absl::StatusOr<bool> Store::upload(const std::string& book_id, const ImageInfo& image,
                                   std::string_view bytes, base::Deadline deadline) {
  return change_cover(pool_, book_id, Origin::kOwner, kUpload,
                      {book_id, name_of_image(bytes), image.content_type, image.width, image.height,
                       postgres::Bytes{std::string(bytes)}},
                      deadline);
}

absl::StatusOr<bool> Store::remove(const std::string& book_id, base::Deadline deadline) {
  return change_cover(pool_, book_id, Origin::kOwner, kRemove, {book_id}, deadline);
}

absl::Status Store::reschedule(const DownloadJob& job, std::optional<base::DurationMs> delay_ms,
                               base::Deadline deadline) {
  return pool_.query(kReschedule, {job.book_id, job.url, delay_ms}, deadline).status();
}

absl::StatusOr<Cover> Store::read(const std::string& name, base::Deadline deadline) {
  // The database would reject some other names, such as invalid UTF-8, with an error.
  if (name.find_first_not_of("0123456789abcdef") != std::string::npos)
    return absl::NotFoundError("cover not found");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool_.query(kRead, {name}, deadline));
  if (rows.empty()) return absl::NotFoundError("cover not found");
  return postgres::one<Cover>(rows);
}

}  // namespace bookstore::covers
