#include <chrono>
#include <deque>

#include "absl/strings/cord.h"
#include "base/check.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "orders/rows.h"
#include "orders/store.h"
#include "postgres/decode.h"
#include "postgres/written_columns.h"

// Store methods that look up idempotency keys and create orders. The record of a key that led to
// a purchase lives as long as its order. Any other can be taken over by a new order, and expires.
namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(FoundKey, (),
                      (same_request, state, reason, acknowledged, lease_left_ms, ended_ago_ms,
                       rejected_security_code, rejections))
BOOST_DESCRIBE_STRUCT(StoredResponse, (), (status, body))
BOOST_DESCRIBE_STRUCT(KeyRecord, (), (found, order_id, attempt, response, customer, recovery_hash))

namespace {

using postgres::Bytes;
using postgres::Param;
using postgres::Row;
using postgres::Statement;

constexpr Statement kFindKeys{
    "SELECT wanted.number, found.*, lost.order_id AS lost_order_id "
    "FROM unnest($1::bytea[], $2::bytea[]) "
    "WITH ORDINALITY AS wanted(hash, fingerprint, number) LEFT JOIN LATERAL "
    "(SELECT k.order_id, k.rejections, o.fingerprint = wanted.fingerprint AS same_request, "
    "o.state, coalesce(o.reason, '') AS reason, o.acknowledged, o.attempt, "
    "coalesce(o.response_status, 0) AS response_status, "
    "coalesce(o.response_body, '') AS response_body, o.rejected_security_code, "
    "coalesce(o.recovery_hash, '') AS recovery_hash, orders.lease_left_ms(lease_until), "
    "(extract(epoch FROM now() - o.updated_at) * 1000)::bigint AS ended_ago_ms, "
    "o.customer_id, o.created_at"
    " FROM orders.idempotency_key k JOIN orders.orders o USING (order_id) "
    "WHERE k.key_hash = wanted.hash LIMIT 1) AS found ON true "
    "LEFT JOIN LATERAL (SELECT l.order_id FROM orders.lost_order l WHERE l.key_hash = wanted.hash "
    "AND l.charged ORDER BY l.order_id LIMIT 1) AS lost ON true "
    "WHERE found.order_id IS NOT NULL OR lost.order_id IS NOT NULL"};

Param shipping_lines(const Claim& claim) {
  if (!claim.shipping_address) return std::nullopt;
  return lines_of(*claim.shipping_address);
}

// clang-format off
constexpr postgres::WrittenColumn<Claim> kClaimedColumns[] = {
    {"order_id", "text", [](const Claim& claim) -> Param { return claim.order_id.value; }},
    {"lease_until", "bigint", [](const Claim& claim) -> Param { return claim.lease_ms; },
     "now() + ? * interval '1 millisecond'"},
    {"key_hash", "bytea", [](const Claim& claim) -> Param { return claim.key_hash; }},
    {"fingerprint", "bytea", [](const Claim& claim) -> Param { return claim.fingerprint; }},
    {"recovery_hash", "bytea", [](const Claim& claim) -> Param { return claim.recovery_hash; },
     "nullif(?, '')"},
    {"customer_name", "text", [](const Claim& claim) -> Param { return claim.customer.name; }},
    {"customer_email", "text", [](const Claim& claim) -> Param { return claim.customer.email; }},
    {"customer_key", "bytea", [](const Claim& claim) -> Param { return claim.customer_key; }},
    {"customer_id", "text",
     [](const Claim& claim) -> Param { return text_or_null(claim.customer_id); }},
    {"billing_address", "text[]",
     [](const Claim& claim) -> Param { return lines_of(claim.billing_address); }},
    {"shipping_address", "text[]", shipping_lines},
    {"shipping_class", "text",
     [](const Claim& claim) -> Param { return to_text(claim.shipping_class); }},
    {"currency", "text", [](const Claim& claim) -> Param { return claim.total.currency; }},
    {"total_minor", "bigint", [](const Claim& claim) -> Param { return claim.total.minor; }},
    {"voucher_code", "text",
     [](const Claim& claim) -> Param { return text_or_null(claim.voucher_code); }},
    {"tax_included", "boolean",
     [](const Claim& claim) -> Param { return claim.terms.tax_included; }},
    {"tax_country", "text", [](const Claim& claim) -> Param { return claim.terms.tax_country; }},
    {"delivery_days_min", "integer",
     [](const Claim& claim) -> Param { return claim.terms.delivery_days_min; }},
    {"delivery_days_max", "integer",
     [](const Claim& claim) -> Param { return claim.terms.delivery_days_max; }},
    {"language", "text", [](const Claim& claim) -> Param { return text_or_null(claim.language); }},
    {"live", "boolean", [](const Claim& claim) -> Param { return claim.accounting.live; }},
    {"seller", "text", [](const Claim& claim) -> Param { return claim.accounting.seller; }},
    {"tax_region", "text", [](const Claim& claim) -> Param { return claim.accounting.tax_region; }},
    {"tax_jurisdiction", "text",
     [](const Claim& claim) -> Param { return claim.accounting.tax_jurisdiction; }},
};
// clang-format on

// Concurrent claims are batched into one statement each for orders, lines and keys.
Statement insert_orders() {
  static const std::string sql =
      "INSERT INTO orders.orders (state, revision, attempt, " +
      postgres::column_names(kClaimedColumns) + ") SELECT 'received', 1, 1, * FROM (" +
      postgres::select_rows(kClaimedColumns) + ") AS claim RETURNING now()";
  return {sql};
}

struct LineRow {
  const Claim& claim;
  const Line& line;
  int64_t position;
};

// clang-format off
constexpr postgres::WrittenColumn<LineRow> kWrittenLineColumns[] = {
    {"order_id", "text", [](const LineRow& row) -> Param { return row.claim.order_id.value; }},
    {"position", "integer", [](const LineRow& row) -> Param { return row.position; }},
    {"book_id", "text", [](const LineRow& row) -> Param { return row.line.book_id; }},
    {"title", "text", [](const LineRow& row) -> Param { return row.line.title; }},
    {"quantity", "integer", [](const LineRow& row) -> Param { return row.line.quantity; }},
    {"unit_price_minor", "bigint",
     [](const LineRow& row) -> Param { return row.line.unit_price_minor; }},
    {"condition", "text", [](const LineRow& row) -> Param { return row.line.condition; }},
    {"discount_minor", "bigint",
     [](const LineRow& row) -> Param { return row.line.parts.discount_minor; }},
    {"rate_millipercent", "integer",
     [](const LineRow& row) -> Param { return row.line.parts.rate_millipercent; }},
    {"goods_minor", "bigint",
     [](const LineRow& row) -> Param { return row.line.parts.goods_minor; }},
    {"goods_tax_minor", "bigint",
     [](const LineRow& row) -> Param { return row.line.parts.goods_tax_minor; }},
    {"delivery_minor", "bigint",
     [](const LineRow& row) -> Param { return row.line.parts.delivery_minor; }},
    {"delivery_tax_minor", "bigint",
     [](const LineRow& row) -> Param { return row.line.parts.delivery_tax_minor; }},
    {"subtitle", "text", [](const LineRow& row) -> Param { return row.line.offer.subtitle; }},
    {"authors", "text[]", [](const LineRow& row) -> Param { return row.line.offer.authors; }},
    {"series", "text", [](const LineRow& row) -> Param { return row.line.offer.series; }},
    {"volume", "text", [](const LineRow& row) -> Param { return row.line.offer.volume; }},
    {"publisher", "text", [](const LineRow& row) -> Param { return row.line.offer.publisher; }},
    {"edition", "text", [](const LineRow& row) -> Param { return row.line.offer.edition; }},
    {"binding", "text", [](const LineRow& row) -> Param { return row.line.offer.binding; }},
    {"language", "text", [](const LineRow& row) -> Param { return row.line.offer.language; }},
    {"isbn13", "text", [](const LineRow& row) -> Param { return row.line.offer.isbn13; }},
    {"condition_note", "text",
     [](const LineRow& row) -> Param { return row.line.offer.condition_note; }},
};
// clang-format on

Statement insert_lines() {
  static const std::string sql = "INSERT INTO orders.order_line (" +
                                 postgres::column_names(kWrittenLineColumns) + ") " +
                                 postgres::select_rows(kWrittenLineColumns);
  return {sql};
}

constexpr Statement kInsertKeys{
    "INSERT INTO orders.idempotency_key (key_hash, order_id) "
    "SELECT * FROM unnest($1::bytea[], $2::text[])"};

// Rejects a `received` order with an expired lease, because the shopper sent a different request
// under its key.
constexpr Statement kSupersede{
    "WITH updated AS (UPDATE orders.orders SET state = 'rejected', reason = 'superseded', "
    " revision = revision + 1, updated_at = now() "
    " WHERE order_id = $1 AND state = 'received' AND attempt = $2 AND "
    "orders.lease_is_over(lease_until)"
    " RETURNING order_id, attempt, clock), "
    "pending AS (INSERT INTO orders.cleanup_pending (order_id, checked_attempt, instances, clock) "
    " SELECT order_id, attempt, '{}', clock FROM updated ON CONFLICT DO NOTHING) "
    "SELECT pg_notify('order_changed', order_id) FROM updated"};

// Points the key at a new order. If two requests race, the second matches no row.
constexpr Statement kTransferKey{
    "UPDATE orders.idempotency_key SET order_id = $3, rejections = $4 "
    "WHERE key_hash = $1 AND order_id = $2"};

// docs/protocol.md C7. These must be two statements: a statement sees only the orders that were
// committed when it started, and so would miss those of the transactions that it waited for.
constexpr Statement kLockVoucher{"SELECT FROM orders.voucher WHERE code = $1 FOR UPDATE"};
// The count includes the order that is being claimed.
constexpr Statement kVoucherPermitsClaim{
    "SELECT FROM orders.voucher v WHERE code = $1 AND NOT disabled "
    "AND (expires_at IS NULL OR expires_at > clock_timestamp()) AND (uses_max IS NULL OR "
    "uses_max >= (SELECT count(*) FROM (SELECT FROM orders.voucher_use WHERE voucher_code = $1 "
    "LIMIT v.uses_max + 1) AS uses))"};

constexpr char kVoucherUsedUpUrl[] = "bookstore/voucher_used_up";

absl::Status voucher_used_up_error() {
  absl::Status status = absl::FailedPreconditionError("the voucher has no use left");
  status.SetPayload(kVoucherUsedUpUrl, absl::Cord());
  return status;
}

bool locks_voucher(const Claim& claim) {
  return !claim.voucher_code.empty() && !claim.voucher_unlimited;
}

absl::Status take_voucher_use(postgres::Transaction& transaction, const std::string& code) {
  postgres::Batch batch = transaction.batch();
  batch.add(kLockVoucher, {code});
  const size_t permitted = batch.add(kVoucherPermitsClaim, {code});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(transaction.deadline()));
  return results[permitted].empty() ? voucher_used_up_error() : absl::OkStatus();
}

