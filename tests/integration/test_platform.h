#pragma once

#include <signal.h>

#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "cli/demo/shop_client.h"
#include "contract.h"
#include "platform/fault_injection/fault_proxy.h"
#include "platform/service_specs.h"
#include "platform/state/endpoints.h"
#include "platform/state/state_dir.h"
#include "platform/supervisor/log_collector.h"
#include "platform/supervisor/supervisor.h"
#include "tests/fakes/postgres/test_database.h"

namespace bookstore::integration {

// A book in the test catalogue. Every TestPlatform imports the five books below.
struct TestBook {
  const char* id;
  int price_minor;
  int stock;
};
inline constexpr TestBook kPlenty{"it_plenty", 1'000, 1'000'000};
inline constexpr TestBook kAlsoPlenty{"it_also_plenty", 2'599, 1'000'000};
inline constexpr TestBook kFew{"it_few", 1'499, 3};
inline constexpr TestBook kFifty{"it_fifty", 1'299, 50};
inline constexpr TestBook kSoldOut{"it_sold_out", 1'000, 0};

// Runs a complete platform for a test: the real binaries under the real supervisor, configured as
// by `./bookstore up`, on free ports and with a private database. Used by the integration, canary,
// failover, fault and crash point tests. Not thread-safe.
class TestPlatform {
 public:
  // Returns the reason why a platform cannot run (no database, or binaries not built), or "" if it
  // can.
  static std::string reason_to_skip();

  struct Settings {
    int orchestrators = 1;
    int checkers = 1;                      // Instances each of verification and fraud.
    std::set<std::string> excluded;        // Services that are not started.
    std::vector<std::string> environment;  // NAME=value pairs for every service.
    std::map<std::string, std::vector<std::string>> arguments;  // Extra arguments by service.
    base::DurationMs restart_delay_max_ms = platform::kRestartDelayMaxMs;
    bool tls = false;  // Mutual TLS between the processes.
    int executors = 1;
    // If set, traffic to the services and the database is routed through a FaultProxy, and this
    // function may corrupt it.
    platform::FaultProxy::Interceptor interceptor = nullptr;
  };

  explicit TestPlatform(int orchestrators = 1)
      : TestPlatform(Settings{.orchestrators = orchestrators}) {}
  explicit TestPlatform(Settings settings);
  // Stops the processes and deletes the state folder.
  ~TestPlatform();

  // Creates the state folder, imports the catalogue, starts the services and waits until they are
  // ready.
  absl::Status start();

  const platform::Endpoints& endpoints() const { return endpoints_; }
  // Returns the state folder. Valid after start().
  const std::filesystem::path& folder() const { return state_->path(); }
  const base::Clock& clock() const { return clock_; }
  base::Random& random() { return random_; }
  postgres::Pool& pool() { return database_.pool(); }
  // Returns false if the suggestions service is not started, because it is excluded or the
  // embedding model is missing. Responses are then degraded as if the service were down.
  bool has_suggestions() const { return has_suggestions_; }

  // Sends `signal`, which must be fatal, and waits up to 10 s for the process to exit. The
  // supervisor restarts it after a delay.
  absl::Status kill_service(const std::string& service, int signal = SIGKILL);
  // Prevents the supervisor from restarting the service after it exits, until allow_restart().
  void suspend_restart(const std::string& service);
  void allow_restart(const std::string& service);
  // Validates every later response of `client` (a ShopClient or http::Client) against
  // /openapi.json, and fails the test on a violation. The platform must outlive the client.
  template <class C>
  void enforce_contract(C& client) const {
    client.set_response_observer(
        [this](const std::string& method, const std::string& target,
               const http::Response& response) { check_response(method, target, response); });
  }
  // Returns the supervisor's status of the service.
  platform::ServiceView view(const std::string& service) const {
    return supervisor_->service(service);
  }
  // Returns the fault proxy. Requires Settings::interceptor.
  platform::FaultProxy& network() { return *network_; }
  // Waits until the service is running and its /readyz returns 200. Returns DeadlineExceeded after
  // `within_ms`.
  absl::Status wait_ready(const std::string& service, base::DurationMs within_ms = 30'000);
  // Returns the combined output of all processes so far.
  std::string combined_output() const;
  // Returns one line per service that exited unexpectedly, e.g. "payment: killed by signal 11".
  std::string unexpected_exits() const;
  // Stops the processes. Their output remains available.
  void stop();

 private:
  absl::Status load_catalogue();
  absl::Status read_contract();
  void check_response(const std::string& method, const std::string& target,
                      const http::Response& response) const;
  absl::Status start_services();
  absl::Status proxy_database();
  absl::Status start_group(const std::vector<platform::ServiceInstance>& group);
  absl::StatusOr<platform::ServiceSpec> spec_of(const platform::ServiceInstance& service);
  bool is_enabled(const platform::ServiceInstance& service) const;
  platform::ServiceInstance find(const std::string& service) const;

  bool may_start(const std::string& service) const;

  const Settings settings_;
  const base::SystemClock clock_;
  base::SystemRandom random_;
  mutable std::mutex down_mutex_;  // Guards down_, which the supervisor's thread reads.
  std::set<std::string> down_;
  postgres::TestDatabase database_;
  std::unique_ptr<platform::StateDir> state_;
  std::filesystem::path model_;
  bool has_suggestions_ = false;
  platform::Endpoints endpoints_;
  std::unique_ptr<platform::LogCollector> logs_;
  std::unique_ptr<platform::Supervisor> supervisor_;
  std::unique_ptr<platform::FaultProxy> network_;
  std::optional<Contract> contract_;               // Set by start().
  std::vector<std::vector<std::string>> started_;  // Service groups in start order.
};

}  // namespace bookstore::integration
