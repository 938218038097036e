#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bench/load/temporary_platform.h"
#include "json/json.h"
#include "tests/chaos/executor_cluster.h"
#include "tests/chaos/fault_spec.h"
#include "tests/chaos/small_disk.h"

namespace bookstore::chaos {

// Injects faults into a running platform, like a Jepsen nemesis. Used by `./bookstore chaos`. Not
// thread-safe.
class Nemesis {
 public:
  // `choices` picks the target when a spec matches several processes. `platform`, `clock` and both
  // random sources must outlive this object.
  Nemesis(bench::TemporaryPlatform& platform, const std::filesystem::path& model,
          const base::Clock& clock, base::Random& random, base::Random& choices);
  ~Nemesis();

  // Sets up the environment, fault proxy and disk that `specs` need. Call it before the platform
  // first starts. Removes the specs that this machine cannot support and returns a message for each
  // missing capability.
  std::vector<std::string> prepare(std::vector<FaultSpec>& specs);
  // Updates the addresses. Call it after every platform start that may have changed them.
  void set_endpoints(const platform::Endpoints& endpoints);

  struct Injection {
    std::vector<std::string>
        affected;             // Processes that the caller must wait for with wait_ready().
    std::string description;  // For example "executor-2 frozen".
    int64_t end_us = 0;       // Steady-clock time at which the fault ended.
  };
  // Injects the fault and blocks until it has ended. Does not wait for recovery.
  absl::StatusOr<Injection> inject(const FaultSpec& spec);
  // Blocks until the executor cluster is healthy. Returns DeadlineExceeded otherwise.
  absl::Status wait_healthy(base::Deadline deadline) { return cluster_->wait_healthy(deadline); }

 private:
  absl::StatusOr<std::string> resolve_target(const std::string& target);
  std::string pick_random(const std::vector<std::string>& names);
  std::vector<std::string> members_except(const std::string& name) const;

  absl::StatusOr<Injection> kill(const std::string& target);
  absl::StatusOr<Injection> inject_network_fault(const std::string& process, FaultKind kind);
  absl::Status post_fault_action(const std::string& action, const std::string& process,
                                 json::Object more = {});
  absl::StatusOr<Injection> inject_slow_disks(const std::vector<std::string>& processes,
                                              base::DurationMs delay_ms,
                                              base::DurationMs duration_ms);
  absl::StatusOr<Injection> inject_full_disk();
  absl::StatusOr<Injection> rolling_restart();
  absl::StatusOr<Injection> add_and_remove_member();
  absl::StatusOr<platform::Subprocess> start_extra_member(const std::string& member_id,
                                                          uint16_t port);
  absl::Status remove_extra_member(const std::string& member_id);
  absl::StatusOr<Injection> change_addresses();
  absl::Status run_cluster_command(std::vector<std::string> arguments);

  bench::TemporaryPlatform& platform_;
  const std::filesystem::path model_;
  const base::Clock& clock_;
  base::Random& random_;
  base::Random& choices_;
  platform::Endpoints endpoints_;
  std::optional<ExecutorCluster> cluster_;
  std::unique_ptr<SmallDisk> disk_;  // Holds the data folder of the last executor.
  int added_members_ = 0;
};

}  // namespace bookstore::chaos
