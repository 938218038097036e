#include "fraud_detection/learning/model_file.h"

#include "absl/strings/str_format.h"
#include "fraud_detection/learning/scorer_file.h"

namespace bookstore::fraud_detection {
namespace {

constexpr size_t kTermsMax = 1'000;
// Bounds every coefficient, so that no sum of their products overflows.
constexpr double kMagnitudeMax = 1e12;
constexpr base::WallMs kYear10000Ms = 253'402'300'800'000;
constexpr int64_t kTrainingOrdersMax = int64_t{1} << 53;  // The limit of json::parse().

double read_coefficient(const json::Field& field) {
  return field.number_between(-kMagnitudeMax, kMagnitudeMax);
}

Term read_term(json::Field& fields) {
  const std::string name = read_scorer_name(fields["feature"]);
  const auto feature = feature_index(name);
  if (!feature) fields["feature"].fail("unknown feature " + name);
  const std::string transform = fields["transform"].text();
  if (transform != "linear" && transform != "log")
    fields["transform"].fail("must be \"linear\" or \"log\"");
  Term term{.feature = feature.value_or(0),
            .transform = transform == "log" ? Term::Transform::kLog : Term::Transform::kLinear};
  term.minimum = read_coefficient(fields["minimum"]);
  if (term.minimum < 0) fields["minimum"].fail("must be at least 0");
  term.maximum = fields["maximum"].number_between(term.minimum, kMagnitudeMax);
  term.centre = read_coefficient(fields["centre"]);
  term.weight = read_coefficient(fields["weight"]);
  fields.check_no_unknown_fields();
  return term;
}

Model::Calibration read_calibration(json::Field fields) {
  Model::Calibration calibration;
  calibration.slope = fields["slope"].number_between(0, kMagnitudeMax);
  calibration.intercept = read_coefficient(fields["intercept"]);
  fields.check_no_unknown_fields();
  return calibration;
}

Model::TrainingSet read_training_set(json::Field fields) {
  Model::TrainingSet set;
  set.first_ms = fields["first_ms"].integer(0, kYear10000Ms - 1);
  set.last_ms = fields["last_ms"].integer(0, kYear10000Ms - 1);
  if (set.last_ms < set.first_ms) fields["last_ms"].fail("must not be below first_ms");
  set.orders = fields["orders"].integer(0, kTrainingOrdersMax);
  set.frauds = fields["frauds"].integer(0, kTrainingOrdersMax);
  fields.check_no_unknown_fields();
  return set;
}

Model read_model_fields(json::Field fields) {
  Model model;
  model.version = read_scorer_name(fields["version"]);
  if (model.version.starts_with("rules-"))
    fields["version"].fail("must not start with \"rules-\", which denotes rules");
  read_thresholds(fields, model.review_from, model.reject_from);
  model.intercept = read_coefficient(fields["intercept"]);
  model.calibration = read_calibration(fields["calibration"]);
  model.trained_on = read_training_set(fields["trained_on"]);
  for (json::Field& term : read_scorer_array(fields["terms"], kTermsMax))
    model.terms.push_back(read_term(term));
  fields.check_no_unknown_fields();
  return model;
}

}  // namespace

absl::StatusOr<Model> parse_model(std::string_view text) {
  return parse_scorer(text, read_model_fields);
}

absl::StatusOr<Model> read_model(const std::filesystem::path& file) {
  return read_scorer_file(file, parse_model);
}

// Nine significant digits identify a feature value, which is a float.
std::string write_model(const Model& model) {
  std::string text = absl::StrFormat(
      R"({
  "version": %s,
  "review_from": %.9g,
  "reject_from": %.9g,
  "intercept": %.9g,
  "calibration": {"slope": %.9g, "intercept": %.9g},
  "trained_on": {"first_ms": %d, "last_ms": %d, "orders": %d, "frauds": %d},
  "terms": [)",
      json::write(json::Value(model.version.c_str())), model.review_from, model.reject_from,
      model.intercept, model.calibration.slope, model.calibration.intercept,
      model.trained_on.first_ms, model.trained_on.last_ms, model.trained_on.orders,
      model.trained_on.frauds);
  for (const Term& term : model.terms) {
    text += &term == model.terms.data() ? "\n" : ",\n";
    absl::StrAppendFormat(&text,
                          R"(    {"feature": "%s", "transform": "%s", "minimum": %.9g, )"
                          R"("maximum": %.9g, "centre": %.9g, "weight": %.9g})",
                          feature_name(term.feature),
                          term.transform == Term::Transform::kLog ? "log" : "linear", term.minimum,
                          term.maximum, term.centre, term.weight);
  }
  return text + "\n  ]\n}\n";
}

}  // namespace bookstore::fraud_detection
