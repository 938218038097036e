#include "orchestrator/admin_api/log_search.h"

#include <algorithm>
#include <string>

namespace bookstore::orchestrator {

std::vector<LogLine> read_order_log(const std::filesystem::path& folder,
                                    const ids::OrderId& order_id, base::WallMs from_ms,
                                    base::WallMs until_ms) {
  const std::string from = base::format_rfc3339(from_ms), until = base::format_rfc3339(until_ms);
  const auto matches = [&](const LogLine& line) {
    if (line.service == "postgres") return false;
    if (line.text.find(order_id.value) != std::string::npos) return true;
    return line.warning() && from <= line.time && line.time <= until &&
           line.text.find("order_id=") == std::string::npos;
  };
  std::vector<LogLine> lines = telemetry::read_log_directory(folder, matches);
  std::stable_sort(lines.begin(), lines.end(),
                   [](const LogLine& a, const LogLine& b) { return a.time < b.time; });
  if (lines.size() > kLogLinesMax) {
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(kLogLinesMax));
  }
  return lines;
}

}  // namespace bookstore::orchestrator
