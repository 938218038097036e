#include "shop/vouchers/voucher_store.h"

#include "base/status.h"

namespace bookstore::shop {
namespace {

using postgres::Statement;
using Outcome = VoucherResult::Outcome;

// Read by voucher_of(), together with a column `uses`.
#define VOUCHER_COLUMNS                                                              \
  "code, currency, amount_minor, percentage_basis_points, minimum_minor, uses_max, " \
  "(extract(epoch FROM expires_at) * 1000)::bigint AS expires_at_ms, excluded_book_ids, disabled"
#define USES_OF_VOUCHER "SELECT FROM orders.voucher_use WHERE voucher_code = v.code"
// Read by stored_voucher_of().
#define STORED_VOUCHER_COLUMNS                                                              \
  VOUCHER_COLUMNS                                                                           \
  ", voucher_id, revision, (extract(epoch FROM created_at) * 1000)::bigint AS created_ms, " \
  "(SELECT count(*) FROM (" USES_OF_VOUCHER                                                 \
  ") AS u) AS uses, "                                                                       \
  "ARRAY(SELECT coalesce((SELECT title FROM catalogue.book b WHERE b.book_id = e.id), '') " \
  " FROM unnest(excluded_book_ids) WITH ORDINALITY AS e(id, number) ORDER BY number) AS titles"
// The columns and the values of voucher_params().
#define WRITTEN_COLUMNS                                                                    \
  "currency, amount_minor, percentage_basis_points, minimum_minor, expires_at, uses_max, " \
  "excluded_book_ids, disabled"
#define WRITTEN_VALUES                                                                         \
  "$1::text, $2::bigint, $3::int, $4::bigint, to_timestamp($5::bigint / 1000.0), $6::bigint, " \
  "$7::text[], $8::boolean"

constexpr Statement kFindVoucher{"SELECT " VOUCHER_COLUMNS
                                 ", (SELECT count(*) FROM (" USES_OF_VOUCHER
                                 " LIMIT coalesce(v.uses_max, 0)) AS u) AS uses "
                                 "FROM orders.voucher v WHERE code = $1 AND NOT disabled"};
constexpr Statement kListVouchers{"SELECT " STORED_VOUCHER_COLUMNS
                                  " FROM orders.voucher v WHERE voucher_id < $1 "
                                  "AND strpos(code, $2) > 0 ORDER BY voucher_id DESC LIMIT $3"};
constexpr Statement kReadVoucher{"SELECT " STORED_VOUCHER_COLUMNS
                                 " FROM orders.voucher v WHERE voucher_id = $1"};
// Concurrent inserts may exceed the maximum by their number, which is harmless.
constexpr Statement kInsertVoucher{"INSERT INTO orders.voucher AS v (" WRITTEN_COLUMNS
                                   ", code) SELECT " WRITTEN_VALUES
                                   ", $9::text WHERE (SELECT count(*) FROM orders.voucher) < $10 "
                                   "RETURNING " STORED_VOUCHER_COLUMNS};
constexpr Statement kReplaceVoucher{
    "UPDATE orders.voucher v SET (" WRITTEN_COLUMNS ") = (" WRITTEN_VALUES
    "), revision = revision + 1 WHERE voucher_id = $9 AND revision = coalesce($10, revision) "
    "RETURNING " STORED_VOUCHER_COLUMNS};
constexpr Statement kDisableVoucher{
    "UPDATE orders.voucher SET disabled = true, revision = revision + (NOT disabled)::int "
    "WHERE voucher_id = $1"};
constexpr Statement kDeleteUnusedVoucher{
    "DELETE FROM orders.voucher v WHERE voucher_id = $1 AND NOT EXISTS (" USES_OF_VOUCHER ")"};
constexpr Statement kFindBookIds{
    "SELECT name, b.book_id FROM unnest($1::text[]) AS name, LATERAL ("
    " SELECT book_id FROM catalogue.book WHERE book_id = name "
    " UNION SELECT book_id FROM catalogue.book WHERE isbn13 = name) AS b ORDER BY 2"};

Voucher voucher_of(const postgres::Row& row) {
  return {.code = row.text("code"),
          .currency = row.text("currency"),
          .amount_minor = row.int64("amount_minor"),
          .percentage_basis_points = static_cast<int32_t>(row.int64("percentage_basis_points")),
          .minimum_minor = row.int64("minimum_minor"),
          .expires_at_ms = row.maybe_int64("expires_at_ms"),
          .uses_max = row.maybe_int64("uses_max"),
          .excluded_book_ids = row.texts("excluded_book_ids"),
          .disabled = row.boolean("disabled"),
          .uses = row.int64("uses")};
}

StoredVoucher stored_voucher_of(const postgres::Row& row) {
  return {row.int64("voucher_id"), row.int64("revision"), row.int64("created_ms"), voucher_of(row),
          row.texts("titles")};
}

VoucherResult result_of(const postgres::Result& rows, Outcome if_empty) {
  if (rows.empty()) return {if_empty};
  return {Outcome::kDone, stored_voucher_of(rows[0])};
}

std::vector<postgres::Param> voucher_params(const Voucher& voucher, postgres::Param ninth,
                                            postgres::Param tenth) {
  return {voucher.currency,          voucher.amount_minor,  voucher.percentage_basis_points,
          voucher.minimum_minor,     voucher.expires_at_ms, voucher.uses_max,
          voucher.excluded_book_ids, voucher.disabled,      std::move(ninth),
          std::move(tenth)};
}

}  // namespace

absl::StatusOr<std::optional<Voucher>> find_voucher(postgres::Pool& pool, const std::string& code,
                                                    base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kFindVoucher, {code}, deadline));
  if (rows.empty()) return std::optional<Voucher>();
  return std::optional(voucher_of(rows[0]));
}

