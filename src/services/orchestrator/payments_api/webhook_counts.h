#pragma once

#include <atomic>
#include <cstdint>

namespace bookstore::orchestrator {

// The calls of Stripe's webhook by result, for the metrics. Thread-safe.
struct WebhookCounts {
  std::atomic<uint64_t> accepted = 0, ignored = 0, invalid_signature = 0, failed = 0;
};

}  // namespace bookstore::orchestrator
