#include "catalogue/files/import_file.h"

#include <algorithm>
#include <cctype>
#include <sstream>
#include <streambuf>
#include <string>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "base/text/utf8.h"
#include "catalogue/book_names.h"
#include "catalogue/onix/onix_source.h"
#include "catalogue/tables/table_source.h"

namespace bookstore::catalogue {
namespace {

using namespace std::string_view_literals;

constexpr char kSaveAsTable[] = "save it as .xlsx or 'CSV UTF-8' and import that file";
constexpr char kUnpack[] = "unpack it and import the file inside";

struct Signature {
  std::string_view bytes;
  const char* format;
  const char* advice;
};
constexpr Signature kUnsupported[] = {
    {"\xD0\xCF\x11\xE0"sv, "an old or password-protected Excel workbook", kSaveAsTable},
    {"\x1F\x8B"sv, "compressed with gzip", kUnpack},
    {"\xFD\x37\x7A\x58\x5A\0"sv, "compressed with xz", kUnpack},
    {"\x28\xB5\x2F\xFD"sv, "compressed with Zstandard", kUnpack},
    {"BZh91AY"sv, "compressed with bzip2", kUnpack},
    {"7z\xBC\xAF"sv, "a 7-Zip archive", kUnpack},
    {"Rar!\x1A"sv, "a RAR archive", kUnpack},
    {"%PDF-"sv, "a PDF document", "get the list as CSV, .xlsx or ONIX instead"},
    {"{\\rtf"sv, "an RTF document", "get the list as CSV, .xlsx or ONIX instead"}};

absl::Status unsupported_file(const char* format, const char* advice) {
  return absl::InvalidArgumentError(std::string("is ") + format + "; " + advice);
}

absl::StatusOr<FileKind> detect_zip_kind(std::string_view start) {
  constexpr size_t kNameOffset = 30;  // In a local file header (PKWARE APPNOTE, 4.3.7).
  const std::string_view name = start.substr(std::min(start.size(), kNameOffset));
  for (const auto part : {"[Content_Types]"sv, "[trash]"sv, "_rels"sv, "xl/"sv, "docProps"sv,
                          "customXml"sv, "docMetadata"sv}) {
    if (name.starts_with(part)) return FileKind::kTable;
  }
  if (start.find("xl/work") != std::string_view::npos) return FileKind::kTable;
  if (name.starts_with("mimetype") || name.starts_with("Index/") || name.starts_with("Data/"))
    return unsupported_file("an OpenDocument or Numbers file", kSaveAsTable);
  return unsupported_file("a ZIP archive", kUnpack);
}

// Returns the visible ASCII characters in lower case. This drops byte order marks and the zero
// bytes of UTF-16, so markup looks the same in every encoding.
std::string visible_ascii(std::string_view bytes) {
  std::string text;
  for (const unsigned char byte : bytes) {
    if (byte > ' ' && byte < 0x7F) text += static_cast<char>(std::tolower(byte));
  }
  return text;
}

}  // namespace

absl::StatusOr<FileKind> detect_file_kind(std::string_view start) {
  for (const Signature& signature : kUnsupported) {
    if (start.starts_with(signature.bytes))
      return unsupported_file(signature.format, signature.advice);
  }
  if (start.starts_with("PK\x03\x04")) return detect_zip_kind(start);
  const std::string text = visible_ascii(start);
  if (!text.starts_with('<')) return FileKind::kTable;
  const auto has = [&](const char* part) { return text.find(part) != std::string::npos; };
  if (has("onixmessage")) return FileKind::kOnix;
  // Many programs write one of these two formats under the name ".xls".
  if (has("office:spreadsheet")) return unsupported_file("an XML spreadsheet", kSaveAsTable);
  if (has("<html") || text.starts_with("<table")) {
    return unsupported_file("a web page",
                            "download it again, or save its table as .xlsx or 'CSV UTF-8'");
  }
  return FileKind::kOnix;
}

namespace {

constexpr size_t kTableFileBytesMax = size_t{2} << 30;

// Reads a stream in blocks and exposes the current one, so that the start of a pipe can be examined
// without consuming it.
class BlockBuffer : public std::streambuf {
 public:
  explicit BlockBuffer(std::istream& input) : input_(input) {}

  // Returns the unread part of the current block, which is empty only at the end of the stream.
  std::string_view block() {
    sgetc();
    return {gptr(), egptr()};
  }
  void skip_block() { setg(eback(), egptr(), egptr()); }

