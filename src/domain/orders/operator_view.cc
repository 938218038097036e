#include "orders/operator_view.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "base/check.h"
#include "base/status.h"
#include "orders/id_bound.h"
#include "orders/lease.h"
#include "orders/rows.h"

namespace bookstore::orders {
namespace {

using postgres::Param;
using postgres::Row;
using postgres::Statement;

#define MS(column) "(extract(epoch FROM " column ") * 1000)::bigint"

constexpr Statement kView{
    "SELECT o.customer_name, o.customer_email, o.billing_address, o.shipping_address, "
    "o.attempt, o.checked_attempt, " LEASE_LEFT_MS
    ", coalesce(o.fraud_verdict, '') AS fraud_verdict, o.fraud_score, o.fraud_reasons, o.policies, "
    "coalesce(o.policy_reason, '') AS policy_reason, "
    "o.acknowledged, " MS("o.review_until") " AS review_until, " MS("o.reviewed_at")
    " AS reviewed_at, coalesce(o.reviewed_by, '') AS reviewed_by, "
    "coalesce(o.review_note, '') AS review_note, " MS("o.accept_before") " AS accept_before, "
    MS("o.anonymised_at") " AS anonymised_at, "
    "o.executor_index, o.response_status, k.rejections AS key_rejections, p.provider, p.intent_id, "
    "r.captured_minor, r.refunded_minor, r.written_off_minor, " MS("r.resolved_at") " AS resolved_at, "
    "(SELECT min(discrepancy) FROM payment.published_discrepancies WHERE order_id = $1) "
    "AS discrepancy "
    "FROM orders.orders o LEFT JOIN orders.idempotency_key k USING (order_id) "
    "LEFT JOIN payment.published_payments p USING (order_id) "
    "LEFT JOIN payment.published_resolutions r USING (order_id) "
    "WHERE o.order_id = $1"};

constexpr Statement kContacts{
    "SELECT order_id, customer_email, billing_address, shipping_address FROM orders.orders "
    "WHERE order_id = ANY($1::text[])"};

// $1 and $2 are the exclusive bounds of the ids, and $3 is the limit.
#define LISTED \
  "SELECT order_id, state, coalesce(reason, '') AS reason, revision, "                    \
  MS("created_at") " AS created_ms, " MS("updated_at") " AS updated_ms, currency, "       \
  "total_minor, customer_name, fraud_score, " MS("review_until") " AS review_until, "     \
  "CASE WHEN state = 'completed' THEN fulfilment ELSE '' END AS fulfilment "              \
  "FROM orders.orders WHERE order_id > $1 AND order_id < $2 "
#define NEWEST_FIRST " ORDER BY order_id DESC LIMIT $3"

#define FILTERED LISTED "AND ($4 = '' OR state = $4) AND ($5 = '' OR fulfilment = $5) "
constexpr Statement kIdsOfEmail{"SELECT order_id FROM " ORDERS_OF_EMAIL " AS own"};
constexpr Statement kByIds{FILTERED "AND order_id = ANY($6::text[])" NEWEST_FIRST};
// Returns the last of the $3 newest orders within the bounds, and the order before it.
constexpr Statement kEndOfSearch{
    "SELECT order_id FROM orders.orders WHERE order_id > $1 AND order_id < $2 "
    "ORDER BY order_id DESC OFFSET $3::bigint - 1 LIMIT 2"};
constexpr Statement kSearch{
    FILTERED
    // Every search word must occur in the name.
    "AND ((SELECT orders.plain($6) <> '') AND NOT EXISTS ("
    " SELECT FROM regexp_split_to_table(orders.plain($6), ' ') AS word "
    " WHERE strpos(orders.plain(customer_name), word) = 0) "
    "OR (length($6) >= 4 AND right(order_id, length($6)) = upper($6)))" NEWEST_FIRST};
constexpr Statement kAllNewestFirst{LISTED NEWEST_FIRST};
// The branches use the indexes orders_by_fulfilment and orders_to_pack, the second once for express
// orders and once for the others. With an equality in place of the row comparisons, the planner
// would scan the primary key in the hope of reaching the limit early.
constexpr Statement kByFulfilment{
    LISTED
    "AND order_id = ANY(ARRAY("
    "(SELECT order_id FROM orders.orders WHERE state = 'completed' "
    " AND (fulfilment <> 'unshipped' OR anonymised_at IS NOT NULL) "
    " AND fulfilment >= $4 AND (fulfilment, order_id) < ($4, $2) "
    " ORDER BY fulfilment DESC, order_id DESC LIMIT $3) "
    "UNION ALL SELECT order_id FROM unnest(ARRAY[false, true]) AS later, LATERAL ("
    " SELECT order_id FROM orders.orders WHERE $4 = 'unshipped' AND state = 'completed' "
    " AND fulfilment = 'unshipped' AND anonymised_at IS NULL "
    " AND (shipping_class <> 'express') >= later "
    " AND (shipping_class <> 'express', order_id) < (later, $2) "
    " ORDER BY shipping_class <> 'express' DESC, order_id DESC LIMIT $3) unshipped))" NEWEST_FIRST};

// Each branch uses a partial index, so finished orders are not scanned.
constexpr Statement kWaiting{
    "SELECT state, shipping_class, count(*) AS orders, " MS("min(updated_at)") " AS oldest "
    "FROM orders.orders WHERE state IN ('accepted', 'needs_attention') GROUP BY state, "
    "shipping_class "
    "UNION ALL SELECT 'in_review', '', count(*), " MS("min(updated_at)") " "
    "FROM orders.orders WHERE state = 'in_review' "
    "UNION ALL SELECT 'awaiting_payment', '', count(*), " MS("min(updated_at)") " "
    "FROM orders.orders WHERE state = 'awaiting_payment' "
    "UNION ALL SELECT 'any', '', count(*), NULL FROM (SELECT FROM orders.orders LIMIT 1) AS one"};

constexpr Statement kOldestUnfinished{
    "SELECT coalesce(extract(epoch FROM now() - min(updated_at)) * 1000, 0)::bigint AS age_ms "
    "FROM orders.orders WHERE state IN ('accepted', 'executing')"};

// Sorts after every order id ("ord_…").
constexpr char kLast[] = "p";

ListedOrder listed_of(const Row& row) {
  return {{row.text("order_id")},
          state_of(row),
          row.text("reason"),
          row.int64("revision"),
          row.int64("created_ms"),
          row.int64("updated_ms"),
          {row.text("currency"), row.int64("total_minor")},
          row.text("customer_name"),
          row.maybe_real("fraud_score"),
          row.maybe_int64("review_until"),
          row.text("fulfilment")};
}

absl::StatusOr<OrderList> list_of(const absl::StatusOr<postgres::Result>& rows) {
  BOOKSTORE_RETURN_IF_ERROR(rows.status());
  OrderList list;
  for (const Row& row : *rows) list.orders.push_back(listed_of(row));
  return list;
}

// Scans in steps, because old orders must be read from disk, where one statement for all of them
// would exceed the deadline and return nothing.
absl::StatusOr<OrderList> scan_for_matches(postgres::Pool& pool, const ListQuery& query,
                                           const std::string& state, const std::string& low,
                                           std::string high, base::Deadline deadline) {
  const auto last_start = base::Deadline::after(pool.clock(), query.search_time_ms);
  OrderList list;
  size_t left = query.searched_max;
  do {
    const size_t step = std::min(left, query.search_step);
    BOOKSTORE_ASSIGN_OR_RETURN(const auto end,
                               pool.query(kEndOfSearch, {low, high, step}, deadline));
    const bool has_older = end.rows() == 2;
    const std::string step_low = has_older ? end[1].text("order_id") : low;
    const size_t wanted = query.limit - list.orders.size();
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        pool.query(kSearch, {step_low, high, wanted, state, query.fulfilment, query.search},
                   deadline));
    for (const Row& row : rows) list.orders.push_back(listed_of(row));
    if (!has_older || list.orders.size() == query.limit) return list;
    high = end[0].text("order_id");
    left -= step;
  } while (left > 0 && !last_start.passed(pool.clock()));
  list.searched_until = std::move(high);
  return list;
}

// `low` and `high` are the exclusive bounds of the ids.
absl::StatusOr<OrderList> search_orders(postgres::Pool& pool, const ListQuery& query,
                                        const std::string& low, const std::string& high,
                                        base::Deadline deadline) {
  const std::string state(query.state                ? to_text(*query.state)
                          : query.fulfilment.empty() ? ""
                                                     : "completed");
  const auto with_ids = [&](const std::vector<std::string>& ids) {
    return list_of(
        pool.query(kByIds, {low, high, query.limit, state, query.fulfilment, ids}, deadline));
  };
  if (absl::StartsWithIgnoreCase(query.search, "ord_")) {
    const std::string id = "ord_" + absl::AsciiStrToUpper(query.search.substr(4));
    if (base::parse_order_id(id)) return with_ids({id});
  }
  if (query.search.find('@') != std::string::npos) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto own, pool.query(kIdsOfEmail, {query.search}, deadline));
    std::vector<std::string> ids;
    for (const Row& row : own) ids.push_back(row.text("order_id"));
    return with_ids(ids);
  }
  return scan_for_matches(pool, query, state, low, high, deadline);
}

