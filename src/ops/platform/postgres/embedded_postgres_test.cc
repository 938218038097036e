// Tests EmbeddedPostgres with a real server, including the stale files left by a power failure.
#include "platform/postgres/embedded_postgres.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <csignal>
#include <cstring>
#include <fstream>

#include "base/file.h"
#include "base/status.h"
#include "platform/isolation/isolation.h"
#include "platform/supervisor/signals.h"
#include "platform/wait_ready.h"
#include "postgres/connection.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

// Creates a socket file that has no listener.
void create_stale_socket(const fs::path& path) {
  const Fd fd(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  ASSERT_LT(path.string().size(), sizeof address.sun_path);
  std::strcpy(address.sun_path, path.c_str());
  ASSERT_EQ(bind(fd.get(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
}

class EmbeddedPostgresTest : public ::testing::Test {
 protected:
  EmbeddedPostgresTest() {
    auto database = EmbeddedPostgres::prepare(state_, {.durable = false});
    EXPECT_TRUE(database.ok()) << base::describe(database.status());
    database_.emplace(*std::move(database));
    const std::string url = database_->url("postgres", "postgres");
    socket_ = url.substr(url.find("&host=") + 6);
  }
  ~EmbeddedPostgresTest() override {
    database_->remove_socket_folder();
    fs::remove_all(state_.path());
  }

  absl::Status start(Supervisor& supervisor) {
    supervisor.start(database_->service(clock_));
    return wait_for_postgres(*database_, supervisor, logs_, stop_, clock_,
                             base::Deadline::after(clock_, 60'000));
  }
  // Starts an unrelated process as the server's user. PostgreSQL treats a lock file as live only if
  // the process in it belongs to that user.
  Subprocess spawn_unrelated_process() const {
    SubprocessSpec spec{.argv = {"/usr/bin/tail", "-f", "/dev/null"}, .directory = "/"};
    if (geteuid() == 0) spec.user = *ensure_database_user();
    return *spawn(spec);
  }

  static StateDir make_state_dir() {
    StateDir state(fs::temp_directory_path() / ("pg_test." + std::to_string(getpid())));
    EXPECT_OK(state.create());
    // the server's user must be able to traverse it
    fs::permissions(state.path(), fs::perms(0755));
    return state;
  }

  const StateDir state_ = make_state_dir();
  const base::SystemClock clock_;
  base::SystemRandom random_;
  LogCollector logs_{state_.logs()};
  StopSignal stop_;
  std::optional<EmbeddedPostgres> database_;
  fs::path socket_;
};

TEST_F(EmbeddedPostgresTest, OnlyTheSuperuserMayOpenAReplicationConnection) {
  Supervisor supervisor(logs_, clock_, random_);
  ASSERT_OK(start(supervisor));
  const auto identify = [&](const char* role) {
    const std::string url = database_->url(role, "postgres") + "&replication=true";
    return run_subprocess({.argv = {"/usr/bin/env", "psql", "-Xw", url, "-c", "IDENTIFY_SYSTEM"}})
        .value()
        .output;
  };
  EXPECT_THAT(identify("postgres"), HasSubstr("systemid"));
  EXPECT_THAT(identify("bookstore"), HasSubstr("pg_hba.conf"));
}

TEST_F(EmbeddedPostgresTest, UrlOverridesTheVariablesForAnotherServer) {
  Supervisor supervisor(logs_, clock_, random_);
  ASSERT_OK(start(supervisor));
  const auto result = run_subprocess(
      {.argv = {"/usr/bin/env", "PGPORT=1", "PGHOST=/nowhere", "PGUSER=other", "PGDATABASE=other",
                "psql", "-Xw", database_->url("postgres", "postgres"), "-c", "SELECT"}});
  EXPECT_TRUE(result.value().ok()) << result->output;
}

TEST_F(EmbeddedPostgresTest, StartsWhenStaleLockFilesNameUnrelatedLiveProcess) {
  {
    Supervisor supervisor(logs_, clock_, random_);
    ASSERT_OK(start(supervisor));
    // The supervisor's destructor kills the server.
  }
  const Subprocess other = spawn_unrelated_process();
  const std::string pid = std::to_string(other.pid);
  const std::string lock = pid + "\n" + database_->data().string() + "\n1\n5432\n" +
                           socket_.string() + "\n\n  1 1\nready   \n";
  ASSERT_OK(base::write_file(database_->data() / "postmaster.pid", lock));
  ASSERT_OK(base::write_file(socket_ / ".s.PGSQL.5432.lock", lock));
  fs::remove(socket_ / ".s.PGSQL.5432");
  create_stale_socket(socket_ / ".s.PGSQL.5432");

  Supervisor supervisor(logs_, clock_, random_);
  const absl::Status started = start(supervisor);
  EXPECT_TRUE(started.ok()) << base::describe(started);
  EXPECT_EQ(kill(other.pid, 0), 0);  // the unrelated process was not killed
  kill(other.pid, SIGKILL);
  supervisor.stop({"postgres"});
}

TEST_F(EmbeddedPostgresTest, ProvisionedRoleCanReadDataDirectorySetting) {
  Supervisor supervisor(logs_, clock_, random_);
  ASSERT_OK(start(supervisor));
  const auto deadline = base::Deadline::after(clock_, 60'000);
  ASSERT_OK(database_->provision(clock_, deadline));
  const auto connection =
      postgres::Connection::open(database_->url("bookstore", "bookstore"), clock_, deadline);
  ASSERT_OK(connection);
  const absl::Status shown = (*connection)->run("SHOW data_directory", deadline);
  EXPECT_TRUE(shown.ok()) << base::describe(shown);
  supervisor.stop({"postgres"});
}

TEST_F(EmbeddedPostgresTest, IsReadyOnlyAfterArchiveRecovery) {
  const fs::path data = database_->data();
  ASSERT_OK(base::write_file(data / "recovery.signal", ""));
  // A slow archive keeps the server in recovery after it has become consistent.
  std::ofstream(data / "postgresql.auto.conf") << "restore_command = 'sleep 0.2; false'\n";
  Supervisor supervisor(logs_, clock_, random_);
  ASSERT_OK(start(supervisor));
  EXPECT_FALSE(fs::exists(data / "recovery.signal"));
  EXPECT_OK(database_->provision(clock_, base::Deadline::after(clock_, 60'000)));
  supervisor.stop({"postgres"});
}

TEST_F(EmbeddedPostgresTest, ReportsOtherRunningServerAndLeavesItRunning) {
  Supervisor theirs(logs_, clock_, random_);
  ASSERT_OK(start(theirs));
  const pid_t server = theirs.service("postgres").pid;
  EXPECT_EQ(StaleLocks(database_->data(), socket_).server(), server);

  Supervisor ours(logs_, clock_, random_);
  const absl::Status status = start(ours);
  EXPECT_EQ(status.code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_THAT(base::str(status.message()), HasSubstr("(process " + std::to_string(server) + ")"));
  EXPECT_TRUE(database_->accepts_connections(server));  // its lock file still exists
  theirs.stop({"postgres"});
}

}  // namespace
}  // namespace bookstore::platform
