#pragma once

#include <span>
#include <string_view>

#include "tests/models/scope.h"

namespace bookstore::models {

// A scope that checkout_models can explore, and when it is run.
struct Scenario {
  Scope scope;
  bool in_slice = false;  // Explored in CI.
  // Too large to explore fully; used only to find mutants' counterexamples.
  bool for_mutants = false;
};
std::span<const Scenario> scenarios();

// A mutant of the checkout model and where it is detected.
struct MutantCase {
  Mutant mutant;
  std::string_view name;
  std::string_view scope;  // The name of the scope that must detect it.
};
std::span<const MutantCase> mutants();

}  // namespace bookstore::models
