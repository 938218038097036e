#include <gtest/gtest.h>
#include <unistd.h>

#include "fulfilment/balance.h"
#include "fulfilment/store.h"
#include "postgres/migrate.h"
#include "tests/fakes/postgres/test_database.h"

namespace bookstore::fulfilment {
namespace {

namespace fs = std::filesystem;

constexpr char kOrdersBeforeFulfilment[] = R"(
  INSERT INTO orders.orders (order_id, state, updated_at, revision, attempt, lease_until, key_scope,
    key_hash, fingerprint, customer_name, customer_email, customer_key, billing_address,
    shipping_class, currency, total_minor, answer_body, completed_transaction)
  SELECT id, state, now() - age::interval, 1, 1, now(), sha256(''), sha256(id::bytea), sha256(''),
    'Ada', 'ada@example.org', '', '{a,b,c,d,e,f}', 'standard', 'EUR', 300, '',
    CASE WHEN state = 'completed' THEN 1 END
  FROM (VALUES ('ord_' || repeat('1', 26), 'completed', '73 hours'),
               ('ord_' || repeat('2', 26), 'completed', '71 hours'),
               ('ord_' || repeat('3', 26), 'accepted', '73 hours')) AS o (id, state, age);
  INSERT INTO orders.order_line (order_id, position, book_id, title, quantity, unit_price_minor)
  SELECT order_id, n, 'bk_' || n, 'Title', n, 100 FROM orders.orders, generate_series(1, 2) n)";

TEST(FulfilmentMigration, OnlyOrdersCompletedOverThreeDaysEarlierCountAsShipped) {
  if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
  postgres::TestDatabase database(/*migrated=*/false);
  const fs::path all = BOOKSTORE_SOURCE_DIR "/db/migrations";
  const fs::path earlier = fs::path(testing::TempDir()) / ("earlier-" + std::to_string(getpid()));
  fs::create_directories(earlier);
  for (const fs::directory_entry& file : fs::directory_iterator(all))
    if (file.path().filename() < "0064") fs::copy(file, earlier);
  const auto connection = database.pool().acquire(database.deadline()).value();
  const absl::Status prepared = migrate(*connection, earlier, database.deadline()).status();
  fs::remove_all(earlier);
  ASSERT_EQ(prepared, absl::OkStatus());
  ASSERT_EQ(connection->run(kOrdersBeforeFulfilment, database.deadline()), absl::OkStatus());
  ASSERT_EQ(migrate(*connection, all, database.deadline()).status(), absl::OkStatus());

  const auto id = [](char digit) { return base::OrderId{"ord_" + std::string(26, digit)}; };
  const Outcome old = cancel_by_buyer(database.pool(), id('1'), database.deadline()).value();
  EXPECT_EQ(old.rejection.value().problem, "too_late_to_cancel");
  EXPECT_EQ(old.record.order.fulfilment, "shipped");
  EXPECT_EQ(balance_of(old.record).status, Status::kShipped);
  for (const char digit : {'2', '3'}) {
    const Record record = read_record(database.pool(), id(digit), database.deadline()).value();
    EXPECT_NE(record.order.fulfilment, "shipped") << digit;
    EXPECT_TRUE(record.shipments.empty()) << digit;
  }
}

}  // namespace
}  // namespace bookstore::fulfilment
