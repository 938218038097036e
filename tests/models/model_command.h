#pragma once

#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/numbers.h"
#include "tests/models/explorer.h"

namespace bookstore::models {

// The command of a small model: it explores each scope, or verifies that each mutant is detected.
// A Scope has a `name` and a `mutant`, and constructs a Model. A MutantCase has a `mutant`, a
// `name` and the name of a `scope`, and may have the `violation` that it must cause.
template <class Model, class Scope, class MutantCase>
struct ModelCommand {
  const char* name;
  const char* subject;
  std::vector<Scope> scopes;  // The largest one last.
  std::vector<MutantCase> mutants;
  double seconds_max = 600;

  int run(int argc, char** argv) {
    bool slice = false, with_mutants = false;
    std::string_view only;
    for (int i = 1; i < argc; ++i) {
      const std::string_view argument = argv[i];
      const char* value = i + 1 < argc ? argv[i + 1] : "";
      const auto is_named = [&](const Scope& scope) { return scope.name == value; };
      if (argument == "--slice") {
        slice = true;
      } else if (argument == "--mutants") {
        with_mutants = true;
      } else if (argument == "--scope" && std::ranges::any_of(scopes, is_named)) {
        only = argv[++i];
      } else if (argument == "--seconds" && absl::SimpleAtod(value, &seconds_max)) {
        ++i;
      } else if (argument == "--help") {
        print_help(stdout);
        return 0;
      } else {
        std::fprintf(stderr, "%s: %s %s: invalid argument\n", name, argv[i], value);
        print_help(stderr);
        return 2;
      }
    }
    return (with_mutants ? run_mutants() : run_scopes(slice, only)) ? 0 : 1;
  }

  void print_help(std::FILE* out) const {
    std::fprintf(
        out,
        "%s [--scope NAME] [--slice] [--mutants] [--seconds S]\n"
        "  Explores the state space of %s in each scope.\n"
        "  A violation is printed with a shortest counterexample; '!' marks a fault.\n"
        "  --scope NAME  explore only this scope\n"
        "  --slice       skip the largest scope\n"
        "  --mutants     enable one mutant at a time; each must cause a violation\n"
        "  --seconds S   time limit per scope (default 600)\n"
        "  Exit: 0 success, 1 violation, limit reached or mutant not caught, 2 usage error\n",
        name, subject);
  }

  Report explore(const Scope& scope) const {
    Model model(scope);
    return Explorer(model, {.seconds_max = seconds_max}).run();
  }

  static void print_trace(const Report& report) {
    for (const std::string& line : report.trace) std::printf("    %s\n", line.c_str());
  }

  bool run_scopes(bool slice, std::string_view only) const {
    bool all_passed = true;
    std::printf("%-11s %11s %12s %6s %8s %9s  %s\n", "scope", "states", "transitions", "depth",
                "seconds", "complete", "result");
    for (const Scope& scope : scopes) {
      if (slice && &scope == &scopes.back()) continue;
      if (!only.empty() && scope.name != only) continue;
      const Report report = explore(scope);
      const bool passed = report.complete && report.violated.empty();
      std::printf("%-11s %11zu %12zu %6zu %8.1f %9s  %s\n", std::string(scope.name).c_str(),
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

  bool run_mutants() const {
    bool all_caught = true;
    std::printf("%-52s %-10s %5s %9s  %s\n", "mutant", "scope", "trace", "states", "violation");
    for (const MutantCase& mutant : mutants) {
      const auto named = std::ranges::find(scopes, mutant.scope, &Scope::name);
      BOOKSTORE_CHECK(named != scopes.end(), "a mutant names an unknown scope");
      Scope scope = *named;
      scope.mutant = mutant.mutant;
      const Report report = explore(scope);
      bool caught = !report.violated.empty();
      if constexpr (requires { mutant.violation; }) caught = report.violated == mutant.violation;
      std::printf("%-52s %-10s %5zu %9zu  %s%s\n", std::string(mutant.name).c_str(),
                  std::string(scope.name).c_str(), report.trace.size(), report.states,
                  caught ? "" : "NOT CAUGHT AS EXPECTED: ", report.violated.c_str());
      if (!caught) print_trace(report);
      std::fflush(stdout);
      all_caught = all_caught && caught;
    }
    return all_caught;
  }
};

}  // namespace bookstore::models
