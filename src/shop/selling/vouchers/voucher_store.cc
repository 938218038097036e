#include "selling/vouchers/voucher_store.h"

#include "base/status.h"
#include "postgres/decode.h"

namespace bookstore::selling {

BOOST_DESCRIBE_STRUCT(Voucher, (),
                      (code, currency, amount_minor, percentage_basis_points, minimum_minor,
                       expires_at_ms, uses_max, excluded_book_ids, used_only, disabled, uses))
BOOST_DESCRIBE_STRUCT(StoredVoucher, (), (id, revision, created_at_ms, voucher, excluded_titles))

namespace {

using postgres::Statement;
using Outcome = VoucherResult::Outcome;

constexpr Statement kFindVoucher{R"(
  SELECT voucher_id, code, currency, amount_minor, percentage_basis_points, minimum_minor, uses_max,
    expires_at, excluded_book_ids, used_only, disabled,
    (SELECT count(*) FROM (SELECT FROM orders.voucher_use WHERE voucher_code = v.code
                           LIMIT coalesce(v.uses_max, 0)) u) AS uses
  FROM orders.voucher v WHERE code = $1 AND NOT disabled)"};

constexpr char kStoredVoucherColumns[] = R"(
  voucher_id AS id, code, currency, amount_minor, percentage_basis_points, minimum_minor, uses_max,
  expires_at, excluded_book_ids, used_only, disabled, revision, created_at,
  (SELECT count(*) FROM orders.voucher_use WHERE voucher_code = v.code) AS uses,
  ARRAY(SELECT coalesce((SELECT title FROM catalogue.book b WHERE b.book_id = e.id), '')
        FROM unnest(excluded_book_ids) WITH ORDINALITY AS e(id, number) ORDER BY number)
    AS excluded_titles )";

constexpr postgres::JoinedStatement kListVouchers{"SELECT ", kStoredVoucherColumns, R"(
  FROM orders.voucher v WHERE voucher_id < $1 AND strpos(code, $2) > 0
  ORDER BY voucher_id DESC LIMIT $3)"};
constexpr postgres::JoinedStatement kReadVoucher{"SELECT ", kStoredVoucherColumns,
                                                 "FROM orders.voucher v WHERE voucher_id = $1"};

// Concurrent inserts may exceed the maximum by their number, which is harmless.
constexpr postgres::JoinedStatement kInsertVoucher{
    R"(
  INSERT INTO orders.voucher AS v (currency, amount_minor, percentage_basis_points, minimum_minor,
    expires_at, uses_max, excluded_book_ids, used_only, disabled, code)
  SELECT $1::text, $2::bigint, $3::int, $4::bigint, to_timestamp($5::bigint / 1000.0), $6::bigint,
    $7::text[], $8::boolean, $9::boolean, $10::text
  WHERE (SELECT count(*) FROM orders.voucher) < $11 RETURNING )",
    kStoredVoucherColumns,
};
constexpr postgres::JoinedStatement kReplaceVoucher{
    R"(
  UPDATE orders.voucher v
  SET currency = $1, amount_minor = $2, percentage_basis_points = $3, minimum_minor = $4,
    expires_at = to_timestamp($5::bigint / 1000.0), uses_max = $6, excluded_book_ids = $7,
    used_only = $8, disabled = $9, revision = revision + 1
  WHERE voucher_id = $10 AND revision = coalesce($11, revision) RETURNING )",
    kStoredVoucherColumns,
};
constexpr Statement kDisableVoucher{
    "UPDATE orders.voucher SET disabled = true, revision = revision + (NOT disabled)::int "
    "WHERE voucher_id = $1"};
constexpr Statement kDeleteUnusedVoucher{
    "DELETE FROM orders.voucher v WHERE voucher_id = $1 "
    "AND NOT EXISTS (SELECT FROM orders.voucher_use WHERE voucher_code = v.code)"};
constexpr Statement kFindBookIds{
    "SELECT name, b.book_id FROM unnest($1::text[]) AS name, LATERAL ("
    " SELECT book_id FROM catalogue.book WHERE book_id = name "
    " UNION SELECT book_id FROM catalogue.book WHERE isbn13 = name) AS b ORDER BY 2"};

absl::StatusOr<VoucherResult> result_of(const postgres::Result& rows, Outcome if_empty) {
  if (rows.empty()) return VoucherResult{if_empty};
  BOOKSTORE_ASSIGN_OR_RETURN(auto stored, postgres::one<StoredVoucher>(rows));
  return VoucherResult{Outcome::kDone, std::move(stored)};
}

std::vector<postgres::Param> voucher_params(const Voucher& voucher, postgres::Param tenth,
                                            postgres::Param eleventh) {
  return {voucher.currency,          voucher.amount_minor,  voucher.percentage_basis_points,
          voucher.minimum_minor,     voucher.expires_at_ms, voucher.uses_max,
          voucher.excluded_book_ids, voucher.used_only,     voucher.disabled,
          std::move(tenth),          std::move(eleventh)};
}

}  // namespace

absl::StatusOr<std::optional<Voucher>> find_voucher(postgres::Pool& pool, const std::string& code,
                                                    base::Deadline deadline) {
  return postgres::maybe_one<Voucher>(pool.query(kFindVoucher, {code}, deadline));
}

absl::StatusOr<std::vector<StoredVoucher>> list_vouchers(postgres::Pool& pool,
                                                         const VoucherQuery& query,
                                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows,
      pool.query(kListVouchers, {query.before_id, query.code_part, query.limit}, deadline));
  std::vector<StoredVoucher> vouchers;
  postgres::read_each(rows, [&](const postgres::Row& row) {
    vouchers.push_back(postgres::as<StoredVoucher>(row));
    vouchers.back().damage = base::str(row.status().message());
  }).IgnoreError();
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
  if (!rows.empty()) return result_of(rows, Outcome::kNoSuchVoucher);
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
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const postgres::Row& row) {
    ids[row.text("name")].push_back(row.text("book_id"));
  }));
  return ids;
}

}  // namespace bookstore::selling
