#pragma once

namespace bookstore::suggestions {

// Demand is a book's time-decayed number of buyers, used to rank trending books. A purchase loses
// weight by a factor of e every kDecayWeeks.
//
// It is stored as log(sum(exp(week / kDecayWeeks))) over the buyers, with weeks counted from a
// fixed date (forward decay; Cormode et al., 2009). This value changes only on a purchase, so it
// needs no periodic update and can be indexed.
inline constexpr double kDecayWeeks = 8;

// Returns the demand of a single purchase in `week`.
double demand_of(double week);
// Returns the demand of two disjoint sets of buyers combined (log-sum-exp).
double combine_demands(double a, double b);
// Converts `demand` to the equivalent number of buyers in `week`.
double decayed_buyers(double demand, double week);

}  // namespace bookstore::suggestions
