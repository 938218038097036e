#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/concurrency/mailbox.h"
#include "base/random.h"
#include "contracts/methods.h"
#include "rpc/client.h"

namespace bookstore::executor_client {

// The executor's members as this process sees them: a client for each (so that one dead member
// opens its own breaker only), who led when last heard, and what the leader said of its time and
// its disk. Any thread.
class Members {
 public:
  Members(const std::vector<std::string>& addresses, const base::Clock& clock,
          base::Random& random);

  size_t size() const { return addresses_.size(); }
  const std::vector<std::string>& addresses() const { return addresses_; }
  const std::string& address(size_t member) const { return addresses_[member]; }
  rpc::Client& client(size_t member) { return *clients_[member]; }
  const rpc::Client& client(size_t member) const { return *clients_[member]; }
  std::optional<size_t> find(const std::string& address) const;

  void heard_leader(size_t member);
  void forget_leader(size_t member);
  // Empty when nobody led, or that was heard longer ago than `age_max_ms`.
  std::optional<size_t> leader(base::DurationMs age_max_ms) const;

  // The highest term that any reply has named.
  uint64_t term() const;
  void heard_term(uint64_t term);

  // Replicated time as a leader told it just now; 0: it did not.
  void heard_time(base::WallMs time_ms);
  void heard_status(const contracts::executor::StatusReply& status);
  // As last told, carried on by our steady clock.
  std::optional<base::WallMs> time_ms() const;
  // A leader said so, a moment ago.
  bool disk_full() const;

  // One read-only call to every member at once. Blocks until all have answered or `enough` is true
  // of an answer; the others then have UNAVAILABLE.
  template <class M>
  using Replies = std::vector<absl::StatusOr<typename M::Reply>>;
  template <class M>
  Replies<M> ask_all(const M& method, const typename M::Request& request,
                     const rpc::CallOptions& options,
                     const std::function<bool(const typename M::Reply&)>& enough = nullptr) {
    using Reply = absl::StatusOr<typename M::Reply>;
    const auto answers = std::make_shared<base::Mailbox<std::pair<size_t, Reply>>>();
    for (size_t member = 0; member < size(); ++member) {
      client(member).call(method, request, options, [answers, member](Reply reply) {
        answers->put({member, std::move(reply)});
      });
    }
    Replies<M> replies(size(), absl::UnavailableError("no answer yet"));
    for (size_t missing = size(); missing > 0; --missing) {
      auto [member, reply] = answers->take();
      replies[member] = std::move(reply);
      if (enough && replies[member].ok() && enough(*replies[member])) break;
    }
    return replies;
  }

 private:
  const std::vector<std::string> addresses_;
  const base::Clock& clock_;

  mutable std::mutex mutex_;  // guards what follows
  std::optional<size_t> leader_;
  std::optional<size_t> last_leader_;  // also when it is not trusted any more
  base::SteadyMs leader_heard_at_ms_ = 0;
  uint64_t term_ = 0;
  std::optional<base::DurationMs> time_ahead_ms_;  // replicated time less our steady clock
  std::optional<base::SteadyMs> disk_full_at_ms_;  // when a leader last said so

  // Last, so that they end first: what their calls end with uses the rest.
  std::vector<std::unique_ptr<rpc::Client>> clients_;
};

}  // namespace bookstore::executor_client
