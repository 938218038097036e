#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "base/clock.h"
#include "checkers/order_registry.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::clean_up {

// A checker for the clean-up stress test. It has the production order registry, RPC server and
// clean-up service, but its handlers do no work. It also logs every handler call; this call log
// survives restarts, so the test can compare it with the stored histories.
// Call the methods from one thread. The handlers run on the server's threads.
class InstrumentedChecker {
 public:
  enum class Kind { kVerification, kFraud, kSuggestions };

  // Starts the server on a free port. `tombstone_ms` is the registry's tombstone lifetime.
  InstrumentedChecker(Kind kind, base::DurationMs tombstone_ms, const base::Clock& clock);
  ~InstrumentedChecker();

  const std::string& address() const { return address_; }
  const std::string& host() const { return host_; }
  // Simulates a crash: restarts the server on the same port with an empty registry.
  void restart();

  // The call log entry for one attempt of one order.
  struct CallLogEntry {
    int calls = 0;  // Handler calls since the last Init, including it.
    int restart_epoch = 0;
    uint64_t incarnation = 0;  // The checker's incarnation at that Init.
  };
  std::map<std::string, CallLogEntry> call_log() const;  // Keyed by "ORDER_ID/ATTEMPT/RESTART".
  // Returns how many times the server has been started.
  uint64_t starts() const { return starts_; }
  // Returns how many handler calls ran for an order epoch that had already ended at this checker.
  uint64_t late_calls() const { return late_calls_; }

  struct Remaining {
    size_t orders = 0, tombstones = 0;
    checkers::OrderRegistry::Counters counters;  // Since the last restart.
  };
  // Expires old entries and returns what remains in the registry.
  Remaining remaining();

 private:
  void start();
  void stop();
  void log_call(const rpc::ServerCall& call, bool init);

  const Kind kind_;
  const std::string host_;
  const base::DurationMs tombstone_ms_;
  const base::Clock& clock_;
  std::string address_ = "127.0.0.1:0";
  std::unique_ptr<telemetry::Registry> metrics_;
  std::unique_ptr<checkers::OrderRegistry> registry_;
  std::unique_ptr<rpc::Server> server_;
  std::atomic<uint64_t> starts_{0};
  std::atomic<uint64_t> late_calls_{0};
  mutable std::mutex mutex_;  // Guards the members below.
  std::map<std::string, CallLogEntry> call_log_;
  std::map<std::string, checkers::Epoch> ended_epochs_;  // Highest ended epoch, by order id.
};

}  // namespace bookstore::clean_up
