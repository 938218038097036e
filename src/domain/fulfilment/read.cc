#include <algorithm>
#include <map>

#include "base/check.h"
#include "base/status.h"
#include "fulfilment/balance.h"
#include "fulfilment/rows.h"
#include "orders/rows.h"

namespace bookstore::fulfilment {
namespace {

using postgres::Row;
using postgres::Statement;

#define AS_MS(column) "(extract(epoch FROM " column ") * 1000)::bigint AS " column "_ms"
#define OF_ORDERS " WHERE order_id = ANY($1::text[]) "

template <class Enum>
Enum status_of(const Row& row, Enum last) {
  for (uint8_t value = 0; value < static_cast<uint8_t>(last); ++value) {
    if (to_text(static_cast<Enum>(value)) == row.raw("status")) return static_cast<Enum>(value);
  }
  BOOKSTORE_CHECK(to_text(last) == row.raw("status"), "unknown status ", row.text("status"));
  return last;
}

uint32_t copies_of(const Row& row, std::string_view column) {
  return static_cast<uint32_t>(row.int64(column));
}

void read_order(const Row& row, Record& record) {
  record.order = orders::order_of(row);
  record.language = row.maybe_text("language").value_or("");
  record.anonymised = row.boolean("anonymised");
  if (record.anonymised) return;
  record.customer = {row.text("customer_name"), row.text("customer_email")};
  record.billing_address = orders::address_of(row.texts("billing_address"));
  record.destination = {record.customer.name, record.billing_address};
  if (row.is_null("shipping_address")) return;
  const std::vector<std::string> lines = row.texts("shipping_address");
  record.destination = {lines.back(), orders::address_of(lines)};
}

void read_line(const Row& row, Record& record) {
  record.order.lines.push_back(orders::line_of(row));
}

void read_shipment(const Row& row, Record& record) {
  Shipment& shipment = record.shipments.emplace_back(
      Shipment{row.text("shipment_id"), row.int64("created_at_ms"), row.text("carrier"),
               row.text("tracking_number"), row.text("tracking_url")});
  const std::vector<std::string> book_ids = row.texts("book_ids");
  const std::vector<int64_t> quantities = row.int64s("quantities");
  for (size_t i = 0; i < book_ids.size(); ++i)
    shipment.lines.push_back({book_ids[i], static_cast<uint32_t>(quantities[i])});
}

// A refund has one row per part.
void read_refund_part(const Row& row, Record& record) {
  if (record.refunds.empty() || record.refunds.back().id != row.raw("refund_id")) {
    Refund& added = record.refunds.emplace_back(
        Refund{.id = row.text("refund_id"),
               .created_at_ms = row.int64("created_at_ms"),
               .reason = row.text("reason"),
               .amount = {row.int64("amount_minor"), 0},
               .status = status_of(row, RefundStatus::kPaidOutside),
               .status_changed_at_ms = row.int64("status_changed_at_ms"),
               .failure = row.text("failure")});
    const std::vector<std::string> ids = row.texts("attempt_ids");
    const std::vector<std::string> assigned = row.texts("assigned_refund_ids");
    const std::vector<int64_t> amounts = row.is_null("attempt_amounts")
                                             ? std::vector(ids.size(), added.amount.gross_minor)
                                             : row.int64s("attempt_amounts");
    for (size_t i = 0; i < ids.size(); ++i)
      added.attempts.push_back({ids[i], assigned[i], amounts[i]});
  }
  Refund& refund = record.refunds.back();
  const RefundPart& part = refund.parts.emplace_back(
      RefundPart{row.text("book_id"),
                 copies_of(row, "unshipped"),
                 copies_of(row, "returned"),
                 copies_of(row, "restocked"),
                 {row.int64("goods_minor"), row.int64("goods_tax_minor")},
                 {row.int64("delivery_minor"), row.int64("delivery_tax_minor")}});
  refund.amount.tax_minor += part.goods.tax_minor + part.delivery.tax_minor;
}

void read_unmatched(const Row& row, Record& record) {
  record.unmatched_refunds.push_back({row.text("provider_refund_id"), row.int64("amount_minor")});
}

void read_dispute(const Row& row, Record& record) {
  record.disputes.push_back({row.text("dispute_id"), status_of(row, DisputeStatus::kLost),
                             row.text("reason"), row.int64("amount_minor"),
                             row.boolean("label_pending")});
}

void read_withdrawal(const Row& row, Record& record) {
  record.withdrawal = {row.int64("declared_at_ms"), row.text("note"), row.boolean("open")};
}

void read_resolution(const Row& row, Record& record) {
  record.written_off_minor = row.int64("written_off_minor");
}

struct RecordRead {
  Statement statement;
  void (*read)(const Row&, Record&);
};

// clang-format off
constexpr RecordRead kRecordReads[] = {
    {{"SELECT " ORDER_COLUMNS ", language, anonymised_at IS NOT NULL AS anonymised, customer_name, "
      "customer_email, billing_address, shipping_address FROM orders.orders" OF_ORDERS},
     read_order},
    {{"SELECT order_id, " LINE_COLUMNS " FROM orders.order_line" OF_ORDERS "ORDER BY position"},
     read_line},
    {{"SELECT order_id, shipment_id, carrier, tracking_number, tracking_url, book_ids, quantities, "
      AS_MS("created_at") " FROM orders.shipment" OF_ORDERS "ORDER BY created_at"},
     read_shipment},
    {{"SELECT order_id, refund_id, reason, amount_minor, status, failure, attempt_ids, attempt_amounts, "
      "assigned_refund_ids, " AS_MS("created_at") ", " AS_MS("status_changed_at") ", book_id, "
      "unshipped, returned, restocked, goods_minor, goods_tax_minor, delivery_minor, "
      "delivery_tax_minor FROM orders.refund JOIN orders.refund_part USING (refund_id)" OF_ORDERS
      "ORDER BY created_at, refund_id, book_id"},
     read_refund_part},
    {{"SELECT order_id, provider_refund_id, amount_minor FROM orders.unmatched_refund" OF_ORDERS
      "ORDER BY found_at, provider_refund_id"},
     read_unmatched},
    {{"SELECT order_id, dispute_id, status, reason, amount_minor, label_pending "
      "FROM orders.dispute" OF_ORDERS "ORDER BY opened_at, dispute_id"},
     read_dispute},
    {{"SELECT order_id, note, closed_at IS NULL AS open, " AS_MS("declared_at")
      " FROM orders.withdrawal" OF_ORDERS},
     read_withdrawal},
    {{"SELECT order_id, written_off_minor FROM payment.published_resolutions" OF_ORDERS},
     read_resolution},
};
// clang-format on

constexpr Statement kOrderOfRefund{"SELECT order_id FROM orders.refund WHERE refund_id = $1"};

}  // namespace

size_t add_record_reads(postgres::Batch& batch, const std::vector<std::string>& order_ids) {
  const size_t first = batch.size();
  for (const RecordRead& read : kRecordReads) batch.add(read.statement, {order_ids});
  return first;
}

std::vector<Record> records_of(std::span<const postgres::Result> results) {
  std::map<std::string, Record> by_id;
  for (size_t i = 0; i < std::size(kRecordReads); ++i) {
    for (const Row& row : results[i]) {
      // A payment can lack its order after a restore. The first result has the orders.
      const std::string id = row.text("order_id");
      if (i == 0 || by_id.contains(id)) kRecordReads[i].read(row, by_id[id]);
    }
  }
  std::vector<Record> records;
  for (auto& [id, record] : by_id) records.push_back(std::move(record));
  return records;
}

absl::StatusOr<std::vector<Record>> read_records(postgres::Pool& pool,
                                                 std::span<const base::OrderId> order_ids,
                                                 base::Deadline deadline) {
  BOOKSTORE_CHECK(order_ids.size() <= kReadRecordsMax, order_ids.size(), " orders");
  std::vector<std::string> ids;
  for (const base::OrderId& id : order_ids) ids.push_back(id.value);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto transaction,
      postgres::Transaction::begin(*lease, deadline, {postgres::Isolation::kRepeatableRead}));
  postgres::Batch batch = transaction.batch();
  add_record_reads(batch, ids);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, transaction.commit(std::move(batch)));
  std::vector<Record> records = records_of(results);
  std::ranges::sort(records, {}, [&](const Record& record) {
    return std::ranges::find(order_ids, record.order.id);
  });
  return records;
}

absl::StatusOr<Record> read_record(postgres::Pool& pool, const base::OrderId& order_id,
                                   base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto records, read_records(pool, {&order_id, 1}, deadline));
  if (records.empty()) return absl::NotFoundError("no such order");
  return std::move(records.front());
}

absl::StatusOr<base::OrderId> order_of_refund(postgres::Pool& pool, const std::string& refund_id,
                                              base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kOrderOfRefund, {refund_id}, deadline));
  if (rows.empty()) return absl::NotFoundError("no such refund");
  return base::OrderId{rows[0].text("order_id")};
}

}  // namespace bookstore::fulfilment
