#pragma once

#include <optional>
#include <vector>

#include "base/clock.h"
#include "http/message.h"
#include "http/problem.h"

namespace bookstore::orchestrator {

// A period of whole days in UTC. An unset bound is open.
struct DateRange {
  std::optional<base::WallMs> from_ms;   // The start of the first day.
  std::optional<base::WallMs> until_ms;  // The start of the day after the last.
};

// Parses the optional query parameters `from` and `to`, which are inclusive dates such as
// 2026-03-31. Appends invalid parameters to `errors`.
DateRange parse_date_range(const http::Request& request, std::vector<http::ProblemError>& errors);

}  // namespace bookstore::orchestrator
