#pragma once

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "platform/supervisor/signals.h"

namespace bookstore::bench {

// A three-member cluster under test in `bench cluster`, with client connections to its leader. Each
// member is a process with its log on disk. The destructor kills the members and deletes their
// data.
class Cluster {
 public:
  virtual ~Cluster() = default;
  // Starts one write. Calls `done` with OK once a majority has stored it durably. Thread-safe.
  virtual void write(size_t client, std::function<void(const absl::Status&)> done) = 0;
  // Returns the total CPU time that the members have used so far.
  virtual uint64_t cpu_ms() const = 0;
};

// Settings and dependencies for starting a cluster. The references must outlive the cluster.
struct ClusterContext {
  std::string folder;      // Parent of the cluster's temporary folder.
  size_t connections = 1;  // Shared by all clients.
  platform::StopSignal& stop;
  const base::Clock& clock;
  base::Random& random;
};

// Starts three order executors. A write is a Submit that returns ACCEPTED. Orders are not executed,
// because there is no database, inventory or payment service.
absl::StatusOr<std::unique_ptr<Cluster>> start_executors(const ClusterContext& context);

// Starts three etcd members from the binary `program`. A write is a Put of the same size as a
// Submit.
absl::StatusOr<std::unique_ptr<Cluster>> start_etcd(const ClusterContext& context,
                                                    const std::string& program);

}  // namespace bookstore::bench
