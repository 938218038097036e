#include "cli/orders/override_periods.h"

#include <algorithm>

namespace bookstore::cli {

std::vector<OverridePeriod> find_override_periods(std::vector<LogLine> lines) {
  std::erase_if(lines, [](const LogLine& line) { return line.event != "breaker_set"; });
  std::ranges::stable_sort(lines, {}, &LogLine::time);
  std::vector<OverridePeriod> periods;
  for (const LogLine& line : lines) {
    const std::string peer = line.field("peer"), traffic_class = line.field("traffic_class");
    const auto active = std::ranges::find_if(periods, [&](const OverridePeriod& period) {
      return period.peer == peer && period.traffic_class == traffic_class && period.until.empty();
    });
    const bool forced_open = line.field("mode") == "forced_open";
    if (forced_open && active == periods.end())
      periods.push_back({peer, traffic_class, line.time, ""});
    else if (!forced_open && active != periods.end())
      active->until = line.time;
  }
  return periods;
}

std::vector<LogLine> remove_override_lines(std::vector<LogLine> lines,
                                           const std::vector<OverridePeriod>& periods) {
  std::erase_if(lines, [&](const LogLine& line) {
    if (line.event == "breaker_set" || line.field("action") == "breaker") return true;
    return line.event == "participant_paused" &&
           std::ranges::any_of(periods, [&](const OverridePeriod& period) {
             return period.peer == line.field("participant") &&
                    period.traffic_class == "execution" && period.overlaps(line.time, line.time);
           });
  });
  return lines;
}

std::string to_text(const OverridePeriod& period) {
  const std::string name = period.peer + "/" + period.traffic_class;
  if (period.until.empty()) return name + ", since " + time_of_day(period.from);
  return name + ", from " + time_of_day(period.from) + " to " + time_of_day(period.until);
}

}  // namespace bookstore::cli
