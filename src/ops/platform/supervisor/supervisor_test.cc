#include "platform/supervisor/supervisor.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <atomic>
#include <csignal>
#include <filesystem>
#include <fstream>

#include "base/clock.h"
#include "base/status.h"
#include "platform/wait_ready.h"

namespace bookstore::platform {
namespace {

namespace fs = std::filesystem;

class SupervisorTest : public testing::Test {
 protected:
  SupervisorTest()
      : folder_(fs::temp_directory_path() / ("supervisor_test." + std::to_string(getpid()))) {
    fs::create_directories(folder_);
  }
  ~SupervisorTest() override { fs::remove_all(folder_); }

  ServiceSpec service(const std::string& name, const std::string& script) const {
    return {.name = name, .child = {.argv = {"/bin/sh", "-c", script}}};
  }
  base::Deadline test_deadline() const { return base::Deadline::after(clock_, 20'000); }

  const fs::path folder_;
  const base::SystemClock clock_;
  base::SeededRandom random_{1};
  LogCollector logs_{folder_};
};

// A command that never exits. Reading stdin would not block, because it is /dev/null.
constexpr char kRunForever[] = "exec tail -f /dev/null";

TEST_F(SupervisorTest, RestartsKilledServiceAndLeavesOthersRunning) {
  Supervisor supervisor(logs_, clock_, random_);
  supervisor.start(service("victim", kRunForever));
  supervisor.start(service("other", kRunForever));
  const auto running = [](const ServiceView& view) { return view.state == ServiceState::kRunning; };
  ASSERT_TRUE(supervisor.wait("victim", running, test_deadline()));
  ASSERT_TRUE(supervisor.wait("other", running, test_deadline()));
  const pid_t first = supervisor.service("victim").pid;
  const pid_t other = supervisor.service("other").pid;

  kill(first, SIGKILL);
  ASSERT_TRUE(supervisor.wait(
      "victim", [&](const ServiceView& view) { return running(view) && view.pid != first; },
      test_deadline()));
  EXPECT_EQ(supervisor.service("victim").unexpected_exits, 1);
  EXPECT_EQ(supervisor.service("victim").last_exit, "killed by signal 9 (Killed)");
  EXPECT_EQ(supervisor.service("other").pid, other);
  logs_.flush();
  std::ifstream log(folder_ / "victim.log");
  std::string line;
  std::getline(log, line);
  EXPECT_THAT(line,
              testing::MatchesRegex("-- 20.*T.*Z killed by signal 9 .Killed.; restarting in .*"));
}

TEST_F(SupervisorTest, StartFailureQuotesErrorLineInsteadOfLastLine) {
  sigset_t original_mask;
  pthread_sigmask(SIG_SETMASK, nullptr, &original_mask);
  StopSignal stop;
  pthread_sigmask(SIG_SETMASK, &original_mask, nullptr);  // later tests must remain interruptible
  Supervisor supervisor(logs_, clock_, random_);
  supervisor.start(service("fraud",
                           "echo ts=T level=error event=stopping reason=wrong_key; "
                           "echo ts=T level=info event=drained ms=15; exit 1"));
  const absl::Status status = wait_for_service(
      "fraud", [] { return false; }, supervisor, logs_, stop, clock_, test_deadline());
  EXPECT_EQ(base::str(status.message()),
            "fraud did not start (exit code 1): ts=T level=error event=stopping reason=wrong_key");
}

TEST_F(SupervisorTest, KeepsLastLineOfCrashLoopingService) {
  Supervisor supervisor(logs_, clock_, random_);
  supervisor.start(service("broken", "echo the model file is wrong; exit 1"));
  ASSERT_TRUE(supervisor.wait(
      "broken", [](const ServiceView& view) { return view.unexpected_exits >= 2; },
      test_deadline()));
  EXPECT_EQ(logs_.last_line("broken"), "the model file is wrong");
  EXPECT_EQ(supervisor.service("broken").last_exit, "exit code 1");
  supervisor.stop({"broken"});
  EXPECT_EQ(supervisor.service("broken").state, ServiceState::kStopped);
}

TEST_F(SupervisorTest, StopResumesServiceSendsStopSignalAndDoesNotRestart) {
  Supervisor supervisor(logs_, clock_, random_);
  supervisor.start(service(
      "polite",
      "trap 'echo drained; exit 0' TERM; echo up; while :; do tail -f /dev/null & wait; done"));
  while (logs_.last_line("polite") != "up")
    ASSERT_FALSE(supervisor.wait(
        "polite", [](const ServiceView& view) { return view.unexpected_exits > 0; },
        base::Deadline::after(clock_, 1)));
  ASSERT_TRUE(supervisor.signal("polite", SIGSTOP));
  supervisor.stop({"polite"});
  EXPECT_EQ(logs_.last_line("polite"), "drained");
  EXPECT_EQ(supervisor.service("polite").state, ServiceState::kStopped);
  EXPECT_EQ(supervisor.service("polite").unexpected_exits, 0);
}

TEST_F(SupervisorTest, KillsServiceThatIgnoresStopSignalAfterGracePeriod) {
  Supervisor supervisor(logs_, clock_, random_);
  ServiceSpec spec =
      service("stubborn", "trap '' TERM; echo up; while :; do read x; done < /dev/zero");
  spec.stop_grace_ms = 10;
  supervisor.start(spec);
  ASSERT_TRUE(supervisor.wait(
      "stubborn", [](const ServiceView& view) { return view.pid > 0; }, test_deadline()));
  supervisor.stop({"stubborn"});
  EXPECT_EQ(supervisor.service("stubborn").state, ServiceState::kStopped);
}

TEST_F(SupervisorTest, DefersStartUntilCanStartReturnsTrue) {
  Supervisor supervisor(logs_, clock_, random_);
  std::atomic<int> calls = 0;
  ServiceSpec database = service("database", kRunForever);
  database.can_start = [&calls] { return ++calls >= 3; };
  supervisor.start(database);
  ASSERT_TRUE(supervisor.wait(
      "database", [](const ServiceView& view) { return view.pid > 0; }, test_deadline()));
  EXPECT_EQ(calls, 3);
}

// Supervises a service that writes more than a pipe holds, and then exits.
class BlockedOutputTest : public SupervisorTest {
 protected:
  void expect_restarts_and_shutdown(LogCollector& logs) {
    Supervisor supervisor(logs, clock_, random_);
    supervisor.start(service("noisy", "seq 20000; exit 1"));
    EXPECT_TRUE(supervisor.wait(
        "noisy", [](const ServiceView& view) { return view.unexpected_exits >= 2; },
        test_deadline()));
    supervisor.stop({"noisy"});
  }
};

TEST_F(BlockedOutputTest, BlockedTerminalDelaysNeitherRestartsNorShutdown) {
  int ends[2];  // never closed, because the abandoned thread remains blocked on the pipe
  ASSERT_EQ(pipe2(ends, O_CLOEXEC), 0);
  LogCollector logs(folder_);
  logs.echo_to(ends[1], /*coloured=*/false);
  expect_restarts_and_shutdown(logs);
}

TEST_F(BlockedOutputTest, BlockedLogFileDelaysNeitherRestartsNorShutdown) {
  ASSERT_EQ(mkfifo((folder_ / "noisy.log").c_str(), 0600), 0);  // open() blocks without a reader
  LogCollector logs(folder_);
  expect_restarts_and_shutdown(logs);
}

TEST_F(SupervisorTest, HeartbeatAdvancesWithoutEvents) {
  Supervisor supervisor(logs_, clock_, random_);
  supervisor.start(service("idle", kRunForever));
  const base::WallMs later_ms = clock_.wall_ms() + kHeartbeatIntervalMs / 2;
  const base::Deadline deadline = test_deadline();
  while (supervisor.heartbeat_ms() < later_ms) {
    ASSERT_FALSE(deadline.passed(clock_));
    supervisor.wait(
        "idle", [](const ServiceView&) { return false; }, deadline.at_most(clock_, 50));
  }
}

TEST_F(SupervisorTest, NotifiesListenerOfStateChanges) {
  std::atomic<bool> seen_running = false;
  std::atomic<bool> seen_stopped = false;
  {
    Supervisor supervisor(logs_, clock_, random_);
    supervisor.on_change([&](const std::vector<ServiceView>& views) {
      for (const ServiceView& view : views) {
        if (view.state == ServiceState::kRunning) seen_running = true;
        if (view.state == ServiceState::kStopped) seen_stopped = true;
      }
    });
    supervisor.start(service("one", kRunForever));
    ASSERT_TRUE(supervisor.wait(
        "one", [](const ServiceView& view) { return view.pid > 0; }, test_deadline()));
    supervisor.stop({"one"});
  }
  EXPECT_TRUE(seen_running);
  EXPECT_TRUE(seen_stopped);
}

TEST(RestartDelay, ConsecutiveFailuresDoubleDelayUpToMaximum) {
  base::SeededRandom random(1);
  for (const base::DurationMs max_ms : {base::DurationMs{200}, kRestartDelayMaxMs}) {
    base::DurationMs nominal_ms = kRestartDelayMinMs;
    int64_t failures = 0;
    for (int i = 0; i < 40; ++i) {
      const base::DurationMs delay_ms = next_restart_delay_ms(failures, 0, max_ms, random);
      EXPECT_GE(delay_ms, nominal_ms / 2) << "failure " << i;
      EXPECT_LE(delay_ms, nominal_ms) << "failure " << i;
      nominal_ms = std::min(max_ms, 2 * nominal_ms);
    }
  }
}

TEST(RestartDelay, StableRunResetsDelayToMinimum) {
  base::SeededRandom random(2);
  int64_t failures = 8;
  EXPECT_GT(next_restart_delay_ms(failures, kStableAfterMs - 1, kRestartDelayMaxMs, random),
            kRestartDelayMinMs);
  EXPECT_LE(next_restart_delay_ms(failures, kStableAfterMs, kRestartDelayMaxMs, random),
            kRestartDelayMinMs);
}

TEST(RestartDelay, SimultaneousFailuresGetDifferentDelays) {
  base::SeededRandom random(3);
  int64_t first = 0;
  int64_t second = 0;
  int different = 0;
  for (int i = 0; i < 10; ++i) {
    different += next_restart_delay_ms(first, 0, kRestartDelayMaxMs, random) !=
                 next_restart_delay_ms(second, 0, kRestartDelayMaxMs, random);
  }
  EXPECT_GE(different, 8);
}

}  // namespace
}  // namespace bookstore::platform
