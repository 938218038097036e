#include "tests/history/check.h"

#include <cstdio>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "json/json.h"
#include "terminal/text.h"

namespace bookstore::history {
namespace {

constexpr size_t kMaxUndecidedListed = 5;

std::string_view state_text(const Operation& operation) {
  return operation.state ? orders::to_text(*operation.state) : "unknown";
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

std::string table(const Counterexample& counterexample, bool coloured) {
  std::vector<std::vector<terminal::Cell>> rows;
  const int64_t begin_ns = counterexample.operations.front().call_ns;
  rows.reserve(counterexample.operations.size());
  for (const Operation& operation : counterexample.operations) {
    rows.push_back({{std::to_string(operation.line)},
                    {std::to_string(operation.client)},
                    {std::string(to_text(operation.op))},
                    {milliseconds(operation.call_ns - begin_ns)},
                    {milliseconds(*operation.return_ns - begin_ns)},
                    {std::string(state_text(operation)), terminal::Colour::kRed}});
  }
  return terminal::format_table({"line", "client", "op", "from ms", "to ms", "response"}, rows,
                                coloured);
}

json::Object to_json(const Counterexample& counterexample) {
  json::Array operations;
  for (const Operation& operation : counterexample.operations) {
    operations.push_back(json::Object{{"line", operation.line},
                                      {"client", operation.client},
                                      {"op", to_text(operation.op)},
                                      {"call_ns", operation.call_ns},
                                      {"return_ns", *operation.return_ns},
                                      {"state", state_text(operation)}});
  }
  return {{"order", counterexample.order},
          {"reason", counterexample.message},
          {"operations", operations}};
}

}  // namespace

Report check(const History& history, const SearchLimits& limits) {
  Report report{.operations = history.operations, .orders = history.orders.size()};
  for (const auto& [order, operations] : history.orders) {
    const SearchResult result = search(operations, limits);
    report.steps += result.steps;
    if (result.verdict == Verdict::kUndecided) report.undecided.push_back(order);
    if (result.verdict != Verdict::kViolation) continue;
    if (++report.violated <= kMaxCounterexamples)
      report.counterexamples.push_back(explain(order, operations, limits));
  }
  if (!report.undecided.empty()) report.verdict = Verdict::kUndecided;
  if (report.violated > 0) report.verdict = Verdict::kViolation;
  return report;
}

std::string describe(const Report& report, bool coloured) {
  std::string text;
  for (const Counterexample& counterexample : report.counterexamples) {
    absl::StrAppend(&text, "VIOLATION in ", counterexample.order, ": ", counterexample.message,
                    "\n", table(counterexample, coloured), "\n");
  }
  for (size_t i = 0; i < std::min(report.undecided.size(), kMaxUndecidedListed); ++i)
    absl::StrAppend(&text, "undecided: ", report.undecided[i], "\n");
  absl::StrAppend(&text, report.operations, " operations on ", report.orders, " orders: ");
  switch (report.verdict) {
    case Verdict::kLinearizable:
      return absl::StrCat(text, "linearizable\n");
    case Verdict::kViolation:
      return absl::StrCat(text, "NOT linearizable, ", report.violated, " orders with violations\n");
    case Verdict::kUndecided:
      break;
  }
  return absl::StrCat(text, "undecided after ", report.steps, " steps, for ",
                      report.undecided.size(), " orders; raise the limit with --steps\n");
}

json::Object to_json(const Report& report) {
  json::Array violations, undecided;
  for (const Counterexample& counterexample : report.counterexamples)
    violations.push_back(to_json(counterexample));
  for (const std::string& order : report.undecided) undecided.emplace_back(order);
  return {{"verdict", to_text(report.verdict)},
          {"operations", report.operations},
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
