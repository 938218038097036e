#include "catalogue/files/report_json.h"

#include <algorithm>

#include "base/text/utf8.h"
#include "catalogue/book_names.h"
#include "catalogue/tables/table_source.h"

namespace bookstore::catalogue {
namespace {

template <class Items, class ToJson>
json::Array first_as_json(const Items& items, size_t count_max, ToJson to_json) {
  json::Array array;
  for (const auto& item : items) {
    if (array.size() == count_max) break;
    array.emplace_back(to_json(item));
  }
  return array;
}

json::Array texts_json(const std::vector<std::string>& texts) {
  return first_as_json(texts, texts.size(), displayable);
}

json::Object line_json(const LineMessage& message) {
  return {{"line", message.line},
          {"reason", displayable(message.reason)},
          {"book", displayable(message.book)}};
}

json::Object recount_json(const Recount& book) {
  return {{"book_id", book.book_id},
          {"free_before", book.available_before},
          {"free_after", book.available_after}};
}

json::Object column_json(const SourceColumn& column) {
  return {{"name", displayable(column.name)},
          {"field", column.field},
          {"examples", texts_json(column.examples)}};
}

json::Object skip_reason_json(const std::pair<const std::string, size_t>& entry) {
  return {{"reason", entry.first}, {"records", entry.second}};
}

json::Object preview_json(const BookRow& row) {
  const Book& book = row.book;
  json::Object object{
      {"id", book.id},
      {"title", book.title},
      {"authors", texts_json(book.authors)},
      {"condition", std::string(name_of(book.condition))},
      {"price", json::Object{{"currency", book.price.currency}, {"minor", book.price.minor}}}};
  if (book.isbn13) object["isbn13"] = *book.isbn13;
  if (row.stock) object["stock"] = *row.stock;
  return object;
}

}  // namespace

std::string displayable(std::string_view text) {
  std::string result;
  for (const char32_t code_point : base::utf8::decode(text)) {
    const bool control = code_point < 0x20 || (code_point >= 0x7F && code_point < 0xA0);
    base::utf8::append(control ? U' ' : code_point, result);
  }
  return result;
}

json::Object import_report_json(const ImportReport& report, bool dry_run, size_t listed_max) {
  const SourceSummary& source = report.source;
  std::vector<std::string> ignored;
  for (const SourceColumn& column : source.columns) {
    if (column.field.empty()) ignored.push_back(column.name);
  }
  const auto listed = [&](const auto& items, auto to_json) {
    return first_as_json(items, listed_max, to_json);
  };
  return {{"dry_run", dry_run},
          {"format", displayable(source.format)},
          {"read_error", displayable(report.read_error)},
          {"inserted", report.inserted},
          {"changed", report.changed},
          {"unchanged", report.unchanged},
          {"withdrawn", report.withdrawn},
          {"removed", report.removed},
          {"refused", report.bad_lines.count},
          {"skipped", report.skipped.count},
          {"repaired", report.warnings.count},
          {"recounted", report.recounts.count},
          {"counted_since", report.outdated_counts},
          {"count_unchanged", report.repeated_counts},
          {"covers", report.covers_queued},
          {"warning", source.warnings.empty() ? "" : displayable(source.warnings.front())},
          {"warnings", listed(source.warnings, displayable)},
          {"problems", listed(report.bad_lines.items, line_json)},
          {"repairs", listed(report.warnings.items, line_json)},
          {"skipped_records", listed(report.skipped.items, line_json)},
          {"skip_reasons", listed(report.skipped_by_reason, skip_reason_json)},
          {"changes", listed(report.changes.items, displayable)},
          {"recounts", listed(report.recounts.items, recount_json)},
          {"preview", listed(report.preview, preview_json)},
          {"columns", listed(source.columns, column_json)},
          {"ignored_columns", listed(ignored, displayable)},
          {"fields", texts_json(table_field_names())}};
}

}  // namespace bookstore::catalogue
