#pragma once

#include "base/clock.h"

namespace bookstore::platform {

// Lets a thread wait for SIGINT, SIGTERM or SIGHUP. The constructor blocks these signals for the
// calling thread and the threads it later creates, so construct it before any other thread. It also
// ignores SIGPIPE, so that writing to a closed pipe returns an error. Not thread-safe.
class StopSignal {
 public:
  StopSignal();

  // Waits up to `duration_ms` for a signal. Returns true if one has been received, now or earlier.
  bool wait_ms(base::DurationMs duration_ms);
  bool requested() { return wait_ms(0); }

 private:
  bool requested_ = false;
};

}  // namespace bookstore::platform
