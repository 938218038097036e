// Tests Connection, Pool, Listener and HealthProbe against a real primary and its synchronous
// standby. Run with `./bookstore test --suite postgres`.
#include <functional>
#include <thread>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "postgres/health_probe.h"
#include "postgres/listener.h"
#include "postgres/pool.h"
#include "tests/fakes/postgres/two_servers.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::postgres {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;

constexpr int kFirst = TwoServers::kFirst, kSecond = TwoServers::kSecond;
constexpr Statement kSell{"INSERT INTO sold VALUES ($1)"};
constexpr Statement kPort{"SELECT inet_server_port() AS port"};

class StandbyTest : public ::testing::Test {
 protected:
  void SetUp() override {
    const absl::Status started = servers_.start();
    ASSERT_OK(started);
    ASSERT_OK(servers_.run(kFirst,
                           "CREATE TABLE sold (book bigint); "
                           "GRANT ALL ON sold TO PUBLIC"));
  }
  base::Deadline in_ms(base::DurationMs ms) const {
    return base::Deadline::after(servers_.clock(), ms);
  }
  std::unique_ptr<Connection> open() {
    auto connection = Connection::open(servers_.conninfo(), servers_.clock(), servers_.deadline());
    EXPECT_OK(connection);
    return *std::move(connection);
  }
  int64_t sold() {
    const auto rows = open()->query({"SELECT count(*) AS sold FROM sold"}, {}, servers_.deadline());
    EXPECT_OK(rows);
    return rows->row_or_die().int64("sold");
  }
  // Returns the port of the server that a new connection reaches, or the error message.
  std::string connected_port() {
    auto connection = Connection::open(servers_.conninfo(), servers_.clock(), in_ms(5'000));
    if (!connection.ok()) return std::string(connection.status().message());
    return std::string(
        (*(*connection)->query(kPort, {}, servers_.deadline())).row_or_die().raw("port"));
  }
  std::string port_of(int server) const {
    const std::string conninfo = servers_.conninfo(server);
    const size_t begins = conninfo.rfind(':') + 1;
    return conninfo.substr(begins, conninfo.rfind('/') - begins);
  }
  std::string wait_for_reason(const HealthProbe& probe, bool ready) const {
    const base::Deadline give_up_at = servers_.deadline();
    while (probe.issue().reason.empty() != ready && !give_up_at.passed(servers_.clock()))
      std::this_thread::yield();
    return probe.issue().reason;
  }

  TwoServers servers_;
};

// PostgreSQL reports success for each of these commits and only adds a warning.
TEST_F(StandbyTest, CommitNotConfirmedByStandbyHasUnknownOutcome) {
  using CommitPath = std::function<absl::Status(Connection&, base::Deadline)>;
  const std::vector<std::pair<const char*, CommitPath>> paths = {
      {"a statement",
       [](Connection& connection, auto by) { return connection.query(kSell, {1}, by).status(); }},
      {"a batch",
       [](Connection& connection, auto by) {
         Batch batch(connection);
         batch.add(kSell, {2});
         batch.add(kSell, {3});
         return batch.run(by).status();
       }},
      {"a transaction",
       [](Connection& connection, auto by) {
         auto transaction = Transaction::begin(connection, by);
         if (!transaction.ok()) return transaction.status();
         EXPECT_OK(transaction->query(kSell, {4}));
         return transaction->commit();
       }},
      {"SQL text", [](Connection& connection,
                      auto by) { return connection.run("INSERT INTO sold VALUES (5)", by); }},
      {"COPY", [](Connection& connection,
                  auto by) { return connection.copy_in("COPY sold FROM STDIN", "6\n", by); }},
      // Participants reply to a repeated request from stored state. The row lock makes that read
      // wait for replication.
      {"a row that is locked and read", [](Connection& connection, auto by) {
         return connection.query({"SELECT FROM sold WHERE book = 1 FOR SHARE"}, {}, by).status();
       }}};
  const telemetry::CapturedLog log;
  servers_.freeze(kSecond, true);
  for (const auto& [name, commit] : paths) {
    const auto connection = open();
    const absl::Status status = commit(*connection, in_ms(300));
    EXPECT_EQ(status.code(), absl::StatusCode::kDeadlineExceeded) << name << ": " << status;
    EXPECT_THAT(std::string(status.message()), HasSubstr("no synchronous standby")) << name;
    EXPECT_TRUE(connection->broken()) << name;
  }
  EXPECT_EQ(sold(), 6) << "the primary has all rows, although they are not replicated";
  EXPECT_THAT(log.lines_of("commit_not_replicated"), SizeIs(1));
  servers_.freeze(kSecond, false);
  for (const auto& [name, commit] : paths) {
    const absl::Status status = commit(*open(), servers_.deadline());
    EXPECT_TRUE(status.ok()) << name << ": " << status;
  }
}

TEST_F(StandbyTest, StandbyCheckReportsWhyReplicationIsMissing) {
  Pool pool({servers_.conninfo(), 2}, servers_.clock());
  const auto issue = [&] { return *check_standby(**pool.acquire(in_ms(5'000)), in_ms(5'000)); };
  const auto reason = [&] { return issue().reason; };
  EXPECT_EQ(reason(), "");
  ASSERT_OK(servers_.run(kFirst, "CREATE ROLE clerk LOGIN"));
  std::string as_clerk = servers_.conninfo();
  as_clerk.replace(as_clerk.find("//shop"), 6, "//clerk");
  {
    Pool clerk({as_clerk, 1}, servers_.clock());
    EXPECT_THAT(check_standby(**clerk.acquire(in_ms(5'000)), in_ms(5'000))->reason,
                HasSubstr("GRANT pg_read_all_stats TO \"clerk\""));
  }
  ASSERT_OK(servers_.kill(kSecond));
  const base::Deadline give_up_at = servers_.deadline();
  while (reason().empty() && !give_up_at.passed(servers_.clock())) std::this_thread::yield();
  EXPECT_THAT(reason(), HasSubstr("(*) is attached"));
  ASSERT_OK(servers_.set_synchronous_replication(kFirst, false));
  while (reason().find("empty") == std::string::npos && !give_up_at.passed(servers_.clock())) {
    std::this_thread::yield();
  }
  EXPECT_THAT(reason(), HasSubstr("synchronous_standby_names is empty"));
  EXPECT_EQ(issue().code, kOneServer);
}

TEST_F(StandbyTest, SingleHostProbeIsNotReadyWhileCommitsBlock) {
  ASSERT_OK(servers_.run(kFirst, "CREATE ROLE clerk LOGIN"));
  std::string as_clerk = servers_.conninfo(kFirst);
  as_clerk.replace(as_clerk.find("//postgres"), 10, "//clerk");
  Pool pool({as_clerk, 2}, servers_.clock());
  const HealthProbe probe(pool, {.interval_ms = 10});
  EXPECT_EQ(wait_for_reason(probe, /*ready=*/true), "");
  ASSERT_OK(servers_.kill(kSecond));
  EXPECT_THAT(wait_for_reason(probe, /*ready=*/false),
              HasSubstr("ALTER SYSTEM SET synchronous_standby_names"));
  EXPECT_EQ(probe.issue().code, kNoStandby);
  ASSERT_OK(servers_.set_synchronous_replication(kFirst, false));
  EXPECT_EQ(wait_for_reason(probe, /*ready=*/true), "");
}

TEST_F(StandbyTest, ProbeDetectsFrozenStandbyBeforeItDisconnects) {
  Pool pool({servers_.conninfo(), 2}, servers_.clock());
  const HealthProbe probe(pool, {.interval_ms = 10});
  EXPECT_EQ(wait_for_reason(probe, /*ready=*/true), "");
  servers_.freeze(kSecond, true);
  EXPECT_FALSE(open()->query(kSell, {1}, in_ms(300)).ok());
  EXPECT_THAT(wait_for_reason(probe, /*ready=*/false), HasSubstr("no responsive standby"));
  servers_.freeze(kSecond, false);
  EXPECT_EQ(wait_for_reason(probe, /*ready=*/true), "");
}

TEST_F(StandbyTest, ProbeOnlyWarnsOfOneServer) {
  ASSERT_OK(servers_.set_synchronous_replication(kFirst, false));
  Pool pool({servers_.conninfo(), 2}, servers_.clock());
  const HealthProbe probe(pool, {.interval_ms = 10});
  const base::Deadline end = servers_.deadline();
  while (probe.warning().empty() && !end.passed(servers_.clock())) std::this_thread::yield();
  EXPECT_EQ(probe.warning().code, kOneServer);
  EXPECT_EQ(wait_for_reason(probe, /*ready=*/true), "");
}

TEST_F(StandbyTest, PoolAtConnectionLimitWaitsForItsOwnConnection) {
  ASSERT_OK(servers_.run(kFirst, "ALTER ROLE shop CONNECTION LIMIT 1"));
  const telemetry::CapturedLog log;
  Pool pool({servers_.conninfo(), 2}, servers_.clock());
  std::jthread waiter;
  const Lease only = pool.acquire(servers_.deadline()).value();
  waiter = std::jthread(
      [&] { EXPECT_EQ(pool.acquire(servers_.deadline()).status(), absl::OkStatus()); });
  const base::Deadline end = servers_.deadline();
  while (log.lines_of("database_lost").empty()) ASSERT_FALSE(end.passed(servers_.clock()));
  EXPECT_FALSE(pool.acquire(in_ms(100)).ok());
  EXPECT_THAT(log.lines_of("database_lost").front(), ::testing::Not(HasSubstr("promote")));
}

TEST_F(StandbyTest, ConnectErrorMentionsUnpromotedStandby) {
  EXPECT_THAT(open()->server(), ::testing::EndsWith(":" + port_of(kFirst)));
  ASSERT_OK(servers_.kill(kFirst));
  EXPECT_THAT(connected_port(), HasSubstr("only a standby is reachable"));
  ASSERT_OK(servers_.kill(kSecond));
  EXPECT_THAT(connected_port(), ::testing::Not(HasSubstr("promote")));
}

TEST_F(StandbyTest, PoolDiscardsConnectionsToReadOnlyServer) {
  ASSERT_OK(servers_.set_synchronous_replication(kFirst, false));
  Pool pool({servers_.conninfo(), 3}, servers_.clock());
  {
    const auto one = pool.acquire(servers_.deadline()), another = pool.acquire(servers_.deadline());
    ASSERT_OK(one);
    ASSERT_OK(another);
  }
  // Make the server read-only, as a disk-space guard or a failover tool would.
  ASSERT_OK(servers_.set(kFirst, "default_transaction_read_only", "on"));
  absl::Status sold;
  while ((sold = pool.query(kSell, {1}, servers_.deadline()).status()).ok()) {
    std::this_thread::yield();  // The server has not reloaded its configuration yet.
  }
  EXPECT_EQ(sold.code(), absl::StatusCode::kUnavailable) << sold;
  ASSERT_OK(servers_.promote(kSecond));
  const base::Deadline back = servers_.deadline();
  while (!pool.query(kSell, {2}, in_ms(1'000)).ok() && !back.passed(servers_.clock())) {
    std::this_thread::yield();
  }
  EXPECT_EQ(std::string((*pool.query(kPort, {}, servers_.deadline())).row_or_die().raw("port")),
            port_of(kSecond));
}

TEST_F(StandbyTest, ConnectionsFollowPromotedServer) {
  Pool pool({servers_.conninfo(), 2}, servers_.clock());
  auto listener =
      Listener::open(servers_.conninfo(), {"orders"}, servers_.clock(), servers_.deadline());
  ASSERT_OK(listener);
  ASSERT_OK(pool.query(kSell, {1}, servers_.deadline()));
  EXPECT_EQ(connected_port(), port_of(kFirst));

  // Freeze the primary. Its kernel still accepts connections.
  servers_.freeze(kFirst, true);
  ASSERT_OK(servers_.promote(kSecond));
  EXPECT_EQ(connected_port(), port_of(kSecond));
  EXPECT_EQ(pool.query(kSell, {2}, in_ms(200)).status().code(),
            absl::StatusCode::kDeadlineExceeded);
  EXPECT_OK(pool.query(kSell, {3}, in_ms(2'000))) << "one timeout must reset the whole pool";
  // The listener detects the failure with its next ping.
  EXPECT_EQ((*listener)->wait(servers_.deadline()).status().code(), absl::StatusCode::kUnavailable);

  // The former primary restarts and still accepts writes.
  servers_.freeze(kFirst, false);
  ASSERT_OK(servers_.kill(kFirst));
  ASSERT_OK(servers_.restart(kFirst));
  for (int i = 0; i < 5; ++i) EXPECT_EQ(connected_port(), port_of(kSecond));
  ASSERT_OK(servers_.kill(kSecond));
  EXPECT_THAT(connected_port(), HasSubstr("former primary"));
}

}  // namespace
}  // namespace bookstore::postgres
