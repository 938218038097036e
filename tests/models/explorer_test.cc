// Tests the explorer on small models with known results.
#include "tests/models/explorer.h"

#include <gtest/gtest.h>

namespace bookstore::models {
namespace {

// A bowl of n sweets. The transitions are: take one, take two, and spill (a fault, at most once).
struct Sweets {
  struct State {
    int remaining = 0;
    int spilled = 0;
  };
  int n = 10;
  int forbidden = -1;                 // Invariant: the remaining count never equals this value.
  bool deadlock_after_spill = false;  // If true, a spill causes a deadlock.

  State initial() const { return {n, 0}; }
  template <class Emit>
  void successors(const State& state, Emit emit) {
    if (deadlock_after_spill && state.spilled > 0) return;
    for (int take = 1; take <= 2; ++take) {
      if (state.remaining < take) continue;
      emit(State{state.remaining - take, state.spilled}, false,
           [&] { return "take " + std::to_string(take); });
    }
    if (state.spilled < 1) {
      emit(State{state.remaining, state.spilled + 1}, true, [] { return std::string("spill"); });
    }
  }
  void canonical(const State& state, std::string& bytes) const {
    bytes += std::to_string(state.remaining) + "/" + std::to_string(state.spilled);
  }
  const char* violated(const State& state) const {
    return state.remaining == forbidden ? "forbidden number" : nullptr;
  }
  bool is_goal(const State& state) const { return state.remaining == 0; }
};

TEST(Explorer, VisitsEachStateOnceAndCountsTransitions) {
  Sweets sweets;
  const Report report = Explorer(sweets, {}).run();
  EXPECT_TRUE(report.complete);
  EXPECT_EQ(report.violated, "");
  EXPECT_EQ(report.states, 22u);  // 0 to 10 remaining, with or without a spill.
  EXPECT_EQ(report.transitions, 2u * 19 + 11);
}

TEST(Explorer, ReturnsShortestCounterexample) {
  Sweets sweets;
  sweets.forbidden = 5;
  const Report report = Explorer(sweets, {}).run();
  EXPECT_EQ(report.violated, "forbidden number");
  EXPECT_FALSE(report.complete);
  ASSERT_EQ(report.trace.size(), 3u);
  EXPECT_EQ(std::count(report.trace.begin(), report.trace.end(), "  take 2"), 2);
}

TEST(Explorer, DetectsStateThatCannotReachGoal) {
  Sweets sweets;
  sweets.deadlock_after_spill = true;
  const Report report = Explorer(sweets, {}).run();
  EXPECT_EQ(report.violated, kLivenessViolation);
  EXPECT_EQ(report.trace, std::vector<std::string>{"! spill"});
}

TEST(Explorer, GoalReachableOnlyByFaultIsViolation) {
  Sweets sweets;
  sweets.n = 3;
  struct OnlyBySpilling : Sweets {
    // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): dispatch is static.
    bool is_goal(const State& state) const { return state.spilled == 1 && state.remaining == 3; }
  } model;
  model.n = 3;
  EXPECT_EQ(Explorer(model, {}).run().violated, kLivenessViolation);
}

TEST(Explorer, ReportsIncompleteAtStateLimit) {
  Sweets sweets;
  sweets.n = 1'000'000;
  const Report report = Explorer(sweets, {.states_max = 1'000}).run();
  EXPECT_FALSE(report.complete);
  EXPECT_EQ(report.violated, "");
  EXPECT_GE(report.states, 1'000u);
}

}  // namespace
}  // namespace bookstore::models
