#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "executor_client/client.h"
#include "platform/state/endpoints.h"

namespace bookstore::chaos {

// Observes the order executor cluster of a running platform and identifies its members by process
// name. Used by the chaos, fault and integration tests. Not thread-safe.
class ExecutorCluster {
 public:
  ExecutorCluster(const platform::Endpoints& endpoints, const base::Clock& clock,
                  base::Random& random);

  const std::vector<std::string>& members() const { return members_; }
  // Waits up to 20 s for a leader and returns its process name, or DeadlineExceeded.
  absl::StatusOr<std::string> leader();
  // Waits until there is a leader, all other members are followers and none lags far behind.
  // Returns DeadlineExceeded otherwise.
  absl::Status wait_healthy(base::Deadline deadline);

 private:
  const base::Clock& clock_;
  std::vector<std::string> members_, addresses_;
  executor_client::Client client_;
};

}  // namespace bookstore::chaos
