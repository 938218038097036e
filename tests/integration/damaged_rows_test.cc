// Damages each nullable, array, time and encoded column of an order. No process may exit, and other
// orders must still be sold and packed (docs/adr/0109).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/audit/audit.h"
#include "cli/recovery/reconcile_procedure.h"
#include "contracts/methods.h"
#include "eventually.h"
#include "postgres/decode.h"
#include "running_platform.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

using ::testing::HasSubstr;

// For each such column of a table with an order id, SQL expressions of its type that the services
// never write.
constexpr char kDamages[] = R"sql(
  SELECT attrelid::regclass AS table, attname AS column, format(expression, attname) AS value
  FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_type t ON t.oid = atttypid,
  LATERAL (VALUES
    (NOT attnotnull, 'NULL'),
    (NOT attnotnull AND typname = 'text', $$'?'$$),
    (NOT attnotnull AND typname IN ('int4', 'int8'), '-1'),
    (NOT attnotnull AND typname = 'float8', $$'NaN'$$),
    (typname = 'timestamptz', $$'infinity'$$),
    (typname = 'timestamptz', $$'-infinity'$$),
    (typcategory = 'A', 'array_append(%I[2:], NULL)'),
    (typcategory = 'A', 'ARRAY[%I]'),
    (typcategory = 'A', $$'{}'$$),
    (typname = 'bytea', $$'\xff'$$),
    (typname = 'bytea', $$''$$),
    (typname = 'jsonb', $$'1'$$)) damage (applies, expression)
  WHERE applies AND relnamespace = 'orders'::regnamespace AND relkind = 'r' AND attnum > 0
    AND attrelid IN (SELECT attrelid FROM pg_attribute WHERE attname = 'order_id')
  ORDER BY relname, attnum, expression)sql";

// Copies the order $1 as $2, in the state $3 and with a lease that keeps the workers away.
constexpr char kCopyOrder[] = R"(
  INSERT INTO orders.orders SELECT copy.* FROM orders.orders o, jsonb_populate_record(o,
    jsonb_build_object('order_id', $2::text, 'state', $3::text, 'submit_bytes', $4::bytea,
      'lease_until', now() + interval '50 seconds', 'attempt', 1, 'payment_calls', 0,
      'executor_index', 0)) copy
  WHERE o.order_id = $1)";

struct Damage {
  std::string table, column, value;
};
BOOST_DESCRIBE_STRUCT(Damage, (), (table, column, value))

class DamagedRows : public ::testing::Test {
 protected:
  static void TearDownTestSuite() { platform_.reset(); }

  void SetUp() override {
    if (const std::string reason = TestPlatform::reason_to_skip(); !reason.empty())
      GTEST_SKIP() << reason;
    if (platform_ == nullptr) {
      platform_ = std::make_unique<TestPlatform>();
      ASSERT_EQ(platform_->start(), absl::OkStatus());
    }
    shop_ = std::make_unique<cli::ShopClient>(platform_->endpoints(), platform_->clock());
    json::Object body = json::parse(new_body(3)).value().as_object();
    json::Object address = body.at("billing_address").as_object();
    address["name"] = "Ada Lovelace";
    body["shipping_address"] = address;
    body_ = json::write(body);
    key_ = new_key();
    id_ = sell(body_, key_);
  }
  void TearDown() override {
    if (platform_ == nullptr) return;
    EXPECT_EQ(platform_->unexpected_exits(), "");
  }

