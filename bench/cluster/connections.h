#pragma once

#include <limits>
#include <memory>
#include <string>
#include <vector>

#include "bench/cluster/cluster.h"
#include "rpc/client.h"

namespace bookstore::bench {

// Returns a failure policy whose breakers never open, so that a slow leader is measured instead of
// being cut off.
inline const failure_policy::ActivePolicy& policy_without_breakers() {
  static const failure_policy::ActivePolicy policies([] {
    failure_policy::FailurePolicy policy;
    for (const failure_policy::TrafficClass work : failure_policy::kTrafficClasses)
      policy.calls[{"leader", work}].breaker.mode = resilience::CircuitBreaker::Mode::kObserving;
    return policy;
  }());
  return policies;
}

// A fixed set of gRPC connections to one cluster member, shared evenly by the clients of `bench
// cluster`.
class Connections {
 public:
  Connections(const std::string& address, const ClusterContext& context) {
    for (size_t i = 0; i < context.connections; ++i) {
      rpc::Client::Config config{
          .peer = "leader", .addresses = {address}, .policies = &policy_without_breakers()};
      all_.push_back(std::make_unique<rpc::Client>(config, context.clock, context.random));
    }
  }

  // Establishes every connection by calling the read-only method `status`. Retries until
  // `deadline`, because the first attempt may time out on a busy host.
  template <class M>
  absl::Status open(const M& status, base::Deadline deadline, const base::Clock& clock) {
    for (const auto& connection : all_) {
      for (;;) {
        const auto reply = connection->call_and_wait(status, typename M::Request(),
                                                     {.deadline = deadline, .idempotent = true});
        if (reply.ok()) break;
        if (deadline.passed(clock)) return reply.status();
      }
    }
    return absl::OkStatus();
  }

  rpc::Client& for_client(size_t client) { return *all_[client % all_.size()]; }

 private:
  std::vector<std::unique_ptr<rpc::Client>> all_;
};

}  // namespace bookstore::bench
