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
#include "contracts/methods.h"
#include "executor_client/member_names.h"
#include "executor_client/members.h"
#include "executor_client/submission.h"
#include "rpc/call_context.h"

namespace bookstore::executor_client {

// How one submission ended (docs/protocol.md S4, S5).
struct SubmitResult {
  enum class Kind {
    kAccepted,  // durable, applied and accepted by this submission
    kKnown,     // the machine has the order from an earlier try; `state` says where it is
    kRefused,   // proven not to be in the log by any try of this submission; `refusal` says why
    kUnknown,   // a Submit was started and nobody could say by the deadline what became of it
  };
  Kind kind = Kind::kUnknown;
  contracts::executor::OrderState state = contracts::executor::ORDER_STATE_UNSPECIFIED;
  std::string reason;   // of the state, may be empty
  uint64_t index = 0;   // of the entry that made the state
  std::string refusal;  // kRefused: no_leader | queue_full | expired | disk_full
  // kRefused: sooner nobody is asked, because our breakers are open; 0: they are not.
  base::DurationMs retry_after_ms = 0;
};

struct OrderView {
  // ORDER_STATE_UNSPECIFIED: no member that answered knows the order. It may still be on its way.
  contracts::executor::OrderState state = contracts::executor::ORDER_STATE_UNSPECIFIED;
  std::string reason;
  uint64_t index = 0;
  std::string clock = {};  // wire form; empty once the executor has retired the order
};

// What the leader said to an operator's request.
struct AdminResult {
  enum class Kind { kDone, kRefused, kUnknownOrder };
  Kind kind = Kind::kDone;
  std::string code;      // unless done: not_parked, finished, decided_commit, decided_abort, …
  std::string sentence;  // the same for people
  // As the order is now (kDone, kRefused).
  contracts::executor::OrderState state = contracts::executor::ORDER_STATE_UNSPECIFIED;
  std::string reason;
  uint64_t index = 0;
  std::string clock = {};  // as OrderView::clock
};

struct MemberStatus {
  std::string address;
  absl::StatusOr<contracts::executor::StatusReply> status;
};
// Of those who say that they lead, the one of the latest term; null: nobody does.
const contracts::executor::StatusReply* leader_of(const std::vector<MemberStatus>& members);

// This process's way to the executor cluster: finds the leader, submits, reads. A call blocks its
// thread, until its deadline at the latest. Any thread.
class Client {
 public:
  struct Config {
    // HOST:PORT, at least one; or a name for all of them (stands_for_all), which is looked up again
    // by status() when a member does not answer or none leads.
    std::vector<std::string> members;
    base::DurationMs submit_timeout_ms = 500;  // one Submit
    base::DurationMs probe_timeout_ms = 200;   // one Status or GetOrder
    // How long to look for a leader before `no_leader`: longer than one election (300–600 ms).
    base::DurationMs leader_wait_ms = 700;
    base::DurationMs pause_min_ms = 20;  // between rounds of questions; doubles up to the maximum
    base::DurationMs pause_max_ms = 200;
    // A leader that answered longer ago than this is probed before it is given a Submit, so that
    // a dead executor is a clean refusal and not an unknown outcome.
    base::DurationMs leader_fresh_ms = 1'000;
    MemberNames::LookUp look_up = executor_client::look_up;
  };
  struct CallScope {
    base::Deadline deadline;
    rpc::OrderScope order = {};
    std::string traceparent = {};
  };
  struct Counters {
    uint64_t submits = 0, accepted = 0, known = 0, refused = 0, unknown = 0;
  };

  // `clock` and `random` outlive the client.
  Client(Config config, const base::Clock& clock, base::Random& random);
  // Not while a call blocks in it.
  ~Client() = default;
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // One submission. What does not end in the executor's own reply is asked for by id, at every
  // member, until the deadline, and sent again only to a later leader that does not know it.
  SubmitResult submit(const contracts::executor::SubmitRequest& request, const CallScope& scope);