std::optional<ShippingAddress> shipping_address_of(const Row& row) {
  if (row.is_null("shipping_address")) return std::nullopt;
  const std::vector<std::string> lines = row.texts("shipping_address");
  return ShippingAddress{lines.back(), address_of(lines)};
}

}  // namespace

absl::StatusOr<std::map<std::string, Contact>> read_contacts(
    postgres::Pool& pool, const std::vector<std::string>& order_ids, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kContacts, {order_ids}, deadline));
  std::map<std::string, Contact> contacts;
  for (const Row row : rows) {
    contacts[row.text("order_id")] = {row.text("customer_email"),
                                      address_of(row.texts("billing_address")),
                                      shipping_address_of(row)};
  }
  return contacts;
}

absl::StatusOr<OperatorView> read_operator_view(postgres::Pool& pool, const base::OrderId& order_id,
                                                base::Deadline deadline) {
  OperatorView view;
  BOOKSTORE_ASSIGN_OR_RETURN(view.order, Store(pool).read(order_id, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kView, {order_id.value}, deadline));
  if (rows.empty()) return absl::NotFoundError("no such order");
  const Row row = rows[0];
  view.customer = {row.text("customer_name"), row.text("customer_email")};
  view.billing_address = address_of(row.texts("billing_address"));
  view.shipping_address = shipping_address_of(row);
  view.attempt = static_cast<int32_t>(row.int64("attempt"));
  if (const auto checked = row.maybe_int64("checked_attempt")) {
    view.checked_attempt = static_cast<int32_t>(*checked);
  }
  view.lease_left_ms = row.int64("lease_left_ms");
  view.fraud_verdict = row.text("fraud_verdict");
  view.fraud_score = row.maybe_real("fraud_score");
  view.fraud_reasons = row.texts("fraud_reasons");
  view.policies = row.texts("policies");
  view.policy_reason = row.text("policy_reason");
  view.acknowledged = row.boolean("acknowledged");
  view.review_until_ms = row.maybe_int64("review_until");
  view.reviewed_at_ms = row.maybe_int64("reviewed_at");
  view.reviewed_by = row.text("reviewed_by");
  view.review_note = row.text("review_note");
  view.payment_discrepancy = row.maybe_text("discrepancy").value_or("");
  if (!row.is_null("resolved_at")) {
    view.payment_resolution = {row.int64("captured_minor"), row.int64("refunded_minor"),
                               row.int64("written_off_minor"), row.int64("resolved_at")};
  }
  view.accept_before_ms = row.maybe_int64("accept_before");
  view.executor_index = static_cast<uint64_t>(row.int64("executor_index"));
  if (const auto status = row.maybe_int64("response_status")) {
    view.response_status = static_cast<int>(*status);
  }
  view.key_rejections = row.maybe_int64("key_rejections");
  view.anonymised_at_ms = row.maybe_int64("anonymised_at");
  view.payment_provider = row.maybe_text("provider").value_or("");
  view.payment_intent_id = row.maybe_text("intent_id").value_or("");
  return view;
}

