#include "orchestrator/admin_api/fraud/label_file.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "catalogue/import/text_encoding.h"
#include "ids/ids.h"
#include "learning/data_file.h"
#include "orchestrator/admin_api/fraud/fraud_json.h"

namespace bookstore::orchestrator {
namespace {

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
