#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/random.h"
#include "failure_policy/guard.h"
#include "rpc/breaker_report.h"
#include "rpc/client.h"
#include "rpc/connection/channel.h"
#include "rpc/connection/discovery.h"
#include "rpc/load_balancer.h"

namespace bookstore::rpc {

// Returns true for an error that shows a fault of the called instance: INTERNAL, UNKNOWN, and
// UNAVAILABLE with any code but kNoLeader.
bool is_instance_failure(const absl::Status& status);

// The failure_policy::Guard objects (deadline, circuit breaker and retry budget) that a client
// keeps for one server process, one per traffic class, with their logging and reports. Internal to
// rpc. Thread-safe.
class Guards {
 public:
  // `config` must outlive this object. `peer` is one of its instances.
  Guards(const Client::Config& config, Client::Peer peer, const base::Clock& clock,
         base::Random& random);

  struct Entry {
    failure_policy::Guard guard;
    BreakerChanges changes = {};
    std::atomic<bool> used{false};
  };
  // Returns the entry of a traffic class and marks it as used, so that reports() includes it.
  Entry& of(failure_policy::TrafficClass traffic_class);
  // Returns whether the breaker of that traffic class would admit a call now.
  bool would_admit(failure_policy::TrafficClass traffic_class, base::SteadyMs now_ms) const;

  // The result of an admitted call.
  struct CallResult {
    resilience::CircuitBreaker::Permit permit;
    std::string_view method;
    std::string_view order_id;
    const absl::Status& status;
    int attempts = 0;
    bool cancelled_locally = false;
    bool deadline_near = false;  // Too little time was left for a timeout to count as a failure.
    bool long_poll = false;
    bool shortened = false;  // A mandatory call whose deadline left time for another instance.
  };
  // Reports the result to the breaker. Instance failures, shed calls and timeouts
  // count as failures and are logged; any other status counts as a success. Local
  // cancellations, and timeouts with `deadline_near` or `shortened`, are not counted.
  void report(Entry& entry, CallResult result);

  // Returns a report for the client's main traffic class and for each used or overridden one.
  std::vector<BreakerReport> reports();

 private:
  const Client::Config& config_;
  const Client::Peer peer_;
  const base::Clock& clock_;
  base::Random& random_;
  std::array<Entry, failure_policy::kTrafficClasses.size()> entries_;
};

// A client's view of one server process: its channel, guards (circuit breakers and retry budgets),
// counters and reachability. Internal to rpc. Thread-safe.
class Instance {
 public:
  // See Client::Counters. `rejected` counts calls that the circuit breaker rejected.
  struct Counters {
    std::atomic<uint64_t> calls{0}, failures{0}, retries{0}, hedges{0}, rejected{0},
        without_order{0};
  };
  // `client` and `totals` must outlive this object. `peer` is one of the client's instances.
  Instance(const Client::Config& client, const Client::Peer& peer, Counters& totals,
           const base::Clock& clock, base::Random& random);

  Counters& counters;  // Continued by the next instance with the same name.
  std::atomic<int> in_flight{0};

  const Client::Peer& peer() const { return peer_; }
  const std::string& name() const { return peer_.name; }
  const std::string& address() const { return peer_.address; }
  Guards& guards() { return guards_; }
  // Returns FailedPrecondition if a call to this address would send plaintext off this host without
  // permission (Transport::allows), and Unavailable if it is a DNS name without addresses.
  const absl::Status& allowed() const { return allowed_; }
  Channel& channel() { return channel_; }
  // Updates reachability from the status of an attempt, and logs each transition. An error returned
  // over a working connection counts as reachable.
  void update_reachability(const absl::Status& status);
  // Returns true if the last attempt failed and the channel was not connected.
  bool unreachable() const { return lost_at_ms_ != 0; }
  Ejection& ejection() { return *ejection_; }
  // Also starts to connect, or starts the health check that ends an ejection. Does not block.
  Availability availability();
  // Starts a health check. The result's get() waits for it and ejects this instance if it failed.
  std::future<bool> check_health();

 private:
  const Client::Peer peer_;
  const absl::Status allowed_;
  const base::Clock& clock_;
  Guards guards_;
  Channel channel_;
  // Shared with a health check in flight.
  const std::shared_ptr<Ejection> ejection_ = std::make_shared<Ejection>();
  std::atomic<base::SteadyMs> lost_at_ms_{0};  // 0 while the instance is considered reachable.
};

// The instances of one client's service, which follow the addresses of its DNS names. Thread-safe.
class Instances {
 public:
  using List = std::vector<std::shared_ptr<Instance>>;

  // `client` must outlive this object.
  Instances(const Client::Config& client, const base::Clock& clock, base::Random& random);

  // Returns the instances that receive balanced calls. Never empty.
  std::shared_ptr<const List> current() const;
  // Returns current() and the recently removed instances, which still receive pinned calls.
  std::shared_ptr<const List> known() const;
  // Returns the known instance at `address`, or null if there is none.
  std::shared_ptr<Instance> find(std::string_view address) const;
  // Picks the instance for a call of that traffic class (rpc/load_balancer.h). `avoid`, which may
  // be null, is chosen only as a last resort.
  std::shared_ptr<Instance> choose(failure_policy::TrafficClass traffic_class,
                                   const Instance* avoid);

  // See Client::names() and Client::counters().
  std::vector<std::string> names() const;
  const Instance::Counters& counters(size_t name) const;
  // Stops following the DNS names.
  void stop_discovery() { discovery_.reset(); }

 private:
  // A name such as "fraud-2". Names are reused, which bounds the number of metric labels.
  struct Slot {
    std::string name;
    Instance::Counters counters;
    std::shared_ptr<Instance> instance;  // Null if the name is free.
    std::optional<base::SteadyMs> removed_at_ms;
  };
  void update(const std::vector<std::string>& addresses);
  void remove_locked(const std::vector<std::string>& addresses);
  void add_locked(const std::string& address);

  const Client::Config& client_;
  const bool has_dns_name_;
  const base::Clock& clock_;
  base::Random& random_;

  mutable std::mutex mutex_;  // Guards the three members below.
  std::deque<Slot> slots_;
  std::shared_ptr<const List> current_, known_;
  std::optional<Discovery> discovery_;  // Declared last, because its thread calls update().
};

}  // namespace bookstore::rpc
