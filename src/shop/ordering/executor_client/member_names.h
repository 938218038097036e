#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "executor_client/members.h"
#include "rpc/connection/discovery.h"

namespace bookstore::executor_client {

// Holds the current Members (members.h) for Client, and replaces it when the addresses of a DNS
// name change or the cluster reports a new one. `clock` and `random` must outlive this object.
// Thread-safe.
class MemberNames {
 public:
  MemberNames(std::vector<std::string> names, rpc::Discovery::Config discovery,
              const base::Clock& clock, base::Random& random);

  // Returns the current members. A call in progress keeps using the set that it started with.
  std::shared_ptr<Members> members() const;
  // Adds an address that was not configured but reported by the cluster, for a member added later.
  void learn(const std::string& address);

 private:
  // Returns the set that is no longer kept, if any.
  std::shared_ptr<Members> replace_members_locked();

  const base::Clock& clock_;
  base::Random& random_;
  mutable std::mutex mutex_;  // guards the fields below
  // Newest last. Older sets are kept for a while, because destroying one blocks until its calls
  // end.
  std::deque<std::shared_ptr<Members>> members_;
  std::vector<std::string> configured_;  // with DNS names expanded
  std::vector<std::string> learned_;
  const rpc::Discovery discovery_;  // declared last, because its thread uses the other fields
};

}  // namespace bookstore::executor_client
