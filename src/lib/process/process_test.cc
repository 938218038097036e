#include "process/process.h"

#include <dlfcn.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <thread>

#include "base/status.h"
#include "http/client.h"
#include "tests/fakes/telemetry/captured_log.h"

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
  static const char* const arguments[] = {"fraud", "--listen", "127.0.0.1:0"};
  auto process = std::make_unique<Process>(
      Process::Config{.name = "fraud", .description = "Scores.", .listen = "127.0.0.1:7102"}, 3,
      arguments);
  EXPECT_EQ(process->parse(), std::nullopt);
  return process;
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
  ASSERT_TRUE(process->start().ok());
  process->metrics().counter("bookstore_test_total", "Test.").increment();
  http::Client client("127.0.0.1", logged.port(), process->clock());
  const auto get = [&](const char* target) {
    return *client.request("GET", target, {}, "", base::Deadline::after(process->clock(), 5'000));
  };
  EXPECT_EQ(get("/healthz").status, 200);
  EXPECT_THAT(get("/metrics").body, HasSubstr("bookstore_test_total 1"));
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
  if (read_option == nullptr) GTEST_SKIP() << "jemalloc is not linked in sanitizer builds";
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
  const std::string metrics = process->metrics().render();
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
              ElementsAre(MatchesRegex("started version=.*0\\.1\\.0.* "
                                       "options=\"--listen=127.0.0.1:0\"")));
  kill(getpid(), SIGTERM);
  process->run_until_stopped([](base::Deadline) {
    for (int i = 0; i < 3; ++i) telemetry::Throttle("cut", "", 60'000).log(telemetry::Level::kInfo);
  });
  EXPECT_THAT(log.lines_of("cut"), ElementsAre("cut", "cut suppressed=1"))
      << "throttled lines must be flushed at exit";
  EXPECT_THAT(log.lines_of("drained"), ElementsAre(MatchesRegex("drained ms=[0-9]+")));
}

TEST(Process, SignalDrainsAndExitsWithZero) {
  const LoggedPort logged;
  const auto process = make_process();
  ASSERT_TRUE(process->start().ok());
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

TEST(Process, FailPrintsOneLineAndReturnsOne) {
  const auto process = make_process();
  ::testing::internal::CaptureStderr();
  EXPECT_EQ(process->fail(absl::AlreadyExistsError("the address x is already in use")), 1);
  EXPECT_EQ(::testing::internal::GetCapturedStderr(), "fraud: the address x is already in use\n");
}

}  // namespace
}  // namespace bookstore::process