using Claims = std::span<const Claim* const>;

std::vector<Param> line_params(Claims claims) {
  std::deque<LineRow> rows;  // Keeps the addresses of its elements.
  std::vector<const LineRow*> pointers;
  for (const Claim* claim : claims) {
    int64_t position = 0;
    for (const Line& line : claim->lines)
      pointers.push_back(&rows.emplace_back(LineRow{*claim, line, ++position}));
  }
  return postgres::row_params(kWrittenLineColumns, pointers);
}

std::vector<Param> key_params(Claims claims) {
  return {postgres::column(claims, [](const Claim& claim) { return Bytes{claim.key_hash}; }),
          postgres::column(claims, [](const Claim& claim) { return claim.order_id.value; })};
}

LeasedOrder leased_order_of(const Claim& claim, base::WallMs database_ms) {
  return LeasedOrder{claim.order_id, 1,           database_ms,
                     claim.lines,    claim.total, {claim.customer_id, database_ms},
                     claim.terms};
}

// Inserts the order and claims its key or takes it over. Returns the database time.
absl::StatusOr<base::WallMs> insert_claim(postgres::Transaction& transaction, const Claim& claim) {
  const std::optional<ReplacedOrder>& old = claim.replaces;
  if (old && old->received) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto updated,
                               transaction.query(kSupersede, {old->order_id.value, old->attempt}));
    if (updated.empty())
      return absl::AlreadyExistsError("the previous order is still being processed");
  }
  const Claim* const only = &claim;
  const Claims claims(&only, 1);
  postgres::Batch batch = transaction.batch();
  const size_t inserted = batch.add(insert_orders(), postgres::row_params(kClaimedColumns, claims));
  batch.add(insert_lines(), line_params(claims));
  const size_t key = old ? batch.add(kTransferKey, {Bytes{claim.key_hash}, old->order_id.value,
                                                    claim.order_id.value, old->rejections})
                         : batch.add(kInsertKeys, key_params(claims));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(transaction.deadline()));
  if (results[key].affected() != 1)
    return absl::AlreadyExistsError("another order took the idempotency key");
  return postgres::one<base::WallMs>(results[inserted]);
}

}  // namespace

