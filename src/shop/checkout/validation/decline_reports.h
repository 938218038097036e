#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "base/clock.h"
#include "checkout/counters.h"
#include "rpc/client.h"

namespace bookstore::checkout {

// Reports declined cards to every fraud detection instance, which feeds them into its counters.
// Reports are sent asynchronously, one batch at a time, with a timeout of 1 s. A full queue drops
// its oldest report, and a batch that no instance received is dropped too, which only makes scoring
// slightly more lenient. Thread-safe.
class DeclineReports {
 public:
  static constexpr size_t kQueueMax = 1'024;
  static constexpr size_t kBatchMax = 256;

  // `fraud`, `clock` and the registry of `counters` must outlive this object and every call that it
  // starts.
  DeclineReports(rpc::Client& fraud, const base::Clock& clock, const Counters& counters);

  // Queues a report that the order's card failed verification, tokenisation or authorisation.
  // Repeating a report has no effect. Does not block.
  void report(std::string order_id);

 private:
  struct State;
  // Shared with callbacks, which may outlive this object.
  const std::shared_ptr<State> state_;
};

}  // namespace bookstore::checkout
