#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/random.h"
#include "platform/endpoints.h"
#include "platform/layout.h"
#include "platform/log_book.h"
#include "platform/play_network.h"
#include "platform/playground.h"
#include "platform/private_postgres.h"
#include "platform/services.h"
#include "platform/signals.h"
#include "platform/state_dir.h"
#include "platform/supervisor.h"
#include "terminal/console.h"

namespace bookstore::platform {

struct PlatformOptions {
  std::filesystem::path state = default_state_folder();
  uint16_t http_port = 8080;
  int orchestrators = 1;                 // at http_port and those that follow
  int executors = 0;                     // 0: as many as the state folder has; a new one gets three
  int checkers = 1;                      // of verification and fraud detection, each
  std::string database;                  // empty: a private one
  std::filesystem::path model;           // a sentence-transformers folder
  bool own_model = false;                // the user's, not the pinned one
  std::string precision = "fp32";        // of the model's layers, or int8
  std::filesystem::path previous_model;  // answers until `model` has every vector; empty: none
  bool default_state = true;             // the first platform of a machine takes the default ports
  bool tls = false;  // between the processes, with certificates of the state folder
  std::vector<std::string> allowed_origins = {"*"};
  std::vector<std::string> trusted_proxies;  // beside this machine's own
  std::filesystem::path failure_policy;      // empty: as in the last run
  pid_t owner = 0;    // the platform stops when this process ends; 0: nobody's
  bool play = false;  // its operators may break it
  // With `play`: opens a door to the playground before the orchestrators start, and says what they
  // are told of it (their --play). Closed by its owner before stop().
  std::function<absl::StatusOr<std::string>(Playground&, const Endpoints&)> open_play;
};

// Everything that `up` runs. start() once, then stop(); one thread.
class Platform {
 public:
  Platform(PlatformOptions options, terminal::Console& console, StopSignal& stop);
  ~Platform();

  // From nothing to ready, saying each step. CANCELLED when the user stops it on the way; else one
  // sentence about what is wrong. What has started by then, stop() ends.
  absl::Status start();
  // Prints where everything is.
  void introduce();
  // The services' log goes to the terminal.
  void show_logs();
  // In the reverse order of the start.
  void stop();

 private:
  absl::Status choose_policy();
  void tell_what_is_left_out(const Endpoints& last);
  absl::Status claim_state();
  absl::Status check_http_ports() const;
  absl::Status choose_endpoints();
  absl::Status secure_transport();
  absl::Status start_database();
  absl::Status migrate();
  absl::Status load_catalogue();
  absl::Status start_services();
  absl::Status choose_ports_again(const std::map<std::string, uint16_t>& last,
                                  const std::map<std::string, uint16_t>& defaults,
                                  std::set<uint16_t> promised);
  absl::Status form_group();
  void add_model_options(std::vector<std::string>& argv) const;
  void add_policy_options(const ServiceName& service, std::vector<std::string>& argv) const;
  void add_door_options(std::vector<std::string>& argv) const;
  absl::Status make_breakable(const ServiceName& service, ChildSpec& child);
  absl::Status wait_until_ready(const ServiceName& service);
  absl::Status wait_for_vectors();
  void write_status(const std::vector<ServiceView>& services) const;

  const PlatformOptions options_;
  const StateDir state_;
  terminal::Console& console_;
  StopSignal& stop_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  const base::SteadyMs started_ms_;
  std::optional<StateLock> lock_;
  Endpoints endpoints_;
  int wanted_executors_ = 1;
  std::optional<PrivatePostgres> postgres_;
  std::unique_ptr<LogBook> logs_;
  std::unique_ptr<Supervisor> supervisor_;
  std::unique_ptr<PlayNetwork> play_network_;  // null, as the next one, unless options_.play
  std::unique_ptr<Playground> playground_;
  std::string play_door_;
  std::vector<std::vector<std::string>> started_;  // groups, in their order
};

}  // namespace bookstore::platform
