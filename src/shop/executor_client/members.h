#pragma once

#include <deque>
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
#include "rpc/connection/discovery.h"

namespace bookstore::executor_client {

// The orchestrator polls Status every second. An older report must not cause rejections.
inline constexpr base::DurationMs kStatusFreshMs = 5'000;

// Client's connections to the members of the executor's Raft cluster: an RPC client per member (so
// that a dead member opens only its own circuit breaker), the last known leader and term, and the
// leader's disk state and cluster time (which decides when a Submit
// expires). Members are identified by their index in `addresses`, which must not be empty.
// Thread-safe.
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

  void record_leader(size_t member);
  // Clears the cached leader if it is `member`.
  void forget_leader(size_t member);
  // Returns the cached leader, or empty if there is none or its last response is older than
  // `age_max_ms`.
  std::optional<size_t> leader(base::DurationMs age_max_ms) const;

  // Returns the highest term seen in any reply.
  uint64_t term() const;
  void record_term(uint64_t term);

  // Records the cluster time that a leader just reported. Ignores 0.
  void record_time(base::WallMs time_ms);
  // Records the reply's term and, if it is from a leader, its time and disk state. Of a member of
  // another cluster, it records only that it is `foreign`.
  void record_status(size_t member, const contracts::executor::StatusReply& status, bool foreign);
  // Returns true if the member belonged to another cluster in its last Status reply.
  bool is_foreign(size_t member) const;
  // Returns the last recorded cluster time, advanced by the local steady clock. Empty if none
  // was recorded.
  std::optional<base::WallMs> time_ms() const;
  // Returns true if the leader reported a full disk within the last 5 s.
  bool disk_full() const;

  // call_all() sends one read-only call to all members in parallel and returns one result per
  // member. It blocks until all calls have ended or `enough`, which runs on the calling thread,
  // returns true for a reply. Calls still in flight then continue, but are reported as UNAVAILABLE.
  template <class M>
  using Replies = std::vector<absl::StatusOr<typename M::Reply>>;
  template <class M>
  Replies<M> call_all(const M& method, const typename M::Request& request,
                      const rpc::CallOptions& options,
                      const std::function<bool(const typename M::Reply&)>& enough = nullptr) {
    using Reply = absl::StatusOr<typename M::Reply>;
    const auto mailbox = std::make_shared<base::Mailbox<std::pair<size_t, Reply>>>();
    for (size_t member = 0; member < size(); ++member) {
      client(member).call(method, request, options, [mailbox, member](Reply reply) {
        mailbox->put({member, std::move(reply)});
      });
    }
    Replies<M> replies(size(), absl::UnavailableError("no response yet"));
    for (size_t missing = size(); missing > 0; --missing) {
      auto [member, reply] = mailbox->take();
      replies[member] = std::move(reply);
      if (enough && replies[member].ok() && enough(*replies[member])) break;
    }
    return replies;
  }

 private:
  const std::vector<std::string> addresses_;
  const base::Clock& clock_;

  mutable std::mutex mutex_;  // guards the fields below, except clients_
  std::optional<size_t> leader_;
  std::optional<size_t> last_leader_;  // kept after forget_leader(), to log leader changes
  base::SteadyMs leader_seen_at_ms_ = 0;
  uint64_t term_ = 0;
  std::vector<bool> foreign_;
  std::optional<base::DurationMs> time_ahead_ms_;  // cluster time minus the local steady clock
  std::optional<base::SteadyMs> disk_full_at_ms_;  // when a leader last reported a full disk

  // Declared last so that they are destroyed first: their callbacks use the other fields.
  std::vector<std::unique_ptr<rpc::Client>> clients_;
};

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
