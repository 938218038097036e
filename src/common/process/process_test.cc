#include "process/process.h"

#include <dlfcn.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <future>
#include <thread>

#include "base/status.h"
#include "configuration/option_table.h"
#include "http/client.h"
#include "process/version.h"
#include "telemetry/metrics.h"
#include "tests/fakes/telemetry/captured_log.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::process {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::MatchesRegex;

// Captures the metrics port from the process's log.
class LoggedPort {
 public:
  LoggedPort() {
    telemetry::set_log_sink([this](const std::string& line) {
      const size_t at = line.find("event=metrics_listening port=");
      if (at != std::string::npos) port_ = std::stoi(line.substr(line.rfind('=') + 1));
    });
  }
  ~LoggedPort() { telemetry::set_log_sink(nullptr); }
  int port() const { return port_; }

 private:
  int port_ = 0;
};

std::unique_ptr<Process> make_process() {
  static const char* const arguments[] = {"transaction_verification", "--listen", "127.0.0.1:0"};
  auto process = std::make_unique<Process>(configuration::program_of(configuration::kVerification),
                                           3, arguments);
  EXPECT_EQ(process->parse(), std::nullopt);
  return process;
}

absl::StatusOr<http::Response> fetch(Process& process, int port, const char* target) {
  return http::Client("127.0.0.1", port, process.clock())
      .request("GET", target, {}, "", base::Deadline::after(process.clock(), 30'000));
}

// parse() must do this, because not every process calls start().
TEST(Process, ParseDisablesCoreDumps) {
  prctl(PR_SET_DUMPABLE, 1);
  const LoggedPort logged;
  const auto process = make_process();
  EXPECT_EQ(prctl(PR_GET_DUMPABLE), 0);
}

TEST(Process, ServesHealthReadinessAndMetricsOnItsOwnPort) {
  const LoggedPort logged;
  const auto process = make_process();
  ASSERT_OK(process->start());
  process->metrics().counter("bookstore_test_total", "Test.").increment();
  http::Client client("127.0.0.1", logged.port(), process->clock());
  const auto get = [&](const char* target) {
    return *client.request("GET", target, {}, "", base::Deadline::after(process->clock(), 5'000));
  };
  EXPECT_EQ(get("/healthz").status, 200);
  EXPECT_THAT(get("/metrics").body, HasSubstr("bookstore_test_total 1"));
  EXPECT_THAT(get("/metrics").body, HasSubstr("\nprocess_cpu_seconds_total "));
  EXPECT_THAT(get("/metrics").body,
              HasSubstr("\",revision=\"" + revision() + "\",version=\"" + release() + "\"} 1"));
  EXPECT_EQ(get("/readyz").status, 503);
  EXPECT_THAT(get("/readyz").body, HasSubstr("\"reason\":\"starting\""));
  process->set_ready(true);
  EXPECT_EQ(get("/readyz").status, 200);
  process->readiness().add_check("database", [] { return std::string("connection refused"); });
  EXPECT_EQ(get("/readyz").body,
            R"({"ready":false,"checks":[{"name":"process","ready":true,"required":true},)"
            R"({"name":"database","ready":false,"required":true,)"
            R"("code":"failing","reason":"connection refused"}]})");
}

// If malloc_conf is not exported, nothing fails, but memory is not returned to the system.
TEST(Process, JemallocReadsMallocConf) {
  using ReadOption = int(const char* name, void* value, size_t* size, void* set, size_t set_size);
  auto* const read_option = reinterpret_cast<ReadOption*>(dlsym(RTLD_DEFAULT, "mallctl"));
  if (read_option == nullptr) GTEST_SKIP() << "sanitizer and conda builds do not link jemalloc";
  unsigned arenas = 0;
  size_t size = sizeof(arenas);
  ASSERT_EQ(read_option("opt.narenas", &arenas, &size, nullptr, 0), 0);
  EXPECT_EQ(arenas, 1u);
}

TEST(Process, RaisesOpenFileLimitToHardLimit) {
  rlimit files{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &files), 0);
  const rlimit low{256, files.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &low), 0);
  const auto process = make_process();
  rlimit now{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &now), 0);
  EXPECT_EQ(now.rlim_cur, files.rlim_max);
}

TEST(Process, IsNotReadyWhileDescriptorsAreExhausted) {
  const auto process = make_process();
  process->set_ready(true);
  rlimit original{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &original), 0);
  const int lowest_free = dup(STDERR_FILENO);
  close(lowest_free);
  const rlimit exhausted{static_cast<rlim_t>(lowest_free), original.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &exhausted), 0);
  const Readiness::Report report = process->readiness().report();
  const std::string metrics = telemetry::render_process_metrics();
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &original), 0);
  EXPECT_FALSE(report.ready);
  EXPECT_EQ(report.checks.back().issue.code, "descriptors_exhausted");
  EXPECT_THAT(metrics, HasSubstr("process_open_fds " + std::to_string(lowest_free)));
  EXPECT_THAT(metrics, HasSubstr("process_max_fds " + std::to_string(lowest_free)));
  EXPECT_TRUE(process->readiness().report().ready);
}

