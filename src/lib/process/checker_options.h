#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "causality/order_registry.h"
#include "process/process.h"

namespace bookstore::process {

// The options of a process that checks orders and keeps a ledger of them. Outlives the parse.
class CheckerOptions {
 public:
  // Declares them; `host` is the name in vector clocks where there is one such process.
  CheckerOptions(Process& process, std::string host);

  // Process::parse() of all options, and what holds of these.
  std::optional<int> parse();
  causality::Ledger::Config ledger() const;
  size_t orders_max() const { return static_cast<size_t>(orders_max_); }

 private:
  Process& process_;
  std::string host_;
  int64_t orders_max_ = 100'000;
  int64_t tombstone_seconds_ = 900;
};

}  // namespace bookstore::process
