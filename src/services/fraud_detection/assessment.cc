#include "fraud_detection/assessment.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace bookstore::fraud_detection {
namespace {

struct ForcedVerdict {
  Verdict verdict;
  std::vector<std::string> codes;
};

std::optional<ForcedVerdict> forced_by_lists(const Features& features) {
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    if (features[index_of(static_cast<Subject>(subject), EvidenceFeature::kBlocked)] > 0) {
      return ForcedVerdict{Verdict::kReject, {"blocked_" + std::string(kSubjectNames[subject])}};
    }
  }
  if (features[index_of(Subject::kCard, EvidenceFeature::kAllowed)] > 0) {
    return ForcedVerdict{Verdict::kApprove, {"allowed_card"}};
  }
  if (features[index_of(Subject::kEmail, EvidenceFeature::kAllowed)] > 0 &&
      features[index_of(Feature::kKnownCard)] > 0) {
    return ForcedVerdict{Verdict::kApprove, {"allowed_email"}};
  }
  return std::nullopt;
}

Features without(Features features, FeatureSource source) {
  for (size_t index = 0; index < kFeatureCount; ++index) {
    if (source_of(index) == source) features[index] = 0;
  }
  return features;
}

// The rules against card testing need the counts of unverified subjects, so only labels are
// removed.
Score decide_by_rules(const Features& features, const RuleSet& rules) {
  Score result = score(features, rules);
  if (result.verdict != Verdict::kReject) return result;
  const Features verified = without(features, FeatureSource::kUnverifiedLabels);
  if (score(verified, rules).verdict != Verdict::kReject) result.verdict = Verdict::kReview;
  return result;
}

Score decide_by_model(const Features& features, const Model& model) {
  Score result = score(features, model);
  if (result.verdict != Verdict::kReject) return result;
  const Features verified = without(without(features, FeatureSource::kUnverifiedLabels),
                                    FeatureSource::kUnverifiedCounts);
  if (score(verified, model).verdict != Verdict::kReject) result.verdict = Verdict::kReview;
  return result;
}

constexpr size_t kCardFrauds = index_of(Subject::kCard, EvidenceFeature::kFrauds365d);

// Training keeps only one of several equal features, so the card's frauds also stand for a fraud
// count of the card, e-mail or billing address that is no higher.
bool repeats_card_frauds(size_t feature, const Features& features) {
  for (const Subject subject : {Subject::kCard, Subject::kEmail, Subject::kAddress}) {
    if (feature >= index_of(subject, EvidenceFeature::kFrauds24h) &&
        feature <= index_of(subject, EvidenceFeature::kFrauds365d))
      return features[feature] <= features[kCardFrauds];
  }
  return false;
}

// A term ends at the highest value in the training data, and has no further effect above it.
bool model_covers(const Model& model, const Condition& condition, const Features& features) {
  return std::ranges::any_of(model.terms, [&](const Term& term) {
    return term.maximum >= condition.at_least &&
           (term.feature == condition.feature ||
            (term.feature == kCardFrauds && repeats_card_frauds(condition.feature, features)));
  });
}

// Returns the matching rules that have a condition which `model` does not cover.
RuleSet rules_beyond_model(const Features& features, const RuleSet& rules, const Model& model) {
  RuleSet beyond{.review_from = rules.review_from, .reject_from = rules.reject_from};
  const auto covered = [&](const Condition& one) { return model_covers(model, one, features); };
  for (const Rule& rule : rules.rules) {
    if (matches(rule, features) && !std::ranges::all_of(rule.when, covered))
      beyond.rules.push_back(rule);
  }
  return beyond;
}

std::optional<ForcedVerdict> forced_by_rules(const Features& features, const RuleSet& rules,
                                             const Model& model, Verdict by_model) {
  Score by_rules = decide_by_rules(features, rules);
  if (by_rules.verdict == Verdict::kReview)
    by_rules = decide_by_rules(features, rules_beyond_model(features, rules, model));
  if (by_rules.verdict <= by_model) return std::nullopt;
  ForcedVerdict forced{.verdict = by_rules.verdict};
  for (const Contribution& rule : by_rules.contributions) forced.codes.push_back(rule.reason);
  return forced;
}

}  // namespace

Score assess(const Features& features, const RuleSet& rules, const Model* model) {
  Score result =
      model != nullptr ? decide_by_model(features, *model) : decide_by_rules(features, rules);
  std::optional<ForcedVerdict> forced = forced_by_lists(features);
  if (!forced && model != nullptr)
    forced = forced_by_rules(features, rules, *model, result.verdict);
  if (forced) {
    result.verdict = forced->verdict;
    result.forced_by = std::move(forced->codes);
  }
  return result;
}

}  // namespace bookstore::fraud_detection
