#include "cli/orders/override_periods.h"

#include <algorithm>

namespace bookstore::cli {

std::vector<Hold> holds_in(std::vector<LogLine> lines) {
  std::erase_if(lines, [](const LogLine& line) { return line.event != "breaker_set"; });
  std::ranges::stable_sort(lines, {}, &LogLine::time);
  std::vector<Hold> holds;
  for (const LogLine& line : lines) {
    const std::string peer = line.field("peer"), work = line.field("traffic_class");
    const auto held = std::ranges::find_if(holds, [&](const Hold& hold) {
      return hold.peer == peer && hold.work == work && hold.until.empty();
    });
    const bool forced_open = line.field("mode") == "forced_open";
    if (forced_open && held == holds.end())
      holds.push_back({peer, work, line.time, ""});
    else if (!forced_open && held != holds.end())
      held->until = line.time;
  }
  return holds;
}

std::vector<LogLine> without_echoes(std::vector<LogLine> lines, const std::vector<Hold>& holds) {
  std::erase_if(lines, [&](const LogLine& line) {
    if (line.event == "breaker_set" || line.field("action") == "breaker") return true;
    return line.event == "participant_paused" && std::ranges::any_of(holds, [&](const Hold& hold) {
             return hold.peer == line.field("participant") && hold.work == "execution" &&
                    hold.overlaps(line.time, line.time);
           });
  });
  return lines;
}

std::string to_text(const Hold& hold) {
  const std::string name = hold.peer + "/" + hold.work;
  if (hold.until.empty()) return name + ", since " + time_of_day(hold.from);
  return name + ", from " + time_of_day(hold.from) + " to " + time_of_day(hold.until);
}

}  // namespace bookstore::cli
