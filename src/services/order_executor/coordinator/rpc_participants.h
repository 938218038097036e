#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/random.h"
#include "order_executor/coordinator/participants.h"
#include "rpc/client.h"

namespace bookstore::order_executor {

// Calls the two-phase commit participants, inventory and payment, over gRPC. Does not retry calls,
// because the coordinator does.
class RpcParticipants final : public Participants {
 public:
  struct Config {
    std::vector<std::string> inventory;  // HOST:PORT
    std::vector<std::string> payment;
    // Source of the clients' deadlines and circuit breaker settings. Must outlive this object.
    const failure_policy::ActivePolicy* policies = &failure_policy::ActivePolicy::of_process();
    // While this returns false, every call fails with UNAVAILABLE. Used to hold calls back until
    // the breaker overrides (circuit breaker states forced by an operator) have been loaded.
    std::function<bool()> calls_allowed = [] { return true; };
  };
  RpcParticipants(const Config& config, const base::Clock& clock, base::Random& random);

  void call(const OutgoingCall& call, Done done) override;

  const rpc::Client& inventory() const { return inventory_; }
  const rpc::Client& payment() const { return payment_; }

  // Returns a message if no instance of a participant passes a health check, and otherwise "".
  // Blocks for up to 2 s. Thread-safe.
  std::string check_health();
  // Returns a message that names the instances which failed the last check although another
  // instance of their service passed it, or "". Thread-safe.
  std::string failing_instances() const;

  // Returns the state of both clients' circuit breakers. Thread-safe.
  std::vector<rpc::BreakerReport> breakers() const;

 private:
  const std::function<bool()> calls_allowed_;
  const base::Clock& clock_;
  rpc::Client inventory_;
  rpc::Client payment_;
  mutable std::mutex mutex_;  // guards failing_instances_
  std::string failing_instances_;
};

}  // namespace bookstore::order_executor
