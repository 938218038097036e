#pragma once

#include <cstdint>
#include <string>

#include "base/clock.h"

namespace bookstore::base {

// How far something long has come.
struct Progress {
  std::string what;
  uint64_t done = 0;
  uint64_t total = 0;
  DurationMs elapsed_ms = 0;
};

}  // namespace bookstore::base
