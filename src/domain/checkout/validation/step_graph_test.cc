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
    {Step::kBilling, {Step::kVerificationInit}},
    {Step::kScore, {Step::kFraudInit}},
    {Step::kCard, {Step::kBilling}},
    {Step::kTokenise, {Step::kCard}},
    {Step::kSuggest, {Step::kSuggestionsInit, Step::kCard, Step::kScore}},
};

const std::map<Step, Step> kFirstChecks = {{Step::kVerificationInit, Step::kBilling},
                                           {Step::kFraudInit, Step::kScore}};

constexpr int64_t kFloor = 5'000;

// Drives one StepGraph and checks its invariants against a reference model after every step.
class Witness {
 public:
  explicit Witness(int64_t amount_minor, bool inits_check = false)
      : amount_minor_(amount_minor), inits_check_(inits_check), plan_({amount_minor, kFloor}) {
    take(plan_.begin());
  }

  const std::set<Step>& live() const { return live_; }
  bool over() const { return result_.has_value(); }
  const PlanResult& result() const { return *result_; }
  bool stopped() const { return refused_ || unavailable_; }

  // Returns the step whose possible results apply to `step`: for an init with a check, that check.
  Step judged_in(Step step) const {
    return inits_check_ && kFirstChecks.contains(step) ? kFirstChecks.at(step) : step;
  }

  void finish(Step step, Kind kind) {
    ASSERT_TRUE(live_.erase(step) == 1);
    StepResult result{.kind = kind, .with_first_check = brings_check(step, kind)};
    if (result.with_first_check) passed_.insert(kFirstChecks.at(step));
    if (kind == Kind::kRefused) {
      result.code = std::string(to_text(step)) + "_refused";
      result.errors = {{"/" + std::string(to_text(step)), "wrong", "It is wrong."}};
      errors_.push_back(result.errors.front());
    }
    const bool was_stopped = stopped();
    note(step, kind);
    const Duties duties = plan_.on_finished(step, std::move(result));
    if (stopped() && !was_stopped) {
      EXPECT_EQ(std::set<Step>(duties.cancel.begin(), duties.cancel.end()), live_)
          << "exactly the running steps must be cancelled when validation fails";
    } else {
      EXPECT_TRUE(duties.cancel.empty());
    }
    if (stopped()) {
      EXPECT_TRUE(duties.start.empty()) << "step started after validation failed";
    }
    take(duties);
  }

  // Checks the final result against the step results, regardless of their order.
  void check_result() const {
    ASSERT_TRUE(over()) << "nothing is running and there is no result";
    if (refused_) {
      EXPECT_EQ(result().kind, PlanResult::Kind::kReject);
      EXPECT_EQ(result().errors, errors_);
      EXPECT_EQ(result().code, first_refusal_);
    } else if (unavailable_) {
      EXPECT_EQ(result().kind, PlanResult::Kind::kUnavailable);
    } else {
      const bool review = review_ || (fraud_down_ && amount_minor_ > kFloor);
      EXPECT_EQ(result().kind, review ? PlanResult::Kind::kReview : PlanResult::Kind::kAccept);
      EXPECT_EQ(count(result().degraded, "fraud"), fraud_down_ ? 1 : 0);
      EXPECT_EQ(count(result().degraded, "suggestions"), suggestions_down_ ? 1 : 0);
      EXPECT_EQ(result().policies.size(), fraud_down_ ? 1u : 0u);
      for (const Step step : {Step::kBilling, Step::kCard, Step::kTokenise}) {
        EXPECT_TRUE(passed_.contains(step)) << "accepted without " << to_text(step);
      }
      EXPECT_TRUE(fraud_down_ || passed_.contains(Step::kScore)) << "accepted without a score";
    }
  }

 private:
  static int count(const std::vector<std::string>& all, const std::string& one) {
    return static_cast<int>(std::count(all.begin(), all.end(), one));
  }

  bool brings_check(Step step, Kind kind) const {
    return judged_in(step) != step &&
           (kind == Kind::kPassed || kind == Kind::kReview || kind == Kind::kRefused);
  }

