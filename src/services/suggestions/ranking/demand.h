#pragma once

namespace bookstore::suggestions {

// Demand measures a book's time-decayed number of buyers and is used to rank trending books. A
// purchase loses weight by a factor of e every kDecayWeeks.
//
// A demand value is log(sum(exp(week / kDecayWeeks))) over the buyers, where `week` is the time of
// the purchase in weeks since the Unix epoch (forward decay; Cormode et al., 2009). This value
// changes only on a purchase, so it needs no periodic update and can be indexed.
inline constexpr double kDecayWeeks = 8;

// Returns the demand of a single purchase in `week`.
double demand_of(double week);
// Returns the demand of two disjoint sets of buyers combined (log-sum-exp).
double combine_demands(double a, double b);
// Converts `demand` to the equivalent number of buyers in `week`.
double decayed_buyers(double demand, double week);

}  // namespace bookstore::suggestions
