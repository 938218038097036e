#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "base/clock.h"
#include "rpc/client.h"

namespace bookstore::checkout {

// Tells fraud whose cards were refused, so that its counters learn of it. Nobody waits: reports go
// in batches, one after the other; beyond the limit, and when fraud is away, they are dropped and
// counted, which makes fraud a little more trusting and breaks nothing. Any thread.
class DeclineReports {
 public:
  static constexpr size_t kQueueMax = 1'024;
  static constexpr size_t kBatchMax = 256;

  // `fraud` and `clock` outlive this and every call that it began.
  DeclineReports(rpc::Client& fraud, const base::Clock& clock);

  // The order's card was refused, at its check, at the vault or at the authorisation. Telling it
  // again changes nothing.
  void report(std::string order_id);

  struct Counters {
    uint64_t sent = 0, lost = 0;
  };
  Counters counters() const;

 private:
  struct State;
  // A call that ends after us finds it still there.
  const std::shared_ptr<State> state_;
};

}  // namespace bookstore::checkout