  void take(const Duties& duties) {
    for (const Step step : duties.start) {
      for (const Step input : kInputs.at(step)) {
        EXPECT_TRUE(passed_.contains(input) || done_without(input))
            << to_text(step) << " was started before " << to_text(input) << " had ended";
      }
      EXPECT_TRUE(live_.insert(step).second) << to_text(step) << " started twice";
      EXPECT_FALSE(passed_.contains(step)) << to_text(step) << " had already passed";
    }
    if (duties.result.has_value()) {
      EXPECT_FALSE(over()) << "two results";
      EXPECT_TRUE(live_.empty()) << "result returned while a step is running";
      result_ = duties.result;
    }
  }

  bool done_without(Step step) const {
    return (service_of(step) == Service::kFraud && fraud_down_) ||
           (service_of(step) == Service::kSuggestions && suggestions_down_);
  }

  void note(Step step, Kind kind) {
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
    if (kind == Kind::kRefused && !refused_) {
      refused_ = true;
      first_refusal_ = std::string(to_text(step)) + "_refused";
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
  const bool inits_check_;
  Plan plan_;
  std::set<Step> live_;
  std::set<Step> passed_;
  std::set<Service> lost_;
  std::vector<FieldError> errors_;
  std::string first_refusal_;
  bool refused_ = false, unavailable_ = false, review_ = false;
  bool fraud_down_ = false, suggestions_down_ = false;
  std::optional<PlanResult> result_;
};

std::vector<Kind> possible(Step step, bool stopped) {
  std::vector<Kind> kinds = {Kind::kPassed, Kind::kUnavailable};
  if (step == Step::kScore) kinds.push_back(Kind::kReview);
  if (step == Step::kScore || step == Step::kBilling || step == Step::kCard ||
      step == Step::kTokenise) {
    kinds.push_back(Kind::kRefused);
  }
  if (stopped) kinds.push_back(Kind::kCancelled);
  return kinds;
}

// Explores every completion order with every possible result. Returns the number of final states.
using Possible = std::vector<Kind> (*)(Step step, bool stopped);
size_t follow_all(const Witness& at, Possible results) {
  if (at.live().empty()) {
    at.check_result();
    return 1;
  }
  EXPECT_FALSE(at.over());
  size_t ends = 0;
  for (const Step step : at.live()) {
    for (const Kind kind : results(at.judged_in(step), at.stopped())) {
      Witness next = at;
      next.finish(step, kind);
      if (testing::Test::HasFailure()) return ends;
      ends += follow_all(next, results);
    }
  }
  return ends;
}

TEST(StepGraph, InvariantsHoldForAllOrderingsAndResults) {
  for (const int64_t amount_minor : {kFloor, kFloor + 1}) {
    follow_all(Witness(amount_minor), possible);
    follow_all(Witness(amount_minor, /*inits_check=*/true), possible);
    ASSERT_FALSE(HasFailure()) << "amount " << amount_minor;
  }
}

// Verifies that the search is exhaustive. If all steps pass, the last one is either suggest (7! /
// 4! 2! 1! interleavings of the three chains before it) or tokenise (6! / 3! 2! 1!).
TEST(StepGraph, ExhaustiveSearchVisitsEveryOrdering) {
  const auto good_news = [](Step, bool) { return std::vector<Kind>{Kind::kPassed}; };
  EXPECT_EQ(follow_all(Witness(kFloor), good_news), 105u + 60u);
}

TEST(StepGraph, InvariantsHoldForRandomOrderingsWithLostState) {
  for (uint64_t seed = 1; seed <= 40'000; ++seed) {
    base::SeededRandom random(seed);
    Witness witness(static_cast<int64_t>(random.below(2 * kFloor)), /*inits_check=*/seed % 2 == 0);
    while (!witness.live().empty()) {
      auto step = witness.live().begin();
      std::advance(step, random.below(witness.live().size()));
      std::vector<Kind> kinds = possible(witness.judged_in(*step), witness.stopped());
      kinds.push_back(Kind::kLost);
      // Most steps pass; otherwise few runs would reach the later steps.
      const Kind kind = random.below(10) < 7 ? Kind::kPassed : kinds[random.below(kinds.size())];
      witness.finish(*step, kind);
      ASSERT_FALSE(HasFailure()) << "seed " << seed;
    }
    witness.check_result();
    ASSERT_FALSE(HasFailure()) << "seed " << seed;
  }
}

TEST(StepGraph, RestartsServiceOnceAfterLostState) {
  Plan plan({1'000, kFloor});
  plan.begin();
  plan.on_finished(Step::kVerificationInit, {});
  EXPECT_EQ(plan.restarts(Service::kVerification), 0u);
  const Duties again = plan.on_finished(Step::kBilling, {Kind::kLost});
  EXPECT_EQ(again.start, (std::vector<Step>{Step::kVerificationInit}));
  EXPECT_EQ(plan.restarts(Service::kVerification), 1u);
  plan.on_finished(Step::kVerificationInit, {});
  const Duties end = plan.on_finished(Step::kBilling, {Kind::kLost});
  EXPECT_EQ(end.cancel, (std::vector<Step>{Step::kFraudInit, Step::kSuggestionsInit}));
}

// Returns the result for a small order while fraud detection is unavailable.
PlanResult without_fraud(resilience::WithoutFraud choice) {
  Plan plan({kFloor, kFloor, choice});
  plan.begin();
  plan.on_finished(Step::kSuggestionsInit, {Kind::kUnavailable});
  Duties duties = plan.on_finished(Step::kFraudInit, {Kind::kUnavailable});
  const Kind rest = duties.cancel.empty() ? Kind::kPassed : Kind::kCancelled;
  for (const Step step : {Step::kVerificationInit, Step::kBilling, Step::kCard, Step::kTokenise}) {
    if (plan.running(step)) duties = plan.on_finished(step, {rest});
  }
  EXPECT_TRUE(duties.result);
  return duties.result.value_or(PlanResult());
}

TEST(StepGraph, PolicyDecidesResultWhenFraudIsUnavailable) {
  using resilience::WithoutFraud;
  EXPECT_EQ(without_fraud(WithoutFraud::kAcceptSmall).kind, PlanResult::Kind::kAccept);
  EXPECT_EQ(without_fraud(WithoutFraud::kReview).kind, PlanResult::Kind::kReview);
  const PlanResult refused = without_fraud(WithoutFraud::kRefuse);
  EXPECT_EQ(refused.kind, PlanResult::Kind::kUnavailable);
  EXPECT_EQ(refused.code, "fraud_unavailable");
}

TEST(StepGraph, RetryAfterComesFromServiceThatFailedValidation) {
  Plan plan({1'000, kFloor});
  plan.begin();
  plan.on_finished(Step::kSuggestionsInit, {.kind = Kind::kUnavailable, .retry_after_ms = 9'000});
  plan.on_finished(Step::kVerificationInit, {.kind = Kind::kUnavailable, .retry_after_ms = 3'200});
  const Duties end = plan.on_finished(Step::kFraudInit, {Kind::kCancelled});
  ASSERT_TRUE(end.result);
  EXPECT_EQ(end.result->retry_after_ms, 3'200);
}

TEST(StepGraph, NeededAfterListsRemainingMandatorySteps) {
  EXPECT_EQ(Plan::needed_after(Step::kVerificationInit).size(), 3u);
  EXPECT_EQ(Plan::needed_after(Step::kCard).front(), Step::kTokenise);
  EXPECT_TRUE(Plan::needed_after(Step::kTokenise).empty());
  EXPECT_TRUE(Plan::needed_after(Step::kSuggest).empty()) << "nothing waits for it";
}

TEST(StepGraphDeathTest, FinishingUnstartedStepCrashes) {
  Plan plan({1'000, kFloor});
  plan.begin();
  EXPECT_DEATH(plan.on_finished(Step::kCard, {}), "was not running");
}

}  // namespace
}  // namespace bookstore::checkout
