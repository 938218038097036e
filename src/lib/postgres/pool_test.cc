// Tests Pool and HealthProbe against a database that refuses connections, hangs and recovers.
#include "postgres/pool.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <thread>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "platform/fault_injection/fault_proxy.h"
#include "postgres/connect.h"
#include "postgres/connection_budget.h"
#include "postgres/health_probe.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::postgres {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::MatchesRegex;

// A TCP listener in place of a database. It either closes each connection or never responds.
class FaultyServer {
 public:
  enum class Behaviour { kCloses, kHangs };
  explicit FaultyServer(Behaviour behaviour)
      : listener_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    EXPECT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(listen(listener_, 64), 0);
    EXPECT_EQ(getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &size), 0);
    conninfo_ = "host=127.0.0.1 sslmode=disable gssencmode=disable user=x dbname=x port=" +
                std::to_string(ntohs(address.sin_port));
    thread_ = std::thread([this, behaviour] {
      for (int client; (client = accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC)) >= 0;) {
        ++calls_;
        if (behaviour == Behaviour::kCloses) {
          close(client);
        } else {
          waiting_.push_back(client);
        }
      }
    });
  }
  ~FaultyServer() {
    shutdown(listener_, SHUT_RDWR);
    thread_.join();
    for (const int client : waiting_) close(client);
    close(listener_);
  }
  const std::string& conninfo() const { return conninfo_; }
  int calls() const { return calls_; }

 private:
  const int listener_;
  std::string conninfo_;
  std::atomic<int> calls_{0};
  std::vector<int> waiting_;  // Used only by the accepting thread.
  std::thread thread_;
};

TEST(Pool, CachesConnectErrorDuringPause) {
  const telemetry::CapturedLog log;
  const FaultyServer down(FaultyServer::Behaviour::kCloses);
  base::FakeClock clock;
  Pool pool({down.conninfo(), 4}, clock);
  const auto run_query = [&] {
    return pool.query({"SELECT 1"}, {}, base::Deadline::after(clock, 5'000));
  };
  const absl::Status first = run_query().status();
  EXPECT_EQ(first.code(), absl::StatusCode::kUnavailable) << first;
  for (int i = 0; i < 50; ++i) EXPECT_EQ(run_query().status(), first);
  EXPECT_EQ(down.calls(), 1);
  clock.advance(Pool::kConnectPauseMs);
  EXPECT_FALSE(run_query().ok());
  EXPECT_EQ(down.calls(), 2) << "the pool must reconnect after the pause";
  EXPECT_THAT(log.lines_of("database_lost"),
              ElementsAre(HasSubstr("database_lost error=\"UNAVAILABLE: ")));
}

TEST(Pool, LogsRecoveryWithDowntime) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  const telemetry::CapturedLog log;
  const TestDatabase database(/*migrated=*/false);
  base::FakeClock clock;
  Pool pool({database.conninfo(), 1}, clock);
  const auto run_query = [&] {
    return pool.query({"SELECT 1"}, {}, base::Deadline::after(clock, 20'000)).ok();
  };
  ASSERT_TRUE(run_query());
  database.allow_connections(false);
  EXPECT_FALSE(run_query());
  clock.advance(7'000);
  database.allow_connections(true);
  EXPECT_TRUE(run_query());
  EXPECT_EQ(log.lines_of("database_lost").size(), 1u);
  EXPECT_THAT(log.lines_of("database_recovered"), ElementsAre("database_recovered down_ms=7000"));
}

TEST(Pool, ClosesOnlyConnectionsThatWereIdleForTheLimit) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  base::FakeClock clock;
  Pool pool({TestDatabase::shared().conninfo(), 2}, clock);
  const auto backends = [&](size_t count) {
    const auto deadline = base::Deadline::after(clock, 20'000);
    std::vector<Lease> leases;
    std::vector<int64_t> pids;
    while (leases.size() < count) {
      leases.push_back(pool.acquire(deadline).value());
      const auto rows = leases.back()->query({"SELECT pg_backend_pid() AS pid"}, {}, deadline);
      pids.push_back(rows.value().row_or_die().int64("pid"));
    }
    return pids;
  };
  const std::vector<int64_t> before = backends(2);
  clock.advance(Pool::kIdleMaxMs - 1);
  const int64_t reused = backends(1)[0];
  clock.advance(1);
  pool.close_idle_connections();
  EXPECT_THAT(before, testing::Contains(reused));
  EXPECT_THAT(backends(2), ElementsAre(reused, testing::Not(testing::AnyOfArray(before))));
}

// Waits until the probe's readiness equals `ready`. Returns false after ten seconds.
bool wait_for_readiness(const HealthProbe& probe, bool ready) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  while (probe.issue().reason.empty() != ready) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::yield();
  }
  return true;
}

TEST(Pool, ServesWaitersInFifoOrder) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  TestDatabase& database = TestDatabase::shared();
  Pool pool({database.conninfo(), 1}, database.clock());
  std::string served;
  auto lease = std::make_unique<Lease>(*pool.acquire(database.deadline()));
  std::vector<std::thread> others;
  for (const char name : {'a', 'b'}) {
    others.emplace_back([&pool, &database, &served, name] {
      const auto mine = pool.acquire(database.deadline());
      ASSERT_OK(mine);
      served += name;  // Guarded by the pool's only connection.
    });
    while (pool.waiting() < others.size()) std::this_thread::yield();
  }
  lease.reset();
  lease = std::make_unique<Lease>(*pool.acquire(database.deadline()));
  served += "again";
  lease.reset();
  for (std::thread& other : others) other.join();
  EXPECT_EQ(served, "abagain");
  EXPECT_EQ(pool.in_use(), 0u);
}

TEST(Pool, TimedOutWaiterLeavesQueue) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  const telemetry::CapturedLog log;
  TestDatabase& database = TestDatabase::shared();
  Pool pool({database.conninfo(), 1}, database.clock());
  {
    const auto lease = pool.acquire(database.deadline());
    ASSERT_OK(lease);
    const auto late = pool.acquire(base::Deadline::after(database.clock(), 1));
    EXPECT_EQ(late.status().code(), absl::StatusCode::kDeadlineExceeded);
    EXPECT_EQ(pool.waiting(), 0u);
  }
  EXPECT_OK(pool.acquire(database.deadline()));
  EXPECT_THAT(
      log.lines_of("pool_exhausted"),
      ElementsAre(MatchesRegex("pool_exhausted connections=1 waited_ms=[0-9]+ still_waiting=0")));
}