bool is_voucher_used_up(const absl::Status& status) {
  return status.GetPayload(kVoucherUsedUpUrl).has_value();
}

size_t Store::add_find_keys(postgres::Batch& batch, std::span<const KeyQuery* const> queries) {
  using postgres::column;
  return batch.add(
      kFindKeys, {column(queries, [](const KeyQuery& query) { return Bytes{query.key_hash}; }),
                  column(queries, [](const KeyQuery& query) { return Bytes{query.fingerprint}; })});
}

absl::StatusOr<std::vector<std::optional<KeyRecord>>> Store::read_keys(const postgres::Result& rows,
                                                                       size_t queries) {
  std::vector<std::optional<KeyRecord>> records(queries);
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const Row& row) {
    KeyRecord& record = records.at(static_cast<size_t>(row.int64("number")) - 1).emplace();
    if (!row.is_null("order_id")) record = postgres::as<KeyRecord>(row);
    record.lost_order_id.value = row.raw("lost_order_id");
    record.found.lost_charge = !row.is_null("lost_order_id");
  }));
  return records;
}

absl::StatusOr<std::optional<KeyRecord>> Store::find_key(const KeyQuery& query,
                                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  const KeyQuery* const only = &query;
  const size_t at = add_find_keys(batch, std::span(&only, 1));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(auto records, read_keys(results[at], 1));
  return std::move(records.front());
}