absl::StatusOr<OrderList> list_orders(postgres::Pool& pool, const ListQuery& query,
                                      base::Deadline deadline) {
  const bool by_fulfilment = !query.fulfilment.empty();
  if (by_fulfilment && query.state && *query.state != State::kCompleted) return OrderList();
  const bool oldest_first = query.search.empty() && query.state && !terminal(*query.state);
  std::string low = query.from_ms ? id_bound_at(*query.from_ms) : "";
  std::string high = query.until_ms ? id_bound_at(*query.until_ms) : kLast;
  if (oldest_first) low = std::max(low, query.after);
  if (!oldest_first && !query.after.empty()) high = std::min(high, query.after);
  if (!query.search.empty()) return search_orders(pool, query, low, high, deadline);
  if (by_fulfilment)
    return list_of(pool.query(kByFulfilment, {low, high, query.limit, query.fulfilment}, deadline));
  if (!query.state) return list_of(pool.query(kAllNewestFirst, {low, high, query.limit}, deadline));
  // The state is a literal, because a generic plan cannot use a partial index for a parameter.
  const std::string sql = LISTED "AND state = '" + std::string(to_text(*query.state)) + "'" +
                          (oldest_first ? " ORDER BY order_id LIMIT $3" : NEWEST_FIRST);
  return list_of(pool.query({sql}, {low, high, query.limit}, deadline));
}

absl::StatusOr<WaitingOrders> count_waiting_orders(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kWaiting, {}, deadline));
  WaitingOrders waiting{.accepted = {{"express", {}}, {"standard", {}}, {"economy", {}}}};
  for (const Row& row : rows) {
    const std::string state = row.text("state");
    const WaitingOrders::Group group{row.int64("orders"), row.maybe_int64("oldest")};
    if (state == "any") waiting.has_orders = group.orders > 0;
    if (state == "in_review") waiting.in_review = group;
    if (state == "awaiting_payment") waiting.awaiting_payment = group;
    if (state == "accepted") waiting.accepted[row.text("shipping_class")] = group;
    if (state != "needs_attention") continue;
    WaitingOrders::Group& all = waiting.needs_attention;  // Summed over shipping classes.
    all.orders += group.orders;
    all.oldest_ms = std::min(all.oldest_ms.value_or(*group.oldest_ms), *group.oldest_ms);
  }
  return waiting;
}

absl::StatusOr<base::DurationMs> oldest_unfinished_age_ms(postgres::Pool& pool,
                                                          base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kOldestUnfinished, {}, deadline));
  return rows[0].int64("age_ms");
}

}  // namespace bookstore::orders
