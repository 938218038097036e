#include "orders/operator_view.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "orders/order.h"
#include "orders/rows.h"
#include "postgres/decode.h"

namespace bookstore::orders {

BOOST_DESCRIBE_STRUCT(OperatorView, (),
                      (order, customer, billing_address, shipping_address, attempt, checked_attempt,
                       lease_left_ms, fraud_verdict, fraud_score, fraud_reasons, policies,
                       policy_reason, acknowledged, review_until_ms, reviewed_at_ms, reviewed_by,
                       review_note, accept_before_ms, executor_index, response_status,
                       anonymised_at_ms))
BOOST_DESCRIBE_STRUCT(PaymentResolution, (),
                      (captured_minor, refunded_minor, written_off_minor, resolved_at_ms))
BOOST_DESCRIBE_STRUCT(Contact, (), (email, billing_address, shipping_address))

namespace {

using postgres::Param;
using postgres::Row;
using postgres::Statement;

// With kOrderColumns, the described fields of an OperatorView. Lists read them too, so that they
// mark every order whose own row prevents it from being opened.
constexpr char kViewColumns[] = R"(,
  customer_name, customer_email, billing_address, shipping_address, attempt, checked_attempt,
  orders.lease_left_ms(lease_until), coalesce(fraud_verdict, '') AS fraud_verdict, fraud_score,
  fraud_reasons, policies, coalesce(policy_reason, '') AS policy_reason, acknowledged, review_until,
  reviewed_at, coalesce(reviewed_by, '') AS reviewed_by, coalesce(review_note, '') AS review_note,
  accept_before, executor_index, response_status, anonymised_at )";

constexpr postgres::JoinedStatement kView{"SELECT ", kOrderColumns, kViewColumns, R"(, related.*
  FROM orders.orders, (
    SELECT k.rejections AS key_rejections, p.provider, p.intent_id, r.captured_minor,
      r.refunded_minor, r.written_off_minor, r.resolved_at,
      (SELECT min(discrepancy) FROM payment.published_discrepancies WHERE order_id = $1)
        AS discrepancy
    FROM (SELECT $1::text AS order_id) wanted
    LEFT JOIN orders.idempotency_key k USING (order_id)
    LEFT JOIN payment.published_payments p USING (order_id)
    LEFT JOIN payment.published_resolutions r USING (order_id)) related
  WHERE order_id = $1)"};

constexpr Statement kContacts{
    "SELECT order_id, customer_email AS email, billing_address, shipping_address "
    "FROM orders.orders WHERE order_id = ANY($1::text[])"};

constexpr Statement kIdsOfEmail{"SELECT order_id FROM orders.of_email($1)"};

// In the lists, $1 and $2 are the exclusive bounds of the ids, and $3 is the limit.
constexpr postgres::JoinedStatement kByIds{"SELECT ", kOrderColumns, kViewColumns, R"(
  FROM orders.orders WHERE order_id > $1 AND order_id < $2 AND order_id = ANY($6::text[])
    AND ($4 = '' OR state = $4) AND ($5 = '' OR fulfilment = $5)
  ORDER BY order_id DESC LIMIT $3)"};
// Returns the last of the $3 newest orders within the bounds, and the order before it.
constexpr Statement kEndOfSearch{
    "SELECT order_id FROM orders.orders WHERE order_id > $1 AND order_id < $2 "
    "ORDER BY order_id DESC OFFSET $3::bigint - 1 LIMIT 2"};
// Every search word must occur in the names or postal codes of the buyer and the recipient. Postal
// codes and tracking numbers also match without their spaces and hyphens.
constexpr postgres::JoinedStatement kSearch{"SELECT ", kOrderColumns, kViewColumns, R"(
  FROM orders.orders WHERE order_id > $1 AND order_id < $2 AND NOT hidden
    AND ($4 = '' OR state = $4) AND ($5 = '' OR fulfilment = $5)
    AND ((SELECT orders.plain($6) <> '') AND NOT EXISTS (
        SELECT FROM regexp_split_to_table(orders.plain($6), ' ') AS word
        WHERE strpos(orders.plain(concat_ws(' ', customer_name, shipping_address[7],
          translate(billing_address[5], ' -', ''), translate(shipping_address[5], ' -', ''))), word) = 0)
      OR (length($6) >= 4 AND right(order_id, length($6)) = upper($6))
      OR order_id IN (
        SELECT order_id FROM orders.shipment WHERE order_id > $1 AND order_id < $2
          AND upper(translate(tracking_number, ' -', '')) = upper(translate($6, ' -', ''))
          AND tracking_number <> ''))
  ORDER BY order_id DESC LIMIT $3)"};
// The branches use the indexes orders_by_fulfilment and orders_to_pack, the second once for express
// orders and once for the others. With an equality in place of the row comparisons, the planner
// would scan the primary key in the hope of reaching the limit early.
constexpr postgres::JoinedStatement kByFulfilment{
    "SELECT ", kOrderColumns, kViewColumns,
    "FROM orders.orders WHERE order_id > $1 AND order_id < $2 AND order_id = ANY(ARRAY("
    "(SELECT order_id FROM orders.orders WHERE state = 'completed' "
    " AND (fulfilment <> 'unshipped' OR anonymised_at IS NOT NULL) AND NOT hidden "
    " AND fulfilment >= $4 AND (fulfilment, order_id) < ($4, $2) "
    " ORDER BY fulfilment DESC, order_id DESC LIMIT $3) "
    "UNION ALL SELECT order_id FROM unnest(ARRAY[false, true]) AS later, LATERAL ("
    " SELECT order_id FROM orders.orders WHERE $4 = 'unshipped' AND state = 'completed' "
    " AND fulfilment = 'unshipped' AND anonymised_at IS NULL AND NOT hidden "
    " AND (shipping_class <> 'express') >= later "
    " AND (shipping_class <> 'express', order_id) < (later, $2) "
    " ORDER BY shipping_class <> 'express' DESC, order_id DESC LIMIT $3) unshipped)) "
    "ORDER BY order_id DESC LIMIT $3"};

// Each branch uses a partial index, so finished orders are not scanned.
constexpr Statement kWaiting{
    "SELECT state, shipping_class, count(*) AS orders, min(updated_at) AS oldest "
    "FROM orders.orders WHERE state IN ('accepted', 'needs_attention') GROUP BY state, "
    "shipping_class "
    "UNION ALL SELECT 'in_review', '', count(*), min(updated_at) "
    "FROM orders.orders WHERE state = 'in_review' "
    "UNION ALL SELECT 'awaiting_payment', '', count(*), min(updated_at) "
    "FROM orders.orders WHERE state = 'awaiting_payment' "
    "UNION ALL SELECT 'any', '', count(*), NULL FROM (SELECT FROM orders.orders LIMIT 1) AS one"};

constexpr Statement kOldestUnfinished{
    "SELECT coalesce(extract(epoch FROM now() - min(updated_at)) * 1000, 0)::bigint AS age_ms "
    "FROM orders.orders WHERE state IN ('accepted', 'executing')"};

// Sorts after every order id ("ord_…").
constexpr char kLast[] = "p";

ListedOrder listed_of(const Row& row) {
  const auto view = postgres::as<OperatorView>(row);
  const Order& order = view.order;
  return {order.id,
          order.state,
          order.reason,
          order.revision,
          order.created_at_ms,
          order.updated_at_ms,
          order.total,
          view.customer.name,
          view.fraud_score,
          view.review_until_ms,
          order.state == State::kCompleted ? order.fulfilment : "",
          base::str(row.status().message())};
}

// A damaged order is listed too, and has the error in `damage`.
void add_listed(const postgres::Result& rows, OrderList& list) {
  postgres::read_each(rows, [&](const Row& row) {
    list.orders.push_back(listed_of(row));
  }).IgnoreError();
}

absl::StatusOr<OrderList> list_of(const absl::StatusOr<postgres::Result>& rows) {
  BOOKSTORE_RETURN_IF_ERROR(rows.status());
  OrderList list;
  add_listed(*rows, list);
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
    BOOKSTORE_ASSIGN_OR_RETURN(const auto end, postgres::all<std::string>(pool.query(
                                                   kEndOfSearch, {low, high, step}, deadline)));
    const bool has_older = end.size() == 2;
    const std::string step_low = has_older ? end[1] : low;
    const size_t wanted = query.limit - list.orders.size();
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        pool.query(kSearch, {step_low, high, wanted, state, query.fulfilment, query.search},
                   deadline));
    add_listed(rows, list);
    if (!has_older || list.orders.size() == query.limit) return list;
    high = end[0];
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
    if (ids::parse_order_id(id)) return with_ids({id});
  }
  if (query.search.find('@') != std::string::npos) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto ids, postgres::all<std::string>(pool.query(
                                                   kIdsOfEmail, {query.search}, deadline)));
    return with_ids(ids);
  }
  return scan_for_matches(pool, query, state, low, high, deadline);
}