absl::StatusOr<std::vector<StoredVoucher>> list_vouchers(postgres::Pool& pool,
                                                         const VoucherQuery& query,
                                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool.query(kListVouchers, {query.before_id, query.code_part, query.limit}, deadline));
  std::vector<StoredVoucher> vouchers;
  for (const postgres::Row& row : rows) vouchers.push_back(stored_voucher_of(row));
  return vouchers;
}

absl::StatusOr<VoucherResult> read_voucher(postgres::Pool& pool, int64_t id,
                                           base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kReadVoucher, {id}, deadline));
  return result_of(rows, Outcome::kNoSuchVoucher);
}

absl::StatusOr<VoucherResult> create_voucher(postgres::Pool& pool, const Voucher& voucher,
                                             base::Deadline deadline) {
  const auto rows =
      pool.query(kInsertVoucher, voucher_params(voucher, voucher.code, kVouchersMax), deadline);
  if (absl::IsAlreadyExists(rows.status())) return VoucherResult{Outcome::kCodeTaken};
  if (!rows.ok()) return rows.status();
  return result_of(*rows, Outcome::kTableFull);
}

absl::StatusOr<VoucherResult> replace_voucher(postgres::Pool& pool, int64_t id,
                                              std::optional<int64_t> revision,
                                              const Voucher& voucher, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool.query(kReplaceVoucher, voucher_params(voucher, id, revision), deadline));
  if (!rows.empty()) return VoucherResult{Outcome::kDone, stored_voucher_of(rows[0])};
  BOOKSTORE_ASSIGN_OR_RETURN(const auto current, pool.query(kReadVoucher, {id}, deadline));
  return VoucherResult{current.empty() ? Outcome::kNoSuchVoucher : Outcome::kRevisionMismatch};
}

absl::StatusOr<VoucherResult> remove_voucher(postgres::Pool& pool, int64_t id,
                                             base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  // The update waits for a claim that holds the row's lock, so the next statement sees its order.
  batch.add(kDisableVoucher, {id});
  const size_t deleted = batch.add(kDeleteUnusedVoucher, {id});
  const size_t kept = batch.add(kReadVoucher, {id});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  return result_of(results[kept],
                   results[deleted].affected() > 0 ? Outcome::kDeleted : Outcome::kNoSuchVoucher);
}

absl::StatusOr<std::map<std::string, std::vector<std::string>>> find_book_ids(
    postgres::Pool& pool, const std::vector<std::string>& names, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kFindBookIds, {names}, deadline));
  std::map<std::string, std::vector<std::string>> ids;
  for (const postgres::Row& row : rows) ids[row.text("name")].push_back(row.text("book_id"));
  return ids;
}

}  // namespace bookstore::shop
