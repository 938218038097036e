#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

namespace bookstore::clean_up {

// A gRPC proxy for unary calls that drops requests, drops responses and sends delayed duplicates.
// The clean-up stress test puts one in front of each checker. The faults of a call are a function
// of the seed and the call's sequence number. Thread-safe.
class LossyProxy {
 public:
  struct Config {
    std::string upstream;  // HOST:PORT
    uint64_t seed = 1;
    int drop_percent = 20;       // Half are dropped requests, half are dropped responses.
    int duplicate_percent = 20;  // The duplicate is sent after the original call returns.
  };
  explicit LossyProxy(Config config);
  ~LossyProxy();
  LossyProxy(const LossyProxy&) = delete;
  LossyProxy& operator=(const LossyProxy&) = delete;

  // Returns the HOST:PORT on which the proxy listens.
  const std::string& address() const { return address_; }
  // Stops dropping and duplicating new calls.
  void disable_faults();
  // Counters since construction.
  uint64_t calls() const;
  uint64_t dropped() const;
  uint64_t duplicated() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
  std::string address_;
};

}  // namespace bookstore::clean_up
