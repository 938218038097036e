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

// The order executors of a platform, by the names of their processes. One thread.
class Group {
 public:
  Group(const platform::Endpoints& endpoints, const base::Clock& clock, base::Random& random);

  const std::vector<std::string>& members() const { return members_; }
  // As soon as there is one.
  absl::StatusOr<std::string> leader();
  // Until one leads, all others follow, and nobody is far behind.
  absl::Status wait_whole(base::Deadline deadline);

 private:
  const base::Clock& clock_;
  std::vector<std::string> members_, addresses_;
  executor_client::Client client_;
};

}  // namespace bookstore::chaos
