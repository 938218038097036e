#include "spreadsheet/xlsx.h"

#include <zip.h>

#include <charconv>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "base/status.h"
#include "markup/xml.h"
#include "spreadsheet/cell_text.h"

namespace bookstore::spreadsheet {
namespace {

// The XML parts of a ZIP archive in memory. All errors are InvalidArgument. Not thread-safe.
class Archive {
 public:
  // `file` must outlive the archive. At most `uncompressed_bytes_max` are extracted in total.
  static absl::StatusOr<Archive> open(std::string_view file, size_t uncompressed_bytes_max);

  bool has(const std::string& part) const;

  // Calls `visit` with each element of `part` that has one of `names`, until it returns an error.
  // Fails if the part is missing, is not well-formed or has a wrong checksum.
  absl::Status read(const std::string& part, std::vector<std::string> names,
                    const std::function<absl::Status(const markup::XmlElement&)>& visit);

 private:
  Archive(zip* archive, size_t uncompressed_bytes_max);

  std::unique_ptr<zip, void (*)(zip*)> archive_;
  size_t bytes_left_;
};

absl::Status damaged_archive(const std::string& detail) {
  return absl::InvalidArgumentError("the workbook is damaged or incomplete (" + detail +
                                    "); download or save it again");
}

Archive::Archive(zip* archive, size_t uncompressed_bytes_max)
    : archive_(archive, &zip_discard), bytes_left_(uncompressed_bytes_max) {}

absl::StatusOr<Archive> Archive::open(std::string_view file, size_t uncompressed_bytes_max) {
  zip_error_t error;
  zip_error_init(&error);
  zip_source_t* source = zip_source_buffer_create(file.data(), file.size(), 0, &error);
  zip_t* archive = source == nullptr ? nullptr : zip_open_from_source(source, ZIP_RDONLY, &error);
  const std::string reason = zip_error_strerror(&error);
  zip_error_fini(&error);
  if (archive != nullptr) return Archive(archive, uncompressed_bytes_max);
  zip_source_free(source);
  return damaged_archive(reason);
}

bool Archive::has(const std::string& part) const {
  return zip_name_locate(archive_.get(), part.c_str(), ZIP_FL_NOCASE) >= 0;
}

absl::Status Archive::read(const std::string& part, std::vector<std::string> names,
                           const std::function<absl::Status(const markup::XmlElement&)>& visit) {
  const std::unique_ptr<zip_file_t, decltype(&zip_fclose)> file(
      zip_fopen(archive_.get(), part.c_str(), ZIP_FL_NOCASE), &zip_fclose);
  if (file == nullptr) return damaged_archive(zip_strerror(archive_.get()));
  markup::XmlReader reader(std::move(names));
  std::string buffer(64 << 10, '\0');
  for (bool last = false; !last;) {
    const zip_int64_t read = zip_fread(file.get(), buffer.data(), buffer.size());
    if (read < 0) return damaged_archive(zip_file_strerror(file.get()));
    const auto size = static_cast<size_t>(read);
    if (size > bytes_left_)
      return absl::InvalidArgumentError(
          "the workbook is too large when decompressed; save it as CSV");
    bytes_left_ -= size;
    last = size == 0;
    if (const absl::Status status = reader.feed({buffer.data(), size}, last); !status.ok())
      return damaged_archive(std::string(status.message()));
    while (const auto element = reader.next()) BOOKSTORE_RETURN_IF_ERROR(visit(*element));
  }
  return absl::OkStatus();
}

using markup::XmlElement;

constexpr size_t kColumnsMax = 16'384;  // Excel's limit, column XFD.
constexpr char kNoValue[] = "#N/A";

template <class Integer>
std::optional<Integer> integer_of(std::string_view text) {
  Integer value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// Returns the index of the column in a reference such as "AB12", or kColumnsMax if it is invalid.
size_t column_of(std::string_view reference) {
  size_t column = 0;
  for (const char c : reference) {
    if (c < 'A' || c > 'Z' || column > kColumnsMax) break;
    column = column * 26 + static_cast<size_t>(c - 'A' + 1);
  }
  return std::min(column - 1, kColumnsMax);
}

// Joins the runs of a rich text string and omits its phonetic hints.
std::string rich_text(const XmlElement& string) {
  std::string text;
  for (const XmlElement& child : string.children) {
    const XmlElement* run = child.name == "r" ? child.child("t") : &child;
    if (run != nullptr && run->name == "t") text += run->text;
  }
  return unescape_cell(text);
}

class WorkbookReader {
 public:
  WorkbookReader(Archive archive, size_t bytes_max)
      : archive_(std::move(archive)), bytes_left_(bytes_max) {}

  absl::StatusOr<std::vector<Sheet>> read() {
    if (!archive_.has("xl/workbook.xml")) {
      return absl::InvalidArgumentError(
          "the file is a ZIP archive but not an .xlsx workbook; unpack it, or save it as .xlsx or "
          "CSV");
    }
    BOOKSTORE_RETURN_IF_ERROR(read_index());
    BOOKSTORE_RETURN_IF_ERROR(read_strings());
    BOOKSTORE_RETURN_IF_ERROR(read_styles());
    std::vector<Sheet> sheets;
    for (const auto& [name, relationship] : visible_sheets_) {
      const auto part = sheet_parts_.find(relationship);
      if (part == sheet_parts_.end()) continue;  // A chart.
      Sheet& sheet = sheets.emplace_back(Sheet{.name = name});
      row_number_ = 0;
      BOOKSTORE_RETURN_IF_ERROR(archive_.read(
          part->second, {"row"}, [&](const XmlElement& row) { return add_row(row, sheet); }));
    }
    return sheets;
  }

 private:
  // A shared string is copied into every cell that refers to it, so the limit on the uncompressed
  // size does not bound the memory.
  absl::Status account(size_t bytes) {
    if (bytes > bytes_left_)
      return absl::InvalidArgumentError("the workbook has too many values; save it as CSV");
    bytes_left_ -= bytes;
    return absl::OkStatus();
  }

  absl::Status read_index() {
    BOOKSTORE_RETURN_IF_ERROR(archive_.read(
        "xl/workbook.xml", {"sheet", "workbookPr", "calcPr"}, [&](const XmlElement& element) {
          const std::string_view state = element.attribute("state"),
                                 system = element.attribute("date1904"),
                                 stale = element.attribute("fullCalcOnLoad");
          results_stale_ |= stale == "1" || stale == "true";
          dates_from_1904_ |= system == "1" || system == "true";
          if (element.name == "sheet" && (state.empty() || state == "visible"))
            visible_sheets_.emplace_back(element.attribute("name"), element.attribute("id"));
          return account(sizeof(XmlElement));
        }));
    return archive_.read(
        "xl/_rels/workbook.xml.rels", {"Relationship"}, [&](const XmlElement& link) {
          const std::string_view type = link.attribute("Type");
          const std::string part = (std::filesystem::path("/xl") / link.attribute("Target"))
                                       .lexically_normal()
                                       .relative_path();
          if (type.ends_with("/worksheet")) sheet_parts_.emplace(link.attribute("Id"), part);
          if (type.ends_with("/sharedStrings")) strings_part_ = part;
          if (type.ends_with("/styles")) styles_part_ = part;
          return account(sizeof(XmlElement));
        });
  }

  absl::Status read_strings() {
    if (!archive_.has(strings_part_)) return absl::OkStatus();
    return archive_.read(strings_part_, {"si"}, [&](const XmlElement& string) {
      return account(sizeof(std::string) + strings_.emplace_back(rich_text(string)).size());
    });
  }

  absl::Status read_styles() {
    if (!archive_.has(styles_part_)) return absl::OkStatus();
    std::map<int, NumberFormat> custom;
    return archive_.read(styles_part_, {"numFmts", "cellXfs"}, [&](const XmlElement& list) {
      for (const XmlElement& item : list.children) {
        const int id = integer_of<int>(item.attribute("numFmtId")).value_or(0);
        if (list.name == "numFmts") {
          custom[id] = number_format(id, item.attribute("formatCode"));
        } else {
          formats_.push_back(custom.contains(id) ? custom[id] : number_format(id, ""));
        }
      }
      return account(list.children.size() * sizeof(XmlElement));
    });
  }

  struct Value {
    std::string text;
    bool numeric = false;
  };

  Value value_of(const XmlElement& cell) const {
    if (const XmlElement* string = cell.child("is")) return {rich_text(*string)};
    const XmlElement* stored = cell.child("v");
    const std::string_view type = cell.attribute("t");
    const bool formula = cell.child("f") != nullptr;
    if (stored == nullptr || (stored->text.empty() && type != "str"))
      return {formula ? kUncalculated : ""};
    // Some libraries store 0 as the result of every formula.
    if (formula && results_stale_ && stored->text == "0") return {kUncalculated};
    if (type == "s") {
      const size_t index = integer_of<size_t>(stored->text).value_or(strings_.size());
      return {index < strings_.size() ? strings_[index] : kNoValue};
    }
    if (type == "b") return {stored->text == "1" ? "TRUE" : "FALSE"};
    if (type == "d") return {stored->text.substr(0, stored->text.find('T'))};
    if (!type.empty() && type != "n") return {unescape_cell(stored->text)};
    const size_t style = integer_of<size_t>(cell.attribute("s")).value_or(0);
    const NumberFormat format = style < formats_.size() ? formats_[style] : NumberFormat{};
    const auto text = number_text(stored->text, format, dates_from_1904_);
    return {text.value_or(kNoValue), text && format.kind == NumberFormat::Kind::kNumber};
  }

  absl::Status add_row(const XmlElement& row, Sheet& sheet) {
    row_number_ = integer_of<size_t>(row.attribute("r")).value_or(row_number_ + 1);
    base::CsvRecord record{.line = row_number_};
    std::vector<bool> numeric;
    size_t next_column = 0;
    for (const XmlElement& cell : row.children) {
      if (cell.name != "c") continue;
      const size_t column =
          cell.attribute("r").empty() ? next_column : column_of(cell.attribute("r"));
      if (column < next_column || column >= kColumnsMax) {
        return absl::InvalidArgumentError("the workbook is damaged: row " +
                                          std::to_string(row_number_) +
                                          " has an invalid cell reference; save it again");
      }
      next_column = column + 1;
      Value value = value_of(cell);
      if (value.text.empty()) continue;
      BOOKSTORE_RETURN_IF_ERROR(
          account(value.text.size() + (next_column - record.fields.size()) * sizeof(std::string)));
      record.fields.resize(column);
      record.fields.push_back(std::move(value.text));
      numeric.resize(column);
      numeric.push_back(value.numeric);
    }
    if (record.fields.empty()) return absl::OkStatus();
    record.fields.shrink_to_fit();
    sheet.rows.push_back(std::move(record));
    sheet.numeric.push_back(std::move(numeric));
    return account(sizeof(record) + sizeof(decltype(numeric)));
  }

  Archive archive_;
  size_t bytes_left_;
  std::vector<std::pair<std::string, std::string>> visible_sheets_;  // Name and relationship id.
  std::map<std::string, std::string> sheet_parts_;                   // By relationship id.
  std::string strings_part_ = "xl/sharedStrings.xml", styles_part_ = "xl/styles.xml";
  bool dates_from_1904_ = false;
  bool results_stale_ = false;
  std::vector<std::string> strings_;
  std::vector<NumberFormat> formats_;  // By style index.
  size_t row_number_ = 0;
};

}  // namespace

bool is_zip(std::string_view start) {
  return start.starts_with("PK\x03\x04") || start.starts_with("PK\x05\x06");
}

absl::StatusOr<std::vector<Sheet>> read_xlsx(std::string_view file, size_t bytes_max) {
  BOOKSTORE_ASSIGN_OR_RETURN(Archive archive, Archive::open(file, bytes_max));
  return WorkbookReader(std::move(archive), bytes_max).read();
}

}  // namespace bookstore::spreadsheet
