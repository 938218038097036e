#pragma once

#include <csignal>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "http/client.h"
#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::bench {

// A platform in a temporary state folder, for benchmarks and chaos tests. It is started and stopped
// through the command line, so any of its processes, including the supervisor, can be killed
// without affecting the caller. Not thread-safe.
class TemporaryPlatform {
 public:
  struct Config {
    std::filesystem::path model;
    bool own_model = false;
    int orchestrators = 2;
    std::vector<std::string> environment = {};  // Extra NAME=value pairs for all processes.
    bool fault_injection = false;
  };
  // Creates the state folder and chooses the HTTP ports. Starts no process. `clock` must outlive
  // the result.
  static absl::StatusOr<std::unique_ptr<TemporaryPlatform>> make(Config config,
                                                                 const base::Clock& clock,
                                                                 base::Random& random);
  // Stops the platform. Keeps the state folder unless remove() was called.
  ~TemporaryPlatform();
  TemporaryPlatform(const TemporaryPlatform&) = delete;
  TemporaryPlatform& operator=(const TemporaryPlatform&) = delete;

  // Adds a NAME=value pair for all processes. Takes effect at the next up().
  void add_environment(std::string setting) { config_.environment.push_back(std::move(setting)); }
  // Enables fault injection (`up --fault-injection`). Takes effect at the next up().
  void enable_fault_injection() { config_.fault_injection = true; }
  // Assigns new ports to the services but keeps the public HTTP ports. Takes effect at the next
  // up().
  absl::Status choose_other_ports(base::Random& random);

  // Runs `up --detach` and waits until the platform is ready. On failure, returns Unavailable with
  // the command's last line of output. `environment` adds NAME=value pairs for this start only.
  absl::Status up(const std::vector<std::string>& environment = {});
  absl::Status down();
  // Deletes the state folder. Call after down().
  void remove();

  const platform::StateDir& state() const { return state_; }
  absl::StatusOr<platform::Endpoints> endpoints() const {
    return platform::running_endpoints(state_);
  }
  // Returns the names of all processes as `status` prints them, plus "supervisor".
  std::vector<std::string> processes() const;
  // Returns the pid of `process`, or -1 if it is not running.
  pid_t pid_of(const std::string& process) const;

  // Sends `signal` to `process` and waits up to 10 s for it to exit.
  absl::Status kill_now(const std::string& process, int signal = SIGKILL);
  // Suspends `process` with SIGSTOP, blocks for `duration_ms`, then resumes it.
  absl::Status freeze(const std::string& process, base::DurationMs duration_ms);
  // Waits until `process` is ready, with a new pid if it was killed. For the supervisor, calls
  // up().
  absl::Status wait_ready(const std::string& process, base::Deadline deadline);
  // Waits until /readyz succeeds on every orchestrator.
  absl::Status wait_orchestrators(base::Deadline deadline);

 private:
  TemporaryPlatform(Config config, const std::filesystem::path& folder, uint16_t http_port,
                    const base::Clock& clock);
  absl::Status run(std::vector<std::string> arguments,
                   const std::vector<std::string>& environment = {}) const;
  bool readyz_succeeds(uint16_t port);
  bool ready(const std::string& process);
  absl::Status wait_until(const std::string& what, const std::function<bool()>& done,
                          base::Deadline deadline) const;

  Config config_;
  const platform::StateDir state_;
  const uint16_t http_port_;
  const base::Clock& clock_;
  std::map<std::string, pid_t> killed_;  // Last killed pid of each process.
  // By port. A new connection for each poll would leave thousands of sockets in TIME_WAIT.
  std::map<uint16_t, http::Client> probes_;
};

}  // namespace bookstore::bench
