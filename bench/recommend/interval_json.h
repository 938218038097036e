#pragma once

#include "bench/recommend/list_metrics.h"
#include "json/json.h"

namespace bookstore::bench {

// Returns a confidence interval as {"mean", "low", "high"}, the format of `bench recommend` and
// `bench search`.
inline json::Object interval_json(const recommend::Interval& interval) {
  return {{"mean", interval.mean}, {"low", interval.low}, {"high", interval.high}};
}

}  // namespace bookstore::bench
