#pragma once

#include <thread>

#include "checkout/context.h"

namespace bookstore::checkout {

// Background thread that frees an order's in-memory state in the checkers (the verification, fraud
// and suggestions services) once the checkout's outcome is durable. It runs CleanupProtocol
// (protocol.h, docs/adr/0023) on batches of up to 32 orders, with one call per instance and phase,
// and normally three database commits per batch. It wakes on this process's outcomes, and once a
// second to pick up orders left by other processes. Every orchestrator runs one; a time-limited
// lease on each row assigns the order to one worker.
class CleanupWorker {
 public:
  // Starts the thread. `context` must outlive the worker.
  explicit CleanupWorker(Context& context);
  // Stops the thread once it has finished the current batch, whose calls all have timeouts. Other
  // workers claim the remaining orders.
  ~CleanupWorker();
  CleanupWorker(const CleanupWorker&) = delete;
  CleanupWorker& operator=(const CleanupWorker&) = delete;

 private:
  void run();

  Context& context_;
  std::thread thread_;
};

}  // namespace bookstore::checkout
