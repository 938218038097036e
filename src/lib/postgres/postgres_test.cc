#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <latch>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "postgres/blockers.h"
#include "postgres/connect.h"
#include "postgres/listener.h"
#include "postgres/migrate.h"
#include "postgres/pool.h"
#include "postgres/schema_version.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::postgres {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::MatchesRegex;
using ::testing::Not;

class PostgresTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    database_ = std::make_unique<TestDatabase>(/*migrated=*/false);
    connection_ = open();
    run("CREATE TABLE shelf (id bigint PRIMARY KEY, title text, cover bytea,"
        " copies bigint CONSTRAINT shelf_copies CHECK (copies >= 0))");
  }

  base::Deadline deadline() const { return database_->deadline(); }
  base::Deadline in_ms(base::DurationMs ms) const {
    return base::Deadline::after(database_->clock(), ms);
  }
  std::unique_ptr<Connection> open() {
    auto connection = Connection::open(database_->conninfo(), database_->clock(), deadline());
    EXPECT_OK(connection);
    return *std::move(connection);
  }
  void run(const std::string& sql) {
    const absl::Status status = connection_->run(sql, deadline());
    ASSERT_OK(status);
  }
  int64_t count() {
    return (*connection_->query({"SELECT count(*) AS n FROM shelf"}, {}, deadline()))
        .row_or_die()
        .int64("n");
  }

  std::unique_ptr<TestDatabase> database_;
  std::unique_ptr<Connection> connection_;
};

constexpr Statement kPut{"INSERT INTO shelf (id, title, cover, copies) VALUES ($1, $2, $3, $4)"};

TEST_F(PostgresTest, SessionOverridesTheDefaultsOfTheServer) {
  const std::pair<std::string, std::string> defaults[] = {
      {"synchronous_commit", "off"},
      {"client_min_messages", "error"},
      {"default_transaction_isolation", "serializable"},
      {"lock_timeout", "1min"},
      {"idle_session_timeout", "1min"},
      {"search_path", "other"},
      {"standard_conforming_strings", "off"},
      {"extra_float_digits", "-3"}};
  for (const auto& [name, value] : defaults) {
    const auto session = Connection::open(
        with_option(database_->conninfo(), "options", absl::StrCat("-c ", name, "=", value)),
        database_->clock(), deadline());
    ASSERT_OK(session);
    const auto rows =
        (*session)->query({"SELECT current_setting($1) AS value"}, {name}, deadline());
    EXPECT_NE(rows->row_or_die().text("value"), value) << name;
  }
}

TEST_F(PostgresTest, ScalarValuesRoundTrip) {
  const std::string cover("\0\x01\xff'\\\n", 6);
  const std::string title = "L'Étranger \"1942\" {a,b} \\ 書";
  ASSERT_OK(connection_->query(kPut, {1, title, Bytes{cover}, 3}, deadline()));
  ASSERT_OK(connection_->query(kPut, {2, std::nullopt, std::nullopt, std::nullopt}, deadline()));

  const auto result = connection_->query(
      {"SELECT *, copies > 2 AS many, copies / 2.0 AS half FROM shelf ORDER BY id"}, {},
      deadline());
  ASSERT_OK(result);
  const Row first = result->row_or_die();
  EXPECT_EQ(first.text("title"), title);
  EXPECT_EQ(first.text("cover"), cover);
  EXPECT_EQ(first.int64("copies"), 3);
  EXPECT_TRUE(first.boolean("many"));
  EXPECT_EQ(first.real("half"), 1.5);
  const Row second = result->row_or_die(1);
  EXPECT_TRUE(second.is_null("cover"));
  EXPECT_EQ(second.maybe_text("title"), std::nullopt);
  EXPECT_EQ(second.maybe_int64("copies"), std::nullopt);
}

