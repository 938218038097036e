#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "base/random.h"
#include "platform/cluster_startup.h"
#include "platform/fault_injection/fault_injector.h"
#include "platform/fault_injection/fault_proxy.h"
#include "platform/isolation/isolation.h"
#include "platform/isolation/runtime_folder.h"
#include "platform/options.h"
#include "platform/postgres/embedded_postgres.h"
#include "platform/postgres/timeline_watch.h"
#include "platform/service_specs.h"
#include "platform/state/endpoints.h"
#include "platform/state/install_paths.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/log_collector.h"
#include "platform/supervisor/signals.h"
#include "platform/supervisor/supervisor.h"
#include "platform/supervisor/watchdog.h"
#include "terminal/console.h"

namespace bookstore::platform {

class ContinuousBackup;

// Starts and stops the platform, which is the installation that `./bookstore up` runs on one host:
// the database and all services. Call start() once, then stop(). `console` and `stop` must outlive
// it. Not thread-safe.
class Platform {
 public:
  Platform(PlatformOptions options, terminal::Console& console, StopSignal& stop);
  ~Platform();

  // Locks the state folder, chooses ports, starts and migrates the database, loads the sample books
  // if there are none, starts the services, and waits up to 5 minutes for new books to be embedded.
  // Blocks until all processes are ready, printing progress, and only then stores `options.changes`
  // in the configuration file. Also succeeds if checkout is closed or an executor needs an
  // operator, so that the console and the recovery commands work. Returns Cancelled on a stop
  // signal, or another error with a message for the user. After an error, stop() stops the
  // processes that have already started.
  absl::Status start();
  // Prints the shop's and the console's addresses, and then either "ready" or the problems.
  void print_summary();
  // Copies the services' log output to stdout from now on. The caller must then print only with
  // note(), because a write to a paused terminal blocks.
  void show_logs();
  // Adds a message of the supervisor to the log output.
  void note(std::string_view message);
  // Stops all processes in reverse start order and blocks until they have exited; one that exceeds
  // its grace period is killed. Idempotent; also called by the destructor.
  void stop();

 private:
  absl::Status check_policy() const;
  absl::Status prepare_live_mode();
  absl::Status record_database();
  absl::Status lock_state_folder();
  absl::Status check_http_ports() const;
  absl::Status choose_endpoints();
  absl::Status configure_transport();
  absl::Status start_database();
  absl::Status check_external_database();
  absl::Status configure_backup(ServiceSpec& server);
  absl::Status start_backup();
  void wait_for_backup();
  void stop_backup();
  absl::Status create_service_roles();
  absl::Status start_services();
  absl::Status reuse_previous_ports(const std::map<std::string, uint16_t>& last,
                                    const std::map<std::string, uint16_t>& defaults,
                                    std::set<uint16_t> reserved);
  absl::Status wait_for_cluster();
  void add_derived_options(const ServiceInstance& service, std::vector<std::string>& argv) const;
  absl::Status enable_fault_injection(const ServiceInstance& service, SubprocessSpec& child);
  absl::Status wait_until_ready(const ServiceInstance& service);
  absl::Status wait_for_vectors();
  void start_status_writer();
  void start_watchdog();
  void print_addresses();
  void print_outcome();
  std::vector<std::string> startup_problems() const;

  const PlatformOptions options_;
  const StateDir state_;
  terminal::Console& console_;
  StopSignal& stop_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  const base::SteadyMs started_ms_;
  std::optional<StateLock> lock_;
  Endpoints endpoints_;
  int target_executors_ = 1;
  bool multilingual_in_use_ = false;  // as the suggestions service reported at start-up
  std::string payments_summary_;      // the provider and the seller
  ClusterAssessment cluster_;         // as of start-up
  std::optional<EmbeddedPostgres> postgres_;
  std::unique_ptr<ContinuousBackup> backup_;  // null without --backup-repository
  std::string backup_warning_;                // as of start-up
  // detects a former primary; external database only
  std::unique_ptr<TimelineWatch> timeline_watch_;
  std::unique_ptr<RuntimeFolder> runtime_;
  std::optional<Isolation> isolation_;
  std::unique_ptr<LogCollector> logs_;
  std::unique_ptr<Supervisor> supervisor_;
  // This and the next field are null unless fault injection is enabled.
  std::unique_ptr<FaultProxy> fault_proxy_;
  std::unique_ptr<FaultInjector> fault_injector_;
  std::string fault_server_address_;
  std::optional<Watchdog> watchdog_;
  std::vector<std::vector<std::string>> started_;  // service groups, in start order
  std::atomic<bool> status_changed_ = false;
  base::WallMs seen_heartbeat_ms_ = 0;  // Only `status_writer_` uses it.
  base::PeriodicTask status_writer_;
};

}  // namespace bookstore::platform