TEST(Pool, LoginOutlastsItsCallerAndServesTheNext) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  TestDatabase& database = TestDatabase::shared();
  Pool pool({database.conninfo(), 1}, database.clock());
  // No login fits into the time of one caller.
  const base::Deadline end = database.deadline();
  while (!pool.acquire(base::Deadline::after(database.clock(), 0)).ok())
    ASSERT_FALSE(end.passed(database.clock()));
}

TEST(HealthProbe, HungDatabaseIsNotReady) {
  const FaultyServer hung(FaultyServer::Behaviour::kHangs);
  const base::SystemClock clock;
  Pool pool({.conninfo = hung.conninfo(), .connect_timeout_ms = 50}, clock);
  const HealthProbe probe(pool, {.interval_ms = 5, .timeout_ms = 50});
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  while (hung.calls() < 3 && std::chrono::steady_clock::now() < end) std::this_thread::yield();
  ASSERT_GE(hung.calls(), 3) << "the probe must keep reconnecting";
  EXPECT_NE(probe.issue().reason, "");
}

TEST(HealthProbe, BusyPoolIsReady) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  TestDatabase database(/*migrated=*/false);
  Pool pool({database.conninfo(), 2}, database.clock());
  const HealthProbe probe(pool, {.interval_ms = 5});
  ASSERT_TRUE(wait_for_readiness(probe, true)) << probe.issue().reason;
  const auto busy = pool.acquire(database.deadline());
  ASSERT_OK(busy);
  EXPECT_EQ(pool.in_use(), 2u) << "the probe holds one connection";
  EXPECT_EQ(probe.issue().reason, "");
}

