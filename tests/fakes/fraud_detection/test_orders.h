#pragma once

#include "base/clock.h"
#include "fraud_detection/features.h"

namespace bookstore::fraud_detection {

// Returns an order that matches no built-in fraud rule, as a starting point for tests.
inline Order ordinary_order() {
  return {.email = "ada@example.com",
          .country = "DE",
          .currency = "EUR",
          .amount_minor = 4'280,
          .quantity_max = 2,
          .items = 3,
          .card_bin = "453201",
          .at_ms = base::wall_from_civil({2026, 11, 22, 14, 0, 0})};
}

}  // namespace bookstore::fraud_detection
