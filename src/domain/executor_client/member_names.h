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

// Whether a name stands for all members, each at one of its addresses:
// "dns:///executors.shop.internal:7201".
bool stands_for_all(const std::string& member);

// HOST:PORT of every member: what is behind such names, sorted, and the others as they are. A name
// that nobody knows now has no members. Blocks as long as the machine's resolver does.
std::vector<std::string> look_up(const std::vector<std::string>& members);

// The members as they were last looked up. Any thread.
class MemberNames {
 public:
  using LookUp = std::function<std::vector<std::string>(const std::vector<std::string>&)>;
  MemberNames(std::vector<std::string> names, LookUp look_up, const base::Clock& clock,
              base::Random& random);

  // A call goes on with those that it began with.
  std::shared_ptr<Members> members() const;
  // When somebody is missing. Nothing where no name stands for all.
  void look_up_again();
  // One that nobody named here, but the group itself: an operator took it in later.
  void learn(const std::string& address);

 private:
  void use(std::vector<std::string> found);

  const std::vector<std::string> names_;
  const LookUp look_up_;
  const base::Clock& clock_;
  base::Random& random_;
  mutable std::mutex mutex_;  // guards what follows
  // The newest at the end. Those before it stay a while: they end with their last call, and whoever
  // lets go of them waits for it.
  std::deque<std::shared_ptr<Members>> members_;
  std::vector<std::string> learned_;
};

}  // namespace bookstore::executor_client
