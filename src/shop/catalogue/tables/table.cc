#include "catalogue/tables/table.h"

#include <algorithm>
#include <span>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/status.h"
#include "catalogue/import/text_encoding.h"
#include "catalogue/price.h"
#include "catalogue/tables/cells.h"
#include "catalogue/tables/columns.h"
#include "spreadsheet/xlsx.h"

namespace bookstore::catalogue::tables {
namespace {

// The header must be among this many rows and bytes at the start of a table.
constexpr size_t kHeadingRowsMax = 30;
constexpr size_t kHeadingBytesMax = 256 << 10;
constexpr size_t kCertainScore = 3;  // A row with this many recognised names is the header.
constexpr size_t kTagsMax = 100;
constexpr size_t kSheetsMax = 100;

size_t filled_cells(const base::CsvRecord& row) {
  return row.fields.size() - static_cast<size_t>(std::ranges::count_if(row.fields, is_blank));
}

struct HeaderChoice {
  base::CsvRecord row;
  size_t score = 0;
};

// Returns the first row with the most recognised names. If no row has two, returns the first row
// with more than half as many values as the fullest one, which skips a heading.
HeaderChoice choose_header(std::span<const base::CsvRecord> rows, const SourceOptions& options) {
  rows = rows.first(std::min(rows.size(), kHeadingRowsMax));
  HeaderChoice best;
  size_t fullest = 0;
  for (const base::CsvRecord& row : rows) {
    fullest = std::max(fullest, filled_cells(row));
    const size_t score = row.fields.size() < 2 ? 0 : header_score(row.fields, options);
    if (score >= 2 && score > best.score) best = {row, score};
    // A later header belongs to another table, and choosing it would drop the rows above it.
    if (best.score >= kCertainScore) break;
  }
  if (best.score > 0) return best;
  for (const base::CsvRecord& row : rows)
    if (2 * filled_cells(row) > fullest) return {row, 0};
  return best;
}

Table load_delimited(std::string text, const SourceOptions& options) {
  Table table{.text = std::move(text)};
  std::pair<size_t, size_t> best = {0, 0};
  for (const char delimiter : {',', ';', '\t', '|', '~'}) {
    base::CsvReader reader(std::string_view(table.text).substr(0, kHeadingBytesMax), delimiter);
    std::vector<base::CsvRecord> rows;
    base::CsvRecord row;
    for (size_t i = 0; i < kHeadingRowsMax && reader.next(row); ++i)
      if (row.error.empty()) rows.push_back(row);
    HeaderChoice choice = choose_header(rows, options);
    // Without recognised names, the delimiter of the real header splits the earliest row.
    const size_t cells = filled_cells(choice.row);
    const size_t earliness = cells < 2 ? cells : kHeadingBytesMax - choice.row.line;
    const std::pair quality(choice.score, earliness * kColumnsMax + cells);
    if (quality <= best) continue;
    best = quality;
    table.header = std::move(choice.row);
    table.delimiter = delimiter;
    if (choice.score >= kCertainScore) break;
  }
  table.container = table.delimiter == '\t' ? "Tab-separated text" : "CSV";
  table.unquoted = table.delimiter == '\t' && find_layout(table.header.fields).unquoted;
  return table;
}

// Returns a number format's unit as read_price() knows it, or an empty string if it is no currency.
std::string currency_prefix(const std::string& unit) {
  if (unit == "kr" || unit == "kr." || unit == "¥" || read_currency(unit)) return unit + " ";
  return unit.ends_with('$') ? "$ " : "";
}

// Removes units other than currencies from numbers. Appends a zero to numbers such as 1.234, in
// which the point must not separate thousands.
void normalise_numbers(spreadsheet::Sheet& sheet) {
  for (size_t row = 0; row < sheet.rows.size(); ++row) {
    for (size_t column = 0; column < sheet.numeric[row].size(); ++column) {
      std::string& cell = sheet.rows[row].fields[column];
      if (!sheet.numeric[row][column]) continue;
      if (cell.size() > 4 && cell.rfind('.') == cell.size() - 4 &&
          cell.find(' ', cell.size() - 4) == cell.npos)
        cell += '0';
      if (const size_t space = cell.find(' '); space != cell.npos)
        cell = currency_prefix(cell.substr(0, space)) + cell.substr(space + 1);
    }
  }
}

absl::StatusOr<Table> load_workbook(std::string_view bytes, const SourceOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(auto sheets, spreadsheet::read_xlsx(bytes));
  std::erase_if(sheets, [](const spreadsheet::Sheet& sheet) { return sheet.rows.empty(); });
  if (sheets.size() > kSheetsMax)
    return absl::InvalidArgumentError("the workbook has too many sheets; import one at a time");
  Table table{.container = "Excel workbook"};
  size_t chosen = 0, best_score = 0;
  for (size_t i = 0; i < sheets.size(); ++i) {
    HeaderChoice choice = choose_header(sheets[i].rows, options);
    if (i > 0 && (choice.score <= best_score || best_score >= kCertainScore)) continue;
    chosen = i;
    best_score = choice.score;
    table.header = std::move(choice.row);
  }
  for (size_t i = 0; i < sheets.size(); ++i) {
    if (i == chosen) continue;
    table.warnings.push_back(
        "the sheet '" + excerpt(sheets[i].name) + "' is ignored; only '" +
        excerpt(sheets[chosen].name) +
        "' is read. Import it as a file of its own, or hide it if it has no books");
    table.has_unread_sheet = true;
  }
  if (sheets.empty()) return table;
  normalise_numbers(sheets[chosen]);
  table.rows = std::move(sheets[chosen].rows);
  return table;
}

// Returns the line at `position` without its ending, and moves `position` to the next line.
std::string_view take_line(std::string_view text, size_t& position) {
  const size_t start = position, end = std::min(text.find_first_of("\r\n", start), text.size());
  position = std::min(end + (text.substr(end).starts_with("\r\n") ? 2 : 1), text.size());
  return text.substr(start, end - start);
}

bool has_tag(std::string_view line) {
  return line.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789") == 4 && line[4] == '|';
}

// Returns the cell of `row` for `tag`, or nullptr if the file has too many different tags.
std::string* tagged_cell(std::string_view tag, std::vector<std::string>& tags,
                         base::CsvRecord& row) {
  const auto column = static_cast<size_t>(std::ranges::find(tags, tag) - tags.begin());
  if (column == kTagsMax) return nullptr;
  if (column == tags.size()) tags.emplace_back(tag);
  if (row.fields.size() <= column) row.fields.resize(column + 1);
  return &row.fields[column];
}

// Reads HomeBase records: lines of TAG|value between BOOS| and BOOE|. A line without a tag
// continues the previous value. Other records, such as customers, are left out.
Table load_tagged(std::string_view text) {
  Table table{.header = {.fields = {"BOOK", "TNAM", "PRIC"}}};
  bool open = false;
  std::string* cell = nullptr;
  for (size_t position = 0, number = 1; position < text.size(); ++number) {
    const std::string_view line = take_line(text, position);
    if (line.starts_with("BOOS|")) {
      if (open) table.rows.back().error = "the record has no BOOE line";
      table.rows.push_back({.line = number});
      open = true;
      cell = nullptr;
    } else if (line.starts_with("BOOE")) {
      open = false;
    } else if (open && has_tag(line)) {
      cell = tagged_cell(line.substr(0, 4), table.header.fields, table.rows.back());
      if (cell != nullptr) cell->append(cell->empty() ? "" : "\n").append(line.substr(5));
    } else if (open && cell != nullptr) {
      cell->append("\n").append(line);
    } else if (!open && position == text.size() && !line.empty() &&
               std::string_view("BOOS").starts_with(line)) {
      table.unfinished_line = number;
    }
  }
  if (open) {
    table.unfinished_line = table.rows.back().line;
    table.rows.pop_back();
  }
  return table;
}

// Recognises the Universal Information Exchange Environment by its record number and title tags.
bool is_uiee(std::string_view text) {
  const std::string start = "\n" + std::string(text.substr(0, 2'000));
  return start.find("\nUR|") != start.npos && start.find("\nTI|") != start.npos;
}

absl::StatusOr<Table> load_text(std::string bytes, const SourceOptions& options) {
  DecodedText decoded = decode_text(std::move(bytes));
  if (!decoded.error.empty()) return absl::InvalidArgumentError("the file " + decoded.error);
  const std::string_view text = decoded.text;
  const std::string_view start =
      text.substr(std::min(text.find_first_not_of(" \r\n"), text.size()));
  if (is_uiee(text)) {
    return absl::InvalidArgumentError(
        "the file is in UIEE format, which is not supported; export the books as tab-separated "
        "text or CSV");
  }
  Table table = start.starts_with("HDRS|") || start.starts_with("BOOS|")
                    ? load_tagged(text)
                    : load_delimited(std::move(decoded.text), options);
  if (!decoded.warning.empty()) table.warnings.push_back("the file " + decoded.warning);
  return table;
}

std::vector<std::string> split_at_tabs(std::string_view line) {
  return absl::StrSplit(std::string(line), '\t');
}

}  // namespace

absl::StatusOr<Table> load_table(std::string bytes, const SourceOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(Table table, spreadsheet::is_zip(bytes)
                                              ? load_workbook(bytes, options)
                                              : load_text(std::move(bytes), options));
  if (table.header.fields.empty())
    return absl::InvalidArgumentError("the file is empty; its first line must name the columns");
  if (table.header.fields.size() > kColumnsMax)
    return absl::InvalidArgumentError(absl::StrCat("the table has over ", kColumnsMax, " columns"));
  return table;
}

RowCursor::RowCursor(const Table& table) : table_(table), reader_(table.text, table.delimiter) {}

bool RowCursor::next(base::CsvRecord& row) {
  while (next_record(row)) {
    if (row.line > table_.header.line && (!row.error.empty() || filled_cells(row) > 0)) return true;
  }
  return false;
}

bool RowCursor::next_record(base::CsvRecord& row) {
  if (table_.delimiter == '\0') {
    if (position_ == table_.rows.size()) return false;
    row = table_.rows[position_++];
    return true;
  }
  if (table_.unquoted) return next_unquoted(row);
  size_t start = table_.text.find_first_not_of("\r\n", position_);
  if (!reader_.next(row)) return false;
  position_ = reader_.position();
  // Many programs write tab-separated text without quoting, so a title may begin with a quote.
  if (!row.error.empty() && table_.delimiter == '\t') {
    std::vector<std::string> fields = split_at_tabs(take_line(table_.text, start));
    if (fields.size() == table_.header.fields.size()) row = {row.line, std::move(fields), ""};
  }
  return true;
}

bool RowCursor::next_unquoted(base::CsvRecord& row) {
  if (position_ == table_.text.size()) return false;
  row = {line_++, split_at_tabs(take_line(table_.text, position_)), ""};
  return true;
}

bool RowCursor::is_unterminated() const {
  const std::string& text = table_.text;
  return !text.empty() && position_ == text.size() && text.back() != '\n' && text.back() != '\r';
}

double RowCursor::fraction_read() const {
  const size_t total = table_.delimiter == '\0' ? table_.rows.size() : table_.text.size();
  return total == 0 ? 1 : static_cast<double>(position_) / static_cast<double>(total);
}

}  // namespace bookstore::catalogue::tables
