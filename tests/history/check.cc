#include "tests/history/check.h"

#include <cstdio>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "json/json.h"
#include "terminal/text.h"

namespace bookstore::history {
namespace {

constexpr size_t kNamedMax = 5;

std::string_view state_text(const Call& call) {
  return call.state ? orders::to_text(*call.state) : "unknown";
}

std::string_view to_text(Verdict verdict) {
  switch (verdict) {
    case Verdict::kLinearizable:
      return "linearizable";
    case Verdict::kViolation:
      return "violation";
    case Verdict::kUndecided:
      break;
  }
  return "undecided";
}

std::string milliseconds(int64_t ns) {
  char text[32];
  std::snprintf(text, sizeof(text), "%.3f", static_cast<double>(ns) / 1e6);
  return text;
}

std::string table(const Contradiction& contradiction, bool coloured) {
  std::vector<std::vector<terminal::Cell>> rows;
  const int64_t begin_ns = contradiction.calls.front().call_ns;
  for (const Call& call : contradiction.calls) {
    rows.push_back({{std::to_string(call.line)},
                    {std::to_string(call.client)},
                    {std::string(to_text(call.op))},
                    {milliseconds(call.call_ns - begin_ns)},
                    {milliseconds(*call.return_ns - begin_ns)},
                    {std::string(state_text(call)), terminal::Colour::kRed}});
  }
  return terminal::format_table({"line", "client", "op", "from ms", "to ms", "response"}, rows,
                                coloured);
}

json::Object to_json(const Contradiction& contradiction) {
  json::Array calls;
  for (const Call& call : contradiction.calls) {
    calls.push_back(json::Object{{"line", call.line},
                                 {"client", call.client},
                                 {"op", to_text(call.op)},
                                 {"call_ns", call.call_ns},
                                 {"return_ns", *call.return_ns},
                                 {"state", state_text(call)}});
  }
  return {{"order", contradiction.order}, {"reason", contradiction.sentence}, {"operations", calls}};
}

}  // namespace

Report check(const History& history, const SearchLimits& limits) {
  Report report{.calls = history.calls, .orders = history.orders.size()};
  for (const auto& [order, calls] : history.orders) {
    const Searched searched = search(calls, limits);
    report.steps += searched.steps;
    if (searched.verdict == Verdict::kUndecided) report.undecided.push_back(order);
    if (searched.verdict != Verdict::kViolation) continue;
    if (++report.violated <= kExplainedMax)
      report.contradictions.push_back(explain(order, calls, limits));
  }
  if (!report.undecided.empty()) report.verdict = Verdict::kUndecided;
  if (report.violated > 0) report.verdict = Verdict::kViolation;
  return report;
}

std::string describe(const Report& report, bool coloured) {
  std::string text;
  for (const Contradiction& contradiction : report.contradictions) {
    absl::StrAppend(&text, "VIOLATION in ", contradiction.order, ": ", contradiction.sentence, "\n",
                    table(contradiction, coloured), "\n");
  }
  for (size_t i = 0; i < std::min(report.undecided.size(), kNamedMax); ++i)
    absl::StrAppend(&text, "undecided: ", report.undecided[i], "\n");
  absl::StrAppend(&text, report.calls, " operations on ", report.orders, " orders: ");
  switch (report.verdict) {
    case Verdict::kLinearizable:
      return absl::StrCat(text, "linearizable\n");
    case Verdict::kViolation:
      return absl::StrCat(text, "NOT linearizable, ", report.violated, " orders with violations\n");
    case Verdict::kUndecided:
      break;
  }
  return absl::StrCat(text, "undecided after ", report.steps, " steps, for ",
                      report.undecided.size(),
                      " orders; raise the limit with --steps\n");
}

json::Object to_json(const Report& report) {
  json::Array violations, undecided;
  for (const Contradiction& contradiction : report.contradictions)
    violations.push_back(to_json(contradiction));
  for (const std::string& order : report.undecided) undecided.emplace_back(order);
  return {{"verdict", to_text(report.verdict)},
          {"operations", report.calls},
          {"orders", report.orders},
          {"steps", report.steps},
          {"violated", report.violated},
          {"violations", violations},
          {"undecided", undecided}};
}

int exit_code(const Report& report) {
  switch (report.verdict) {
    case Verdict::kLinearizable:
      return 0;
    case Verdict::kViolation:
      return 2;
    case Verdict::kUndecided:
      break;
  }
  return 3;
}

}  // namespace bookstore::history
