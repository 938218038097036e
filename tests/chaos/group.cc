#include "tests/chaos/group.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "absl/strings/str_cat.h"
#include "executor_client/cluster_report.h"
#include "platform/cluster_bootstrap.h"

namespace bookstore::chaos {
namespace {

constexpr base::DurationMs kLeaderMs = 20'000;
constexpr base::DurationMs kLookMs = 500;
constexpr std::chrono::milliseconds kLookAgain{20};
constexpr uint64_t kBehindMax = 500;  // Normal replication lag at 100 orders per second.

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

Group::Group(const platform::Endpoints& endpoints, const base::Clock& clock, base::Random& random)
    : clock_(clock),
      members_(names_of(endpoints)),
      addresses_(addresses_of(endpoints)),
      client_({.members = addresses_}, clock, random) {}

absl::StatusOr<std::string> Group::leader() {
  const base::Deadline deadline = base::Deadline::after(clock_, kLeaderMs);
  while (!deadline.passed(clock_)) {
    const auto report =
        executor_client::report_group(client_.status({base::Deadline::after(clock_, kLookMs)}));
    for (const auto& row : report.members) {
      const auto at = std::find(addresses_.begin(), addresses_.end(), row.address);
      if (row.role == "leader" && row.id == report.leader && at != addresses_.end())
        return members_[static_cast<size_t>(at - addresses_.begin())];
    }
    std::this_thread::sleep_for(kLookAgain);
  }
  return absl::DeadlineExceededError("the executor cluster has no leader");
}

absl::Status Group::wait_whole(base::Deadline deadline) {
  std::string who = "no leader found";
  while (!deadline.passed(clock_)) {
    const auto report =
        executor_client::report_group(client_.status({base::Deadline::after(clock_, kLookMs)}));
    const auto lacking =
        std::find_if(report.members.begin(), report.members.end(), [](const auto& row) {
          return (row.role != "leader" && row.role != "follower") || row.behind > kBehindMax;
        });
    if (report.leader != 0 && lacking == report.members.end()) return absl::OkStatus();
    if (lacking != report.members.end())
      who = absl::StrCat(lacking->address, " is ", lacking->role, ", ", lacking->behind, " entries behind");
    std::this_thread::sleep_for(kLookAgain);
  }
  return absl::DeadlineExceededError(
      absl::StrCat("the executor cluster did not recover in time: ", who));
}

}  // namespace bookstore::chaos
