#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "ids/ids.h"
#include "tests/models/interner.h"
#include "tests/models/scope.h"

namespace bookstore::models {

// Convert between the model's order numbers and order ids. Ids sort in the order of their numbers.
inline const ids::OrderId& order_id(int order) {
  static const std::array<ids::OrderId, kOrdersMax> kIds = {
      ids::OrderId{"order-0"}, ids::OrderId{"order-1"}, ids::OrderId{"order-2"}};
  return kIds[static_cast<size_t>(order)];
}
inline int order_number(const ids::OrderId& id) {
  return id.value.back() - '0';
}

// Interns the reason strings of participant results. Number 0 is the empty string.
class ReasonTable {
 public:
  ReasonTable() { number(""); }
  uint8_t number(std::string_view reason) {
    return static_cast<uint8_t>(
        reasons_.intern(std::string(reason), [&] { return std::string(reason); }));
  }
  const std::string& operator[](uint8_t number) const { return reasons_[number]; }

 private:
  Interner<std::string> reasons_;
};

}  // namespace bookstore::models
