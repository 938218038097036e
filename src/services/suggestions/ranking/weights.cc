#include "suggestions/ranking/weights.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "base/text/utf8.h"
#include "json/json.h"

namespace bookstore::suggestions {
namespace {

constexpr int kWeightsVersion = 1;

Weights weights_from(double FeatureInfo::*member) {
  Weights weights;
  for (size_t i = 0; i < kFeatures; ++i) weights[i] = kFeatureInfo[i].*member;
  return weights;
}

absl::Status weights_error(const std::string& field, const std::string& problem) {
  return absl::InvalidArgumentError(
      absl::StrCat("field ", absl::CHexEscape(field.substr(0, 80)), ": ", problem));
}

absl::StatusOr<Weights> read_weight_values(const json::Object& values) {
  for (const auto& member : values) {
    const std::string name(member.key());
    if (std::ranges::count(kFeatureInfo, name, &FeatureInfo::name) == 0)
      return weights_error("weights." + name, "unknown feature; remove it or correct its name");
  }
  Weights weights;
  for (size_t i = 0; i < kFeatures; ++i) {
    const std::string name(kFeatureInfo[i].name);
    const json::Value* const value = values.if_contains(name);
    if (value == nullptr) return weights_error("weights." + name, "missing; use 0 to ignore it");
    if (!value->is_number() || std::abs(value->to_number<double>()) > kWeightMax) {
      return weights_error("weights." + name,
                           absl::StrCat("must be a number from ", -kWeightMax, " to ", kWeightMax));
    }
    weights[i] = value->to_number<double>();
  }
  if (weights == Weights{}) return weights_error("weights", "at least one must differ from 0");
  return weights;
}

}  // namespace

Weights default_weights() {
  return weights_from(&FeatureInfo::default_weight);
}

Weights cart_weights() {
  return weights_from(&FeatureInfo::cart_weight);
}

json::Object weights_json(const Weights& weights) {
  json::Object values;
  for (size_t i = 0; i < kFeatures; ++i) values[std::string(kFeatureInfo[i].name)] = weights[i];
  return {{"version", kWeightsVersion}, {"weights", std::move(values)}};
}

absl::StatusOr<Weights> parse_weights(std::string_view text) {
  text = base::without_byte_order_mark(text);
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value document,
                             json::parse(text, {.report_line_number = true}));
  const json::Object* const root = document.if_object();
  if (root == nullptr)
    return absl::InvalidArgumentError("expected an object with the fields version and weights");
  for (const auto& member : *root) {
    if (member.key() != "version" && member.key() != "weights")
      return weights_error(std::string(member.key()), "unknown field; remove it");
  }
  const json::Value* const version = root->if_contains("version");
  if (version == nullptr || *version != kWeightsVersion)
    return weights_error("version", absl::StrCat("must be ", kWeightsVersion));
  const json::Value* const values = root->if_contains("weights");
  if (values == nullptr || !values->is_object())
    return weights_error("weights", "must be an object with a number for each feature");
  return read_weight_values(values->get_object());
}

}  // namespace bookstore::suggestions
