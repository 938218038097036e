#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "executor_client/members.h"

namespace bookstore::executor_client {

// Returns true if `member` is a DNS name whose addresses are the cluster's members, such as
// "dns:///executors.shop.internal:7201".
bool is_dns_name(const std::string& member);

// Returns HOST:PORT for every member. DNS names expand to their sorted addresses, or to nothing if
// they do not resolve; other entries are returned unchanged. Blocks in the system resolver.
std::vector<std::string> resolve(const std::vector<std::string>& members);

// Resolves the configured names of the executor cluster's members for Client and holds the current
// Members (members.h), which is replaced when the addresses change. The constructor, refresh() and
// learn() block in the resolver. `clock` and `random` must outlive this object. Thread-safe.
class MemberNames {
 public:
  using Resolver = std::function<std::vector<std::string>(const std::vector<std::string>&)>;
  MemberNames(std::vector<std::string> names, Resolver resolver, const base::Clock& clock,
              base::Random& random);

  // Returns the current members. A call in progress keeps using the set that it started with.
  std::shared_ptr<Members> members() const;
  // Resolves the names again, for use when a member is unreachable. Does nothing without a DNS
  // name.
  void refresh();
  // Adds an address that was not configured but reported by the cluster, for a member added later.
  void learn(const std::string& address);

 private:
  void replace_members(std::vector<std::string> found);

  const std::vector<std::string> names_;
  const Resolver resolver_;
  const base::Clock& clock_;
  base::Random& random_;
  mutable std::mutex mutex_;  // guards the fields below
  // Newest last. Older sets are kept for a while, because destroying one blocks until its calls
  // end.
  std::deque<std::shared_ptr<Members>> members_;
  std::vector<std::string> learned_;
};

}  // namespace bookstore::executor_client