  // Asks every member until one knows the order. Unavailable when no member answered.
  absl::StatusOr<OrderView> get_order(const std::string& order_id, const CallScope& scope);

  // Of every member, in the order of Config::members. Whoever wants members found again that have
  // moved behind their name asks now and then.
  std::vector<MemberStatus> status(const CallScope& scope);

  // For operators. Unavailable: no leader was found, nothing was done. Any other error: nobody
  // knows whether it was done; look at the order before asking again.
  absl::StatusOr<AdminResult> retry_order(const std::string& order_id, const CallScope& scope);
  absl::StatusOr<AdminResult> abort_order(const std::string& order_id, const CallScope& scope);
  // For its customer, who may as long as the order waits; `begun` afterwards.
  absl::StatusOr<AdminResult> cancel_order(const std::string& order_id, const CallScope& scope);
  // Who belongs to the group and who leads it; the queue's settings. Errors as above.
  absl::StatusOr<contracts::executor::ChangeGroupReply> change_group(
      const contracts::executor::ChangeGroupRequest& request, const CallScope& scope);
  absl::StatusOr<contracts::executor::ConfigureReply> configure(
      const contracts::executor::ConfigureRequest& request, const CallScope& scope);
  // All that is known of one order, from the leader if it answers, else from the member that has
  // applied most. Unavailable when none answered.
  absl::StatusOr<contracts::executor::DescribeOrderReply> describe_order(
      const std::string& order_id, const CallScope& scope);

  // Replicated time, from which an accept_before is reckoned: as a leader last told it, carried on
  // by this process's steady clock. Empty before one did.
  std::optional<base::WallMs> time_ms() const { return names_.members()->time_ms(); }
  // A leader said a moment ago that it has no room for new orders.
  bool disk_full() const { return names_.members()->disk_full(); }

  // The address of the member that led when last heard, or empty.
  std::string leader() const;
  // Of each member.
  std::vector<rpc::BreakerReport> breakers() const;
  // The leader's own, for inventory and payment, as of the last status() that found a leader.
  std::vector<rpc::BreakerReport> execution_breakers() const;
  Counters counters() const { return {submits_, accepted_, known_, refused_, unknown_}; }

 private:
  using AdminMethod =
      contracts::Method<contracts::executor::AdminRequest, contracts::executor::AdminReply>;

  // The steps of a Submission: Submit to one member, Status and GetOrder at all. What was learned
  // of the order is in `result`.
  Submission::Step send(Members& members, Submission& submission, size_t member,
                        const contracts::executor::SubmitRequest& request, const CallScope& scope,
                        SubmitResult& result);
  std::vector<std::optional<Submission::Probe>> probe(Members& members, const CallScope& scope,
                                                      SubmitResult& result);
  // Whether any member knows the order, or who leads a later term than `sent_term` and does not.
  struct Asked {
    bool known = false;
    std::optional<size_t> later_leader;
  };
  Asked ask(Members& members, const std::string& order_id, uint64_t sent_term,
            const CallScope& scope, SubmitResult& result);

  // To the leader, and again only as long as the answers prove that nothing was proposed.
  template <class M>
  absl::StatusOr<typename M::Reply> ask_leader(const M& method, const typename M::Request& request,
                                               const CallScope& scope);
  absl::StatusOr<AdminResult> administer(const AdminMethod& method, const std::string& order_id,
                                         const CallScope& scope);
  void keep_breakers(const std::vector<MemberStatus>& statuses);
  rpc::CallOptions limited(const CallScope& scope, base::DurationMs timeout_ms) const;

  const Config config_;
  const base::Clock& clock_;
  std::atomic<uint64_t> submits_{0}, accepted_{0}, known_{0}, refused_{0}, unknown_{0};
  std::atomic<bool> someone_is_missing_{false};  // when status() last asked
  mutable std::mutex mutex_;                     // guards execution_breakers_
  std::vector<rpc::BreakerReport> execution_breakers_;
  MemberNames names_;  // last: what its members' calls end with uses the rest
};

}  // namespace bookstore::executor_client
