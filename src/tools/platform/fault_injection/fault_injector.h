#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/concurrency/periodic_task.h"
#include "platform/fault_injection/fault_proxy.h"
#include "platform/supervisor/supervisor.h"

namespace bookstore::platform {

// What somebody may do to a process of a platform that was started for it (`up --play`).
enum class Fault {
  kKill,    // it ends at once, and is started again by the supervisor
  kFreeze,  // it stands still, and goes on as if no time had passed
  kCutOff,  // no other process reaches it, and it reaches none; the database is no other machine
  kSlow,    // it stands still for 200 ms again and again
};
// How a process is cut off (kCutOff), unless from everybody and for good.
struct Cut {
  std::vector<std::string> others = {};               // from whom; empty: from everybody
  bool hears = false;                                 // their words reach it all the same
  bool speaks = false;                                // its words reach them
  base::DurationMs delay_ms = PlayNetwork::kForEver;  // less: all arrives, so much later
};
std::string_view name_of(Fault fault);  // "kill", "freeze", "cut_off", "slow"
std::optional<Fault> fault_from_name(std::string_view name);

// Breaks processes and mends them: what is broken is whole again after kFaultMs, when somebody asks
// for it, and when this ends. Any thread.
class Playground {
 public:
  static constexpr base::DurationMs kFaultMs = 20'000;

  // All outlive this.
  Playground(Supervisor& supervisor, PlayNetwork& network, const base::Clock& clock);
  ~Playground();
  Playground(const Playground&) = delete;
  Playground& operator=(const Playground&) = delete;

  // NotFound: there is no such process. FailedPrecondition: it is broken already, or does not run;
  // or nobody can do this to it. One sentence each.
  absl::Status do_to(const std::string& process, Fault fault, const Cut& cut = {});
  void mend(const std::string& process);

  struct View {
    ServiceView service;
    std::vector<Fault> possible;
    std::optional<Fault> fault;    // that it has now
    base::DurationMs left_ms = 0;  // until it ends by itself
  };
  std::vector<View> processes() const;

 private:
  struct Broken {
    Fault fault;
    base::SteadyMs until_ms;
    base::SteadyMs turn_ms = 0;  // kSlow: when it stops or goes on next
    bool stands_still = false;
    std::vector<PlayNetwork::Way> held_up = {};  // kCutOff
  };

  base::DurationMs step(base::SteadyMs now_ms);
  void end(const std::string& process, const Broken& broken);

  Supervisor& supervisor_;
  PlayNetwork& network_;
  const base::Clock& clock_;
  mutable std::mutex mutex_;  // guards what follows but task_
  std::map<std::string, Broken> broken_;
  base::PeriodicTask task_;
};

}  // namespace bookstore::platform