TEST(HealthProbe, ReplacesConnectionClosedByServer) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  TestDatabase database(/*migrated=*/false);
  Pool pool({database.conninfo(), 1}, database.clock());
  const HealthProbe probe(pool, {.interval_ms = 5});
  ASSERT_TRUE(wait_for_readiness(probe, true)) << probe.issue().reason;
  auto other = Connection::open(database.conninfo(), database.clock(), database.deadline());
  ASSERT_OK(other);
  const absl::Status ended = (*other)->run(
      "SELECT count(pg_terminate_backend(pid, 5000)) FROM pg_stat_activity "
      "WHERE datname = current_database() AND pid <> pg_backend_pid()",
      database.deadline());
  ASSERT_OK(ended);
  EXPECT_TRUE(wait_for_readiness(probe, true)) << probe.issue().reason;
}

TEST(ConnectionBudget, SharesLeaveRoomForListenersAndCommands) {
  using enum ConnectionShare;
  for (int64_t usable = 22; usable < 90; ++usable) {
    EXPECT_LE(shared_pool_size(usable, kOrchestrator) + shared_pool_size(usable, kPayment) +
                  6 * shared_pool_size(usable, kOther),
              static_cast<size_t>(usable - 11));
  }
  EXPECT_EQ(shared_pool_size(kUsableConnectionsMin, kOther), 1u);
  EXPECT_EQ(shared_pool_size(97, kOrchestrator), 0u) << "the default limit changes nothing";
}

TEST(SharedPool, OneConnectionServesAllPoolsAndTheProbe) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  TestDatabase& database = TestDatabase::shared();
  const SharedPool shared({database.conninfo(), 1}, database.clock());
  Pool first({database.conninfo()}, database.clock()),
      second({database.conninfo()}, database.clock());
  Pool other({with_option(database.conninfo(), "application_name", "other")}, database.clock());
  const HealthProbe probe(first, {});
  ASSERT_TRUE(wait_for_readiness(probe, true)) << probe.issue().reason;
  const auto backend = [&](Pool& pool) {
    const auto rows = pool.query({"SELECT pg_backend_pid() AS pid"}, {}, database.deadline());
    return rows.value().row_or_die().int64("pid");
  };
  EXPECT_EQ(backend(first), backend(second));
  EXPECT_NE(backend(first), backend(other));
}

class TrialWriteTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    database_.emplace();
    pool_.emplace(PoolOptions{database_->conninfo()}, database_->clock());
    session_.emplace(pool_->acquire(database_->deadline()).value());
    ASSERT_OK(run("SET idle_in_transaction_session_timeout = 0"));
    probe_.emplace(*pool_, HealthProbe::Config{{"SELECT orders.try_writes()"}, /*interval_ms=*/20});
    ASSERT_TRUE(wait_for_readiness(*probe_, true)) << probe_->issue().reason;
  }
  absl::Status run(const std::string& sql) { return (*session_)->run(sql, database_->deadline()); }
  void expect_issue(const std::string& words) {
    const base::Deadline end = database_->deadline();
    while (probe_->issue().reason.find(words) == std::string::npos) {
      ASSERT_FALSE(end.passed(database_->clock())) << probe_->issue().reason;
      std::this_thread::yield();
    }
  }
  void expect_recovery_after(const std::string& sql) {
    EXPECT_EQ(run(sql), absl::OkStatus());
    EXPECT_TRUE(wait_for_readiness(*probe_, true)) << probe_->issue().reason;
  }

  std::optional<TestDatabase> database_;
  std::optional<Pool> pool_;
  std::optional<Lease> session_;
  std::optional<HealthProbe> probe_;
};

TEST_F(TrialWriteTest, NamesTableLockAndLeavesNoRow) {
  ASSERT_OK(run("BEGIN; LOCK orders.order_line IN SHARE MODE"));
  expect_issue("has locked orders.order_line");
  expect_recovery_after("COMMIT");
  EXPECT_TRUE(pool_
                  ->query({"SELECT FROM orders.orders UNION ALL SELECT FROM orders.change"}, {},
                          database_->deadline())
                  .value()
                  .empty());
}

