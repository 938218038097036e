#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "platform/fault_injection/fault_injector.h"
#include "platform/state/endpoints.h"

namespace bookstore::cli {

// HTTP server on the loopback address behind the fault injection page of the operator's web
// console. It runs in the supervisor process under `up --fault-injection`. Only this platform's
// orchestrators (HTTP API servers) have its secret; they authenticate the operator and forward the
// request.
//
// GET /faults returns the processes, the counters of the generated orders (DemoLoad) and the latest
// consistency audit.
//
// POST /faults takes one of:
// - {"action": "kill", "freeze", "cut_off", "slow" or "heal", "process": NAME}
// - {"action": "orders", "per_second": 0 to DemoLoad::kRateMax}
// It returns the same body as GET, 422 for an invalid action, or 409 if the fault cannot be
// injected. See platform::Fault for the faults.
//
// By default "cut_off" is a full partition. Optional fields narrow it: "from" (a list of peer
// names), "allow_inbound": true, "allow_outbound": true, and "delay_ms" (delays traffic instead of
// blocking it; clamped to [1, kDelayMaxMs]).
class FaultServer {
 public:
  static constexpr int64_t kDelayMaxMs = 10'000;

  // Starts the server on a free port. The fault injector must outlive it. Destroying the server
  // heals all faults.
  static absl::StatusOr<std::unique_ptr<FaultServer>> open(platform::FaultInjector& injector,
                                                           const platform::Endpoints& endpoints);
  ~FaultServer();
  FaultServer(const FaultServer&) = delete;
  FaultServer& operator=(const FaultServer&) = delete;

  // Returns "SECRET@127.0.0.1:PORT", the value of an orchestrator's --fault-server option.
  const std::string& address() const { return address_; }

 private:
  class Impl;
  FaultServer(std::unique_ptr<Impl> impl, std::string address);

  std::unique_ptr<Impl> impl_;
  const std::string address_;
};

}  // namespace bookstore::cli
