#pragma once

#include <thread>

#include "checkout/context.h"

namespace bookstore::checkout {

// Cleans up at the checkers after the orders whose outcome is durable (docs/adr/0023). One thread,
// which may block; it works on lists of orders: one call per service and list, and three commits.
// Woken by the outcomes of this process, and once a second for what others left behind. Every
// orchestrator has one: a row's lease says whose an order is.
class CleanUp {
 public:
  explicit CleanUp(Shared& shared);
  // Ends after the list at hand; the rest is anybody's when its leases are over.
  ~CleanUp();
  CleanUp(const CleanUp&) = delete;
  CleanUp& operator=(const CleanUp&) = delete;

 private:
  void run();

  Shared& shared_;
  std::thread thread_;
};

}  // namespace bookstore::checkout
