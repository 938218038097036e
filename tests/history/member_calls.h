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

// Nanoseconds since the recording began.
using Now = std::function<int64_t()>;

// The executor's API as one client sees it: each call goes to one member, once, and comes back as a
// Call that claims no more than was proven. One thread.
class MemberCalls {
 public:
  MemberCalls(uint64_t client, const std::vector<std::string>& members, Now now,
              const base::Clock& clock, base::Random& random);

  // To whoever led when last heard.
  Call submit(const contracts::executor::SubmitRequest& request);
  Call cancel(const std::string& order);
  // At any member.
  Call read(const std::string& order);

  // Of a leader, in replicated time; 0 when none says it.
  base::WallMs leader_time_ms();

 private:
  template <class M>
  absl::StatusOr<typename M::Reply> call(const M& method, const typename M::Request& request,
                                         size_t member, Call& call);
  // After an answer of somebody who does not lead, or none.
  void look_elsewhere(const std::string& hint);

  const uint64_t client_;
  const Now now_;
  const base::Clock& clock_;
  base::Random& random_;
  std::vector<std::unique_ptr<rpc::Client>> members_;
  size_t leader_ = 0;
};

// The addresses of `executor`, `executor-2`, ….
std::vector<std::string> executor_members(const platform::Endpoints& endpoints);

}  // namespace bookstore::history
