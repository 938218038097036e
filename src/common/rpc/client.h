#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "failure_policy/failure_policy.h"
#include "rpc/breaker_report.h"
#include "rpc/call_context.h"
#include "rpc/connection/discovery.h"
#include "rpc/transport.h"

namespace google::protobuf {
class MessageLite;
}

namespace bookstore::telemetry {
class Registry;
}

namespace bookstore::rpc {

// Handle of a call in flight. cancel() is best effort, idempotent and thread-safe; `done` still
// runs exactly once. Do not call it while holding a lock that `done` takes.
class Call {
 public:
  virtual ~Call() = default;
  virtual void cancel() = 0;
};
using CallHandle = std::shared_ptr<Call>;

// gRPC client for one service. Applies the failure policy (deadline, retries, hedging and circuit
// breaker from data/failure_policy.json) of each method's traffic class, and balances load across
// the service's instances. Thread-safe.
//
// The deadline is checked first, then the circuit breaker, and then the call is attempted:
// - With too little time left, the call fails with DEADLINE_EXCEEDED and is not sent.
// - If the breaker rejects it, it fails with UNAVAILABLE and ErrorDetail `circuit_open`.
// - If the caller cancels it, it fails with CANCELLED, which never counts against the peer.
class Client {
 public:
  struct Config {
    std::string peer;  // Name in logs, metrics and events, such as "fraud".
    // At least one entry. Each is the HOST:PORT of an instance, or dns:///NAME:PORT for one
    // instance per address of NAME (rpc/connection/discovery.h).
    std::vector<std::string> addresses;
    base::DurationMs reconnect_max_ms = 1'000;  // Maximum reconnect backoff.
    // With mutual TLS, the kind of process that the server's certificate must name
    // (src/common/contracts/callers.h). Also the target's name in the failure policy. Defaults to
    // `peer`.
    std::string role = {};
    std::shared_ptr<const Transport> transport = Transport::of_process();
    const failure_policy::ActivePolicy* policies = &failure_policy::ActivePolicy::of_process();
    // The breaker of this class is always reported; the others only once used or overridden.
    failure_policy::TrafficClass main_traffic_class = failure_policy::TrafficClass::kCheckout;
    Discovery::Config discovery = {};
  };
  // `calls` includes calls that were never sent, hedged requests and retries at another instance.
  // `failures` excludes the caller's own cancellations. `without_order` counts calls that have no
  // OrderScope::recorder.
  struct Counters {
    uint64_t calls = 0, failures = 0, retries = 0, hedges = 0, rejected_by_breaker = 0,
             without_order = 0;
  };
  // One instance of the service, with its own breakers and counters. Multiple instances are named
  // "fraud-1", "fraud-2" and so on, in the order of `addresses`. With a DNS name, a new instance
  // takes the lowest free number.
  struct Peer {
    std::string name;
    std::string address;
  };
  struct Health {
    bool any_serving = false;
    std::vector<std::string> failing_addresses;
  };
  // An instance that DNS no longer lists receives pinned calls for this long, so that the checks
  // and the cleanup of its orders can finish.
  static constexpr base::DurationMs kRemovedKeptMs = 10'000;

  // `clock`, `random` and `config.policies` must outlive the client. Waits a limited time for the
  // first lookup of a DNS name. Until it has an address, calls fail with UNAVAILABLE.
  Client(Config config, const base::Clock& clock, base::Random& random);
  // Cancels all calls in flight and waits, without a timeout, until every `done` has run. Must not
  // be called from a `done`.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Starts an asynchronous call of `method`, a constant from src/common/contracts/methods.h. `done`
  // runs exactly once, on a gRPC thread, and must not block.
  template <class M>
  CallHandle call(const M& method, const typename M::Request& request, CallOptions options,
                  std::function<void(absl::StatusOr<typename M::Reply>)> done) {
    auto reply = std::make_shared<typename M::Reply>();
    google::protobuf::MessageLite* raw = reply.get();
    return start(method.service, method.name, method.traffic_class, request, raw,
                 std::move(options),
                 [reply = std::move(reply), done = std::move(done)](const absl::Status& status) {
                   if (status.ok()) {
                     done(std::move(*reply));
                   } else {
                     done(std::move(status));
                   }
                 });
  }

  // Like call(), but blocks until the call ends. Must not be called from a gRPC thread.
  template <class M>
  absl::StatusOr<typename M::Reply> call_and_wait(const M& method,
                                                  const typename M::Request& request,
                                                  CallOptions options) {
    typename M::Reply reply;
    absl::Status status = start_and_wait(method.service, method.name, method.traffic_class, request,
                                         &reply, std::move(options));
    if (!status.ok()) return status;
    return reply;
  }

  const std::string& peer() const;
  bool has_dns_name() const;
  // Returns the current instances. Never empty: a DNS name without addresses stands for itself.
  std::vector<Peer> peers() const;
  // Returns peers() and the instances that were removed less than kRemovedKeptMs ago.
  std::vector<Peer> known_peers() const;
  bool has_several_known_peers() const;
  // Returns how many of peers() are connected and not ejected (rpc/load_balancer.h).
  size_t available_peers() const;
  // Sends a health check to every instance, on the connection that calls use, and ejects those that
  // fail it. Ignores the breakers, and blocks for up to 1 s.
  Health check_health();
  // Returns the address of the instance that should handle a new order (rpc/load_balancer.h).
  // `avoid` is the address of an instance that has already failed this order; it is a last resort.
  std::string choose(std::string_view avoid = {}) const;
  // Returns one report per instance and reported traffic class (see Config::main_traffic_class).
  // A removed instance is included while it has calls in flight.
  std::vector<BreakerReport> breakers() const;
  // Returns every instance name that has been used. The list only grows.
  std::vector<std::string> names() const;
  Counters counters() const;             // Sum over all instances, including former ones.
  Counters counters(size_t name) const;  // `name` is an index into names().

 private:
  class Impl;
  CallHandle start(const char* service, const char* name,
                   failure_policy::TrafficClass traffic_class,
                   const google::protobuf::MessageLite& request,
                   google::protobuf::MessageLite* reply, CallOptions options,
                   std::function<void(absl::Status)> done);
  absl::Status start_and_wait(const char* service, const char* name,
                              failure_policy::TrafficClass traffic_class,
                              const google::protobuf::MessageLite& request,
                              google::protobuf::MessageLite* reply, CallOptions options);
  std::shared_ptr<Impl> impl_;
};

// Registers gauges for the number of instances of `client`, which must outlive the last scrape.
void export_instances(telemetry::Registry& metrics, const Client& client);

}  // namespace bookstore::rpc
