#pragma once

#include <thread>

#include "checkout/context.h"

namespace bookstore::checkout {

// Background thread that removes an order's state from the checkers once its outcome is durable
// (docs/adr/0023). It works in batches, with one call per instance and phase, and three commits per
// batch. It wakes on this process's outcomes, and once a second to pick up orders left by other
// processes. Every orchestrator runs one; a lease on each row assigns the order to one worker.
class CleanupWorker {
 public:
  // Starts the thread. `context` must outlive the worker.
  explicit CleanupWorker(Context& context);
  // Stops the thread once it has finished the batches that are due. Other workers claim the
  // remaining orders when their leases expire.
  ~CleanupWorker();
  CleanupWorker(const CleanupWorker&) = delete;
  CleanupWorker& operator=(const CleanupWorker&) = delete;

 private:
  void run();

  Context& context_;
  std::thread thread_;
};

}  // namespace bookstore::checkout
