#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "executor_client/client.h"
#include "executor_client/cluster_report.h"

namespace bookstore::cli {

inline constexpr base::DurationMs kChangeTimeoutMs = 10'000;
inline constexpr base::DurationMs kCatchUpTimeoutMs = 300'000;  // to receive every order

// A client for the given members and any further members that they report. Not thread-safe.
class ClusterConnection {
 public:
  explicit ClusterConnection(std::vector<std::string> members);

  executor_client::ClusterReport fetch_report();
  // Returns the status of the process at `address`, which need not be a cluster member.
  absl::StatusOr<contracts::executor::StatusReply> member_status(const std::string& address);
  // Requests a membership or leadership change. An error carries the command's exit code.
  absl::Status change(contracts::executor::ClusterChange kind, uint64_t id,
                      const std::string& address = "");

  // Valid until the next fetch_report().
  executor_client::Client& client() { return *client_; }
  executor_client::Client::CallScope scope_with_timeout(base::DurationMs duration_ms) const {
    return {base::Deadline::after(clock_, duration_ms)};
  }
  const base::Clock& clock() const { return clock_; }

 private:
  std::unique_ptr<executor_client::Client> connect(std::vector<std::string> members);

  const base::SystemClock clock_;
  base::SystemRandom random_;
  std::vector<std::string> members_;
  std::unique_ptr<executor_client::Client> client_;
};

// Returns null if the report has no member `id`.
const executor_client::ClusterReport::Row* find_row(const executor_client::ClusterReport& report,
                                                    uint64_t id);

}  // namespace bookstore::cli
