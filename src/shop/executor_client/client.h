#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "cluster_record/cluster_record.h"
#include "contracts/methods.h"
#include "executor_client/members.h"
#include "executor_client/submission.h"
#include "rpc/call_context.h"

namespace bookstore::executor_client {

// An election finishes within this time, so a shorter period without a leader is not an outage.
inline constexpr base::DurationMs kElectionMs = 3'000;

// The outcome of one submission. A Submit without a reply may still be accepted, so a rejection is
// reported only with proof (docs/protocol.md S4, S5).
struct SubmitResult {
  enum class Kind {
    kAccepted,         // this submission's entry is durable, applied and accepted
    kAlreadyAccepted,  // the executor already has the order, from this call or an earlier one
    kRejected,         // no attempt of this submission can be in the log; see `rejection`
    kUnknown,          // a Submit was sent and its outcome was still unknown at the deadline
  };
  Kind kind = Kind::kUnknown;
  contracts::executor::OrderState state = contracts::executor::ORDER_STATE_UNSPECIFIED;
  std::string reason;  // reason for `state`; may be empty
  uint64_t index = 0;  // log index of the entry that produced `state`
  // If kRejected: no_leader, queue_full, expired, disk_full or checkout_closed.
  std::string rejection;
  // If kRejected because circuit breakers are open, `rejection` is no_leader and this is the time
  // until one admits a call; otherwise 0.
  base::DurationMs retry_after_ms = 0;
};

// An order's state as reported by the executor.
struct OrderView {
  // ORDER_STATE_UNSPECIFIED if no responding member has the order. A Submit may still be in flight.
  contracts::executor::OrderState state = contracts::executor::ORDER_STATE_UNSPECIFIED;
  std::string reason;
  uint64_t index = 0;
  std::string clock = {};  // encoded vector clock; empty once the executor has dropped the details
};

// One member's Status reply, or the error of the call.
struct MemberStatus {
  std::string address;
  absl::StatusOr<contracts::executor::StatusReply> status;
  bool foreign = false;  // its cluster id differs from the one passed to Client::set_cluster_id()

  // Returns true if the member responded, is not foreign and is in the state ACTIVE.
  bool active() const;
};
// Returns the status of the member that claims leadership in the highest term, or null if none
// claims it. Ignores foreign members. The pointer refers into `members`.
const contracts::executor::StatusReply* leader_of(const std::vector<MemberStatus>& members);

// Client for the order executor, the Raft cluster that queues orders and runs their two-phase
// commit. It discovers the leader, submits orders, reads their state and sends operator commands.
// Used by the orchestrator and the command-line tools. Each call blocks until it completes or its
// deadline passes. Thread-safe.
class Client {
 public:
  struct Config {
    // At least one entry. Each is HOST:PORT, or dns:///NAME:PORT for all addresses of NAME.
    std::vector<std::string> members;
    // Timeout of a Status or GetOrder call in a process without a failure policy, such as a
    // command-line tool. Otherwise it is the policy's deadline for `executor.checkout`.
    base::DurationMs probe_timeout_ms = 500;
    // The search for a leader fails with `no_leader` after half of the caller's time, which leaves
    // the rest for the commit, or after this long.
    base::DurationMs leader_wait_ms = 5'000;
    base::DurationMs pause_min_ms = 20;  // backoff between rounds; doubles up to the maximum
    base::DurationMs pause_max_ms = 200;
    // A leader whose last response is older than this is probed before a Submit is sent, so that a
    // dead executor causes a definite rejection rather than an unknown outcome.
    base::DurationMs leader_fresh_ms = 1'000;
    rpc::Discovery::Config discovery = {};
  };
  // The deadline of a whole operation, and the vector clock and trace context of its RPCs.
  struct CallScope {
    base::Deadline deadline;
    rpc::OrderScope order = {};
    std::string traceparent = {};
  };
  struct Counters {
    // Calls of submit(), in total and by SubmitResult::Kind.
    std::atomic<uint64_t> submits = 0, accepted = 0, already_accepted = 0, rejected = 0,
                          unknown = 0;
  };

  // `clock` and `random` must outlive the client.
  Client(Config config, const base::Clock& clock, base::Random& random);
  // Requires that no call is in progress.
  ~Client() = default;
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Submits an order. If the executor's own reply to a Submit is late or lost, polls all members
  // for the order id until the deadline. Resends only to a leader of a later term that does not
  // have the order.
  SubmitResult submit(const contracts::executor::SubmitRequest& request, const CallScope& scope);

  // Queries all members in parallel and returns as soon as one has the order. Returns Unavailable
  // if no member responds.
  absl::StatusOr<OrderView> get_order(const std::string& order_id, const CallScope& scope);

  // Returns the status of every known member once, in address order: Config::members with DNS names
  // expanded, then addresses learned from the cluster. Call it periodically to follow membership
  // changes.
  std::vector<MemberStatus> status(const CallScope& scope);

  // Sets the cluster id that the database records. A member that reports another id receives no
  // orders and no commands. While the id is empty, every member is accepted.
  void set_cluster_id(std::string cluster_id);

  // What the last status() call with a response found; see closure_of() and leader_conflict().
  struct Findings {
    cluster_record::Closure closure;
    bool leader_conflict = false;
    uint64_t orders_waiting = 0;  // accepted orders that the leader has not begun
    bool queue_full = false;
  };
  // Returns no findings if that call is more than 5 s old.
  Findings findings() const;
  // Returns checkout_closed, disk_full, queue_full or no_leader if the calls of status() predict
  // that rejection of a Submit, and otherwise an empty string. Calls status() only to confirm a
  // rejection, so that the first checkout after a recovery succeeds.
  std::string_view expected_rejection(const CallScope& scope);