TEST(Process, LogsVersionAtStartAndFlushesLogAfterDrain) {
  const telemetry::CapturedLog log;
  const auto process = make_process();
  EXPECT_THAT(log.lines_of("started"),
              ElementsAre(MatchesRegex("started version=.*" + std::string(release()) +
                                       ".* options=\"--listen=127.0.0.1:0\"")));
  kill(getpid(), SIGTERM);
  process->run_until_stopped([](base::Deadline) {
    for (int i = 0; i < 3; ++i) telemetry::Throttle("cut", "", 60'000).log(telemetry::Level::kInfo);
  });
  EXPECT_THAT(log.lines_of("cut"), ElementsAre("cut", "cut suppressed=1"))
      << "throttled lines must be flushed at exit";
  EXPECT_THAT(log.lines_of("drained"), ElementsAre(MatchesRegex("drained ms=[0-9]+")));
}

TEST(Process, LogsUnknownVariableWithoutItsValue) {
  const telemetry::CapturedLog log;
  setenv("BOOKSTORE_DATABSE", "hunter2", 1);
  const auto process = make_process();
  unsetenv("BOOKSTORE_DATABSE");
  EXPECT_THAT(log.lines_of("variable_unknown"),
              ::testing::Contains("variable_unknown name=BOOKSTORE_DATABSE"));
}

TEST(Process, SignalDrainsAndExitsWithZero) {
  const LoggedPort logged;
  const auto process = make_process();
  ASSERT_OK(process->start());
  kill(getpid(), SIGTERM);
  bool drained = false;
  const int exit_code = process->run_until_stopped([&](base::Deadline deadline) {
    drained = true;
    EXPECT_GT(deadline.remaining_ms(process->clock()), 5'000);
    EXPECT_FALSE(process->readiness().report().ready);
  });
  EXPECT_TRUE(drained);
  EXPECT_EQ(exit_code, 0);
}

TEST(Process, StopFromAnotherThreadExitsWithOne) {
  const auto process = make_process();
  std::thread stopper([&] { process->stop("disk failed"); });
  EXPECT_EQ(process->run_until_stopped([](base::Deadline) {}), 1);
  stopper.join();
}

TEST(Process, WaitUntilIsLiveButNotReadyAndReportsLatestError) {
  const LoggedPort logged;
  const auto process = make_process();
  ASSERT_OK(process->start());
  int attempts = 0;
  EXPECT_TRUE(process->wait_until("schema", [&] {
    if (++attempts == 1) return absl::UnavailableError("no tables");
    EXPECT_EQ(fetch(*process, logged.port(), "/healthz").value().status, 200);
    const auto local = fetch(*process, logged.port(), "/readyz/local").value();
    EXPECT_EQ(local.status, 503);
    EXPECT_THAT(local.body, HasSubstr("no tables"));
    return absl::OkStatus();
  }));
  process->set_ready(true);
  process->readiness().add_check("database", [] { return std::string("connection refused"); });
  EXPECT_EQ(fetch(*process, logged.port(), "/readyz/local").value().status, 200);
}

TEST(Process, WaitUntilReturnsFalseAfterSignal) {
  const auto process = make_process();
  kill(getpid(), SIGTERM);
  EXPECT_FALSE(process->wait_until("schema", [] { return absl::UnavailableError("no tables"); }));
}

TEST(Process, ShutdownDelayFailsReadinessAndPostponesDrainUntilSecondSignal) {
  const LoggedPort logged;
  setenv("BOOKSTORE_SHUTDOWN_DELAY", "10m", 1);
  const auto process = make_process();
  unsetenv("BOOKSTORE_SHUTDOWN_DELAY");
  ASSERT_OK(process->start());
  process->set_ready(true);
  std::promise<void> stopping;
  std::atomic<bool> probed = false;
  std::thread prober([&] {
    stopping.get_future().wait();
    EXPECT_EQ(fetch(*process, logged.port(), "/readyz/local").value().status, 503);
    EXPECT_EQ(fetch(*process, logged.port(), "/healthz").value().status, 200);
    probed = true;
    kill(getpid(), SIGTERM);
  });
  kill(getpid(), SIGTERM);
  EXPECT_EQ(process->run_until_stopped([&](base::Deadline) { EXPECT_TRUE(probed); },
                                       [&] { stopping.set_value(); }),
            0);
  prober.join();
}

TEST(Process, FailureSkipsShutdownDelay) {
  setenv("BOOKSTORE_SHUTDOWN_DELAY", "10m", 1);
  const auto process = make_process();
  unsetenv("BOOKSTORE_SHUTDOWN_DELAY");
  process->stop("disk failed");
  EXPECT_EQ(process->run_until_stopped([](base::Deadline) {}), 1);
}

TEST(Process, SurvivesHangupSignal) {
  signal(SIGHUP, SIG_DFL);
  const auto process = make_process();
  EXPECT_EQ(raise(SIGHUP), 0);
}

TEST(Process, NotifiesServiceManagerOfWaitingReadinessAndShutdown) {
  const int manager = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
  sockaddr_un address{.sun_family = AF_UNIX};
  socklen_t length = sizeof address;
  // Binding without a name selects a free one in the abstract namespace.
  ASSERT_EQ(bind(manager, reinterpret_cast<sockaddr*>(&address), sizeof(sa_family_t)), 0);
  ASSERT_EQ(getsockname(manager, reinterpret_cast<sockaddr*>(&address), &length), 0);
  setenv("NOTIFY_SOCKET", (std::string("@") + (address.sun_path + 1)).c_str(), 1);
  const auto process = make_process();
  absl::Status next = absl::UnavailableError("no\nREADY=1");
  process->wait_until("schema", [&] { return std::exchange(next, absl::OkStatus()); });
  process->set_ready(true);
  kill(getpid(), SIGTERM);
  process->run_until_stopped([](base::Deadline) {});
  unsetenv("NOTIFY_SOCKET");
  std::vector<std::string> messages;
  char text[256];
  for (ssize_t size = 0; (size = recv(manager, text, sizeof text, 0)) > 0;)
    messages.emplace_back(text, size);
  close(manager);
  EXPECT_THAT(messages,
              ElementsAre("STATUS=waiting for schema: no READY=1", "STATUS=serving on 127.0.0.1:0",
                          "READY=1", "STATUS=stopping", "STOPPING=1"));
}

TEST(Process, FailPrintsOneLineAndReturnsOne) {
  const auto process = make_process();
  ::testing::internal::CaptureStderr();
  EXPECT_EQ(process->fail(absl::AlreadyExistsError("the address x is already in use")), 1);
  EXPECT_EQ(::testing::internal::GetCapturedStderr(),
            "transaction_verification: the address x is already in use\n");
}

}  // namespace
}  // namespace bookstore::process
