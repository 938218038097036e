#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "base/csv.h"
#include "documents/example.h"
#include "documents/packing_store.h"
#include "documents/sales_export.h"
#include "fulfilment/store.h"
#include "orders/operator_view.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::documents {
namespace {

using orders::ShippingClass;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Ids = std::vector<std::string>;

const base::WallMs kMarchMs = base::wall_from_civil({2026, 3, 1, 0, 0, 0});
const base::WallMs kAprilMs = base::wall_from_civil({2026, 4, 1, 0, 0, 0});

class OwnerQueries : public orders::OrdersStore {
 protected:
  // Stores the example order as completed at `paid_at`. Ids increase with each call.
  std::string completed(ShippingClass shipping_class = ShippingClass::kStandard,
                        const std::string& paid_at = "2026-03-02 10:00Z") {
    const orders::Order example = example_record().order;
    orders::Claim order = new_claim(absl::StrCat("key", ++keys_));
    order.order_id = {absl::StrCat("ord_01KJPZKE80", absl::Dec(keys_, absl::kZeroPad16))};
    order.shipping_class = shipping_class;
    order.lines = example.lines;
    order.total = example.total;
    order.terms = example.terms;
    claim(order);
    update(order.order_id.value,
           "state = 'completed', completed_transaction = 1, response_status = 202, response_body = "
           "'', "
           "updated_at = '" +
               paid_at + "'");
    return order.order_id.value;
  }
  static void update(const std::string& id, const std::string& assignments) {
    sql("UPDATE orders.orders SET " + assignments + " WHERE order_id = '" + id + "'");
  }
  void ship(const std::string& id, std::vector<fulfilment::ShipmentLine> lines = {}) {
    const auto shipped =
        fulfilment::ship(pool_, {{id}, read({id}).revision}, {"key", ""},
                         {.lines = std::move(lines), .carrier = "DHL"}, deadline());
    ASSERT_TRUE(shipped.ok() && !shipped->rejection) << shipped.status();
  }
  std::string refund(const std::string& id, const fulfilment::RefundRequest& request) {
    const auto outcome = fulfilment::refund(pool_, {{id}, read({id}).revision},
                                            {absl::StrCat(++keys_), ""}, request, deadline());
    EXPECT_TRUE(outcome.ok() && !outcome->rejection) << outcome.status();
    sql("UPDATE orders.refund SET created_at = '2026-03-10 12:00Z'");
    return outcome.ok() ? outcome->id : "";
  }
  Ids to_pack(const std::string& after, size_t limit) {
    Ids ids;
    const auto found = list_orders_to_pack(pool_, after, limit, deadline());
    EXPECT_OK(found);
    for (const ids::OrderId& id : found.value_or(std::vector<ids::OrderId>()))
      ids.push_back(id.value);
    return ids;
  }
  Ids listed(const orders::ListQuery& query) {
    Ids ids;
    const auto found = orders::list_orders(pool_, query, deadline());
    EXPECT_OK(found);
    for (const auto& order : found.value_or(orders::OrderList()).orders)
      ids.push_back(order.id.value);
    return ids;
  }
  // Returns the rows of March without the header.
  std::string sales() {
    const auto file = export_sales(pool_, kMarchMs, kAprilMs, "UTC", deadline());
    EXPECT_OK(file);
    return file.ok() ? file->substr(file->find('\n') + 1) : "";
  }

