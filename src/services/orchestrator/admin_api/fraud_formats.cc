#include "orchestrator/admin_api/fraud_formats.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/clock.h"
#include "base/status.h"
#include "catalogue/import/text_encoding.h"
#include "ids/ids.h"
#include "learning/data_file.h"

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

json::Value null_if_empty(const std::string& text) {
  return text.empty() ? json::Value() : json::Value(text);
}

json::Object scoring_json(const contracts::fraud::Scoring& scoring) {
  json::Array contributions;
  for (const auto& contribution : scoring.contributions()) {
    contributions.push_back(
        json::Object{{"code", contribution.code()}, {"weight", contribution.weight()}});
  }
  return {{"scorer", scoring.by_model() ? "model" : "rules"},
          {"version", scoring.version()},
          {"score", scoring.score()},
          {"verdict", enum_name(kVerdictNames, scoring.verdict())},
          {"forced_by", json::Array(scoring.forced_by().begin(), scoring.forced_by().end())},
          {"contributions", std::move(contributions)}};
}

using learning::DataFile;

constexpr char kLabelFileName[] = "the file";
constexpr int kReportedLabelErrorsMax = 100;  // PutLabels omits further errors.

struct LabelColumns {
  size_t order_id = 0, label = 0, source = 0;
  std::optional<size_t> known_at;
};

absl::StatusOr<LabelColumns> find_label_columns(const DataFile& file) {
  LabelColumns columns;
  BOOKSTORE_ASSIGN_OR_RETURN(columns.order_id, file.require_column({"order_id", "order"}));
  BOOKSTORE_ASSIGN_OR_RETURN(columns.label, file.require_column({"label"}));
  BOOKSTORE_ASSIGN_OR_RETURN(columns.source, file.require_column({"source"}));
  columns.known_at = file.find_column({"known_at", "date"});
  return columns;
}

absl::StatusOr<contracts::fraud::Label> parse_label_row(const DataFile::Row& row,
                                                        const LabelColumns& columns) {
  const auto lower_case = [&row](size_t column) {
    return absl::AsciiStrToLower(std::string(row.text(column)));
  };
  const auto order_id = ids::parse_order_id(row.text(columns.order_id));
  if (!order_id) return row.error(columns.order_id, "expected a complete order id (ord_…)");
  const auto is_fraud = parse_is_fraud(lower_case(columns.label));
  if (!is_fraud) return row.error(columns.label, "expected fraud or genuine");
  const auto source = parse_label_source(lower_case(columns.source));
  if (!source) return row.error(columns.source, "expected chargeback, refund or review");
  contracts::fraud::Label label;
  label.set_order_id(order_id->value);
  label.set_fraud(*is_fraud);
  label.set_source(*source);
  if (columns.known_at && !row.text(*columns.known_at).empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const base::WallMs known_at_ms, row.time_ms(*columns.known_at));
    label.set_known_at_ms(std::max<base::WallMs>(known_at_ms, 1));  // 0 would mean now.
  }
  return label;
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
          {"damage", null_if_empty(label.damage())}};
}

json::Object list_entry_json(const contracts::fraud::ListEntry& entry) {
  return {{"id", entry.id()},
          {"list", enum_name(kListNames, entry.list())},
          {"subject", enum_name(kSubjectNames, entry.subject())},
          {"order_id", null_if_empty(entry.order_id())},
          {"note", entry.note()},
          {"created_by", entry.created_by()},
          {"created_at", base::format_rfc3339(entry.created_at_ms())},
          {"expires_at", base::format_rfc3339(entry.expires_at_ms())},
          {"key_replaced", entry.key_replaced()},
          {"damage", null_if_empty(entry.damage())}};
}

json::Object model_json(const contracts::fraud::ModelSummary& model) {
  json::Value trained_on;
  if (model.error().empty()) {
    trained_on = json::Object{{"orders", model.trained_orders()},
                              {"frauds", model.trained_frauds()},
                              {"until", base::format_rfc3339(model.trained_until_ms())}};
  }
  return {{"version", model.version()},
          {"state", enum_name(kModelStateNames, model.state())},
          {"created_by", model.created_by()},
          {"created_at", base::format_rfc3339(model.created_at_ms())},
          {"state_changed_at", base::format_rfc3339(model.state_changed_at_ms())},
          {"trained_on", std::move(trained_on)},
          {"error", null_if_empty(model.error())}};
}

json::Object promotion_json(const std::string& version,
                            const contracts::fraud::PromoteModelReply& reply) {
  return {{"version", version},
          {"previous_version", null_if_empty(reply.previous_version())},
          {"comparison", null_if_empty(reply.comparison())}};
}

json::Object demotion_json(const contracts::fraud::DemoteModelReply& reply) {
  return {{"previous_version", null_if_empty(reply.previous_version())}};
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

absl::StatusOr<LabelFile> parse_label_file(std::string contents) {
  catalogue::DecodedText decoded = catalogue::decode_text(std::move(contents));
  // DataFile would decompress it beyond the limit of a request body.
  if (decoded.text.starts_with("\x1f")) decoded.error = "is compressed; decompress it first";
  if (!decoded.error.empty())
    return absl::InvalidArgumentError(absl::StrCat(kLabelFileName, " ", decoded.error));
  BOOKSTORE_ASSIGN_OR_RETURN(const DataFile file,
                             DataFile::parse(kLabelFileName, std::move(decoded.text)));
  BOOKSTORE_ASSIGN_OR_RETURN(const LabelColumns columns, find_label_columns(file));
  LabelFile labels;
  BOOKSTORE_RETURN_IF_ERROR(file.for_each_row([&](const DataFile::Row& row) -> absl::Status {
    if (labels.lines.size() == LabelFile::kLabelsMax)
      return row.error(columns.order_id, "a file may have at most 5,000 labels; split it");
    BOOKSTORE_ASSIGN_OR_RETURN(*labels.request.add_labels()->mutable_label(),
                               parse_label_row(row, columns));
    labels.lines.push_back(row.line());
    return absl::OkStatus();
  }));
  return labels;
}

std::string describe_label_errors(const std::vector<size_t>& lines,
                                  const contracts::fraud::PutLabelsReply& reply) {
  if (reply.errors().empty()) return "";
  const contracts::fraud::LabelError& first = reply.errors(0);
  const size_t line = first.index() < lines.size() ? lines[first.index()] : 0;
  std::string text = absl::StrCat(kLabelFileName, ", line ", line, ", column ", first.field(), ": ",
                                  first.message());
  if (reply.errors_size() == 1) return text;
  return absl::StrCat(text, " In total, ",
                      reply.errors_size() >= kReportedLabelErrorsMax ? "at least " : "",
                      reply.errors_size(), " lines have errors.");
}

}  // namespace bookstore::orchestrator