absl::StatusOr<LeasedOrder> Store::claim(const Claim& claim, base::Deadline deadline) {
  BOOKSTORE_CHECK(!claim.lines.empty(), "cannot claim an order without lines");
  if (claim.replaces || locks_voucher(claim)) return claim_alone(claim, deadline);
  BOOKSTORE_ASSIGN_OR_RETURN(const base::WallMs database_ms, claims_.call(claim, deadline));
  return leased_order_of(claim, database_ms);
}

absl::StatusOr<std::vector<base::WallMs>> Store::claim_new_keys(Claims claims,
                                                                base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
  postgres::Batch batch(*lease);
  // Asynchronous commit is safe: no client sees these orders until their outcomes are durable,
  // which makes this commit durable too.
  batch.add(postgres::kRelaxed, {});
  const size_t inserted = batch.add(insert_orders(), postgres::row_params(kClaimedColumns, claims));
  batch.add(insert_lines(), line_params(claims));
  batch.add(kInsertKeys, key_params(claims));
  BOOKSTORE_CRASH_BEFORE(kClaim);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  BOOKSTORE_CRASH_AFTER(kClaim);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto database_ms,
                             postgres::one<base::WallMs>(results[inserted]));
  return std::vector(claims.size(), database_ms);
}

absl::StatusOr<LeasedOrder> Store::claim_alone(const Claim& claim, base::Deadline deadline) {
  std::unique_lock voucher_lock(voucher_mutex_, std::defer_lock);
  const std::chrono::milliseconds time_left(deadline.remaining_ms(pool_.clock()));
  if (locks_voucher(claim) && !voucher_lock.try_lock_for(time_left))
    return absl::ResourceExhaustedError("too many claims with a voucher are waiting");
  base::WallMs database_ms = 0;
  const auto write = [&](postgres::Transaction& transaction) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(database_ms, insert_claim(transaction, claim));
    // The voucher comes last. A superseded order has then freed its use, and a duplicate request
    // has failed on its key, so it is not rejected for the use that its own order holds.
    return locks_voucher(claim) ? take_voucher_use(transaction, claim.voucher_code)
                                : absl::OkStatus();
  };
  if (claim.replaces) {
    BOOKSTORE_CRASH_BEFORE(kKeyTransfer);
    BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(pool_, deadline, write));
    BOOKSTORE_CRASH_AFTER(kKeyTransfer);
  } else {
    // Asynchronous commit is safe for the same reason as in claim_new_keys().
    BOOKSTORE_CRASH_BEFORE(kClaim);
    BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(
        pool_, deadline, write, {.durability = postgres::Durability::kRelaxed}));
    BOOKSTORE_CRASH_AFTER(kClaim);
  }
  return leased_order_of(claim, database_ms);
}

}  // namespace bookstore::orders
