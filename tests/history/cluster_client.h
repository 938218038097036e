#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "contracts/methods.h"
#include "platform/state/endpoints.h"
#include "rpc/client.h"
#include "tests/history/operation.h"

namespace bookstore::history {

// Returns the nanoseconds since the recording started.
using NowFunction = std::function<int64_t()>;

// One client of the executor cluster, as used by Recorder. Each method sends one RPC to one member,
// without retries, and returns it as an Operation. The operation is indeterminate unless the
// response proves that it succeeded or failed. Not thread-safe.
class ClusterClient {
 public:
  ClusterClient(uint64_t client, const std::vector<std::string>& members, NowFunction now,
                const base::Clock& clock, base::Random& random);

  // Submit and cancel go to the last known leader.
  Operation submit(const contracts::executor::SubmitRequest& request);
  Operation cancel(const std::string& order);
  // Reads go to a random member.
  Operation read(const std::string& order);

  // Returns the leader's replicated time, or 0 if no member reports that it is the leader and has a
  // time.
  base::WallMs leader_time_ms();

 private:
  template <class M>
  absl::StatusOr<typename M::Reply> invoke(const M& method, const typename M::Request& request,
                                           size_t member, Operation& operation);
  // Switches to the member at address `hint`, or to a random member if there is none. Called after
  // a NOT_LEADER response or an RPC error.
  void switch_leader(const std::string& hint);

  const uint64_t client_;
  const NowFunction now_;
  const base::Clock& clock_;
  base::Random& random_;
  std::vector<std::unique_ptr<rpc::Client>> members_;
  size_t leader_ = 0;
};

// Returns the gRPC addresses of `executor`, `executor-2` and so on.
std::vector<std::string> executor_members(const platform::Endpoints& endpoints);

}  // namespace bookstore::history