  static base::Deadline deadline() { return base::Deadline::after(platform_->clock(), 60'000); }
  static std::string new_ulid() { return ids::make_ulid(platform_->clock(), platform_->random()); }
  static std::string new_key() { return "it-" + new_ulid(); }
  static std::string new_body(int64_t copies) {
    return cli::checkout_body(cli::make_shopper(platform_->clock(), platform_->random()),
                              {kPlenty.id, copies});
  }
  static absl::StatusOr<postgres::Result> sql(const std::string& text,
                                              std::vector<postgres::Param> params = {}) {
    return platform_->pool().query({text}, std::move(params), deadline());
  }
  static std::vector<Damage> damages() { return postgres::all<Damage>(sql(kDamages)).value(); }

  // Returns false if a constraint prevents the damage, or if the order has no row in that table.
  static bool apply(const Damage& damage, const std::string& id) {
    const auto updated = sql("UPDATE " + damage.table + " SET " + damage.column + " = " +
                                 damage.value + " WHERE order_id = $1",
                             {id});
    EXPECT_TRUE(updated.ok() || postgres::sqlstate(updated.status()).starts_with("23"))
        << updated.status();
    return updated.ok() && updated->affected() > 0;
  }

  // A lease is not notified, so this polls.
  static bool becomes_empty(const std::string& query) {
    return eventually([&] { return sql(query).value().empty(); }, 60'000);
  }

  // Sends a POST if there is a body. The status is 0 if there is no response.
  static http::Response admin(const std::string& path, const std::string& body = "") {
    const auto& endpoints = platform_->endpoints();
    const std::string token = base::read_file(endpoints.admin_token_file).value().substr(0, 64);
    http::Client client("127.0.0.1", endpoints.http_port, platform_->clock());
    return client
        .request(body.empty() ? "GET" : "POST", "/admin/v1" + path,
                 {{"Authorization", "Bearer " + token},
                  {"Content-Type", "application/json"},
                  {"Idempotency-Key", new_key()}},
                 body, deadline())
        .value_or(http::Response{.status = 0});
  }
  static void create(const std::string& id, const std::string& collection,
                     const std::string& fields) {
    const auto version = postgres::one<std::string>(
        sql("SELECT revision FROM orders.orders WHERE order_id = $1", {id}));
    const http::Response response =
        admin("/orders/" + id + "/" + collection,
              "{" + fields + ",\"version\":" + version.value_or("0") + "}");
    EXPECT_EQ(response.status / 100, 2) << response.body;
  }

  std::string sell(const std::string& body, const std::string& key) {
    const auto response = shop_->checkout(body, key);
    const std::string id = text_of(response, "/id");
    EXPECT_EQ(cli::text_at(shop_->wait_for_end(id, deadline()).value_or(nullptr), "/status"),
              "completed")
        << text_of(response, "/code");
    return id;
  }
  void sell_and_pack_another_order() {
    const std::string id = sell(new_body(1), new_key());
    EXPECT_THAT(admin("/packing").body, HasSubstr("\"id\":\"" + id));
    EXPECT_EQ(admin("/packing/slips").status, 200);
    create(id, "shipments", R"("carrier":"DHL")");
  }

  // Requests for the order may fail, but must get a response. Lists must succeed.
  void read_order_everywhere() {
    for (const char* suffix : {"", "/timeline", "/receipt", "/fulfilment"}) {
      EXPECT_NE(admin("/orders/" + id_ + suffix).status, 0) << suffix;
      EXPECT_OK(shop_->request("GET", "/v1/orders/" + id_ + suffix, "", id_)) << suffix;
    }
    EXPECT_OK(shop_->checkout(body_, key_));
    EXPECT_NE(admin(kSalesExport).status, 0);
    EXPECT_THAT(admin("/orders?q=" + id_).body, HasSubstr("\"id\":\"" + id_));
    for (const char* list : {"/tasks", "/changes", "/messages"})
      EXPECT_EQ(admin(list).status, 200) << list;
    EXPECT_EQ(own_orders().status, 200);
  }
  http::Response own_orders() {
    return shop_->request("GET", "/v1/customers/me/orders", "", id_)
        .value_or(http::Response{.status = 0});
  }

  std::string copy_order(const std::string& state) {
    contracts::executor::SubmitRequest submit;
    submit.set_order_id("ord_" + new_ulid());
    submit.add_lines()->set_book_id(kPlenty.id);
    submit.mutable_lines(0)->set_quantity(1);
    submit.mutable_amount()->set_currency("EUR");
    submit.mutable_amount()->set_minor(kPlenty.price_minor);
    submit.set_card_token("unknown");
    submit.set_shipping_class(common::v1::SHIPPING_CLASS_STANDARD);
    EXPECT_EQ(sql(kCopyOrder,
                  {id_, submit.order_id(), state, postgres::Bytes{submit.SerializeAsString()}})
                  .status(),
              absl::OkStatus());
    return submit.order_id();
  }

  static constexpr char kSalesExport[] = "/sales/export?from=2020-01-01&to=2200-01-01";
  static inline std::unique_ptr<TestPlatform> platform_;
  std::unique_ptr<cli::ShopClient> shop_;
  std::string body_, key_, id_;  // Of the order that the test damages.
};

TEST_F(DamagedRows, ListsMarkTheOrderAndReportsNameItAndFail) {
  platform_->enforce_contract(*shop_);
  ASSERT_TRUE(apply({"orders.orders", "shipping_address[2]", "NULL"}, id_));
  const auto names_it = HasSubstr("damaged row " + id_ + ": shipping_address");
  EXPECT_THAT(admin("/orders").body, names_it);
  EXPECT_THAT(admin("/packing").body, HasSubstr("\"damaged\":[\"" + id_));
  EXPECT_THAT(own_orders().body, HasSubstr("\"damaged\":true"));
  for (const std::string& path : {"/orders/" + id_, std::string(kSalesExport)}) {
    EXPECT_EQ(admin(path).status, 503) << path;
    EXPECT_THAT(admin(path).body, names_it);
  }
  const cli::AuditReport report = cli::audit(platform_->pool(), deadline()).value();
  EXPECT_FALSE(report.ok());
  EXPECT_THAT(report.to_string(), names_it);
  cli::reconcile::Procedure reconcile(platform_->pool(), {.payment = "127.0.0.1:1"});
  EXPECT_THAT(reconcile.assess().status().ToString(), names_it);
  http::Client metrics("127.0.0.1", platform_->endpoints().orchestrator_metrics_port(),
                       platform_->clock());
  EXPECT_THAT(metrics.request("GET", "/metrics", {}, "", deadline()).value().body,
              ::testing::ContainsRegex("bookstore_database_damaged_rows_total [1-9]"));

  ASSERT_TRUE(apply({"orders.orders", "shipping_address[2]", "''"}, id_));
  create(id_, "shipments", R"("carrier":"DHL")");
}

TEST_F(DamagedRows, OtherOrdersAreSoldAndPackedWhicheverColumnIsDamaged) {
  create(id_, "shipments", R"("carrier":"DHL","lines":[{"book_id":"it_plenty","quantity":1}])");
  create(id_, "refunds", R"("reason":"late","amount":100)");
  ASSERT_TRUE(becomes_empty("SELECT FROM orders.refund WHERE status <> 'succeeded'"));
  int applied = 0;
  for (const Damage& damage : damages()) {
    SCOPED_TRACE(damage.table + "." + damage.column + " = " + damage.value);
    const auto originals =
        postgres::all<std::string>(sql("SELECT quote_nullable(" + damage.column + ") FROM " +
                                           damage.table + " WHERE order_id = $1",
                                       {id_}))
            .value();
    if (originals.empty() || !apply(damage, id_)) continue;
    ++applied;
    EXPECT_OK(sql("SELECT orders.request_refund_sync($1)", {id_}));
    read_order_everywhere();
    sell_and_pack_another_order();
    ASSERT_EQ(platform_->unexpected_exits(), "");
    ASSERT_FALSE(HasFailure());
    apply({damage.table, damage.column, originals[0]}, id_);
  }
  EXPECT_GT(applied, 80);
}

TEST_F(DamagedRows, WorkersContinueAfterLeasingDamagedOrders) {
  for (const Damage& damage : damages()) {
    if (damage.table != "orders.orders") continue;
    for (const char* state : {"awaiting_payment", "submitting"}) apply(damage, copy_order(state));
  }
  const std::string undamaged_id = copy_order("submitting");
  ASSERT_OK(sql("UPDATE orders.orders SET lease_until = now() WHERE payment_calls = 0"));
  EXPECT_TRUE(becomes_empty("SELECT FROM orders.orders WHERE attempt = 1 AND payment_calls = 0"));
  // The copy has no authorisation, so the executor fails it.
  EXPECT_EQ(
      cli::text_at(shop_->wait_for_end(undamaged_id, deadline()).value_or(nullptr), "/status"),
      "failed");
  sell_and_pack_another_order();
}

}  // namespace
}  // namespace bookstore::integration