TEST_F(TrialWriteTest, ReportsDeferredTrigger) {
  ASSERT_OK(run(R"(
    CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'on purpose'; END $$;
    CREATE CONSTRAINT TRIGGER fail AFTER UPDATE ON orders.orders INITIALLY DEFERRED
      FOR EACH ROW EXECUTE FUNCTION fail())"));
  expect_issue("on purpose");
  expect_recovery_after("DROP FUNCTION fail CASCADE");
}

TEST_F(TrialWriteTest, ReportsFullDiskThatOnlyOtherStatementsReach) {
  std::jthread writer([this](const std::stop_token& stop) {
    while (!stop.stop_requested()) EXPECT_FALSE(run("DO $$ BEGIN RAISE disk_full; END $$").ok());
  });
  expect_issue("disk is full");
  writer = {};
  EXPECT_TRUE(wait_for_readiness(*probe_, true)) << probe_->issue().reason;
}

TEST_F(TrialWriteTest, ReportsReadOnlyDefaultThatAffectsOnlyNewSessions) {
  const std::string alter = "ALTER DATABASE " + option_of(database_->conninfo(), "dbname");
  ASSERT_OK(run(alter + " SET default_transaction_read_only = on"));
  EXPECT_FALSE(pool_->acquire(database_->deadline()).ok());
  expect_issue("read-only");
  expect_recovery_after(alter + " RESET ALL");
}

TEST(Pool, ReplacesTerminatedSessionWhoseSocketIsStillOpen) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  TestDatabase database(/*migrated=*/false);
  const base::Deadline deadline = database.deadline();
  Pool pool({database.conninfo(), 1}, database.clock());
  ASSERT_OK(pool.query(Statement{"CREATE TEMPORARY TABLE scratch ()"}, {}, deadline));
  auto other = Connection::open(database.conninfo(), database.clock(), deadline);
  ASSERT_OK(other);
  // The terminated session must drop its table before it exits, and waits for this lock.
  const absl::Status terminated = (*other)->run(R"(
      BEGIN;
      LOCK pg_depend IN SHARE MODE;
      SELECT pg_terminate_backend(pid) FROM pg_stat_activity
      WHERE datname = current_database() AND pid <> pg_backend_pid();
      DO $$ BEGIN
        WHILE NOT EXISTS (SELECT FROM pg_locks WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid)))
        LOOP END LOOP;
      END $$)",
                                                deadline);
  ASSERT_OK(terminated);
  EXPECT_EQ(pool.query(Statement{"SELECT 1"}, {}, deadline).status(), absl::OkStatus());
}

// The kernel still accepts connections for a frozen server, but neither queries nor cancel requests
// get a response.
TEST(Pool, QueryOnFrozenDatabaseEndsSoonAfterDeadline) {
  if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  const std::string& conninfo = TestDatabase::shared().conninfo();
  const std::filesystem::path socket = socket_of(conninfo);
  if (socket.empty()) GTEST_SKIP() << "the database is reached by TCP";
  const std::filesystem::path folder =
      std::filesystem::temp_directory_path() / ("frozen." + std::to_string(getpid()));
  std::filesystem::create_directories(folder);
  platform::FaultProxy network([](uint16_t, uint16_t) { return std::string(); });
  ASSERT_OK(network.add_route("postgres", folder / socket.filename(), socket));
  const base::SystemClock clock;
  Pool pool({with_socket_in(conninfo, folder), 1}, clock);
  ASSERT_OK(pool.query({"SELECT 1"}, {}, TestDatabase::shared().deadline()));

  network.delay_link({"postgres", ""});
  const base::SteadyMs begun_ms = clock.steady_ms();
  const auto late = pool.query({"SELECT 1"}, {}, base::Deadline::after(clock, 100));
  EXPECT_TRUE(absl::IsDeadlineExceeded(late.status())) << late.status();
  EXPECT_LT(clock.steady_ms() - begun_ms, 5'000);
  network.restore_link({"postgres", ""});
  EXPECT_OK(pool.query({"SELECT 1"}, {}, TestDatabase::shared().deadline()));
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace bookstore::postgres
