#include "tests/fakes/suggestions/test_orders.h"

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/status.h"

namespace bookstore::suggestions {

void TestOrders::run(const char* sql, std::vector<postgres::Param> params) {
  const auto result = database_.pool().query({sql}, std::move(params), database_.deadline());
  BOOKSTORE_CHECK(result.ok(), base::describe(result.status()));
}

void TestOrders::clear() {
  run("TRUNCATE orders.orders CASCADE", {});
  run("TRUNCATE suggestions.buyer_name, suggestions.purchase, suggestions.book_buyers, "
      "suggestions.pair_buyers, suggestions.neighbour, suggestions.ranking_weights, "
      "suggestions.cancellation",
      {});
  run("UPDATE suggestions.purchase_cursor SET transaction = -1, order_id = ''", {});
}

std::string TestOrders::complete(const std::string& customer_id, const std::string& email,
                                 const std::vector<std::string>& book_ids) {
  const std::string order_id = absl::StrFormat("ord_%026d", ++orders_);
  run("WITH placed AS (INSERT INTO orders.orders (order_id, state, revision, attempt, lease_until, "
      "tax_included, tax_country, delivery_days_min, delivery_days_max,"
      " key_hash, fingerprint, customer_name, customer_email, customer_key, "
      " billing_address, shipping_class, currency, total_minor, response_body, customer_id, "
      " completed_transaction) "
      " SELECT $1::text, 'completed', 5, 1, now(), true, 'DE', 0, 0, h, h, 'N', $2::text, "
      "sha256(convert_to($2::text, 'UTF8')), "
      "  array_fill(''::text, ARRAY[6]), 'standard', 'EUR', 1, '', $3, "
      "  pg_current_xact_id()::text::bigint "
      " FROM sha256(convert_to($1::text, 'UTF8')) AS h RETURNING order_id) "
      "INSERT INTO orders.order_line "
      "SELECT order_id, position, book_id, 'T', 1, 1, 'new', 0, 0, 1, 0, 0, 0 FROM placed, "
      " unnest($4::text[]) WITH ORDINALITY AS line(book_id, position)",
      {order_id, email, customer_id.empty() ? postgres::Param(std::nullopt) : customer_id,
       book_ids});
  run("SELECT pg_notify('orders_completed', '')", {});
  return order_id;
}

std::string TestOrders::customer(int n) {
  return absl::StrFormat("cus_%026d", n);
}

}  // namespace bookstore::suggestions
