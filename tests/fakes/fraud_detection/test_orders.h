#pragma once

#include <string>
#include <vector>

#include "base/clock.h"
#include "fraud_detection/features.h"
#include "fraud_detection/scorer.h"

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

inline std::vector<std::string> reasons_of(const Score& score) {
  std::vector<std::string> reasons;
  reasons.reserve(score.contributions.size());
  for (const Contribution& part : score.contributions) reasons.push_back(part.reason);
  return reasons;
}

}  // namespace bookstore::fraud_detection
