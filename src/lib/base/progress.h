#pragma once

#include <cstdint>
#include <string>

#include "base/clock.h"

namespace bookstore::base {

// A progress report of a long-running operation, such as a catalogue import, for display by the
// command-line tools: `done` out of `total` units are complete.
struct Progress {
  std::string description;
  uint64_t done = 0;
  uint64_t total = 0;
  DurationMs elapsed_ms = 0;
};

}  // namespace bookstore::base
