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
#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::bench {

// A platform in a folder of its own, started and stopped through the command line as a person
// would, so that every process of it, the supervisor too, may be killed from here. One thread.
class OwnPlatform {
 public:
  struct Config {
    std::filesystem::path model;
    bool own_model = false;
    int orchestrators = 2;
    std::vector<std::string> environment = {};  // of all its processes: NAME=value, on top of ours
    bool play = false;
  };
  // Makes the folder and chooses ports; starts nothing.
  static absl::StatusOr<std::unique_ptr<OwnPlatform>> make(Config config, const base::Clock& clock,
                                                           base::Random& random);
  // Stops it. The folder stays unless remove() was called.
  ~OwnPlatform();
  OwnPlatform(const OwnPlatform&) = delete;
  OwnPlatform& operator=(const OwnPlatform&) = delete;

  // For all its processes, from the next start on.
  void add_environment(std::string setting) { config_.environment.push_back(std::move(setting)); }
  // From the next start on its operators may break it (`up --play`).
  void allow_play() { config_.play = true; }
  // For the services, from the next start on; shoppers find the shop where it was.
  absl::Status choose_other_ports(base::Random& random);

  // `up --detach`: returns when it is ready, or with what it said. `environment` is of this start,
  // on top of the configuration's.
  absl::Status up(const std::vector<std::string>& environment = {});
  absl::Status down();
  // The folder with all that is in it; after down().
  void remove();

  const platform::StateDir& state() const { return state_; }
  absl::StatusOr<platform::Endpoints> endpoints() const {
    return platform::running_endpoints(state_);
  }
  // Every process by its name in `status`; the supervisor is "supervisor".
  std::vector<std::string> processes() const;
  // -1: it does not run.
  pid_t pid_of(const std::string& process) const;

  // Sends it the signal; returns when the process is gone.
  absl::Status kill_now(const std::string& process, int signal = SIGKILL);
  // Stands still for so long, then goes on as if nothing had been.
  absl::Status freeze(const std::string& process, base::DurationMs duration_ms);
  // Until a process that was killed is there again and can work (the supervisor: by `up`).
  absl::Status wait_ready(const std::string& process, base::Deadline deadline);
  // Until every orchestrator says that it can take orders.
  absl::Status wait_orchestrators(base::Deadline deadline);

 private:
  OwnPlatform(Config config, const std::filesystem::path& folder, uint16_t http_port,
              const base::Clock& clock);
  absl::Status run(std::vector<std::string> arguments,
                   const std::vector<std::string>& environment = {}) const;
  bool ready(const std::string& process) const;
  absl::Status wait_until(const std::string& what, const std::function<bool()>& done,
                          base::Deadline deadline) const;

  Config config_;
  const platform::StateDir state_;
  const uint16_t http_port_;
  const base::Clock& clock_;
  std::map<std::string, pid_t> killed_;  // the last pid of each that was
};

}  // namespace bookstore::bench