 private:
  int_type underflow() override {
    input_.read(block_.data(), static_cast<std::streamsize>(block_.size()));
    setg(block_.data(), block_.data(), block_.data() + input_.gcount());
    return gptr() == egptr() ? traits_type::eof() : traits_type::to_int_type(*gptr());
  }

  std::istream& input_;
  std::string block_ = std::string(64 << 10, '\0');
};

absl::StatusOr<std::string> read_whole_table(BlockBuffer& buffer) {
  std::string bytes;
  for (; !buffer.block().empty(); buffer.skip_block()) {
    bytes += buffer.block();
    if (bytes.size() > kTableFileBytesMax)
      return absl::InvalidArgumentError("is larger than 2 GiB; split it into several files");
  }
  return bytes;
}

}  // namespace

absl::StatusOr<ImportReport> import_file(std::istream& input, uint64_t size_bytes,
                                         const SourceOptions& source_options, postgres::Pool& pool,
                                         const base::Clock& clock, const ImportOptions& options,
                                         const ImportProgress& progress) {
  BlockBuffer buffer(input);
  BOOKSTORE_ASSIGN_OR_RETURN(const FileKind kind, detect_file_kind(buffer.block()));
  if (kind == FileKind::kOnix) {
    if (!source_options.mapping.empty())
      return absl::InvalidArgumentError("is an XML file, which has no columns to map");
    std::istream stream(&buffer);
    BOOKSTORE_ASSIGN_OR_RETURN(const auto source, open_onix(stream, size_bytes, source_options));
    ImportOptions feed_options = options;
    feed_options.supplier_feed = true;
    return import_source(*source, pool, clock, feed_options, progress);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(std::string bytes, read_whole_table(buffer));
  if (input.bad()) return absl::InvalidArgumentError("cannot be read to its end");
  const auto source = open_table(bytes, source_options);
  if (source.ok()) {
    std::string().swap(bytes);
    return import_source(**source, pool, clock, options, progress);
  }
  auto described = describe_table(std::move(bytes), source_options);
  if (!described.ok()) return source.status();
  return ImportReport{.source = *std::move(described),
                      .read_error = base::str(source.status().message())};
}

absl::StatusOr<ImportReport> import_text(std::string bytes, postgres::Pool& pool,
                                         const base::Clock& clock, const ImportOptions& options) {
  std::istringstream input(std::move(bytes));
  BOOKSTORE_ASSIGN_OR_RETURN(ImportReport report, import_file(input, 0, {.now_ms = clock.wall_ms()},
                                                              pool, clock, options));
  if (!report.read_error.empty()) return absl::InvalidArgumentError(report.read_error);
  return report;
}

std::optional<std::string> read_country(std::string text) {
  for (char& letter : text) {
    letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    if (letter < 'A' || letter > 'Z') return std::nullopt;
  }
  if (text.size() != 2) return std::nullopt;
  return text == "UK" ? "GB" : text;
}

std::optional<std::pair<std::string, std::string>> read_mapping(const std::string& text) {
  const size_t at = text.rfind('=');
  if (at == std::string::npos || at == 0 || at + 1 == text.size()) return std::nullopt;
  return std::pair(text.substr(0, at), text.substr(at + 1));
}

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

std::string import_audit_target(std::string_view file_name,
                                const absl::StatusOr<ImportReport>& report) {
  constexpr size_t kNameBytesMax = 255;
  std::string target = displayable(file_name.substr(0, kNameBytesMax));
  if (!report.ok()) return target;
  return absl::StrCat(target, target.empty() ? "" : ": ", report->inserted, " added, ",
                      report->changed, " changed, ", report->recounts.count, " counted, ",
                      report->withdrawn + report->removed, " removed, ", report->bad_lines.count,
                      " rejected");
}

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
          {"deleted", report.deleted},
          {"refused", report.bad_lines.count},
          {"skipped", report.skipped.count},
          {"repaired", report.warnings.count},
          {"withheld", report.withheld_prices.count},
          {"recounted", report.recounts.count},
          {"counted_since", report.outdated_counts},
          {"count_unchanged", report.repeated_counts},
          {"covers", report.covers_queued},
          {"warning", source.warnings.empty() ? "" : displayable(source.warnings.front())},
          {"warnings", listed(source.warnings, displayable)},
          {"problems", listed(report.bad_lines.items, line_json)},
          {"repairs", listed(report.warnings.items, line_json)},
          {"withheld_prices", listed(report.withheld_prices.items, line_json)},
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