  postgres::Pool pool_{{database().conninfo(), 1}, clock_};
};

TEST_F(OwnerQueries, OrdersToPackAreExpressFirstThenOldestAcrossPages) {
  const std::string economy = completed(ShippingClass::kEconomy), shipped = completed();
  const std::string partly = completed(), express = completed(ShippingClass::kExpress);
  update(completed(), "anonymised_at = now()");
  submitting();
  ship(shipped);
  ship(partly, {{"bk_1", 1}});
  EXPECT_THAT(to_pack("", 10), ElementsAre(express, economy, partly));
  ship(express);  // The cursor's order may leave the list.
  EXPECT_THAT(to_pack(express, 1), ElementsAre(economy));
  EXPECT_THAT(to_pack(economy, 10), ElementsAre(partly));
  EXPECT_THAT(to_pack(partly, 10), IsEmpty());
}

TEST_F(OwnerQueries, TasksListEachOpenMatterOncePerOrder) {
  const std::string first = completed(), second = completed();
  for (int i = 0; i < 2; ++i) refund(first, {.amount_minor = 100});
  const std::string unknown = refund(second, {.amount_minor = 100});
  refund(second, {.amount_minor = 100});
  sql(absl::StrCat(
      "UPDATE orders.refund SET status = 'failed', status_changed_at = '2026-03-05Z' WHERE "
      "order_id = '",
      first, "'; UPDATE orders.refund SET status = 'unknown' WHERE refund_id = '", unknown,
      "'; INSERT INTO orders.withdrawal VALUES ('", first, "', '', '2026-03-04Z', NULL), ('",
      second, "', '', now(), now()); INSERT INTO orders.dispute VALUES ('", first,
      "', 'a', 'won', '', 1, now()), ('", second,
      "', 'b', 'inquiry', '', 1, '2026-03-06Z'); "
      "INSERT INTO orders.unmatched_refund VALUES ('",
      second, "', 're', 1, '2026-03-07Z')"));
  const auto tasks = read_tasks(pool_, deadline());
  ASSERT_OK(tasks);
  Ids found;
  for (const Tasks::Task& task : tasks->orders) found.push_back(task.order_id + task.kind);
  EXPECT_THAT(found, ElementsAre(first + "withdrawal", first + "refund_failed", second + "dispute",
                                 second + "unmatched_refund", second + "refund_unknown"));
  EXPECT_EQ(tasks->to_pack, 2);
}

TEST_F(OwnerQueries, FailedRefundIsNoTaskWhileADisputeIsOpenOrHasPaidIt) {
  const std::string id = completed();
  ship(id);
  refund(id, {.amount_minor = 100});
  sql("UPDATE orders.refund SET status = 'failed';"
      "INSERT INTO orders.dispute SELECT order_id, 'dp', 'open', '', 100 FROM orders.refund");
  const auto tasks_if = [&](const std::string& status) {
    sql("UPDATE orders.dispute SET status = '" + status + "'");
    sql("SELECT orders.store_balance(order_id) FROM orders.dispute");
    Ids kinds;
    const Tasks tasks = read_tasks(pool_, deadline()).value();
    for (const Tasks::Task& task : tasks.orders) kinds.push_back(task.kind);
    return kinds;
  };
  EXPECT_THAT(tasks_if("open"), ElementsAre("dispute"));
  EXPECT_THAT(tasks_if("lost"), IsEmpty());
  EXPECT_THAT(sales(), HasSubstr(",charged_back,"));
  sql("UPDATE orders.dispute SET amount_minor = 30");
  EXPECT_THAT(tasks_if("lost"), ElementsAre("refund_failed"));
  EXPECT_THAT(sales(), ::testing::AllOf(HasSubstr(",failed,"), HasSubstr(",0.30\r\n")));
  EXPECT_THAT(tasks_if("won"), ElementsAre("refund_failed"));
  sql("UPDATE orders.refund SET status = 'succeeded'; UPDATE orders.refund_part SET returned = 1");
  EXPECT_THAT(tasks_if("won"), ElementsAre("refund_due"));
}

TEST_F(OwnerQueries, OrderListFiltersByFulfilmentAndTimeOfPlacing) {
  const std::string standard = completed(), express = completed(ShippingClass::kExpress);
  const std::string shipped = completed(), anonymised = completed();
  ship(shipped);
  update(anonymised, "anonymised_at = now()");
  const base::WallMs before_ms = clock_.wall_ms();
  const std::string today = submitting().order_id.value;
  EXPECT_THAT(listed({.fulfilment = "unshipped"}), ElementsAre(anonymised, express, standard));
  EXPECT_THAT(listed({.after = anonymised, .limit = 1, .fulfilment = "unshipped"}),
              ElementsAre(express));
  EXPECT_THAT(listed({.fulfilment = "shipped"}), ElementsAre(shipped));
  EXPECT_THAT(listed({.search = "ada", .fulfilment = "shipped"}), ElementsAre(shipped));
  EXPECT_THAT(listed({.state = orders::State::kSubmitting, .fulfilment = "unshipped"}), IsEmpty());
  EXPECT_THAT(listed({.from_ms = before_ms}), ElementsAre(today));
  EXPECT_THAT(listed({.state = orders::State::kSubmitting, .until_ms = before_ms}), IsEmpty());
  EXPECT_THAT(listed({.from_ms = kMarchMs, .until_ms = kAprilMs}),
              ElementsAre(anonymised, shipped, express, standard));
}

TEST_F(OwnerQueries, ExportHasOneRowPerRateAndNegativeRefunds) {
  const std::string id = completed();
  const std::string refund_id = refund(id, {.lines = {{"bk_1", 1}}});
  const std::string sale = "2026-03-02,10:00:00,sale," + id + ",,,GB,DE,";
  EXPECT_EQ(
      sales(),
      absl::StrCat(sale, "7,28.29,1.98,30.27,EUR,0.00,,,0.00\r\n", sale,
                   "19,11.08,2.11,13.19,EUR,0.00,,,0.00\r\n2026-03-10,12:00:00,refund,", id, ",",
                   refund_id, ",requested,GB,DE,7,-12.53,-0.88,-13.41,EUR,0.00,,,0.00\r\n"));
}

TEST_F(OwnerQueries, ExportOfFullyRefundedOrdersSumsToZeroPerRate) {
  for (int order = 0; order < 5; ++order) {
    const std::string id = completed();
    for (int step = 0; step < order; ++step)
      refund(id, {.amount_minor = 1 + static_cast<int64_t>(random_.next() % 1'000)});
    refund(id, {.all = true});
  }
  const std::string file = sales();
  base::CsvReader reader(file);
  std::map<std::pair<std::string, size_t>, int64_t> sums;  // By rate and column.
  for (base::CsvRecord row; reader.next(row);) {
    for (const size_t column : {9, 10, 11}) {
      std::erase(row.fields.at(column), '.');
      sums[{row.fields[8], column}] += std::stoll(row.fields[column]);
    }
  }
  EXPECT_EQ(sums.size(), 6u);
  for (const auto& [key, sum] : sums) EXPECT_EQ(sum, 0) << key.first << "% " << key.second;
}

TEST_F(OwnerQueries, ExportCoversExactlyThePeriodOfPaymentIncludingAnonymisedOrders) {
  const auto paid_at = [&](const char* time) { return completed(ShippingClass::kStandard, time); };
  const std::string first = paid_at("2026-03-01 00:00Z");
  const std::string last = paid_at("2026-03-31 23:59:59.9999Z");
  const Ids outside = {paid_at("2026-02-28 23:59:59.9999Z"), paid_at("2026-04-01 00:00Z")};
  update(first, "anonymised_at = now()");
  const std::string file = sales();
  EXPECT_THAT(file, HasSubstr("2026-03-01,00:00:00,sale," + first));
  EXPECT_THAT(file, HasSubstr("2026-03-31,23:59:59,sale," + last));
  for (const std::string& id : outside) EXPECT_THAT(file, ::testing::Not(HasSubstr(id)));
  EXPECT_OK(export_sales(pool_, kMarchMs, kAprilMs, "UTC", deadline(), 4));
  EXPECT_TRUE(
      absl::IsOutOfRange(export_sales(pool_, kMarchMs, kAprilMs, "UTC", deadline(), 3).status()));
}

TEST_F(OwnerQueries, ExportGuardsFormulas) {
  update(completed(), "billing_address[6] = '=A1;B1'");
  EXPECT_THAT(sales(), HasSubstr(",\"'=A1;B1\",DE,"));
}

// As in orders/query_plans_test.cc, the plans are made while the tables are nearly empty.
TEST_F(OwnerQueries, CachedPlansDoNotScanOldOrders) {
  refund(completed(), {.amount_minor = 100});
  const auto run_queries = [&] {
    EXPECT_EQ(to_pack("", 10).size(), 1u);
    EXPECT_OK(read_tasks(pool_, deadline()));
    EXPECT_THAT(sales(), HasSubstr("refund"));
    for (const char* status : {"unshipped", "canceled", "shipped"})
      listed({.limit = 10, .fulfilment = status});
    EXPECT_EQ(listed({.from_ms = kMarchMs, .until_ms = kAprilMs}).size(), 1u);
  };
  for (int i = 0; i < 7; ++i) run_queries();
  sql("WITH old AS (INSERT INTO orders.orders SELECT c.* FROM orders.orders o, "
      "generate_series(1, 2000) i, jsonb_populate_record(o, jsonb_build_object("
      "'order_id', 'ord_' || lpad(i::text, 26, '0'), 'fulfilment', 'shipped', 'updated_at', "
      "'2020-01-01', 'anonymised_at', CASE WHEN i % 2 = 0 THEN now() END)) c RETURNING order_id) "
      "INSERT INTO orders.refund SELECT c.* FROM orders.refund r, old, "
      "jsonb_populate_record(r, jsonb_build_object('refund_id', old.order_id, "
      "'order_id', old.order_id, 'status', 'succeeded', 'created_at', '2020-01-01')) c");
  const int64_t before = postgres::rows_read(pool_);
  run_queries();
  EXPECT_LT(postgres::rows_read(pool_) - before, 500);
}

}  // namespace
}  // namespace bookstore::documents