OperatorView operator_view_of(const Row& row) {
  auto view = postgres::as<OperatorView>(row);
  view.key_rejections = row.maybe_int64("key_rejections");
  view.payment_provider = row.raw("provider");
  view.payment_intent_id = row.raw("intent_id");
  view.payment_discrepancy = row.raw("discrepancy");
  if (!row.is_null("resolved_at")) view.payment_resolution = postgres::as<PaymentResolution>(row);
  return view;
}

}  // namespace

absl::StatusOr<std::map<std::string, Contact>> read_contacts(
    postgres::Pool& pool, const std::vector<std::string>& order_ids, base::Deadline deadline) {
  return postgres::by_key<Contact>(pool.query(kContacts, {order_ids}, deadline));
}

absl::StatusOr<OperatorView> read_operator_view(postgres::Pool& pool, const ids::OrderId& order_id,
                                                base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(Order with_lines, Store(pool).read(order_id, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kView, {order_id.value}, deadline));
  if (rows.empty()) return absl::NotFoundError("no such order");
  BOOKSTORE_ASSIGN_OR_RETURN(OperatorView view, postgres::one(rows, operator_view_of));
  view.order = std::move(with_lines);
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
  std::string sql =
      absl::StrCat("SELECT ", kOrderColumns, kViewColumns,
                   "FROM orders.orders WHERE order_id > $1 AND order_id < $2", " AND NOT hidden");
  // The state is a literal, because a generic plan cannot use a partial index for a parameter.
  if (query.state) sql += " AND state = '" + std::string(to_text(*query.state)) + "'";
  sql += oldest_first ? " ORDER BY order_id LIMIT $3" : " ORDER BY order_id DESC LIMIT $3";
  return list_of(pool.query({sql}, {low, high, query.limit}, deadline));
}

absl::StatusOr<WaitingOrders> count_waiting_orders(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kWaiting, {}, deadline));
  WaitingOrders waiting{.accepted = {{"express", {}}, {"standard", {}}, {"economy", {}}}};
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(rows, [&](const Row& row) {
    const std::string state = row.text("state");
    const WaitingOrders::Group group{row.int64("orders"), row.maybe_int64("oldest")};
    if (state == "any") waiting.has_orders = group.orders > 0;
    if (state == "in_review") waiting.in_review = group;
    if (state == "awaiting_payment") waiting.awaiting_payment = group;
    if (state == "accepted") waiting.accepted[row.text("shipping_class")] = group;
    if (state != "needs_attention") return;
    WaitingOrders::Group& all = waiting.needs_attention;  // Summed over shipping classes.
    all.orders += group.orders;
    all.oldest_ms = std::min(all.oldest_ms.value_or(*group.oldest_ms), *group.oldest_ms);
  }));
  return waiting;
}

absl::StatusOr<base::DurationMs> oldest_unfinished_age_ms(postgres::Pool& pool,
                                                          base::Deadline deadline) {
  return postgres::one<base::DurationMs>(pool.query(kOldestUnfinished, {}, deadline));
}

}  // namespace bookstore::orders
