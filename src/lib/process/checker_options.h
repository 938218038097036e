#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "causality/order_registry.h"
#include "process/process.h"

namespace bookstore::process {

// Command-line options shared by the checkers (verification, fraud and suggestions), which keep
// per-order state until clean-up. Must outlive option parsing. Not thread-safe.
class CheckerOptions {
 public:
  // Declares the options on `process`. `host` is the default host name in vector clocks; each of
  // several instances overrides it with --clock-host.
  CheckerOptions(Process& process, std::string host);

  // Calls Process::parse() and validates these options. Returns an exit code if the process must
  // exit.
  std::optional<int> parse();
  causality::OrderRegistry::Config registry_config() const;
  size_t orders_max() const { return static_cast<size_t>(orders_max_); }

 private:
  Process& process_;
  std::string host_;
  int64_t orders_max_ = 100'000;
  int64_t tombstone_seconds_ = 900;
};

}  // namespace bookstore::process
