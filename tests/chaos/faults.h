#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bench/load/own_platform.h"
#include "json/json.h"
#include "tests/chaos/group.h"
#include "tests/chaos/small_disk.h"
#include "tests/chaos/victims.h"

namespace bookstore::chaos {

// Injects faults into a running platform, like a Jepsen nemesis. Used by `./bookstore chaos`. Not
// thread-safe.
class Faults {
 public:
  // `choices` picks the target when a spec matches several processes. `platform`, `clock` and both
  // random sources must outlive this object.
  Faults(bench::OwnPlatform& platform, const std::filesystem::path& model, const base::Clock& clock,
         base::Random& random, base::Random& choices);
  ~Faults();

  // Sets up the environment, fault proxy and disk that `specs` need. Call it before the platform
  // first starts. Removes the specs that this machine cannot support and returns a message for each
  // missing capability.
  std::vector<std::string> prepare(std::vector<Victim>& victims);
  // Updates the addresses. Call it after every platform start that may have changed them.
  void look_again(const platform::Endpoints& endpoints);

  struct Struck {
    std::vector<std::string> gone;  // Processes that the caller must wait for with wait_ready().
    std::string story;  // For example "executor-2 frozen".
    int64_t over_us = 0;  // Steady-clock time at which the fault ended.
  };
  // Injects the fault and blocks until it has ended. Does not wait for recovery.
  absl::StatusOr<Struck> strike(const Victim& victim);
  // Blocks until the executor cluster is healthy. Returns DeadlineExceeded otherwise.
  absl::Status wait_whole(base::Deadline deadline) { return group_->wait_whole(deadline); }

 private:
  absl::StatusOr<std::string> process_of(const std::string& who);
  std::string one_of(const std::vector<std::string>& names);
  std::vector<std::string> members_but(const std::string& name) const;

  absl::StatusOr<Struck> kill(const std::string& who);
  absl::StatusOr<Struck> cut(const std::string& process, How how);
  absl::Status play(const std::string& does, const std::string& process, json::Object more = {});
  absl::StatusOr<Struck> slow_disk(const std::string& process);
  absl::StatusOr<Struck> full_disk();
  absl::StatusOr<Struck> rolling();
  absl::StatusOr<Struck> guest();
  absl::StatusOr<platform::Child> start_guest(const std::string& number, uint16_t port);
  absl::Status let_go_of_guest(const std::string& number);
  absl::StatusOr<Struck> move();
  absl::Status cluster(std::vector<std::string> arguments);

  bench::OwnPlatform& platform_;
  const std::filesystem::path model_;
  const base::Clock& clock_;
  base::Random& random_;
  base::Random& choices_;
  platform::Endpoints endpoints_;
  std::optional<Group> group_;
  std::unique_ptr<SmallDisk> disk_;  // Holds the data folder of the last executor.
  int guests_ = 0;
};

}  // namespace bookstore::chaos
