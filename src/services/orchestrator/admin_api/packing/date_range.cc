#include "orchestrator/admin_api/packing/date_range.h"

#include "absl/time/civil_time.h"

namespace bookstore::orchestrator {
namespace {

// Returns the start of the day that lies `days_later` after the parameter's date.
std::optional<base::WallMs> parse_day(const http::Request& request, const std::string& name,
                                      int days_later, std::vector<http::ProblemError>& errors) {
  const auto text = request.query_value(name);
  if (!text) return std::nullopt;
  absl::CivilDay day;
  if (text->size() == 10 && absl::ParseCivilTime(*text, &day) && day.year() >= 1970 &&
      absl::FormatCivilTime(day) == *text) {
    return (day + days_later - absl::CivilDay(1970, 1, 1)) * 86'400'000;
  }
  errors.push_back({"query:" + name, "invalid", "Must be a date such as 2026-03-31."});
  return std::nullopt;
}

}  // namespace

DateRange parse_date_range(const http::Request& request, std::vector<http::ProblemError>& errors) {
  const DateRange range{parse_day(request, "from", 0, errors), parse_day(request, "to", 1, errors)};
  if (range.from_ms && range.until_ms && *range.until_ms <= *range.from_ms)
    errors.push_back({"query:to", "out_of_range", "Must not be before `from`."});
  return range;
}

}  // namespace bookstore::orchestrator
