#pragma once

namespace bookstore::suggestions {

// How well a book sells now: its buyers, each of whom counts for less as time goes by, by a factor
// of e in kFadingWeeks.
//
// It is kept as log(sum(exp(week / kFadingWeeks))) over its buyers, with weeks counted from any
// fixed day (forward decay: Cormode et al., 2009). That number changes with a purchase only, never
// with time, so that nothing has to be brought up to date and an index can hold its order.
inline constexpr double kFadingWeeks = 8;

// The demand of one buyer who came in `week`.
double demand_of(double week);
// Of the buyers of both together.
double both_demands(double a, double b);
// How many buyers of this very moment it is worth.
double buyers_now(double demand, double week);

}  // namespace bookstore::suggestions
