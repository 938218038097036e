#include "absl/time/civil_time.h"
#include "base/status.h"
#include "documents/sales_export.h"
#include "fulfilment/routes/routes.h"
#include "i18n/locale_data.h"
#include "money/money.h"
#include "postgres/decode.h"

namespace bookstore::fulfilment_routes {
namespace {

constexpr base::DurationMs kSummaryTimeoutMs = 15'000;

constexpr api::Route kGetSalesSummary{
    .method = "GET",
    .path = "/admin/v1/sales/summary",
    .id = "getSalesSummary",
    .summary = "Get this month's sales, the bestsellers and low stock",
    .description =
        "The amounts are the sums of the column `gross` of `exportSales`, by day in the shop's "
        "time zone. The books are those of the newest 10,000 sales of the last 30 days.",
    .scope = operators::kRead,
    .audit = "sales.summary",
    .responses = {{200, "The summary.", "SalesSummary"},
                  {409, "The month has more than 100,000 sales and refunds."}},
    .problems = {"action_refused"},
};

struct SalesDay {
  int64_t day = 0, orders = 0, refunds = 0;
  money::Money total;
};
BOOST_DESCRIBE_STRUCT(SalesDay, (), (day, orders, refunds, total))

struct SoldBook {
  std::string list;  // The field of the summary that has the book.
  std::string book_id, title;
  int64_t copies = 0, available = 0;
};
BOOST_DESCRIBE_STRUCT(SoldBook, (), (list, book_id, title, copies, available))

// The newest $2 sales since $1, selected as in documents/sales_export.cc.
constexpr char kNewestSales[] = R"(
  WITH sold AS NOT MATERIALIZED (
    SELECT updated_at AS at, order_id, currency, total_minor, anonymised_at FROM orders.orders
    WHERE state = 'completed' AND NOT hidden AND updated_at >= to_timestamp($1 / 1000.0)),
  sale AS (
    (SELECT * FROM sold WHERE anonymised_at IS NULL ORDER BY at DESC LIMIT $2) UNION ALL
    (SELECT * FROM sold WHERE anonymised_at IS NOT NULL ORDER BY at DESC LIMIT $2)
    ORDER BY at DESC LIMIT $2))";

// $3: the start of each day.
constexpr postgres::JoinedStatement kSalesByDay{kNewestSales, R"(
  SELECT width_bucket(floor(extract(epoch FROM at) * 1000)::bigint, $3::bigint[]) AS day, currency,
    count(*) FILTER (WHERE minor > 0) AS orders, count(*) FILTER (WHERE minor < 0) AS refunds,
    sum(minor)::bigint AS total_minor
  FROM (
    SELECT at, currency, total_minor AS minor FROM sale UNION ALL
    (SELECT r.created_at, o.currency, -r.amount_minor FROM orders.refund r, LATERAL (
       SELECT currency FROM orders.orders WHERE order_id = r.order_id AND NOT hidden OFFSET 0) o
     WHERE r.amount_minor > 0 AND r.created_at >= to_timestamp($1 / 1000.0)
     ORDER BY r.created_at LIMIT $2)) entry
  WHERE isfinite(at) GROUP BY 1, 2 ORDER BY 1, 2)"};

// Only new books can have low stock, because a used copy cannot be reordered.
constexpr postgres::JoinedStatement kBestSoldBooks{kNewestSales, R"(,
  ranked AS MATERIALIZED (
    SELECT book_id, sum(quantity) AS copies FROM sale, LATERAL (
      SELECT book_id, quantity FROM orders.order_line WHERE order_id = sale.order_id UNION ALL
      SELECT part.* FROM orders.refund r, LATERAL (
        SELECT book_id, -unshipped - returned FROM orders.refund_part
        WHERE refund_id = r.refund_id OFFSET 0) part
      WHERE r.order_id = sale.order_id OFFSET 0) line
    GROUP BY book_id HAVING sum(quantity) > 0),
  lists (list) AS (VALUES ('bestsellers'), ('low_stock'))
  SELECT list, best.* FROM lists, LATERAL (
    SELECT book_id, title, copies, available
    FROM (SELECT * FROM ranked ORDER BY copies DESC, book_id) r,
      LATERAL (SELECT title, condition, status FROM catalogue.book
               WHERE book_id = r.book_id OFFSET 0) b,
      LATERAL (SELECT available FROM inventory.published_counts WHERE book_id = r.book_id OFFSET 0) s
    WHERE list = 'bestsellers' OR (condition = 'new' AND status = 'on_sale' AND available <= 3)
    ORDER BY copies DESC, book_id LIMIT 8) best
  ORDER BY copies DESC, book_id)"};

absl::StatusOr<json::Object> show_sales_summary(const CurrentShop& current_shop, api::Call& call) {
  constexpr int64_t kDayLengthMs = 86'400'000, kRankedDays = 30, kRankedSalesMax = 10'000;
  const std::string zone = current_shop().settings->time_zone;
  const base::WallMs now_ms = call.clock().wall_ms();
  const absl::CivilDay epoch(1970, 1, 1);
  const absl::CivilDay today = epoch + (now_ms + i18n::utc_offset_ms(zone, now_ms)) / kDayLengthMs;
  std::vector<base::WallMs> starts_ms;
  for (absl::CivilDay day = absl::CivilMonth(today); day <= today; ++day)
    starts_ms.push_back(i18n::from_local_ms(zone, (day - epoch) * kDayLengthMs));

  const base::Deadline deadline = call.deadline_after(kSummaryTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto days,
      postgres::all<SalesDay>(call.pool().query(
          kSalesByDay, {starts_ms.front(), documents::kSalesRowsMax + 1, starts_ms}, deadline)));
  size_t entries = 0;
  for (const SalesDay& day : days) entries += static_cast<size_t>(day.orders + day.refunds);
  if (entries > documents::kSalesRowsMax) {
    return api::problem(
        "action_refused",
        "This month has more than 100,000 sales and refunds. Export shorter periods.");
  }
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto books,
      postgres::all<SoldBook>(call.pool().query(
          kBestSoldBooks, {now_ms - kRankedDays * kDayLengthMs, kRankedSalesMax}, deadline)));
  json::Object summary{{"today", absl::FormatCivilTime(today)},
                       {"days", json::encode(days)},
                       {"bestsellers", json::Array()},
                       {"low_stock", json::Array()}};
  for (const SoldBook& book : books) {
    summary.at(book.list).as_array().push_back(json::Object{{"book_id", book.book_id},
                                                            {"title", book.title},
                                                            {"copies", book.copies},
                                                            {"available", book.available}});
  }
  return summary;
}

}  // namespace

void add_sales_summary_route(api::Routes& routes, const CurrentShop& current_shop) {
  routes.add(kGetSalesSummary, show_sales_summary, current_shop);
}

}  // namespace bookstore::fulfilment_routes
