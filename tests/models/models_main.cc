// Command that model-checks the commit protocol, or verifies that each mutant is detected.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "tests/models/checkout_model.h"
#include "tests/models/explorer.h"
#include "tests/models/scopes.h"

namespace bookstore::models {
namespace {

constexpr char kHelp[] =
    "checkout_models [--scope NAME] [--slice] [--mutants] [--mutant NUMBER] [--seconds S] "
    "[--list]\n"
    "  Explores the state space of the commit protocol (docs/adr/0011) in each scope and prints\n"
    "  its size. A violation is printed with a shortest counterexample; '!' marks a fault.\n"
    "  --scope NAME    explore only this scope (--list prints the names)\n"
    "  --slice         explore only the scopes that run in CI\n"
    "  --mutants       enable one mutant at a time; each must cause a violation\n"
    "  --mutant N      run one mutant and print its counterexample\n"
    "  --seconds S     time limit per scope (default 600)\n"
    "  Exit: 0 success, 1 violation, limit reached or mutant not caught, 2 usage error\n";

struct Options {
  std::string_view scope;
  bool slice = false;
  bool mutants = false;
  int mutant = -1;
  double seconds = 600;
};

void print_trace(const Report& report) {
  for (const std::string& line : report.trace) std::printf("    %s\n", line.c_str());
}

Report explore(const Scope& scope, const Options& options) {
  CheckoutModel model(scope);
  return Explorer(model, {.seconds_max = options.seconds}).run();
}

bool run_scopes(const Options& options) {
  bool all_passed = true;
  std::printf("%-11s %11s %12s %6s %8s %9s  %s\n", "scope", "states", "transitions", "depth",
              "seconds", "complete", "result");
  for (const Scenario& scenario : scenarios()) {
    if (!options.scope.empty() && scenario.scope.name != options.scope) continue;
    if (options.slice && !scenario.in_slice) continue;
    if (options.scope.empty() && scenario.for_mutants) continue;
    const Report report = explore(scenario.scope, options);
    const bool passed = report.complete && report.violated.empty();
    std::printf("%-11s %11zu %12zu %6zu %8.1f %9s  %s\n", std::string(scenario.scope.name).c_str(),
                report.states, report.transitions, report.depth, report.seconds,
                report.complete ? "yes" : "no",
                passed                    ? "no violation"
                : report.violated.empty() ? "limit reached"
                                          : report.violated.c_str());
    print_trace(report);
    std::fflush(stdout);
    all_passed = all_passed && passed;
  }
  return all_passed;
}

Scope scope_named(std::string_view name) {
  for (const Scenario& scenario : scenarios()) {
    if (scenario.scope.name == name) return scenario.scope;
  }
  BOOKSTORE_CHECK(false, "unknown scope ", base::absl_view(name));
}

bool run_mutants(const Options& options) {
  bool all_caught = true;
  std::printf("%2s  %-52s %-11s %5s %9s  %s\n", "", "mutant", "scope", "trace", "states",
              "violation");
  int number = 0;
  for (const MutantCase& mutant : mutants()) {
    ++number;
    if (options.mutant >= 0 && options.mutant != number) continue;
    Scope scope = scope_named(mutant.scope);
    scope.mutant = mutant.mutant;
    const Report report = explore(scope, options);
    const bool caught = !report.trace.empty();
    std::printf("%2d  %-52s %-11s %5zu %9zu  %s\n", number, std::string(mutant.name).c_str(),
                std::string(scope.name).c_str(), report.trace.size(), report.states,
                caught ? report.violated.c_str() : "NOT CAUGHT");
    if (options.mutant >= 0) print_trace(report);
    std::fflush(stdout);
    all_caught = all_caught && caught;
  }
  return all_caught;
}

int list() {
  for (const Scenario& scenario : scenarios()) {
    std::printf("%-11s %s\n", std::string(scenario.scope.name).c_str(),
                std::string(scenario.scope.description).c_str());
  }
  return 0;
}

int usage_error(std::string_view argument) {
  std::fprintf(stderr, "checkout_models: %.*s: invalid argument\n%s",
               static_cast<int>(argument.size()), argument.data(), kHelp);
  return 2;
}

int run(int argc, char** argv) {
  Options options;
  for (int i = 1; i < argc; ++i) {
    const std::string_view argument = argv[i];
    const char* value = i + 1 < argc ? argv[i + 1] : "";
    if (argument == "--help") return std::fputs(kHelp, stdout) < 0;
    if (argument == "--list") return list();
    if (argument == "--slice") {
      options.slice = true;
    } else if (argument == "--mutants") {
      options.mutants = true;
    } else if (argument == "--scope" && *value != '\0') {
      options.scope = argv[++i];
      const auto is_named = [&](const Scenario& scenario) {
        return scenario.scope.name == options.scope;
      };
      if (std::ranges::none_of(scenarios(), is_named))
        return usage_error(absl::StrCat("--scope ", value));
    } else if (argument == "--mutant" && absl::SimpleAtoi(value, &options.mutant)) {
      if (options.mutant < 1 || options.mutant > std::ssize(mutants()))
        return usage_error(absl::StrCat("--mutant ", value));
      ++i;
    } else if (argument == "--seconds" && absl::SimpleAtod(value, &options.seconds)) {
      ++i;
    } else {
      return usage_error(argument);
    }
  }
  const bool mutants = options.mutants || options.mutant >= 0;
  return (mutants ? run_mutants(options) : run_scopes(options)) ? 0 : 1;
}

}  // namespace
}  // namespace bookstore::models

int main(int argc, char** argv) {
  return bookstore::models::run(argc, argv);
}
