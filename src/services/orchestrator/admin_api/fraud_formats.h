#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "contracts/methods.h"
#include "json/json.h"

// Conversions between the fraud service's messages and the admin API's JSON and CSV.
namespace bookstore::orchestrator {

json::Object assessment_json(const contracts::fraud::Assessment& assessment);
json::Object label_json(const contracts::fraud::Label& label);
json::Object list_entry_json(const contracts::fraud::ListEntry& entry);
json::Object model_json(const contracts::fraud::ModelSummary& model);
json::Object promotion_json(const std::string& version,
                            const contracts::fraud::PromoteModelReply& reply);
json::Object demotion_json(const contracts::fraud::DemoteModelReply& reply);

// These parse the names that the functions above write, and return nullopt for any other text.
std::optional<bool> parse_is_fraud(std::string_view name);  // "fraud" or "genuine"
std::optional<contracts::fraud::LabelSource> parse_label_source(std::string_view name);
std::optional<contracts::fraud::ListKind> parse_list_kind(std::string_view name);
std::optional<contracts::fraud::Subject> parse_subject(std::string_view name);

// The labels of a CSV file, and the line of each.
struct LabelFile {
  static constexpr size_t kLabelsMax = 5'000;  // The limit of PutLabels.

  contracts::fraud::PutLabelsRequest request;
  std::vector<size_t> lines;
};

// Parses a CSV file with the columns order_id, label, source and optionally known_at, and ignores
// other columns. Returns INVALID_ARGUMENT with the line and column of the first error. The message
// quotes no field, because a payment provider's report may hold card data.
absl::StatusOr<LabelFile> parse_label_file(std::string contents);

// Describes the first of the errors in `reply` with its line, and counts the others. Returns "" if
// there are none.
std::string describe_label_errors(const std::vector<size_t>& lines,
                                  const contracts::fraud::PutLabelsReply& reply);

}  // namespace bookstore::orchestrator
