#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/clock.h"

namespace bookstore::executor_client {

// The protocol of one submission, without I/O: events in, the next step out. Here docs/protocol.md
// S4 and S5 are kept: a Submit is started again only when the executor itself proved that the one
// before is not in its log, and `refused` is said only with a proof that no try can still arrive
// there. One thread at a time.
class Submission {
 public:
  struct Config {
    size_t members = 1;
    base::DurationMs leader_wait_ms = 700;
    base::DurationMs pause_min_ms = 20;
    base::DurationMs pause_max_ms = 200;
    base::SteadyMs deadline_ms = 0;
  };

  // The executor's own answers to Submit.
  enum class Answer { kAccepted, kKnown, kNotLeader, kQueueFull, kExpired, kDiskFull };

  struct Step {
    enum class Kind {
      kProbe,   // Status at every member, then probed()
      kSubmit,  // Submit to `member`, then submitted() or not_sent()
      kAsk,     // GetOrder at every member, then asked()
      kPause,   // wait `pause_ms`, then paused()
      kAccepted,
      kKnown,
      kRefused,  // for `refusal`
      kUnknown,
    };
    Kind kind = Kind::kProbe;
    size_t member = 0;
    base::DurationMs pause_ms = 0;
    std::string_view refusal = {};

    bool final() const { return kind >= Kind::kAccepted; }
  };

  // What a member said to a read-only probe; empty when it did not answer.
  struct Probe {
    bool leader = false;
    uint64_t term = 0;
  };

  // An old leader that was cut off may not know yet: of several the one of the highest term leads.
  static std::optional<size_t> leader_among(const std::vector<std::optional<Probe>>& probes);

  explicit Submission(Config config) : config_(config) {}

  // `leader`: the member that is known to lead right now, if any.
  Step start(std::optional<size_t> leader, base::SteadyMs now_ms);
  Step probed(const std::vector<std::optional<Probe>>& probes, base::SteadyMs now_ms);
  // Empty: the Submit was started and ended in anything but the executor's own reply.
  Step submitted(std::optional<Answer> answer, std::optional<size_t> leader_hint,
                 base::SteadyMs now_ms);
  // The Submit never left this process.
  Step not_sent(base::SteadyMs now_ms);
  // `later_leader`: leads a later term than that of the last Submit, and does not know the order.
  // Then the log will never have that Submit, and the same may be sent again.
  Step asked(bool known, std::optional<size_t> later_leader, base::SteadyMs now_ms);
  Step paused(base::SteadyMs now_ms);
  // The caller gives up.
  Step stopped() const;

 private:
  Step submit_to(size_t member);
  Step look_again(base::SteadyMs now_ms);
  Step pause(base::SteadyMs until_ms, base::SteadyMs now_ms);
  Step ask_later(base::SteadyMs now_ms) { return pause(config_.deadline_ms, now_ms); }

  const Config config_;
  int64_t retries_ = 0;  // Pauses since the backoff was last reset.
  base::SteadyMs look_until_ms_ = 0;
  std::vector<size_t> redirected_;  // since the last probe, against a circle of hints
  std::string_view refusal_ = "no_leader";
  bool in_flight_ = false;  // a Submit is started and not answered
  // A Submit ended without an answer. It may be on its way still, so from here on a refusal of
  // another one proves nothing, and without a proof the order is asked for.
  bool unknown_ = false;
};

}  // namespace bookstore::executor_client