  // Operator commands. retry_order() resumes an order that needs attention, and abort_order() ends
  // an order without a charge. Unavailable means that no leader was found, FailedPrecondition that
  // checkout is closed and InvalidArgument that the request is malformed; in these cases nothing
  // was changed. After any other error the outcome is unknown; check the order's state before
  // retrying. A reply's outcome is DONE, REJECTED or UNKNOWN_ORDER.
  absl::StatusOr<contracts::executor::AdminReply> retry_order(const std::string& order_id,
                                                              const CallScope& scope);
  absl::StatusOr<contracts::executor::AdminReply> abort_order(const std::string& order_id,
                                                              const CallScope& scope);
  // Cancels a waiting order for its customer. Rejected with `begun` once execution has started.
  absl::StatusOr<contracts::executor::AdminReply> cancel_order(const std::string& order_id,
                                                               const CallScope& scope);
  // change_cluster() changes the membership or the leader, and configure() the queue settings.
  // Errors are as for retry_order().
  absl::StatusOr<contracts::executor::ChangeClusterReply> change_cluster(
      const contracts::executor::ChangeClusterRequest& request, const CallScope& scope);
  absl::StatusOr<contracts::executor::ConfigureReply> configure(
      const contracts::executor::ConfigureRequest& request, const CallScope& scope);
  // Returns the details of one order from the leader if it responds, otherwise from the member with
  // the newest state of the order. Returns Unavailable if no member responds.
  absl::StatusOr<contracts::executor::DescribeOrderReply> describe_order(
      const std::string& order_id, const CallScope& scope);

  // Returns the cluster time (the clock of the executor's log): the last value received
  // from a leader, advanced by the local steady clock. A Submit's expiry time (accept_before_ms)
  // must be computed from it. Empty until a leader has reported one.
  std::optional<base::WallMs> time_ms() const { return names_.members()->time_ms(); }

  // Returns the addresses of all known members, in the order of status().
  std::vector<std::string> addresses() const { return names_.members()->addresses(); }
  // Returns the address of the last known leader, or an empty string.
  std::string leader() const;
  // Returns this process's circuit breakers for all members.
  std::vector<rpc::BreakerReport> breakers() const;
  // Returns the leader's own breakers for inventory and payment, as of the last status() call that
  // found a leader.
  std::vector<rpc::BreakerReport> execution_breakers() const;
  const Counters& counters() const { return counters_; }

 private:
  using AdminMethod =
      contracts::Method<contracts::executor::AdminRequest, contracts::executor::AdminReply>;

  // send(), probe() and query_order() execute the steps of a Submission: Submit to one member, and
  // Status or GetOrder to all members. They record the order's state in `result`.
  Submission::Step send(Members& members, Submission& submission, size_t member,
                        const contracts::executor::SubmitRequest& request, const CallScope& scope,
                        SubmitResult& result);
  std::vector<std::optional<Submission::Probe>> probe(Members& members, const CallScope& scope,
                                                      base::SteadyMs started_ms,
                                                      SubmitResult& result);
  // Whether any member has the order, and otherwise which member leads a later term than
  // `sent_term`.
  struct QueryResult {
    bool found = false;
    std::optional<size_t> later_leader;
  };
  QueryResult query_order(Members& members, const std::string& order_id, uint64_t sent_term,
                          const CallScope& scope, base::SteadyMs started_ms, SubmitResult& result);
  // Calls Submit with all of the remaining time. While the reply is late, queries all members, and
  // cancels the call once one of them has the order or leads a later term.
  absl::StatusOr<contracts::executor::SubmitReply> call_submit(
      Members& members, size_t member, const contracts::executor::SubmitRequest& request,
      const CallScope& scope);

  // Calls `method` on the leader. Retries only after errors that prove that nothing was proposed.
  template <class M>
  absl::StatusOr<typename M::Reply> call_leader(const M& method, const typename M::Request& request,
                                                const CallScope& scope);
  absl::StatusOr<contracts::executor::AdminReply> administer(const AdminMethod& method,
                                                             const std::string& order_id,
                                                             const CallScope& scope);
  bool is_foreign(const contracts::executor::StatusReply& status) const;
  std::string_view cached_rejection() const;
  void cache_findings(const std::vector<MemberStatus>& statuses);
  void cache_breakers(const std::vector<MemberStatus>& statuses);
  // Returns the options of a Status or GetOrder call. Its timeout is at least the time that the
  // operation has already waited, so that repeated calls reach a slow member.
  rpc::CallOptions probe_options(const CallScope& scope, base::DurationMs waited_ms = 0) const;
  base::DurationMs leader_wait_ms(const CallScope& scope) const;

  const Config config_;
  const base::Clock& clock_;
  Counters counters_;
  mutable std::mutex mutex_;  // guards the fields below, except names_
  std::string cluster_id_;
  Findings findings_;
  base::SteadyMs findings_at_ms_ = 0;
  // Set while no call finds a leader: the time at which an election no longer explains that.
  std::optional<base::SteadyMs> election_ends_ms_;
  std::vector<rpc::BreakerReport> execution_breakers_;
  MemberNames names_;  // declared last, so that it is destroyed first
};

}  // namespace bookstore::executor_client
