#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "base/clock.h"
#include "causality/order_registry.h"
#include "rpc/server.h"
#include "telemetry/metrics.h"

namespace bookstore::clean_up {

// A checker of one of the three kinds with the production ledger, wrapper and clean-up service;
// what it checks is nothing. It can die and come back on its port, without its memory. Beside it
// stands a witness that forgets nothing.
class StormChecker {
 public:
  enum class Kind { kVerification, kFraud, kSuggestions };

  StormChecker(Kind kind, base::DurationMs tombstone_ms, const base::Clock& clock);
  ~StormChecker();

  const std::string& address() const { return address_; }
  const std::string& host() const { return host_; }
  void restart();

  // What the witness saw of one order's attempt here.
  struct Seen {
    int calls = 0;  // that a handler ran for, in the process life of the last Init
    int restart_epoch = 0;
    uint64_t life = 0;  // of the process, at the Init
  };
  std::map<std::string, Seen> seen() const;  // "ord_…/attempt/restart"
  uint64_t lives() const { return lives_; }
  // Work that ran for an order whose work was over here.
  uint64_t resurrections() const { return resurrections_; }

  struct Left {
    size_t orders = 0, tombstones = 0;
    causality::Ledger::Counters counters;  // of this process life
  };
  // After what has expired is gone.
  Left left();

 private:
  void start();
  void stop();
  void witness(const rpc::ServerCall& call, bool init);

  const Kind kind_;
  const std::string host_;
  const base::DurationMs tombstone_ms_;
  const base::Clock& clock_;
  std::string address_ = "127.0.0.1:0";
  std::unique_ptr<telemetry::Registry> metrics_;
  std::unique_ptr<causality::Ledger> ledger_;
  std::unique_ptr<rpc::Server> server_;
  std::atomic<uint64_t> lives_{0};
  std::atomic<uint64_t> resurrections_{0};
  mutable std::mutex mutex_;  // guards what follows
  std::map<std::string, Seen> seen_;
  std::map<std::string, causality::Epoch> over_;  // by order id: no work up to it
};

}  // namespace bookstore::clean_up
