#include "suggestions/ranking/demand.h"

#include <algorithm>
#include <cmath>

namespace bookstore::suggestions {

double demand_of(double week) {
  return week / kFadingWeeks;
}

// Factors out the larger term to avoid overflow.
double both_demands(double a, double b) {
  return std::max(a, b) + std::log1p(std::exp(-std::abs(a - b)));
}

double buyers_now(double demand, double week) {
  return std::exp(demand - week / kFadingWeeks);
}

}  // namespace bookstore::suggestions
