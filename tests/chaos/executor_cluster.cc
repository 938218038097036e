#include "tests/chaos/executor_cluster.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "absl/strings/str_cat.h"
#include "executor_client/cluster_report.h"
#include "platform/cluster_startup.h"

namespace bookstore::chaos {
namespace {

constexpr base::DurationMs kLeaderTimeoutMs = 20'000;
constexpr base::DurationMs kStatusTimeoutMs = 500;
constexpr std::chrono::milliseconds kPollInterval{20};
constexpr uint64_t kMaxLagEntries = 500;  // Normal replication lag at 100 orders per second.

std::vector<std::string> names_of(const platform::Endpoints& endpoints) {
  std::vector<std::string> names;
  for (int member = 1; member <= endpoints.executors(); ++member)
    names.push_back(platform::executor_name(member));
  return names;
}

std::vector<std::string> addresses_of(const platform::Endpoints& endpoints) {
  std::vector<std::string> addresses;
  for (const std::string& name : names_of(endpoints))
    addresses.push_back(endpoints.grpc_address(name));
  return addresses;
}

}  // namespace

ExecutorCluster::ExecutorCluster(const platform::Endpoints& endpoints, const base::Clock& clock,
                                 base::Random& random)
    : clock_(clock),
      members_(names_of(endpoints)),
      addresses_(addresses_of(endpoints)),
      client_({.members = addresses_}, clock, random) {}

absl::StatusOr<std::string> ExecutorCluster::leader() {
  const base::Deadline deadline = base::Deadline::after(clock_, kLeaderTimeoutMs);
  while (!deadline.passed(clock_)) {
    const auto report = executor_client::report_cluster(
        client_.status({base::Deadline::after(clock_, kStatusTimeoutMs)}));
    for (const auto& row : report.members) {
      const auto at = std::find(addresses_.begin(), addresses_.end(), row.address);
      if (row.role == "leader" && row.id == report.leader && at != addresses_.end())
        return members_[static_cast<size_t>(at - addresses_.begin())];
    }
    std::this_thread::sleep_for(kPollInterval);
  }
  return absl::DeadlineExceededError("the executor cluster has no leader");
}

absl::Status ExecutorCluster::wait_healthy(base::Deadline deadline) {
  std::string reason = "no leader found";
  while (!deadline.passed(clock_)) {
    const auto report = executor_client::report_cluster(
        client_.status({base::Deadline::after(clock_, kStatusTimeoutMs)}));
    const auto unhealthy =
        std::find_if(report.members.begin(), report.members.end(), [](const auto& row) {
          return (row.role != "leader" && row.role != "follower") ||
                 row.lag_entries > kMaxLagEntries;
        });
    if (report.leader != 0 && unhealthy == report.members.end()) return absl::OkStatus();
    if (unhealthy != report.members.end())
      reason = absl::StrCat(unhealthy->address, " is ", unhealthy->role, ", ",
                            unhealthy->lag_entries, " entries behind");
    std::this_thread::sleep_for(kPollInterval);
  }
  return absl::DeadlineExceededError(
      absl::StrCat("the executor cluster did not recover in time: ", reason));
}

}  // namespace bookstore::chaos
