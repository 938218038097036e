#include "cli/audit/damaged_orders.h"

#include <algorithm>

#include "base/status.h"
#include "causality/vector_clock.h"
#include "contracts/methods.h"
#include "fulfilment/store.h"
#include "ids/ids.h"
#include "orders/operator_view.h"
#include "orders/store.h"
#include "postgres/decode.h"

namespace bookstore::cli {
namespace {

using DamagedOrders = std::map<std::string, absl::Status>;

constexpr size_t kDamagedOrdersMax = 100;
constexpr base::DurationMs kDamagePageTimeoutMs = 30'000;

// Anonymisation clears both encoded columns.
constexpr postgres::Statement kEncodedColumns{R"(
  SELECT order_id, response_status, coalesce(response_body, '') AS response_body,
    CASE WHEN state IN ('awaiting_payment', 'submitting') THEN submit_bytes END AS submit_bytes
  FROM orders.orders WHERE order_id = ANY($1::text[]) AND anonymised_at IS NULL)"};

// The participants' rows that are still needed, with the columns that no constraint covers.
constexpr postgres::Statement kOpenHolds{R"(
  SELECT order_id, clock AS "inventory.participant.clock", book_ids, quantities
  FROM inventory.participant WHERE order_id = ANY($1::text[]) AND state = 'prepared')"};
constexpr postgres::Statement kOpenPayments{R"(
  SELECT order_id, clock AS "payment.participant.clock"
  FROM payment.participant WHERE order_id = ANY($1::text[]) AND unfinished)"};

// The limits are those of the participants' Prepare.
constexpr postgres::Statement kResubmittedOrders{R"(
  SELECT order_id, octet_length(coalesce(card_token, '')) BETWEEN 1 AND 64 AS has_token,
    ARRAY(SELECT book_id FROM orders.order_line l WHERE l.order_id = o.order_id) AS book_ids
  FROM orders.orders o WHERE state IN ('submitting', 'accepted', 'executing', 'needs_attention'))"};
constexpr size_t kResubmittedLinesMax = 100;

struct EncodedColumns {
  ids::OrderId order_id;
  std::optional<int> response_status;
  std::string response_body;
  std::optional<std::string> submit_bytes;
};
BOOST_DESCRIBE_STRUCT(EncodedColumns, (), (order_id, response_status, response_body, submit_bytes))

absl::Status check_encodings(const EncodedColumns& order) {
  // The same condition as in checkout::parse_stored_submit(), which this program does not link.
  contracts::executor::SubmitRequest submit;
  if (order.submit_bytes &&
      (!submit.ParseFromString(*order.submit_bytes) || submit.order_id() != order.order_id.value))
    return postgres::damaged_row_error(order.order_id.value, "submit_bytes",
                                       "is not this order's Submit");
  if (!order.response_status) return absl::OkStatus();
  return orders::check_replayable(order.order_id, {*order.response_status, order.response_body});
}

// Reads a row of kOpenHolds or kOpenPayments.
void check_participant(const postgres::Row& row, DamagedOrders& damaged) {
  postgres::parsed(row, row.column_name(1), causality::VectorClock::decode);
  if (row.has("book_ids") && row.texts("book_ids").size() != row.int64s("quantities").size())
    row.reject("quantities", "does not match book_ids");
  if (!row.status().ok()) damaged.emplace(row.text("order_id"), row.status());
}

absl::Status check_page(postgres::Pool& pool, const std::vector<orders::ListedOrder>& page,
                        base::Deadline deadline, DamagedOrders& damaged) {
  std::vector<ids::OrderId> ids;
  std::vector<std::string_view> id_texts;
  for (const orders::ListedOrder& order : page) {
    if (!order.damage.empty()) damaged.emplace(order.id.value, absl::DataLossError(order.damage));
    ids.push_back(order.id);
    id_texts.push_back(order.id.value);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(auto records, fulfilment::read_records(pool, ids, deadline));
  damaged.merge(records.damaged);
  for (const postgres::Statement& statement : {kOpenHolds, kOpenPayments}) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(statement, {id_texts}, deadline));
    postgres::read_each(rows, [&](const postgres::Row& row) {
      check_participant(row, damaged);
    }).IgnoreError();
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto encoded, postgres::all<EncodedColumns>(pool.query(
                                                     kEncodedColumns, {id_texts}, deadline)));
  for (const EncodedColumns& order : encoded) {
    if (const absl::Status status = check_encodings(order); !status.ok())
      damaged.emplace(order.order_id.value, status);
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<DamagedOrders> find_damaged_orders(postgres::Pool& pool,
                                                  const std::string& first_order_id) {
  DamagedOrders damaged;
  orders::ListQuery query{.limit = fulfilment::kReadRecordsMax};
  while (damaged.size() < kDamagedOrdersMax) {
    const auto deadline = base::Deadline::after(pool.clock(), kDamagePageTimeoutMs);
    BOOKSTORE_ASSIGN_OR_RETURN(auto page,
                               orders::list_orders(pool, query, deadline));  // Newest first.
    std::erase_if(page.orders, [&](const auto& order) { return order.id.value < first_order_id; });
    if (page.orders.empty()) break;
    BOOKSTORE_RETURN_IF_ERROR(check_page(pool, page.orders, deadline, damaged));
    query.after = page.orders.back().id.value;
  }
  return damaged;
}

absl::Status check_unfinished_orders(postgres::Pool& pool, base::Deadline deadline) {
  return postgres::read_each(pool.query(kResubmittedOrders, {}, deadline),
                             [](const postgres::Row& row) {
                               if (!row.boolean("has_token"))
                                 row.reject("card_token", "is missing or too long");
                               const std::vector<std::string> book_ids = row.texts("book_ids");
                               if (book_ids.empty() || book_ids.size() > kResubmittedLinesMax ||
                                   !std::ranges::all_of(book_ids, ids::valid_book_id))
                                 row.reject("order_line", "is missing or invalid");
                             });
}

}  // namespace bookstore::cli
