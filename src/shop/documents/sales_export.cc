#include "documents/sales_export.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "catalogue/tables/cells.h"
#include "documents/variables.h"
#include "i18n/locale_data.h"
#include "money/money.h"
#include "orders/rows.h"
#include "postgres/decode.h"

namespace bookstore::documents {
namespace {

constexpr char kSalesHeader[] =
    "\xEF\xBB\xBF"
    "date,time,type,order_id,refund_id,refund_status,country,tax_country,tax_rate_percent,net,"
    "tax,gross,currency,written_off,tax_region,tax_jurisdiction,charged_back\r\n";

// Each sale and refund yields at least one row, so a result below the limit is complete. The two
// kinds of sales have separate indexes. The updated_at of a completed order is the time of its
// completion, and never changes again.
constexpr postgres::Statement kSalesAndRefunds{R"(
  WITH sold AS NOT MATERIALIZED (
    SELECT updated_at AS at, order_id, currency, tax_country, billing_address, shipping_address,
      tax_region, tax_jurisdiction, total_minor, anonymised_at
    FROM orders.orders WHERE state = 'completed' AND NOT hidden
      AND updated_at >= to_timestamp($1 / 1000.0) AND updated_at < to_timestamp($2 / 1000.0))
  SELECT date_trunc('milliseconds', at) AS at_ms, '' AS customer_name, * FROM (
    SELECT at, order_id, currency, tax_country, billing_address, shipping_address,
      tax_region, tax_jurisdiction, '' AS refund_id, '' AS status, rate,
      coalesce(gross, total_minor)::bigint AS gross, coalesce(tax, 0)::bigint AS tax,
      (SELECT written_off_minor FROM payment.published_resolutions
       WHERE order_id = sale.order_id AND part.lowest_rate IS NOT FALSE) AS written_off,
      0 AS charged_back
    FROM ((SELECT * FROM sold WHERE anonymised_at IS NULL ORDER BY at LIMIT $3) UNION ALL
          (SELECT * FROM sold WHERE anonymised_at IS NOT NULL ORDER BY at LIMIT $3)) sale
    LEFT JOIN LATERAL (
      SELECT rate_millipercent AS rate, sum(goods_minor + delivery_minor) AS gross,
        sum(goods_tax_minor + delivery_tax_minor) AS tax,
        rank() OVER (ORDER BY rate_millipercent) = 1 AS lowest_rate
      FROM orders.order_line WHERE order_id = sale.order_id GROUP BY 1) part ON true
    UNION ALL
    SELECT r.created_at, o.*, refund_id, status, rate, -gross::bigint, -tax::bigint, NULL,
      CASE WHEN lowest_rate THEN settled_minor END
    FROM (
      SELECT created_at, order_id, refund_id, settled_minor,
        CASE WHEN orders.is_charged_back(refund) THEN 'charged_back' ELSE status END AS status
      FROM orders.refund WHERE amount_minor > 0 AND NOT orders.is_hidden(order_id)
        AND created_at >= to_timestamp($1 / 1000.0) AND created_at < to_timestamp($2 / 1000.0)
      ORDER BY created_at LIMIT $3) r,
    LATERAL (
      SELECT order_id, currency, tax_country, billing_address, shipping_address, tax_region,
        tax_jurisdiction
      FROM orders.orders WHERE order_id = r.order_id OFFSET 0) o,
    LATERAL (SELECT *, rank() OVER (ORDER BY rate) = 1 AS lowest_rate FROM (
      SELECT (SELECT rate_millipercent FROM orders.order_line
              WHERE order_id = r.order_id AND book_id = p.book_id) AS rate,
        sum(goods_minor + delivery_minor) AS gross, sum(goods_tax_minor + delivery_tax_minor) AS tax
      FROM orders.refund_part p WHERE refund_id = r.refund_id AND goods_minor + delivery_minor > 0
      GROUP BY 1) by_rate) part
  ) entry ORDER BY at, order_id, refund_id, rate LIMIT $3)"};

std::string sales_record(const postgres::Row& row, const std::string& time_zone) {
  const base::WallMs at_ms = row.int64("at_ms");
  const std::string time = base::format_rfc3339(at_ms + i18n::utc_offset_ms(time_zone, at_ms));
  const std::string country = orders::destination_of(row).address.country;
  const auto text = [&](std::string_view column) {
    return catalogue::tables::exported_cell(std::string(row.raw(column)));
  };
  // Amounts bypass the protection against formulas, which would turn a negative one into text.
  const auto amount = [&](int64_t minor) {
    return money::format_amount({row.text("currency"), minor});
  };
  const auto rate = row.maybe_int64("rate");
  const int64_t gross_minor = row.int64("gross"), tax_minor = row.int64("tax");
  const std::vector<std::string> cells = {time.substr(0, 10),
                                          time.substr(11, 8),
                                          row.raw("refund_id").empty() ? "sale" : "refund",
                                          text("order_id"),
                                          text("refund_id"),
                                          text("status"),
                                          catalogue::tables::exported_cell(country),
                                          text("tax_country"),
                                          rate ? percent_digits(static_cast<int32_t>(*rate)) : "",
                                          amount(gross_minor - tax_minor),
                                          amount(tax_minor),
                                          amount(gross_minor),
                                          text("currency"),
                                          amount(row.maybe_int64("written_off").value_or(0)),
                                          text("tax_region"),
                                          text("tax_jurisdiction"),
                                          amount(row.maybe_int64("charged_back").value_or(0))};
  return absl::StrJoin(cells, ",") + "\r\n";
}

}  // namespace

absl::StatusOr<std::string> export_sales(postgres::Pool& pool, base::WallMs from_ms,
                                         base::WallMs until_ms, const std::string& time_zone,
                                         base::Deadline deadline, size_t rows_max) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, pool.query(kSalesAndRefunds, {from_ms, until_ms, rows_max + 1}, deadline));
  if (rows.rows() > rows_max)
    return absl::OutOfRangeError(absl::StrCat("The period has more than ", rows_max, " rows."));
  std::string file = kSalesHeader;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(
      rows, [&](const postgres::Row& row) { file += sales_record(row, time_zone); }));
  return file;
}

}  // namespace bookstore::documents
