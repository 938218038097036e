#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/random.h"
#include "rpc/client.h"
#include "rpc/connection/channel.h"
#include "rpc/guards.h"

namespace bookstore::rpc {

// A client's view of one server process: its channel, guards (circuit breakers and retry budgets),
// counters and reachability. Internal to rpc. Thread-safe.
class Instance {
 public:
  // `client` must outlive this object. `peer` is one of its instances.
  Instance(const Client::Config& client, const Client::Peer& peer, const base::Clock& clock,
           base::Random& random);

  // See Client::Counters. `rejected` counts calls that the circuit breaker rejected.
  struct Counters {
    std::atomic<uint64_t> calls{0}, failures{0}, retries{0}, hedges{0}, rejected{0},
        without_order{0};
    std::atomic<int> in_flight{0};
  };
  Counters counters;

  const std::string& name() const { return peer_.name; }
  const std::string& address() const { return peer_.address; }
  Guards& guards() { return guards_; }
  // Returns FailedPrecondition if a call to this address would send plaintext off this host without
  // permission (Transport::allows).
  const absl::Status& allowed() const { return allowed_; }
  Channel& channel() { return channel_; }
  // Updates reachability from the status of an attempt, and logs each transition. An error returned
  // over a working connection counts as reachable.
  void update_reachability(const absl::Status& status);
  // Returns true if the last attempt failed and the channel was not connected.
  bool unreachable() const { return lost_at_ms_ != 0; }

 private:
  const Client::Peer peer_;
  const absl::Status allowed_;
  const base::Clock& clock_;
  Guards guards_;
  Channel channel_;
  std::atomic<base::SteadyMs> lost_at_ms_{0};  // 0 while the instance is considered reachable.
};

// All instances of one client's service. Thread-safe.
class Instances {
 public:
  // `client` must outlive this object.
  Instances(const Client::Config& client, const base::Clock& clock, base::Random& random);

  // Returns the instance at `address`, or null if there is none.
  Instance* find(std::string_view address);
  // Picks the instance for a call of that traffic class (rpc/load_balancer.h). `avoid`, which may
  // be null, is chosen only as a last resort.
  Instance& choose(resilience::TrafficClass traffic_class, const Instance* avoid);

  size_t size() const { return all_.size(); }
  Instance& operator[](size_t index) { return all_[index]; }
  const std::vector<Client::Peer>& peers() const { return peers_; }

 private:
  const std::vector<Client::Peer> peers_;
  const base::Clock& clock_;
  base::Random& random_;
  std::deque<Instance> all_;  // Parallel to peers_.
};

}  // namespace bookstore::rpc
