#pragma once

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "platform/supervisor/signals.h"

namespace bookstore::bench {

// Three members of one kind, each a process with its log on the disk, and the connections of
// clients to whoever leads them. Killed and forgotten at the end.
class Cluster {
 public:
  virtual ~Cluster() = default;
  // One write; `done` hears that a majority has it on the disk. Any thread.
  virtual void write(size_t client, std::function<void(const absl::Status&)> done) = 0;
  // What all members have used of the processors so far.
  virtual uint64_t cpu_ms() const = 0;
};

struct ClusterPlace {
  std::string folder;      // in which each cluster makes one of its own
  size_t connections = 1;  // which the clients share
  platform::StopSignal& stop;
  const base::Clock& clock;
  base::Random& random;
};

// Our order executors. A write is a Submit, and the answer that the order is accepted. Nothing is
// executed: neither a database nor inventory nor payment is there.
absl::StatusOr<std::unique_ptr<Cluster>> start_executors(const ClusterPlace& place);

// etcd. A write is a put of as many bytes as a Submit has.
absl::StatusOr<std::unique_ptr<Cluster>> start_etcd(const ClusterPlace& place,
                                                    const std::string& program);

}  // namespace bookstore::bench
