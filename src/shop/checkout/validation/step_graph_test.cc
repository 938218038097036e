#include "checkout/validation/step_graph.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/random.h"
#include "gtest/gtest.h"

namespace bookstore::checkout {
namespace {

using Kind = StepResult::Kind;

// An independent copy of the graph.
const std::map<Step, std::set<Step>> kInputs = {
    {Step::kVerificationInit, {}},
    {Step::kFraudInit, {}},
    {Step::kSuggestionsInit, {}},
    {Step::kCard, {Step::kVerificationInit}},
    {Step::kTokenise, {Step::kCard, Step::kFraudInit}},
    {Step::kSuggest, {Step::kSuggestionsInit, Step::kCard, Step::kFraudInit}},
};

constexpr int64_t kFloor = 5'000;

// Drives one StepGraph and checks its invariants against a reference model after every step.
class GraphModel {
 public:
  explicit GraphModel(int64_t amount_minor)
      : amount_minor_(amount_minor), graph_({amount_minor, kFloor}) {
    apply_actions(graph_.begin());
  }

  const std::set<Step>& live() const { return live_; }
  bool finished() const { return result_.has_value(); }
  const ValidationResult& result() const { return *result_; }
  bool stopped() const { return rejected_ || unavailable_; }

  void finish(Step step, Kind kind) {
    ASSERT_TRUE(live_.erase(step) == 1);
    StepResult result{.kind = kind};
    if (kind == Kind::kRejected) {
      result.code = std::string(to_text(step)) + "_refused";
      result.errors = {{"/" + std::string(to_text(step)), "wrong", "It is wrong."}};
      errors_.push_back(result.errors.front());
    }
    const bool was_stopped = stopped();
    update_model(step, kind);
    const StepActions actions = graph_.on_finished(step, std::move(result));
    if (stopped() && !was_stopped) {
      EXPECT_EQ(std::set<Step>(actions.cancel.begin(), actions.cancel.end()), live_)
          << "exactly the running steps must be cancelled when validation fails";
    } else {
      EXPECT_TRUE(actions.cancel.empty());
    }
    if (stopped()) {
      EXPECT_TRUE(actions.start.empty()) << "step started after validation failed";
    }
    apply_actions(actions);
  }

  // Checks the final result against the step results, regardless of their order.
  void check_result() const {
    ASSERT_TRUE(finished()) << "nothing is running and there is no result";
    if (rejected_) {
      EXPECT_EQ(result().kind, ValidationResult::Kind::kReject);
      EXPECT_EQ(result().errors, errors_);
      EXPECT_EQ(result().code, first_rejection_);
    } else if (unavailable_) {
      EXPECT_EQ(result().kind, ValidationResult::Kind::kUnavailable);
    } else {
      const bool review = review_ || (fraud_down_ && amount_minor_ > kFloor);
      EXPECT_EQ(result().kind,
                review ? ValidationResult::Kind::kReview : ValidationResult::Kind::kAccept);
      EXPECT_EQ(count(result().degraded, "fraud"), fraud_down_ ? 1 : 0);
      EXPECT_EQ(count(result().degraded, "suggestions"), suggestions_down_ ? 1 : 0);
      EXPECT_EQ(result().policies.size(), fraud_down_ ? 1u : 0u);
      for (const Step step : {Step::kVerificationInit, Step::kCard, Step::kTokenise}) {
        EXPECT_TRUE(passed_.contains(step)) << "accepted without " << to_text(step);
      }
      EXPECT_TRUE(fraud_down_ || passed_.contains(Step::kFraudInit)) << "accepted without a score";
    }
  }

 private:
  static int count(const std::vector<std::string>& all, const std::string& one) {
    return static_cast<int>(std::count(all.begin(), all.end(), one));
  }

  void apply_actions(const StepActions& actions) {
    for (const Step step : actions.start) {
      for (const Step input : kInputs.at(step)) {
        EXPECT_TRUE(passed_.contains(input) || skipped(input))
            << to_text(step) << " was started before " << to_text(input) << " had ended";
      }
      EXPECT_TRUE(live_.insert(step).second) << to_text(step) << " started twice";
      EXPECT_FALSE(passed_.contains(step)) << to_text(step) << " had already passed";
    }
    if (actions.result.has_value()) {
      EXPECT_FALSE(finished()) << "two results";
      EXPECT_TRUE(live_.empty()) << "result returned while a step is running";
      result_ = actions.result;
    }
  }

