#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "order_executor/coordinator/participants.h"
#include "rpc/client.h"

namespace bookstore::order_executor {

// Implements Participants with gRPC clients for inventory and payment. Does not retry calls.
class RpcParticipants final : public Participants {
 public:
  struct Config {
    std::vector<std::string> inventory;  // HOST:PORT
    std::vector<std::string> payment;
    // Deadline of each call. Exceeds the 1.5 s after which payment returns PENDING for an
    // unresponsive provider.
    base::DurationMs timeout_ms = 2'000;
    const resilience::ActivePolicy* policies = &resilience::ActivePolicy::of_process();
    // While this returns false, every call fails with UNAVAILABLE. Used to hold calls back until
    // the breaker overrides have been loaded.
    std::function<bool()> calls_allowed = [] { return true; };
  };
  RpcParticipants(const Config& config, const base::Clock& clock, base::Random& random);

  void call(const OutgoingCall& call, Done done) override;

  const rpc::Client& inventory() const { return inventory_; }
  const rpc::Client& payment() const { return payment_; }

  // Returns the state of both clients' circuit breakers. Thread-safe.
  std::vector<rpc::BreakerReport> breakers() const;

 private:
  const base::DurationMs timeout_ms_;
  const std::function<bool()> calls_allowed_;
  const base::Clock& clock_;
  rpc::Client inventory_;
  rpc::Client payment_;
};

}  // namespace bookstore::order_executor
