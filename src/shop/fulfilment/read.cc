#include <algorithm>
#include <map>

#include "base/check.h"
#include "base/status.h"
#include "fulfilment/record.h"
#include "fulfilment/rows.h"
#include "orders/rows.h"
#include "postgres/decode.h"

namespace bookstore::fulfilment {

BOOST_DESCRIBE_STRUCT(Record, (), (order, language, email_version, anonymised, hidden))
BOOST_DESCRIBE_STRUCT(Refund, (),
                      (id, created_at_ms, reason, status_changed_at_ms, failure, names_book,
                       net_of_disputes, overpaid_minor))
BOOST_DESCRIBE_STRUCT(RefundPart, (), (book_id, unshipped, returned, restocked))
BOOST_DESCRIBE_STRUCT(UnmatchedRefund, (), (provider_refund_id, amount_minor))
BOOST_DESCRIBE_STRUCT(Dispute, (), (id, reason, amount_minor, label_pending))

namespace {

using postgres::Row;
using postgres::Statement;

template <class Enum>
Enum status_of(const Row& row, Enum last) {
  for (uint8_t value = 0; value < static_cast<uint8_t>(last); ++value) {
    if (to_text(static_cast<Enum>(value)) == row.raw("status")) return static_cast<Enum>(value);
  }
  if (to_text(last) != row.raw("status")) row.reject("status", "has an invalid value");
  return last;
}

void read_order(const Row& row, Record& record) {
  record = postgres::as<Record>(row);
  record.seller = selling::decode_seller(row.text("seller"));
  if (record.anonymised) return;
  postgres::decode(row, "customer", record.customer);
  postgres::decode(row, "billing_address", record.billing_address);
  record.destination = orders::destination_of(row);
}

void read_line(const Row& row, Record& record) {
  record.order.lines.push_back(postgres::as<orders::Line>(row));
}

void read_shipment(const Row& row, Record& record) {
  Shipment& shipment = record.shipments.emplace_back(postgres::as<Shipment>(row));
  const std::vector<std::string> book_ids = row.texts("book_ids");
  const std::vector<int64_t> quantities = row.int64s("quantities");
  if (quantities.size() != book_ids.size())
    return row.reject("quantities", "does not match book_ids");
  for (size_t i = 0; i < book_ids.size(); ++i)
    shipment.lines.push_back({book_ids[i], static_cast<uint32_t>(quantities[i])});
}

void read_refund(const Row& row, Record& record) {
  Refund& refund = record.refunds.emplace_back(postgres::as<Refund>(row));
  refund.amount.gross_minor = row.int64("amount_minor");
  refund.status = status_of(row, RefundStatus::kPaidOutside);
  const std::vector<std::string> ids = row.texts("attempt_ids");
  const std::vector<std::string> assigned = row.texts("assigned_refund_ids");
  const std::vector<int64_t> amounts = row.is_null("attempt_amounts")
                                           ? std::vector(ids.size(), refund.amount.gross_minor)
                                           : row.int64s("attempt_amounts");
  if (assigned.size() != ids.size() || amounts.size() != ids.size())
    return row.reject("attempt_ids", "does not match assigned_refund_ids or attempt_amounts");
  for (size_t i = 0; i < ids.size(); ++i)
    refund.attempts.push_back({ids[i], assigned[i], amounts[i]});
}

// A refund has one row per part.
void read_refund_part(const Row& row, Record& record) {
  if (record.refunds.empty() || record.refunds.back().id != row.raw("id")) read_refund(row, record);
  Refund& refund = record.refunds.back();
  RefundPart& part = refund.parts.emplace_back(postgres::as<RefundPart>(row));
  part.goods = {row.int64("goods_minor"), row.int64("goods_tax_minor")};
  part.delivery = {row.int64("delivery_minor"), row.int64("delivery_tax_minor")};
  refund.amount.tax_minor += part.goods.tax_minor + part.delivery.tax_minor;
}

void read_unmatched(const Row& row, Record& record) {
  record.unmatched_refunds.push_back(postgres::as<UnmatchedRefund>(row));
}

void read_dispute(const Row& row, Record& record) {
  record.disputes.push_back(postgres::as<Dispute>(row));
  record.disputes.back().status = status_of(row, DisputeStatus::kLost);
}

void read_withdrawal(const Row& row, Record& record) {
  record.withdrawals.push_back(postgres::as<Withdrawal>(row));
}

void read_resolution(const Row& row, Record& record) {
  record.written_off_minor = row.int64("written_off_minor");
}

struct RecordRead {
  Statement statement;
  void (*read)(const Row&, Record&);
};

constexpr postgres::JoinedStatement kOrdersOfRecords{"SELECT ", orders::kOrderColumns, R"(,
    coalesce(language, '') AS language, anonymised_at IS NOT NULL AS anonymised, customer_name,
    customer_email, email_version, billing_address, shipping_address, seller, hidden
  FROM orders.orders WHERE order_id = ANY($1::text[]))"};

// The first column of each statement is the order's id.
constexpr RecordRead kRecordReads[] = {
    {kOrdersOfRecords, read_order},
    {orders::kLinesOfOrders, read_line},
    {{"SELECT order_id, shipment_id AS id, carrier, tracking_number, tracking_url, book_ids, "
      "quantities, created_at, voided FROM orders.shipment "
      "WHERE order_id = ANY($1::text[]) ORDER BY created_at"},
     read_shipment},
    {{"SELECT order_id, refund_id AS id, reason, amount_minor, status, failure, attempt_ids, "
      "attempt_amounts, assigned_refund_ids, created_at, status_changed_at, book_id, "
      "unshipped, returned, restocked, goods_minor, goods_tax_minor, delivery_minor, "
      "delivery_tax_minor, names_book, net_of_disputes, overpaid_minor "
      "FROM orders.refund JOIN orders.refund_part USING (refund_id) "
      "WHERE order_id = ANY($1::text[]) ORDER BY created_at, refund_id, book_id"},
     read_refund_part},
    {{"SELECT order_id, provider_refund_id, amount_minor FROM orders.unmatched_refund "
      "WHERE order_id = ANY($1::text[]) ORDER BY found_at, provider_refund_id"},
     read_unmatched},
    {{"SELECT order_id, dispute_id AS id, status, reason, amount_minor, label_pending "
      "FROM orders.dispute WHERE order_id = ANY($1::text[]) ORDER BY opened_at, dispute_id"},
     read_dispute},
    {{"SELECT order_id, note, closed_at IS NULL AS open, declared_at FROM orders.withdrawal "
      "WHERE order_id = ANY($1::text[]) ORDER BY number"},
     read_withdrawal},
    {{"SELECT order_id, written_off_minor FROM payment.published_resolutions "
      "WHERE order_id = ANY($1::text[])"},
     read_resolution},
};

constexpr Statement kOrderOfRefund{"SELECT order_id FROM orders.refund WHERE refund_id = $1"};

// The rules for shipments and refunds require a balance that is not negative.
absl::Status check_balance(const Record& record) {
  const Balance balance = balance_of(record);
  for (size_t i = 0; i < balance.lines.size(); ++i) {
    const LineBalance& line = balance.lines[i];
    if (uint64_t{line.shipped} + line.refunded_unshipped > record.order.lines[i].quantity ||
        line.returned > line.shipped || line.goods_left.gross_minor < 0 ||
        line.delivery_left.gross_minor < 0) {
      return postgres::damaged_row_error(record.order.id.value, "order_line",
                                         "is less than its shipments and refunds");
    }
  }
  return absl::OkStatus();
}

Records records_of(std::span<const postgres::Result> results) {
  Records records;
  std::map<std::string, Record> by_id;
  for (size_t i = 0; i < std::size(kRecordReads); ++i) {
    postgres::read_each(results[i], [&](const Row& row) {
      // A payment can lack its order after a restore. The first result has the orders.
      const auto id = postgres::as<std::string>(row);
      if (i == 0 || by_id.contains(id)) kRecordReads[i].read(row, by_id[id]);
      if (!row.status().ok()) records.damaged.emplace(id, row.status());
    }).IgnoreError();
  }
  for (auto& [id, record] : by_id) {
    if (records.damaged.contains(id)) continue;
    if (const absl::Status balance = check_balance(record); balance.ok()) {
      records.readable.push_back(std::move(record));
    } else {
      records.damaged.emplace(id, balance);
    }
  }
  return records;
}

absl::StatusOr<Record> only_record(Records records) {
  if (!records.damaged.empty()) return records.damaged.begin()->second;
  if (records.readable.empty()) return absl::NotFoundError("no such order");
  return std::move(records.readable.front());
}

}  // namespace

size_t add_record_reads(postgres::Batch& batch, const std::vector<std::string>& order_ids) {
  const size_t first = batch.size();
  for (const RecordRead& read : kRecordReads) batch.add(read.statement, {order_ids});
  return first;
}

absl::StatusOr<Record> record_of(std::span<const postgres::Result> results) {
  return only_record(records_of(results));
}

absl::StatusOr<Records> read_records(postgres::Pool& pool, std::span<const ids::OrderId> order_ids,
                                     base::Deadline deadline) {
  BOOKSTORE_CHECK(order_ids.size() <= kReadRecordsMax, order_ids.size(), " orders");
  std::vector<std::string> ids;
  for (const ids::OrderId& id : order_ids) ids.push_back(id.value);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto transaction,
      postgres::Transaction::begin(*lease, deadline, {postgres::Isolation::kRepeatableRead}));
  postgres::Batch batch = transaction.batch();
  add_record_reads(batch, ids);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, transaction.commit(std::move(batch)));
  Records records = records_of(results);
  std::ranges::sort(records.readable, {}, [&](const Record& record) {
    return std::ranges::find(order_ids, record.order.id);
  });
  return records;
}

absl::StatusOr<Record> read_record(postgres::Pool& pool, const ids::OrderId& order_id,
                                   base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto records, read_records(pool, {&order_id, 1}, deadline));
  return only_record(std::move(records));
}

absl::StatusOr<ids::OrderId> order_of_refund(postgres::Pool& pool, const std::string& refund_id,
                                             base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kOrderOfRefund, {refund_id}, deadline));
  if (rows.empty()) return absl::NotFoundError("no such refund");
  return postgres::one<ids::OrderId>(rows);
}

}  // namespace bookstore::fulfilment
