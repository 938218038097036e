#include "suggestions/ranking/demand.h"

#include <algorithm>
#include <cmath>

namespace bookstore::suggestions {

double demand_of(double week) {
  return week / kDecayWeeks;
}

// Factors out the larger term to avoid overflow.
double combine_demands(double a, double b) {
  return std::max(a, b) + std::log1p(std::exp(-std::abs(a - b)));
}

double decayed_buyers(double demand, double week) {
  return std::exp(demand - week / kDecayWeeks);
}

}  // namespace bookstore::suggestions
