#include "matrix.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/bytes.h"
#include "base/status.h"

namespace bookstore::faults {
namespace {

constexpr size_t kColumns = 6;

std::vector<std::string> columns_of(std::string_view line) {
  std::vector<std::string> columns;
  while (!line.empty()) {
    const size_t end = std::min(line.find("  "), line.size());
    columns.emplace_back(line.substr(0, end));
    line.remove_prefix(std::min(line.find_first_not_of(' ', end), line.size()));
  }
  return columns;
}

bool is_fault(std::string_view name) {
  return std::find(std::begin(kFaults), std::end(kFaults), name) != std::end(kFaults);
}

std::string label_of(const std::string& component) {
  static const std::map<std::string, std::string> kLabels = {
      {"vault", "payment, before the 202"},
      {"authorise", "payment, during the authorisation"},
      {"payment", "payment, during the execution"},
      {"provider", "payment provider"},
      {"leader", "executor leader"},
      {"follower", "executor follower"},
      {"postgresql", "PostgreSQL"}};
  const auto label = kLabels.find(component);
  return label == kLabels.end() ? component : label->second;
}

// Formats a response such as "503 payment_unavailable retryable" or "202 without suggestions" as
// Markdown.
std::string format_response(const Cell& cell) {
  const std::vector<std::string> parts = absl::StrSplit(cell.response, ' ');
  if (parts.size() < 2) return parts[0];
  if (parts[1] == "without") return absl::StrCat(parts[0], ", `degraded: [\"", parts[2], "\"]`");
  return absl::StrCat(parts[0], " `", parts[1], "`", parts.size() > 2 ? ", retryable" : "");
}

std::string format_state(const Cell& cell) {
  if (cell.state_during_fault == cell.final_state) return cell.state_during_fault;
  return absl::StrCat(cell.state_during_fault, "; afterwards ", cell.final_state);
}

std::string row_of(const Cell& cell, const std::vector<std::string>& faults, bool first) {
  return absl::StrCat("| ", first ? label_of(cell.component) : "", " | ",
                      faults.size() == std::size(kFaults) ? "any" : absl::StrJoin(faults, ", "),
                      " | ", format_response(cell), " | ", format_state(cell), " | ",
                      cell.log == "-" ? "none; recovers automatically" : "`" + cell.log + "`",
                      " |\n");
}

}  // namespace

std::string Cell::name() const {
  return component + "_" + fault;
}

absl::StatusOr<std::vector<Cell>> read_matrix(std::string_view text) {
  std::vector<Cell> cells;
  int number = 0;
  const std::vector<std::string> lines = absl::StrSplit(base::absl_view(text), '\n');
  for (const std::string& line : lines) {
    ++number;
    if (line.empty() || line.front() == '#') continue;
    const std::vector<std::string> columns = columns_of(line);
    if (columns.size() != kColumns || !is_fault(columns[1]))
      return absl::InvalidArgumentError(
          absl::StrCat("line ", number, " needs six columns and a known fault: ", line));
    cells.push_back({columns[0], columns[1], columns[2], columns[3], columns[4], columns[5]});
  }
  return cells;
}

std::vector<Cell> slice(const std::vector<Cell>& cells, std::string_view seed) {
  std::map<std::string, std::vector<Cell>> by_component;
  for (const Cell& cell : cells) by_component[cell.component].push_back(cell);
  std::vector<Cell> chosen;
  chosen.reserve(by_component.size());
  for (const auto& [component, candidate] : by_component)
    chosen.push_back(candidate[base::hash64(component, base::hash64(seed)) % candidate.size()]);
  return chosen;
}

std::string render_matrix(const std::vector<Cell>& cells) {
  std::string text = "| Component | Fault | Checkout response | Order state | Log event |\n";
  absl::StrAppend(&text, "|---|---|---|---|---|\n");
  std::vector<bool> rendered(cells.size());
  std::string last;
  for (size_t first = 0; first < cells.size(); ++first) {
    if (rendered[first]) continue;
    const Cell& cell = cells[first];
    std::vector<std::string> faults;
    for (size_t other = first; other < cells.size(); ++other) {
      const Cell& candidate = cells[other];
      if (candidate.component != cell.component || candidate.response != cell.response ||
          format_state(candidate) != format_state(cell) || candidate.log != cell.log)
        continue;
      rendered[other] = true;
      faults.push_back(candidate.fault);
    }
    text += row_of(cell, faults, cell.component != last);
    last = cell.component;
  }
  return text;
}

}  // namespace bookstore::faults
