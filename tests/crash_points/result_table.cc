#include "result_table.h"

#include <algorithm>

namespace bookstore::crash_points {

std::string render_table(const Results& ran) {
  Results results;
  for (const Case& test_case : all_cases()) results[test_case.name()] = "not run";
  for (const auto& [name, result] : ran) results[name] = result;
  std::string header = "| process | crash point |";
  std::string line = "|---|---|";
  for (const Scenario scenario : scenarios()) {
    std::string title(name_of(scenario));
    std::replace(title.begin(), title.end(), '_', ' ');
    header += " " + title + " |";
    line += "---|";
  }
  std::string text = header + "\n" + line + "\n";
  for (const crash::CrashPoint point : crash::all_crash_points()) {
    if (is_clean_up_write(point.write)) continue;
    text += "| " + std::string(info(point.write).process) + " | " + crash::name_of(point) + " |";
    for (const Scenario scenario : scenarios()) {
      const auto result = results.find(Case{point, scenario, {}}.name());
      text += " " + (result == results.end() ? "–" : result->second) + " |";
    }
    text += "\n";
  }
  return text;
}

}  // namespace bookstore::crash_points
