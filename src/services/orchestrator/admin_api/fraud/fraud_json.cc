#include "orchestrator/admin_api/fraud/fraud_json.h"

#include <algorithm>
#include <span>
#include <string>

#include "base/clock.h"

namespace bookstore::orchestrator {
namespace {

// Each table starts with the name of the enum value 1, because 0 is UNSPECIFIED.
using EnumNames = std::span<const std::string_view>;
constexpr std::string_view kVerdictNames[] = {"approve", "review", "reject"};
constexpr std::string_view kLabelSourceNames[] = {"chargeback", "refund", "review"};
constexpr std::string_view kSubjectNames[] = {"card", "email", "address", "network", "recipient"};
constexpr std::string_view kListNames[] = {"block", "allow"};
constexpr std::string_view kModelStateNames[] = {"shadow", "active", "retired"};

// A newer fraud service may send a value that this version does not have.
std::string enum_name(EnumNames names, int value) {
  const auto index = static_cast<size_t>(value) - 1;
  return std::string(index < names.size() ? names[index] : "unknown");
}

template <class Enum>
std::optional<Enum> enum_value(EnumNames names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<Enum>(found - names.begin() + 1);
}

json::Object scoring_json(const contracts::fraud::Scoring& scoring) {
  json::Array contributions;
  for (const auto& contribution : scoring.contributions()) {
    contributions.push_back(
        json::Object{{"code", contribution.code()}, {"weight", contribution.weight()}});
  }
  return {{"scorer", scoring.by_list() ? "list" : (scoring.by_model() ? "model" : "rules")},
          {"version", scoring.version()},
          {"score", scoring.score()},
          {"verdict", enum_name(kVerdictNames, scoring.verdict())},
          {"contributions", std::move(contributions)}};
}

}  // namespace

json::Object assessment_json(const contracts::fraud::Assessment& assessment) {
  json::Array subjects;
  for (const int subject : assessment.subjects())
    subjects.emplace_back(enum_name(kSubjectNames, subject));
  json::Object object{{"active", scoring_json(assessment.active())},
                      {"shadow", nullptr},
                      {"subjects", std::move(subjects)}};
  if (assessment.has_shadow()) object["shadow"] = scoring_json(assessment.shadow());
  return object;
}

json::Object label_json(const contracts::fraud::Label& label) {
  return {{"order_id", label.order_id()},
          {"label", label.fraud() ? "fraud" : "genuine"},
          {"source", enum_name(kLabelSourceNames, label.source())},
          {"known_at", base::format_rfc3339(label.known_at_ms())},
          {"recorded_by", label.recorded_by()},
          {"recorded_at", base::format_rfc3339(label.recorded_at_ms())},
          {"damage", label.damage().empty() ? json::Value() : json::Value(label.damage())}};
}

json::Object list_entry_json(const contracts::fraud::ListEntry& entry) {
  json::Object object{
      {"id", entry.id()},
      {"list", enum_name(kListNames, entry.list())},
      {"subject", enum_name(kSubjectNames, entry.subject())},
      {"order_id", nullptr},
      {"note", entry.note()},
      {"created_by", entry.created_by()},
      {"created_at", base::format_rfc3339(entry.created_at_ms())},
      {"expires_at", base::format_rfc3339(entry.expires_at_ms())},
      {"key_replaced", entry.key_replaced()},
      {"damage", entry.damage().empty() ? json::Value() : json::Value(entry.damage())}};
  if (!entry.order_id().empty()) object["order_id"] = entry.order_id();
  return object;
}

json::Object model_json(const contracts::fraud::ModelSummary& model) {
  json::Object object{{"version", model.version()},
                      {"state", enum_name(kModelStateNames, model.state())},
                      {"created_by", model.created_by()},
                      {"created_at", base::format_rfc3339(model.created_at_ms())},
                      {"state_changed_at", base::format_rfc3339(model.state_changed_at_ms())},
                      {"error", nullptr}};
  if (!model.error().empty()) object["error"] = model.error();
  return object;
}

std::optional<bool> parse_is_fraud(std::string_view name) {
  if (name != "fraud" && name != "genuine") return std::nullopt;
  return name == "fraud";
}

std::optional<contracts::fraud::LabelSource> parse_label_source(std::string_view name) {
  return enum_value<contracts::fraud::LabelSource>(kLabelSourceNames, name);
}

std::optional<contracts::fraud::ListKind> parse_list_kind(std::string_view name) {
  return enum_value<contracts::fraud::ListKind>(kListNames, name);
}

std::optional<contracts::fraud::Subject> parse_subject(std::string_view name) {
  return enum_value<contracts::fraud::Subject>(kSubjectNames, name);
}

}  // namespace bookstore::orchestrator
