#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/clock.h"

namespace bookstore::executor_client {

// The client-side state machine for submitting one order to the executor's Raft cluster, driven by
// Client::submit(). It performs no I/O: each method takes an event and returns the next step. It
// enforces docs/protocol.md S4 and S5: a Submit is resent only after the executor has proved that
// the previous one is not in its log, and the result is kRejected only if no Submit can still be
// accepted. Not thread-safe.
class Submission {
 public:
  struct Config {
    // The number of members, which are identified by index.
    size_t members = 1;
    // How long after start() to search for a leader before rejecting with `no_leader`.
    base::DurationMs leader_wait_ms = 700;
    // The pause between rounds doubles from the minimum to the maximum.
    base::DurationMs pause_min_ms = 20;
    base::DurationMs pause_max_ms = 200;
    base::SteadyMs deadline_ms = 0;
  };

  // The outcomes that the executor itself returns for Submit. kExpired means that the request's
  // accept_before_ms has passed.
  enum class Outcome {
    kAccepted,
    kAlreadyAccepted,
    kNotLeader,
    kQueueFull,
    kExpired,
    kDiskFull,
    kClosed
  };

  struct Step {
    enum class Kind {
      kProbe,   // call Status on all members, then probed()
      kSubmit,  // send Submit to `member`, then submitted() or not_sent()
      kQuery,   // call GetOrder on all members, then queried()
      kPause,   // wait `pause_ms`, then paused()
      // Final steps.
      kAccepted,
      kAlreadyAccepted,
      kRejected,  // `rejection` is no_leader, queue_full, expired, disk_full or checkout_closed
      // A Submit was sent, and its outcome was still unknown at the deadline.
      kUnknown,
    };
    Kind kind = Kind::kProbe;
    size_t member = 0;
    base::DurationMs pause_ms = 0;
    std::string_view rejection = {};

    bool final() const { return kind >= Kind::kAccepted; }
  };

  // A member's reply to a Status probe. An empty optional stands for no reply.
  struct Probe {
    bool leader = false;
    uint64_t term = 0;
  };

  // Returns the member that claims leadership in the highest term, if any. A partitioned former
  // leader may still claim it in a lower term.
  static std::optional<size_t> leader_among(const std::vector<std::optional<Probe>>& probes);

  explicit Submission(Config config) : config_(config) {}

  // `leader` is the cached leader, if there is a recent one.
  Step start(std::optional<size_t> leader, base::SteadyMs now_ms);
  Step probed(const std::vector<std::optional<Probe>>& probes, base::SteadyMs now_ms);
  // An empty `outcome` means that the Submit was sent but ended without the executor's own reply.
  Step submitted(std::optional<Outcome> outcome, std::optional<size_t> leader_hint,
                 base::SteadyMs now_ms);
  // Reports that the Submit never left this process.
  Step not_sent(base::SteadyMs now_ms);
  // `found` is true if any member has the order. `later_leader` is a member that leads a later term
  // than the last Submit's and does not have the order; that Submit can then never commit and may
  // be resent.
  Step queried(bool found, std::optional<size_t> later_leader, base::SteadyMs now_ms);
  Step paused(base::SteadyMs now_ms);
  // Returns the final step for a caller that gives up now.
  Step stopped() const;

 private:
  Step submit_to(size_t member);
  Step probe_later(base::SteadyMs now_ms);
  Step pause(base::SteadyMs until_ms, base::SteadyMs now_ms);
  Step query_later(base::SteadyMs now_ms) { return pause(config_.deadline_ms, now_ms); }

  const Config config_;
  int64_t retries_ = 0;  // Pauses since the backoff was last reset.
  base::SteadyMs search_deadline_ms_ = 0;
  std::vector<size_t> redirected_;  // members tried since the last probe; breaks redirect loops
  std::string_view rejection_ = "no_leader";
  bool in_flight_ = false;  // a Submit has been sent and has not completed
  // True once a Submit has ended without a reply. It may still arrive, so rejections of later
  // attempts prove nothing, and the order is polled instead.
  bool unknown_ = false;
};

}  // namespace bookstore::executor_client