TEST_F(PostgresTest, ArraysRoundTrip) {
  const std::vector<std::string> words = {"",           "NULL",        "a,b", "{}",
                                          "\"quoted\"", "back\\slash", "é"};
  const std::vector<int64_t> numbers = {INT64_MIN, -1, 0, INT64_MAX};
  const auto result = connection_->query(
      {"SELECT $1::text[] AS words, $2::bigint[] AS numbers, $3::text[] AS nothing,"
       " (SELECT count(*) FROM unnest($1::text[])) AS n, ($4::bytea[])[2] AS second"},
      {words, numbers, std::vector<std::string>{},
       std::vector<Bytes>{{"a"}, {std::string("\0'\\\"", 4)}}},
      deadline());
  ASSERT_OK(result);
  const Row row = result->row_or_die();
  EXPECT_EQ(row.texts("words"), words);
  EXPECT_EQ(row.int64s("numbers"), numbers);
  EXPECT_EQ(row.texts("nothing"), std::vector<std::string>{});
  EXPECT_EQ(row.int64("n"), static_cast<int64_t>(words.size()));
  EXPECT_EQ(row.text("second"), std::string("\0'\\\"", 4));
}

TEST_F(PostgresTest, ErrorsMapToCodesAndOmitValues) {
  ASSERT_OK(connection_->query(kPut, {1, "Emma", std::nullopt, 1}, deadline()));

  const auto twice = connection_->query(kPut, {1, "secret", std::nullopt, 1}, deadline()).status();
  EXPECT_EQ(twice.code(), absl::StatusCode::kAlreadyExists);
  EXPECT_EQ(constraint(twice), "shelf_pkey");
  const auto negative =
      connection_->query(kPut, {2, "secret", std::nullopt, -1}, deadline()).status();
  EXPECT_EQ(negative.code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(constraint(negative), "shelf_copies");
  EXPECT_EQ(sqlstate(negative), "23514");
  const auto shape =
      connection_->query({"SELECT $1::text::bigint"}, {"secret"}, deadline()).status();
  EXPECT_EQ(shape.code(), absl::StatusCode::kInvalidArgument);
  const auto ours = connection_->query({"SELECT nothing FROM nowhere"}, {}, deadline()).status();
  EXPECT_EQ(ours.code(), absl::StatusCode::kInternal);
  for (const auto& status : {twice, negative, shape, ours}) {
    EXPECT_THAT(base::str(status.message()), Not(HasSubstr("secret")));
  }
  EXPECT_EQ(count(), 1);  // The connection is still usable.
}

TEST_F(PostgresTest, UnreachableServerIsUnavailableAndPasswordIsHidden) {
  const auto unreachable =
      Connection::open("host=/nowhere dbname=x password=hunter2", database_->clock(), in_ms(2'000));
  EXPECT_EQ(unreachable.status().code(), absl::StatusCode::kUnavailable);
  EXPECT_THAT(base::str(unreachable.status().message()), Not(HasSubstr("hunter2")));
}

TEST_F(PostgresTest, BatchIsAtomic) {
  Batch batch(*connection_);
  for (int id = 1; id <= 500; ++id)
    batch.add(kPut, {id, std::string(2'000, 'x'), std::nullopt, id});
  const size_t sum = batch.add({"SELECT sum(copies)::bigint AS n FROM shelf"}, {});
  const auto results = batch.run(deadline());
  ASSERT_OK(results);
  EXPECT_EQ((*results)[sum].row_or_die().int64("n"), 500 * 501 / 2);
  EXPECT_EQ((*results)[0].affected(), 1);

  batch.add(kPut, {501, "new", std::nullopt, 1});
  batch.add(kPut, {7, "again", std::nullopt, 1});
  batch.add(kPut, {502, "never", std::nullopt, 1});
  const auto failed = batch.run(deadline());
  EXPECT_EQ(failed.status().code(), absl::StatusCode::kAlreadyExists);
  EXPECT_EQ(constraint(failed.status()), "shelf_pkey");
  EXPECT_THAT(base::str(failed.status().message()), HasSubstr("statement 1 "));
  EXPECT_EQ(count(), 500);
}

TEST_F(PostgresTest, BatchMayExceedSocketBuffers) {
  // 200 results of 100 kB arrive while 20 MB of parameters are still being sent.
  const std::string big(100'000, 'y');
  Batch batch(*connection_);
  for (int i = 0; i < 200; ++i) batch.add({"SELECT $1::text AS echo"}, {big});
  const auto results = batch.run(deadline());
  ASSERT_OK(results);
  for (const Result& result : *results)
    EXPECT_EQ(result.row_or_die().raw("echo").size(), big.size());
}

TEST_F(PostgresTest, UncommittedTransactionRollsBack) {
  {
    auto transaction = Transaction::begin(*connection_, deadline());
    ASSERT_OK(transaction);
    ASSERT_OK(transaction->query(kPut, {1, "a", std::nullopt, 1}));
  }
  EXPECT_FALSE(connection_->in_transaction());
  EXPECT_EQ(count(), 0);

  auto transaction = Transaction::begin(*connection_, deadline());
  ASSERT_OK(transaction);
  ASSERT_OK(transaction->query(kPut, {1, "a", std::nullopt, 1}));
  ASSERT_OK(transaction->commit());
  EXPECT_EQ(count(), 1);
}

TEST_F(PostgresTest, CommitAfterFailedStatementReturnsAborted) {
  auto transaction = Transaction::begin(*connection_, deadline());
  ASSERT_OK(transaction);
  ASSERT_OK(transaction->query(kPut, {1, "a", std::nullopt, 1}));
  ASSERT_FALSE(transaction->query(kPut, {1, "a", std::nullopt, 1}).ok());
  EXPECT_EQ(transaction->commit().code(), absl::StatusCode::kAborted);
}

TEST_F(PostgresTest, StatementTimesOutAndConnectionStaysUsable) {
  const auto late = connection_->query({"SELECT pg_sleep(30)"}, {}, in_ms(50)).status();
  EXPECT_EQ(late.code(), absl::StatusCode::kDeadlineExceeded);
  EXPECT_FALSE(connection_->broken());
  EXPECT_EQ(count(), 0);
}

TEST_F(PostgresTest, LockWaitEndsAtDeadline) {
  ASSERT_OK(connection_->query(kPut, {1, "a", std::nullopt, 1}, deadline()));
  auto holder = Transaction::begin(*connection_, deadline());
  ASSERT_OK(holder);
  ASSERT_OK(holder->query({"UPDATE shelf SET copies = 2 WHERE id = 1"}));

  const auto other = open();
  auto waiter = Transaction::begin(*other, in_ms(100));
  ASSERT_OK(waiter);
  const auto late = waiter->query({"UPDATE shelf SET copies = 3 WHERE id = 1"}).status();
  EXPECT_EQ(late.code(), absl::StatusCode::kDeadlineExceeded);
}

TEST_F(PostgresTest, IdleTransactionLosesItsLocks) {
  ASSERT_OK(connection_->query(kPut, {1, "a", std::nullopt, 1}, deadline()));
  auto frozen = Transaction::begin(*connection_, deadline());
  ASSERT_OK(frozen);
  ASSERT_OK(frozen->query({"UPDATE shelf SET copies = 2 WHERE id = 1"}));

  const auto other = open();
  const auto waited = other->query({"UPDATE shelf SET copies = 3 WHERE id = 1"}, {},
                                   in_ms(5 * kIdleTransactionTimeoutMs));
  EXPECT_OK(waited);
  EXPECT_FALSE(frozen->commit().ok());
}

TEST_F(PostgresTest, DeadlockedTransactionIsRetried) {
  run("INSERT INTO shelf (id, copies) VALUES (1, 0), (2, 0)");
  std::latch both_hold(2);
  std::atomic<int> tries{0};
  const auto add_to = [&](int first, int second) {
    bool waited = false;
    return in_transaction(database_->pool(), deadline(), [&](Transaction& transaction) {
      ++tries;
      const Statement add{"UPDATE shelf SET copies = copies + 1 WHERE id = $1"};
      BOOKSTORE_RETURN_IF_ERROR(transaction.query(add, {first}).status());
      if (!std::exchange(waited, true)) both_hold.arrive_and_wait();
      return transaction.query(add, {second}).status();
    });
  };
  absl::Status other;
  std::thread thread([&] { other = add_to(2, 1); });
  const absl::Status mine = add_to(1, 2);
  thread.join();
  EXPECT_OK(mine);
  EXPECT_OK(other);
  EXPECT_GE(tries, 3);
  const auto sum =
      connection_->query({"SELECT sum(copies)::bigint AS n FROM shelf"}, {}, deadline());
  EXPECT_EQ(sum->row_or_die().int64("n"), 4);
}

TEST_F(PostgresTest, PoolLimitsConnectionsAndReplacesBrokenOnes) {
  Pool pool({database_->conninfo(), 2}, database_->clock());
  {
    auto first = pool.acquire(deadline());
    auto second = pool.acquire(deadline());
    ASSERT_OK(first);
    ASSERT_OK(second);
    EXPECT_EQ(pool.acquire(in_ms(20)).status().code(), absl::StatusCode::kDeadlineExceeded);
    EXPECT_EQ(pool.in_use(), 2u);
  }
  // Terminate the idle sessions, as a server restart would.
  run("SELECT count(pg_terminate_backend(pid, 5000)) FROM pg_stat_activity"
      " WHERE datname = current_database() AND pid <> pg_backend_pid()");
  for (int i = 0; i < 3; ++i) {
    const auto result = pool.query({"SELECT 1 AS one"}, {}, deadline());
    EXPECT_OK(result);
  }
}

TEST_F(PostgresTest, ConnectionLostDuringQueryIsUnavailableAndReplaced) {
  Pool pool({database_->conninfo(), 1}, database_->clock());
  {
    auto lease = pool.acquire(deadline());
    ASSERT_OK(lease);
    const auto lost =
        (*lease)->query({"SELECT pg_terminate_backend(pg_backend_pid())"}, {}, deadline());
    EXPECT_EQ(lost.status().code(), absl::StatusCode::kUnavailable) << lost.status();
    EXPECT_TRUE((*lease)->broken());
  }
  EXPECT_OK(pool.query({"SELECT 1"}, {}, deadline()));
}

TEST_F(PostgresTest, WaiterReceivesReleasedConnection) {
  Pool pool({database_->conninfo(), 1}, database_->clock());
  auto lease = std::make_unique<absl::StatusOr<Lease>>(pool.acquire(deadline()));
  absl::Status waited = absl::UnknownError("never ran");
  std::thread waiter([&] { waited = pool.query({"SELECT 1"}, {}, deadline()).status(); });
  lease.reset();
  waiter.join();
  EXPECT_OK(waited);
}

TEST_F(PostgresTest, ListenerReceivesNotificationAndCanBeInterrupted) {
  auto listener = Listener::open(database_->conninfo(), {"orders"}, database_->clock(), deadline());
  ASSERT_OK(listener);
  EXPECT_EQ(*(*listener)->wait(in_ms(0)), std::nullopt);
  run("NOTIFY orders, 'one'");
  const auto received = (*listener)->wait(deadline());
  ASSERT_TRUE(received.ok() && received->has_value());
  EXPECT_EQ((*received)->channel, "orders");
  EXPECT_EQ((*received)->payload, "one");

  std::thread other([&] { (*listener)->interrupt(); });
  EXPECT_EQ((*listener)->wait(deadline()).status().code(), absl::StatusCode::kCancelled);
  other.join();
}

TEST_F(PostgresTest, WaitForAnyDrainsPendingNotifications) {
  auto listener = Listener::open(database_->conninfo(), {"orders"}, database_->clock(), deadline());
  ASSERT_OK(listener);
  EXPECT_EQ(*(*listener)->wait_for_any(in_ms(0)), false);
  run("SELECT pg_notify('orders', i::text) FROM generate_series(1, 50) i");
  EXPECT_EQ(*(*listener)->wait_for_any(deadline()), true);
  EXPECT_EQ(*(*listener)->wait(in_ms(0)), std::nullopt);
}

TEST_F(PostgresTest, ListenerLogsLossAndRecovery) {
  const telemetry::CapturedLog log;
  const auto listen = [&] {
    auto listener =
        Listener::open(database_->conninfo(), {"orders"}, database_->clock(), deadline());
    EXPECT_OK(listener);
    return *std::move(listener);
  };
  auto listener = listen();
  run("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity"
      " WHERE datname = current_database() AND pid <> pg_backend_pid()");
  EXPECT_EQ(listener->wait(deadline()).status().code(), absl::StatusCode::kUnavailable);
  listener = listen();
  EXPECT_THAT(log.lines_of("listener_lost"), ElementsAre(HasSubstr("channel=orders error=")));
  EXPECT_THAT(log.lines_of("listener_recovered"),
              ElementsAre(HasSubstr("channel=orders down_ms=")));
}

TEST_F(PostgresTest, SlowStatementIsLoggedWithoutParameters) {
  const telemetry::CapturedLog log;
  ASSERT_OK(connection_->query({"SELECT pg_sleep($1),\n  $2::text"}, {0.5, "Rosa"}, deadline()));
  EXPECT_THAT(log.lines_of("statement_slow"),
              ElementsAre(MatchesRegex("statement_slow duration_ms=[0-9]+ statement=\"SELECT "
                                       "pg_sleep\\(\\$1\\), \\$2::text\"")));
}

class MigrateTest : public PostgresTest {
 protected:
  void SetUp() override {
    PostgresTest::SetUp();
    if (IsSkipped()) return;
    folder_ = std::filesystem::temp_directory_path() /
              ("bookstore_migrations_" + std::to_string(getpid()));
    std::filesystem::remove_all(folder_);
    std::filesystem::create_directories(folder_);
  }
  void TearDown() override {
    if (!folder_.empty()) std::filesystem::remove_all(folder_);
  }
  void write(const std::string& name, const std::string& sql) {
    std::ofstream(folder_ / name) << sql;
  }
  absl::StatusOr<MigrationReport> migrate_now() {
    return migrate(*connection_, folder_, deadline());
  }
  // Expects migration to fail with a message that contains `words`.
  void expect_rejected(const std::string& words) {
    const auto report = migrate_now();
    EXPECT_EQ(report.status().code(), absl::StatusCode::kFailedPrecondition) << report.status();
    EXPECT_THAT(base::str(report.status().message()), HasSubstr(words));
  }

  std::filesystem::path folder_;
};

TEST_F(MigrateTest, AppliesNewFilesOnce) {
  write("0001_a.sql", "CREATE TABLE a (x int); INSERT INTO a VALUES (1);");
  write("0002_b.sql", "INSERT INTO a VALUES (2);");
  auto report = migrate_now();
  ASSERT_OK(report);
  EXPECT_THAT(report->applied, ElementsAre("0001_a.sql", "0002_b.sql"));
  EXPECT_EQ(report->version, 2);

  write("0003_c.sql", "INSERT INTO a VALUES (3);");
  report = migrate_now();
  ASSERT_OK(report);
  EXPECT_THAT(report->applied, ElementsAre("0003_c.sql"));
  EXPECT_TRUE(migrate_now()->applied.empty());
}

TEST_F(MigrateTest, StatementTimeoutOfFileFollowsDeadlineBeyondSessionLimit) {
  write("0001_a.sql",
        "CREATE TABLE a AS SELECT setting FROM pg_settings WHERE name = 'statement_timeout';");
  const auto late = base::Deadline::after(connection_->clock(), 15 * kServerTimeoutMs);
  ASSERT_OK(migrate(*connection_, folder_, late));
  const auto rows = connection_->query(
      {"SELECT a.setting AS during_ms, s.setting AS after_ms FROM a, pg_settings s "
       "WHERE name = 'statement_timeout'"},
      {}, deadline());
  ASSERT_OK(rows);
  EXPECT_GT(rows->row_or_die().int64("during_ms"), 10 * kServerTimeoutMs);
  EXPECT_EQ(rows->row_or_die().int64("after_ms"), kServerTimeoutMs);
}

TEST_F(MigrateTest, WaitForConcurrentRunOutlastsSessionStatementTimeout) {
  // The file ends only after the other process has waited for twice its statement timeout.
  write("0001_a.sql", R"(DO $$ BEGIN
    WHILE NOT EXISTS (SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database
      WHERE datname = current_database() AND waitstart < clock_timestamp() - interval '2 s')
    LOOP PERFORM pg_sleep(0.01); END LOOP; END $$;)");
  const auto run = [this](Connection* connection) {
    EXPECT_OK(connection->run("SET statement_timeout = '1s'", deadline()));
    const auto late = base::Deadline::after(connection->clock(), 30'000);
    EXPECT_EQ(migrate(*connection, folder_, late).status(), absl::OkStatus());
  };
  const auto other = open();
  const std::jthread thread(run, other.get());
  run(connection_.get());
}

TEST_F(MigrateTest, BlockedFileLetsWritersPassAndNamesTheBlocker) {
  write("0001_a.sql", "CREATE TABLE a (x int);");
  ASSERT_OK(migrate_now());
  write("0002_b.sql", "ALTER TABLE a ADD COLUMN y int;");
  const auto dump = open(), writer = open();
  ASSERT_OK(
      dump->run("SET application_name = dump; SET idle_in_transaction_session_timeout = 0; "
                "BEGIN; SELECT FROM a",
                deadline()));
  const auto too_soon =
      migrate(*connection_, folder_, base::Deadline::after(connection_->clock(), 500));
  EXPECT_TRUE(absl::IsDeadlineExceeded(too_soon.status())) << too_soon.status();
  const auto report = [&](const std::string& line) {
    EXPECT_THAT(line, HasSubstr("(dump, role "));
    EXPECT_OK(writer->run("INSERT INTO a VALUES (1)", deadline()));
    EXPECT_OK(dump->run("COMMIT", deadline()));
  };
  EXPECT_EQ(report_blockers(*connection_, database_->conninfo(), report,
                            [&] { return migrate_now().status(); }),
            absl::OkStatus());
}

TEST_F(MigrateTest, FailedFileRollsBackCompletely) {
  write("0001_a.sql", "CREATE TABLE a (x int);");
  write("0002_b.sql", "INSERT INTO a VALUES (2); INSERT INTO a VALUES ('two');");
  EXPECT_FALSE(migrate_now().ok());
  EXPECT_FALSE(connection_->in_transaction());
  EXPECT_EQ((*connection_->query({"SELECT count(*) AS n FROM a"}, {}, deadline()))
                .row_or_die()
                .int64("n"),
            0);
  write("0002_b.sql", "INSERT INTO a VALUES (2);");
  EXPECT_OK(migrate_now());
}

TEST_F(MigrateTest, RejectsChangedMissingOrMisnumberedFiles) {
  write("0001_a.sql", "CREATE TABLE a (x int);");
  write("0003_c.sql", "CREATE TABLE c (x int);");
  ASSERT_OK(migrate_now());

  write("0001_a.sql", "CREATE TABLE a (x bigint);");
  expect_rejected("0001_a.sql was changed after it was applied");
  write("0001_a.sql", "CREATE TABLE a (x int);");
  write("0002_b.sql", "CREATE TABLE b (x int);");
  expect_rejected("0002_b.sql is new, but sorts before");
  std::filesystem::remove(folder_ / "0002_b.sql");
  std::filesystem::remove(folder_ / "0003_c.sql");
  expect_rejected("0003_c.sql, which this program does not know");
  write("0003_c.sql", "CREATE TABLE c (x int);");
  write("0003_d.sql", "");
  expect_rejected("have the same number");
}

TEST_F(MigrateTest, NewerSchemaIsAcceptedOnRequestButMissingEarlierFileIsNot) {
  write("0001_a.sql", "CREATE TABLE a (x int);");
  write("0002_b.sql", "CREATE TABLE b (x int);");
  ASSERT_OK(migrate_now());
  std::filesystem::remove(folder_ / "0002_b.sql");
  const auto report = migrate(*connection_, folder_, deadline(), NewerSchema::kAccept);
  ASSERT_OK(report);
  EXPECT_TRUE(report->newer);
  EXPECT_EQ(report->version, 2);

  write("0002_b.sql", "CREATE TABLE b (x int);");
  std::filesystem::remove(folder_ / "0001_a.sql");
  EXPECT_FALSE(migrate(*connection_, folder_, deadline(), NewerSchema::kAccept).ok());
}

TEST_F(MigrateTest, ConcurrentRunsApplyFileOnce) {
  write("0001_a.sql", "CREATE TABLE a (x int); SELECT pg_sleep(0.05);");
  const auto other = open();
  absl::StatusOr<MigrationReport> theirs = absl::UnknownError("never ran");
  std::thread thread([&] { theirs = migrate(*other, folder_, deadline()); });
  const auto ours = migrate_now();
  thread.join();
  ASSERT_OK(ours);
  ASSERT_OK(theirs);
  EXPECT_EQ(ours->applied.size() + theirs->applied.size(), 1u);
}

TEST(ParseArray, RejectsMalformedInput) {
  for (const char* text :
       {"", "{", "}", "{a", "{\"a}", "{\"a\"b}", "{a,}", "{,a}", "{NULL}", "{{1},{2}}", "{\"\\"}) {
    EXPECT_EQ(parse_array(text), std::nullopt) << text;
  }
  EXPECT_THAT(*parse_array("{1,\"a \\\"b\\\"\",\"\"}"), ElementsAre("1", "a \"b\"", ""));
}

TEST(WithDatabase, ReplacesOnlyDatabaseName) {
  EXPECT_EQ(with_database("postgresql://joe@db.example:5433/old?sslmode=require", "new"),
            "dbname='new' user='joe' host='db.example' port='5433' sslmode='require'");
}

TEST(Conninfo, MalformedOneIsRejectedWithoutQuotingThePassword) {
  const base::SystemClock clock;
  for (const char* url : {"postgresql://u:SEC%zzRET@/shop", "postgresql://u:RET@[::1/shop",
                          "postgresql://u:SEC@RET@db/shop", "postgresql://u:RET/x@db/shop",
                          "postgresql://u:12/RET@db/shop", "host=db password=SEC RET"}) {
    const auto status = connect_to_primary(url, clock, base::Deadline::at(0)).status();
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << url;
    EXPECT_THAT(base::str(status.message()), Not(HasSubstr("RET"))) << url;
  }
  for (const char* url : {"shop", "host=db password=a@b", "postgresql://u:a%40b@db1:1,db2/shop",
                          "postgresql:///shop?host=@socket", "postgresql:///shop?host=/a@b"})
    EXPECT_OK(check_conninfo(url)) << url;
}

TEST(SchemaVersion, ServiceAcceptsNewerSchemaWaitsForOlderOneAndRefusesOtherFiles) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  TestDatabase database;
  const auto check_after = [&](const std::string& sql) {
    EXPECT_OK(database.pool().query({sql}, {}, database.deadline()));
    return check_schema_version(database.pool()).ToString();
  };
  EXPECT_EQ(check_after("INSERT INTO schema_migration VALUES (9999, '9999_next.sql', 'next')"),
            "OK");
  EXPECT_THAT(check_after("DELETE FROM schema_migration WHERE version > 2"),
              testing::HasSubstr("run 'bookstore migrate'"));
  EXPECT_THAT(check_after("INSERT INTO schema_migration VALUES (77, '0077_other.sql', 'other')"),
              testing::HasSubstr("other schema files"));
}

}  // namespace
}  // namespace bookstore::postgres