  bool skipped(Step step) const {
    return (service_of(step) == Service::kFraud && fraud_down_) ||
           (service_of(step) == Service::kSuggestions && suggestions_down_);
  }

  void update_model(Step step, Kind kind) {
    const Service service = service_of(step);
    if (kind == Kind::kLost) {
      if (!stopped() && service != Service::kPayment && lost_.insert(service).second) {
        for (const Step each : kSteps) {
          if (service_of(each) == service) passed_.erase(each);
        }
        return;
      }
      kind = Kind::kUnavailable;
    }
    if (kind == Kind::kPassed || kind == Kind::kReview) passed_.insert(step);
    if (kind == Kind::kReview) review_ = true;
    if (kind == Kind::kRejected && !rejected_) {
      rejected_ = true;
      first_rejection_ = std::string(to_text(step)) + "_refused";
    }
    if (kind != Kind::kUnavailable || stopped()) return;
    if (service == Service::kFraud) {
      fraud_down_ = true;
    } else if (service == Service::kSuggestions) {
      suggestions_down_ = true;
    } else {
      unavailable_ = true;
    }
  }

  const int64_t amount_minor_;
  StepGraph graph_;
  std::set<Step> live_;
  std::set<Step> passed_;
  std::set<Service> lost_;
  std::vector<FieldError> errors_;
  std::string first_rejection_;
  bool rejected_ = false, unavailable_ = false, review_ = false;
  bool fraud_down_ = false, suggestions_down_ = false;
  std::optional<ValidationResult> result_;
};

std::vector<Kind> possible(Step step, bool stopped) {
  std::vector<Kind> kinds = {Kind::kPassed, Kind::kUnavailable};
  if (step == Step::kFraudInit) kinds.push_back(Kind::kReview);
  if (step == Step::kFraudInit || step == Step::kVerificationInit || step == Step::kCard ||
      step == Step::kTokenise) {
    kinds.push_back(Kind::kRejected);
  }
  if (stopped) kinds.push_back(Kind::kCancelled);
  return kinds;
}

// Explores every completion order with every possible result. Returns the number of final states.
using Possible = std::vector<Kind> (*)(Step step, bool stopped);
size_t explore_all(const GraphModel& at, Possible results) {
  if (at.live().empty()) {
    at.check_result();
    return 1;
  }
  EXPECT_FALSE(at.finished());
  size_t ends = 0;
  for (const Step step : at.live()) {
    for (const Kind kind : results(step, at.stopped())) {
      GraphModel next = at;
      next.finish(step, kind);
      if (testing::Test::HasFailure()) return ends;
      ends += explore_all(next, results);
    }
  }
  return ends;
}

TEST(StepGraph, InvariantsHoldForAllOrderingsAndResults) {
  for (const int64_t amount_minor : {kFloor, kFloor + 1}) {
    explore_all(GraphModel(amount_minor), possible);
    ASSERT_FALSE(HasFailure()) << "amount " << amount_minor;
  }
}

// Verifies that the search is exhaustive. If all steps pass, the last one is either suggest (3
// interleavings of the two chains before tokenise, times 5 positions of suggestions_init) or
// tokenise (4! / 2! 1! 1!).
TEST(StepGraph, ExhaustiveSearchVisitsEveryOrdering) {
  const auto always_pass = [](Step, bool) { return std::vector<Kind>{Kind::kPassed}; };
  EXPECT_EQ(explore_all(GraphModel(kFloor), always_pass), 15u + 12u);
}

TEST(StepGraph, InvariantsHoldForRandomOrderingsWithLostState) {
  for (uint64_t seed = 1; seed <= 40'000; ++seed) {
    base::SeededRandom random(seed);
    GraphModel model(static_cast<int64_t>(random.below(2 * kFloor)));
    while (!model.live().empty()) {
      auto step = model.live().begin();
      std::advance(step, random.below(model.live().size()));
      std::vector<Kind> kinds = possible(*step, model.stopped());
      kinds.push_back(Kind::kLost);
      // Most steps pass; otherwise few runs would reach the later steps.
      const Kind kind = random.below(10) < 7 ? Kind::kPassed : kinds[random.below(kinds.size())];
      model.finish(*step, kind);
      ASSERT_FALSE(HasFailure()) << "seed " << seed;
    }
    model.check_result();
    ASSERT_FALSE(HasFailure()) << "seed " << seed;
  }
}

TEST(StepGraph, RestartsServiceOnceAfterLostState) {
  StepGraph graph({1'000, kFloor});
  graph.begin();
  graph.on_finished(Step::kVerificationInit, {});
  EXPECT_EQ(graph.restarts(Service::kVerification), 0u);
  const StepActions again = graph.on_finished(Step::kCard, {Kind::kLost});
  EXPECT_EQ(again.start, (std::vector<Step>{Step::kVerificationInit}));
  EXPECT_EQ(graph.restarts(Service::kVerification), 1u);
  graph.on_finished(Step::kVerificationInit, {});
  const StepActions end = graph.on_finished(Step::kCard, {Kind::kLost});
  EXPECT_EQ(end.cancel, (std::vector<Step>{Step::kFraudInit, Step::kSuggestionsInit}));
}

// Returns the result for a small order while fraud detection is unavailable.
ValidationResult without_fraud(failure_policy::FraudFallback choice) {
  StepGraph graph({kFloor, kFloor, choice});
  graph.begin();
  graph.on_finished(Step::kSuggestionsInit, {Kind::kUnavailable});
  StepActions actions = graph.on_finished(Step::kFraudInit, {Kind::kUnavailable});
  const Kind rest = actions.cancel.empty() ? Kind::kPassed : Kind::kCancelled;
  for (const Step step : {Step::kVerificationInit, Step::kCard, Step::kTokenise}) {
    if (graph.running(step)) actions = graph.on_finished(step, {rest});
  }
  EXPECT_TRUE(actions.result);
  return actions.result.value_or(ValidationResult());
}

TEST(StepGraph, PolicyDecidesResultWhenFraudIsUnavailable) {
  using failure_policy::FraudFallback;
  EXPECT_EQ(without_fraud(FraudFallback::kAcceptSmall).kind, ValidationResult::Kind::kAccept);
  EXPECT_EQ(without_fraud(FraudFallback::kReview).kind, ValidationResult::Kind::kReview);
  const ValidationResult rejected = without_fraud(FraudFallback::kRefuse);
  EXPECT_EQ(rejected.kind, ValidationResult::Kind::kUnavailable);
  EXPECT_EQ(rejected.code, "fraud_unavailable");
}

TEST(StepGraph, RetryAfterComesFromServiceThatFailedValidation) {
  StepGraph graph({1'000, kFloor});
  graph.begin();
  graph.on_finished(Step::kSuggestionsInit, {.kind = Kind::kUnavailable, .retry_after_ms = 9'000});
  graph.on_finished(Step::kVerificationInit, {.kind = Kind::kUnavailable, .retry_after_ms = 3'200});
  const StepActions end = graph.on_finished(Step::kFraudInit, {Kind::kCancelled});
  ASSERT_TRUE(end.result);
  EXPECT_EQ(end.result->retry_after_ms, 3'200);
}

TEST(StepGraph, NeededAfterListsRemainingMandatorySteps) {
  EXPECT_EQ(StepGraph::needed_after(Step::kVerificationInit).size(), 2u);
  EXPECT_EQ(StepGraph::needed_after(Step::kCard).front(), Step::kTokenise);
  EXPECT_EQ(StepGraph::needed_after(Step::kFraudInit).front(), Step::kTokenise);
  EXPECT_TRUE(StepGraph::needed_after(Step::kTokenise).empty());
  EXPECT_TRUE(StepGraph::needed_after(Step::kSuggest).empty()) << "nothing waits for it";
}

TEST(StepGraphDeathTest, FinishingUnstartedStepCrashes) {
  StepGraph graph({1'000, kFloor});
  graph.begin();
  EXPECT_DEATH(graph.on_finished(Step::kCard, {}), "was not running");
}

}  // namespace
}  // namespace bookstore::checkout
