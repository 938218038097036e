#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/random.h"
#include "platform/fault_injection/fault_injector.h"
#include "platform/state/endpoints.h"

namespace bookstore::cli {

// HTTP server on the loopback address behind the console's fault injection page. It runs in the
// supervisor process under `up --play`. Only this platform's orchestrators have its secret; they
// authenticate the operator and forward the request.
//
//   GET /play   returns the processes, the demo load's counters and the latest audit
//   POST /play  {"action": "kill" | "freeze" | "cut_off" | "slow" | "heal", "process": NAME}
//               {"action": "orders", "per_second": 0 to DemoLoad::kRateMax}
//
// By default "cut_off" is a full partition. These optional fields narrow it: "from": [NAME, …],
// "allow_inbound": true, "allow_outbound": true and "delay_ms" (at most kDelayMaxMs).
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

  // Returns "SECRET@127.0.0.1:PORT", the value of an orchestrator's --play option.
  const std::string& address() const { return address_; }

 private:
  class Impl;
  FaultServer(std::unique_ptr<Impl> impl, std::string address);

  std::unique_ptr<Impl> impl_;
  const std::string address_;
};

}  // namespace bookstore::cli
