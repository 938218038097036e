#pragma once

#include <algorithm>
#include <string>

#include "base/clock.h"

namespace bookstore::orders {

// Returns a string that sorts before the ids of the orders created at `time_ms` or later, and after
// all earlier ones. It is the prefix of an order id (ids/ids.h) with the ten digits of the time.
inline std::string id_bound_at(base::WallMs time_ms) {
  std::string bound = "ord_";
  for (int shift = 45; shift >= 0; shift -= 5)
    bound += "0123456789ABCDEFGHJKMNPQRSTVWXYZ"[(std::max<base::WallMs>(0, time_ms) >> shift) & 31];
  return bound;
}

}  // namespace bookstore::orders
