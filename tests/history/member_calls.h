#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "contracts/methods.h"
#include "platform/state/endpoints.h"
#include "rpc/client.h"
#include "tests/history/call.h"

namespace bookstore::history {

// Returns the nanoseconds since the recording started.
using Now = std::function<int64_t()>;

// One client of the executor cluster, as used by Recorder. Each method sends one RPC to one member,
// without retries, and returns it as an Operation. The operation is indeterminate unless the
// response proves that it succeeded or failed. Not thread-safe.
class MemberCalls {
 public:
  MemberCalls(uint64_t client, const std::vector<std::string>& members, Now now,
              const base::Clock& clock, base::Random& random);

  // Submit and cancel go to the last known leader.
  Call submit(const contracts::executor::SubmitRequest& request);
  Call cancel(const std::string& order);
  // Reads go to a random member.
  Call read(const std::string& order);

  // Returns the leader's replicated time, or 0 if no member reports that it is the leader and has a
  // time.
  base::WallMs leader_time_ms();

 private:
  template <class M>
  absl::StatusOr<typename M::Reply> call(const M& method, const typename M::Request& request,
                                         size_t member, Call& call);
  // Switches to the member at address `hint`, or to a random member if there is none. Called after
  // a NOT_LEADER response or an RPC error.
  void look_elsewhere(const std::string& hint);

  const uint64_t client_;
  const Now now_;
  const base::Clock& clock_;
  base::Random& random_;
  std::vector<std::unique_ptr<rpc::Client>> members_;
  size_t leader_ = 0;
};

// Returns the gRPC addresses of `executor`, `executor-2` and so on.
std::vector<std::string> executor_members(const platform::Endpoints& endpoints);

}  // namespace bookstore::history
