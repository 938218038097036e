#pragma once

#include <cstdint>
#include <string>

#include "base/clock.h"
#include "order_executor/replication/state_hash_check.h"
#include "order_executor/state_machine/format_version.h"

namespace bookstore::order_executor {

// What a member says of itself with whatever it sends another. An older version leaves out what it
// does not know.
struct Tidings {
  base::WallMs time_ms = 0;   // replicated time, from a leader; else 0
  uint32_t reads = 0;         // the newest format that it does
  uint32_t agrees_to = 0;     // and the newest that it would have the group write
  uint32_t group_format = 0;  // what the group writes, as far as it has applied
  std::string group_version;  // one that reads that
  // The question that it knows and its own answer; from a leader everybody's.
  StateCheck::Question states;
};

}  // namespace bookstore::order_executor
