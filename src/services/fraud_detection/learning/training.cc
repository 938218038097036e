#include "fraud_detection/learning/training.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "fraud_detection/learning/scorer_file.h"
#include "learning/minimise.h"

namespace bookstore::fraud_detection {
namespace {

// A class with more examples is thinned out evenly, which bounds time and memory.
constexpr size_t kSamplesPerClassMax = 50'000;
// A term needs this many samples above its minimum.
constexpr size_t kTermSupportMin = 5;
constexpr double kTermValueMax = 1e9;
// The penalty applies to the weights of standardised terms. Without a lower limit on the scale,
// the weight of a term that rarely varies would be almost free.
constexpr double kTermScaleMin = 0.05;
// Strongest first, because each fit starts from the previous one.
constexpr std::array kPenalties = {1000.0, 300.0, 100.0, 30.0, 10.0, 3.0, 1.0};
constexpr int kFitIterationsMax = 100;
constexpr double kThresholdMin = 1e-4, kThresholdMax = 0.999;

struct Sample {
  const Example* example;
  double weight;  // The number of examples that it stands for.
  bool held_out;
};

void add_samples(std::span<const Example> examples, bool fraud, size_t count,
                 std::vector<Sample>& samples) {
  const size_t kept = std::min(count, kSamplesPerClassMax);
  size_t seen = 0, taken = 0;
  for (const Example& example : examples) {
    if (example.fraud != fraud || seen++ * kept < taken * count) continue;
    if (taken == kept) break;
    samples.push_back({&example, static_cast<double>(count) / static_cast<double>(kept),
                       taken >= kept - kept / 4});
    ++taken;
  }
}

// Returns the terms of one feature: one over its whole range, and one from each quartile of its
// values among the frauds. The slope can thus change where the frauds are.
std::vector<Term> terms_of_feature(size_t feature, const std::vector<float>& values,
                                   const std::vector<Sample>& samples) {
  std::vector<float> of_frauds;
  for (size_t row = 0; row < samples.size(); ++row) {
    if (samples[row].example->fraud) of_frauds.push_back(values[row]);
  }
  std::ranges::sort(of_frauds);
  const auto [lowest, highest] = std::ranges::minmax(values);
  std::set<float> knots = {lowest};
  for (size_t quartile = 1; quartile <= 3; ++quartile) {
    knots.insert(of_frauds[of_frauds.size() * quartile / 4]);
  }
  std::vector<Term> terms;
  for (const float knot : knots) {
    const auto support = std::ranges::count_if(values, [&](float value) { return value > knot; });
    if (static_cast<size_t>(support) < kTermSupportMin) continue;
    terms.push_back({.feature = feature,
                     .transform = Term::Transform::kLog,
                     .minimum = knot,
                     .maximum = highest});
  }
  return terms;
}

// Returns the features that a model may use, starting with those that strangers cannot influence.
// Within a source, the yearly fraud counts come first. They equal the shorter ones while all labels
// are recent, but only they still count those labels later, as the rules do.
std::vector<size_t> features_by_preference() {
  std::vector<size_t> features;
  features.reserve(kSubjectCount);
  for (size_t subject = 0; subject < kSubjectCount; ++subject)
    features.push_back(index_of(static_cast<Subject>(subject), EvidenceFeature::kFrauds365d));
  for (size_t feature = 0; feature < kFeatureCount; ++feature) {
    if (std::ranges::count(features, feature) == 0) features.push_back(feature);
  }
  std::vector<size_t> preferred;
  for (const FeatureSource source : {FeatureSource::kOrderOrCard, FeatureSource::kUnverifiedLabels,
                                     FeatureSource::kUnverifiedCounts}) {
    for (const size_t feature : features) {
      if (source_of(feature) == source) preferred.push_back(feature);
    }
  }
  return preferred;
}

// Of several features with equal values, only one is used, so that one cause appears as one
// contribution.
std::vector<Term> choose_terms(const std::vector<Sample>& samples) {
  std::vector<Term> terms;
  std::set<std::vector<float>> seen;
  for (const size_t feature : features_by_preference()) {
    const Term clamped{.feature = feature, .maximum = kTermValueMax};
    std::vector<float> values;
    values.reserve(samples.size());
    for (const Sample& sample : samples) {
      values.push_back(static_cast<float>(clamped.value(sample.example->features)));
    }
    const auto [distinct, is_new] = seen.insert(std::move(values));
    if (!is_new) continue;
    for (const Term& term : terms_of_feature(feature, *distinct, samples)) terms.push_back(term);
  }
  return terms;
}

// One row of a weighted logistic regression. The first input is 1, for the intercept.
struct FitRow {
  std::vector<float> inputs;
  double target;  // In [0, 1].
  double weight;
};

double row_margin(const FitRow& row, std::span<const double> weights) {
  return std::transform_reduce(row.inputs.begin(), row.inputs.end(), weights.begin(), 0.0);
}

// Returns the negative log-likelihood and adds its gradient to `gradient`, which may be empty.
double log_loss(std::span<const FitRow> rows, std::span<const double> weights,
                std::span<double> gradient = {}) {
  double loss = 0;
  for (const FitRow& row : rows) {
    const double z = row_margin(row, weights);
    const double tail = std::exp(-std::abs(z));
    loss += row.weight * (std::max(z, 0.0) + std::log1p(tail) - row.target * z);
    const double error = row.weight * ((z >= 0 ? 1 : tail) / (1 + tail) - row.target);
    for (size_t i = 0; i < gradient.size(); ++i) gradient[i] += error * row.inputs[i];
  }
  return loss;
}

// The intercept is not penalised.
absl::StatusOr<std::vector<double>> fit_weights(std::span<const FitRow> rows, double penalty,
                                                std::vector<double> start) {
  const auto objective = [&](std::span<const double> weights, std::span<double> gradient) {
    double loss = log_loss(rows, weights, gradient);
    for (size_t i = 1; i < weights.size(); ++i) {
      loss += penalty * weights[i] * weights[i] / 2;
      gradient[i] += penalty * weights[i];
    }
    return loss;
  };
  return learning::minimise(objective, std::move(start), kFitIterationsMax);
}

// Sets the centre of `term`, appends its standardised values to the rows, and returns their scale.
double add_input(Term& term, const std::vector<Sample>& samples, std::vector<FitRow>& rows) {
  std::vector<double> values;
  double total = 0, sum = 0, squares = 0;
  for (const Sample& sample : samples) {
    const double value = values.emplace_back(term.value(sample.example->features));
    total += sample.weight;
    sum += sample.weight * value;
    squares += sample.weight * value * value;
  }
  term.centre = sum / total;
  const double scale = std::sqrt(
      std::max(squares / total - term.centre * term.centre, kTermScaleMin * kTermScaleMin));
  for (size_t row = 0; row < rows.size(); ++row) {
    rows[row].inputs.push_back(static_cast<float>((values[row] - term.centre) / scale));
  }
  return scale;
}

// Platt's targets are slightly inside (0, 1), which keeps the slope finite if the margins separate
// the classes.
absl::StatusOr<Model::Calibration> fit_calibration(std::span<const FitRow> held_out,
                                                   std::span<const double> weights) {
  double frauds = 0, genuine = 0;
  for (const FitRow& row : held_out) (row.target > 0 ? frauds : genuine) += row.weight;
  std::vector<FitRow> rows;
  for (const FitRow& row : held_out) {
    rows.push_back({{1, static_cast<float>(row_margin(row, weights))},
                    row.target > 0 ? (frauds + 1) / (frauds + 2) : 1 / (genuine + 2),
                    row.weight});
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const std::vector<double> fitted, fit_weights(rows, 0, {0, 1}));
  return Model::Calibration{.slope = fitted[1], .intercept = fitted[0]};
}

absl::Status no_signal_error() {
  return absl::FailedPreconditionError(
      "the features do not predict the latest frauds from the earlier ones; keep the rules and "
      "collect more labels");
}

// Fits the terms' centres and weights, the intercept and the calibration. The held-out samples must
// come last.
absl::Status fit_model(const std::vector<Sample>& samples, Model& model) {
  std::vector<FitRow> rows;
  for (const Sample& sample : samples) {
    rows.push_back({{1}, sample.example->fraud ? 1.0 : 0.0, sample.weight});
    rows.back().inputs.reserve(model.terms.size() + 1);
  }
  std::vector<double> scales;
  scales.reserve(model.terms.size());
  for (Term& term : model.terms) scales.push_back(add_input(term, samples, rows));
  const auto earlier_count =
      static_cast<size_t>(std::ranges::count(samples, false, &Sample::held_out));
  const auto earlier = std::span(rows).first(earlier_count);
  const auto held_out = std::span(rows).subspan(earlier_count);

  // The search starts from the model that predicts the fraud rate for every order.
  std::vector<double> best(model.terms.size() + 1);
  best[0] = std::log(static_cast<double>(model.trained_on.frauds) /
                     static_cast<double>(model.trained_on.orders - model.trained_on.frauds));
  double best_loss = log_loss(held_out, best), best_penalty = 0;
  for (const double penalty : kPenalties) {
    BOOKSTORE_ASSIGN_OR_RETURN(std::vector<double> weights, fit_weights(earlier, penalty, best));
    const double loss = log_loss(held_out, weights);
    if (loss >= best_loss) break;
    best = std::move(weights);
    best_loss = loss;
    best_penalty = penalty;
  }
  if (best_penalty == 0) return no_signal_error();
  BOOKSTORE_ASSIGN_OR_RETURN(model.calibration, fit_calibration(held_out, best));
  if (!(model.calibration.slope > 0)) return no_signal_error();

  // The calibration remains valid only if the penalty per row stays the same.
  const double growth = static_cast<double>(rows.size()) / static_cast<double>(earlier.size());
  BOOKSTORE_ASSIGN_OR_RETURN(best, fit_weights(rows, best_penalty * growth, best));
  model.intercept = best[0];
  for (size_t i = 0; i < scales.size(); ++i) model.terms[i].weight = best[i + 1] / scales[i];
  return absl::OkStatus();
}

// Returns the lowest review threshold at which `examples` yield at most `reviews_max` reviews.
double threshold_for_capacity(std::span<const Example> examples, const Model& model,
                              double reviews_max) {
  std::vector<double> scores;
  for (const Example& example : examples) {
    const Score result = score(example.features, model);
    if (result.verdict == Verdict::kReview) scores.push_back(result.value);
  }
  if (static_cast<double>(scores.size()) <= reviews_max) return model.review_from;
  std::ranges::sort(scores, std::greater());
  constexpr double kAboveRounding = 1 + 1e-6;  // The model file has nine significant digits.
  return std::min(scores[static_cast<size_t>(reviews_max)] * kAboveRounding, model.reject_from);
}

void set_thresholds(std::span<const Example> examples, const TrainingOptions& options,
                    Model& model) {
  const Term amount{.feature = index_of(Feature::kAmount), .maximum = kTermValueMax};
  double lost_euros = 0;
  for (const Example& example : examples) {
    if (example.fraud) lost_euros += amount.value(example.features) + options.chargeback_fee_euros;
  }
  const double loss_euros = lost_euros / static_cast<double>(model.trained_on.frauds);
  model.review_from =
      std::clamp(options.review_cost_euros / loss_euros, kThresholdMin, kThresholdMax);
  model.reject_from = std::clamp(1 - options.review_cost_euros / options.false_rejection_cost_euros,
                                 model.review_from, kThresholdMax);
  if (options.reviews_per_day_max == 0) return;
  const double days = std::max(
      static_cast<double>(model.trained_on.last_ms - model.trained_on.first_ms) / kDayMs, 1.0);
  model.review_from = threshold_for_capacity(examples, model, options.reviews_per_day_max * days);
}

absl::Status check_training_options(const TrainingOptions& options) {
  if (!is_scorer_name(options.version)) {
    return absl::InvalidArgumentError(
        "the version must be 1 to 48 characters from a-z, 0-9, '_', '-' and '.'");
  }
  if (options.version.starts_with("rules-")) {
    return absl::InvalidArgumentError(
        "the version must not start with \"rules-\", which denotes rules");
  }
  for (const double cost : {options.review_cost_euros, options.chargeback_fee_euros,
                            options.false_rejection_cost_euros}) {
    if (!(cost > 0) || !std::isfinite(cost)) {
      return absl::InvalidArgumentError("every cost must be a number above 0");
    }
  }
  if (options.reviews_per_day_max >= 0) return absl::OkStatus();
  return absl::InvalidArgumentError("the number of reviews a day must be at least 0");
}

}  // namespace

absl::StatusOr<Model> train(std::span<const Example> examples, const TrainingOptions& options) {
  BOOKSTORE_RETURN_IF_ERROR(check_training_options(options));
  const auto frauds = static_cast<size_t>(std::ranges::count(examples, true, &Example::fraud));
  const size_t genuine = examples.size() - frauds;
  if (std::min(frauds, genuine) < kTrainingFraudsMin) {
    return absl::FailedPreconditionError(
        absl::StrCat("training needs at least ", kTrainingFraudsMin,
                     " frauds and as many genuine orders, but the "
                     "training period has ",
                     frauds, " and ", genuine, "; add labels or choose a longer period"));
  }
  std::vector<Sample> samples;
  add_samples(examples, true, frauds, samples);
  add_samples(examples, false, genuine, samples);
  std::ranges::stable_partition(samples, std::logical_not(), &Sample::held_out);

  Model model{.version = options.version,
              .terms = choose_terms(samples),
              .trained_on = {.first_ms = examples.front().at_ms,
                             .last_ms = examples.back().at_ms,
                             .orders = static_cast<int64_t>(examples.size()),
                             .frauds = static_cast<int64_t>(frauds)}};
  if (model.terms.empty()) return no_signal_error();
  BOOKSTORE_RETURN_IF_ERROR(fit_model(samples, model));
  set_thresholds(examples, options, model);
  return model;
}

}  // namespace bookstore::fraud_detection
