// Command that model-checks the cleanup protocol, or verifies that each mutant is detected.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>

#include "base/check.h"
#include "tests/models/clean_up_model.h"
#include "tests/models/explorer.h"

namespace bookstore::models {
namespace {

constexpr char kHelp[] =
    "clean_up_models [--scope NAME] [--slice] [--mutants] [--seconds S]\n"
    "  Explores the state space of the cleanup protocol (docs/adr/0023) in each scope. A\n"
    "  violation is printed with a shortest counterexample; '!' marks a fault.\n"
    "  --scope NAME  explore only this scope\n"
    "  --slice       skip the largest scope\n"
    "  --mutants     enable one mutant at a time; each must cause a violation\n"
    "  --seconds S   time limit per scope (default 600)\n"
    "  Exit: 0 success, 1 violation, limit reached or mutant not caught, 2 usage error\n";

double seconds_max = 600;

Report explore(const CleanupScope& scope) {
  CleanupModel model(scope);
  return Explorer(model, {.seconds_max = seconds_max}).run();
}

bool run_scopes(bool slice, const std::string& only) {
  bool all_passed = true;
  std::printf("%-11s %11s %12s %6s %8s %9s  %s\n", "scope", "states", "transitions", "depth",
              "seconds", "complete", "result");
  const auto scopes = cleanup_scopes();
  for (const CleanupScope& scope : scopes) {
    if (slice && &scope == &scopes.back()) continue;
    if (!only.empty() && scope.name != only) continue;
    const Report report = explore(scope);
    const bool passed = report.complete && report.violated.empty();
    std::printf("%-11s %11zu %12zu %6zu %8.1f %9s  %s\n", scope.name.data(), report.states,
                report.transitions, report.depth, report.seconds, report.complete ? "yes" : "no",
                passed                    ? "no violation"
                : report.violated.empty() ? "limit reached"
                                          : report.violated.c_str());
    for (const std::string& line : report.trace) std::printf("    %s\n", line.c_str());
    std::fflush(stdout);
    all_passed = all_passed && passed;
  }
  return all_passed;
}

bool run_mutants() {
  bool all_caught = true;
  std::printf("%-52s %-10s %5s %9s  %s\n", "mutant", "scope", "trace", "states", "violation");
  for (const CleanupMutantCase& mutant : cleanup_mutants()) {
    for (CleanupScope scope : cleanup_scopes()) {
      if (scope.name != mutant.scope) continue;
      scope.mutant = mutant.mutant;
      const Report report = explore(scope);
      const bool caught = !report.trace.empty();
      std::printf("%-52s %-10s %5zu %9zu  %s\n", mutant.name.data(), scope.name.data(),
                  report.trace.size(), report.states,
                  caught ? report.violated.c_str() : "NOT CAUGHT");
      std::fflush(stdout);
      all_caught = all_caught && caught;
    }
  }
  return all_caught;
}

int run(int argc, char** argv) {
  bool slice = false, mutants = false;
  std::string only;
  for (int i = 1; i < argc; ++i) {
    if (std::strcmp(argv[i], "--slice") == 0) {
      slice = true;
    } else if (std::strcmp(argv[i], "--mutants") == 0) {
      mutants = true;
    } else if (std::strcmp(argv[i], "--scope") == 0 && i + 1 < argc) {
      only = argv[++i];
      const auto is_named = [&](const CleanupScope& scope) { return scope.name == only; };
      if (std::ranges::none_of(cleanup_scopes(), is_named)) {
        std::fprintf(stderr, "clean_up_models: --scope %s: unknown scope\n%s", only.c_str(), kHelp);
        return 2;
      }
    } else if (std::strcmp(argv[i], "--seconds") == 0 && i + 1 < argc) {
      seconds_max = std::atof(argv[++i]);
    } else {
      const bool help_requested = std::strcmp(argv[i], "--help") == 0;
      std::fputs(kHelp, help_requested ? stdout : stderr);
      return help_requested ? 0 : 2;
    }
  }
  return (mutants ? run_mutants() : run_scopes(slice, only)) ? 0 : 1;
}

}  // namespace
}  // namespace bookstore::models

int main(int argc, char** argv) {
  return bookstore::models::run(argc, argv);
}
