#include "bench/checks/service_under_test.h"

#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <fstream>
#include <sstream>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/deadline.h"
#include "base/status.h"
#include "http/client.h"
#include "platform/os/ports.h"
#include "platform/state/install_paths.h"

namespace bookstore::bench {
namespace {

constexpr base::DurationMs kReadyTimeoutMs = 10'000;
constexpr base::DurationMs kPollTimeoutMs = 1'000;
constexpr base::DurationMs kPollIntervalMs = 20;

bool is_ready(uint16_t metrics_port, const base::Clock& clock) {
  http::Client client("127.0.0.1", metrics_port, clock);
  const auto response =
      client.request("GET", "/readyz", {}, "", base::Deadline::after(clock, kPollTimeoutMs));
  return response.ok() && response->status == 200;
}

}  // namespace

absl::StatusOr<std::unique_ptr<ServiceUnderTest>> ServiceUnderTest::start(const Config& config,
                                                                          const base::Clock& clock,
                                                                          base::Random& random) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto ports,
                             platform::choose_free_ports({{config.binary, 0}}, random));
  const uint16_t port = ports.at(config.binary);
  const auto metrics_port = static_cast<uint16_t>(port + platform::kMetricsPortOffset);
  const std::string address = "127.0.0.1:" + std::to_string(port);
  platform::SubprocessSpec spec;
  spec.argv = {"/usr/bin/taskset",
               "-c",
               std::to_string(config.core),
               (platform::binary_folder() / config.binary).string(),
               "--listen",
               address,
               "--metrics-listen",
               "127.0.0.1:" + std::to_string(metrics_port),
               "--log-level",
               "warning"};
  spec.argv.insert(spec.argv.end(), config.arguments.begin(), config.arguments.end());
  spec.environment = config.environment;
  BOOKSTORE_ASSIGN_OR_RETURN(platform::Subprocess child, platform::spawn(spec));
  std::unique_ptr<ServiceUnderTest> service(new ServiceUnderTest(std::move(child), address));
  const base::Deadline deadline = base::Deadline::after(clock, kReadyTimeoutMs);
  while (!is_ready(metrics_port, clock)) {
    if (deadline.passed(clock)) {
      return absl::DeadlineExceededError(absl::StrCat(config.binary, " did not become ready"));
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(kPollIntervalMs));
  }
  return service;
}

ServiceUnderTest::~ServiceUnderTest() {
  kill(child_.pid, SIGKILL);
  waitpid(child_.pid, nullptr, 0);
}

int64_t ServiceUnderTest::cpu_us() const {
  std::ifstream stat(absl::StrCat("/proc/", child_.pid, "/stat"));
  std::string text;
  std::getline(stat, text);
  // The fields after the parenthesised name start at field 3. Fields 14 and 15 are utime and stime;
  // see proc(5).
  std::istringstream fields(text.substr(std::min(text.size(), text.rfind(')') + 2)));
  std::string skipped;
  for (int field = 3; field < 14; ++field) fields >> skipped;
  int64_t user = 0;
  int64_t system = 0;
  fields >> user >> system;
  return (user + system) * (1'000'000 / sysconf(_SC_CLK_TCK));
}

absl::Status pin_to_core(int core) {
  cpu_set_t cores;
  CPU_ZERO(&cores);
  CPU_SET(core, &cores);
  if (sched_setaffinity(0, sizeof cores, &cores) == 0) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("core ", core, " is not available to this process"));
}

int usable_cores() {
  cpu_set_t cores;
  CPU_ZERO(&cores);
  return sched_getaffinity(0, sizeof cores, &cores) == 0 ? CPU_COUNT(&cores) : 1;
}

}  // namespace bookstore::bench
