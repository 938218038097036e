#include "catalogue/tables/table_source.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/status.h"
#include "base/text/clean_text.h"
#include "catalogue/book_names.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/tables/cells.h"
#include "catalogue/tables/row.h"
#include "catalogue/tables/table.h"
#include "ids/ids.h"
#include "money/money.h"
#include "spreadsheet/xlsx.h"

namespace bookstore::catalogue {

namespace tables {
namespace {

constexpr size_t kSurveyRows = 2'000;  // Examples and conventions come from the first rows.
constexpr size_t kExamplesMax = 3;
constexpr size_t kHabitRowsMin = 10;  // Fewer rows do not show how a file writes its prices.

bool is_price_column(Column column) {
  return column >= Column::kPrice && column <= Column::kSalePrice;
}

// Returns true if a row without this column could sell a wrong price, count or product.
bool is_essential(Column column) {
  return (is_price_column(column) && column != Column::kSalePrice) || column == Column::kId ||
         column == Column::kCurrency || column == Column::kStock || column == Column::kStatus ||
         column == Column::kHidden || column == Column::kSold;
}

// Returns true for a spreadsheet's error code in a column whose text would be published.
bool is_error_in_text(Column column, std::string_view text) {
  static const std::set<std::string_view> codes = {"#N/A",    "#NV",    "#REF!",  "#BEZUG!",
                                                   "#VALUE!", "#WERT!", "#NAME?", "#DIV/0!",
                                                   "#NUM!",   "#NULL!", "#ERROR!"};
  const bool free_text =
      column >= Column::kSubtitle && column <= Column::kCover && column != Column::kCondition;
  return (free_text || column == Column::kId || column == Column::kShelfLocation) &&
         codes.contains(text);
}

size_t decimals_of(std::string_view price) {
  const size_t point = price.find_last_of(".,");
  return point == price.npos ? 0 : price.size() - point - 1;
}

// Turns pairs of attribute columns into cells with the meaning of the attribute's name. The
// variants of a product may leave the names to the row of their `product`.
void resolve_attributes(Cells& cells, const Cells& product) {
  std::map<int, std::string> names;
  for (const Cells* source : {static_cast<const Cells*>(&cells), &product}) {
    for (const Cell& cell : source->list)
      if (cell.column == Column::kAttributeName) names.emplace(cell.number, cell.text);
  }
  std::vector<Cell> resolved;
  for (const Cell& cell : cells.list) {
    if (cell.column != Column::kAttributeValue && cell.column != Column::kOptionValue) continue;
    const auto meaning = generic_layout().meaning_of(names[cell.number]);
    bool understood = meaning && describes_edition(meaning->column);
    // An option named "Edition" has values such as "Signed" or "Used", which name the variant.
    if (understood && meaning->column == Column::kEdition)
      understood = cell.column != Column::kOptionValue;
    if (understood) resolved.push_back({meaning->column, cell.text});
    // "Signed Hardcover" states more than a binding.
    if (understood && meaning->column == Column::kBinding)
      understood = !generic_layout().word("binding", cell.text).empty();
    if (!understood && cell.column == Column::kOptionValue && !cells.has(Column::kVariant))
      resolved.push_back({Column::kVariant, cell.text});
  }
  // The attributes of a variant are more specific than the columns of its product.
  cells.list.insert(cells.list.begin(), resolved.begin(), resolved.end());
}

void inherit(Cells& cells, Cells product) {
  resolve_attributes(product, {});
  std::erase_if(product.list, [&](const Cell& cell) {
    return !is_inherited(cell.column) || (cell.column != Column::kStatus && cells.has(cell.column));
  });
  cells.list.insert(cells.list.end(), product.list.begin(), product.list.end());
}

class TableSource final : public BookSource {
 public:
  TableSource(Table table, const SourceOptions& options)
      : table_(std::move(table)),
        columns_(read_columns(table_.header.fields, options)),
        layout_(*columns_.layout),
        now_ms_(options.now_ms),
        cursor_(table_) {
    for (size_t i = 0; i < columns_.list.size(); ++i) {
      const TableColumn& column = columns_.list[i];
      const bool ignored = column.meaning.column == Column::kIgnore;
      summary_.columns.push_back({column.name, ignored ? "" : column_name(column.meaning.column)});
      if (!ignored) order_.push_back(i);
      if (is_essential(column.meaning.column)) fields_min_ = i + 1;
    }
    std::ranges::stable_sort(order_, {}, [&](size_t i) { return columns_.list[i].meaning.rank; });
    summary_.format = layout_.is_generic() ? table_.container : layout_.name;
    summary_.warnings = table_.warnings;
    for (const std::string& warning : columns_.warnings) summary_.warnings.push_back(warning);
    summary_.may_lack_books = table_.has_unread_sheet;
    survey();
    warn_of_unapplied_values();
  }

  absl::Status header_status() const {
    if (columns_.error.empty()) return absl::OkStatus();
    return absl::InvalidArgumentError(columns_.error);
  }

  absl::StatusOr<std::optional<SourceRecord>> next() override {
    for (base::CsvRecord row; cursor_.next(row);) {
      if (is_cut(row)) return cut_at(row.line);
      if (may_be_cut(row)) {
        summary_.may_lack_books = true;
        summary_.warnings.push_back(absl::StrCat(
            "line ", row.line, " has no line break after '", excerpt(row.fields.back()),
            "', so the file may be truncated; check that value and the number of books, and add "
            "the line break if the file is complete"));
      }
      std::optional<SourceRecord> record = read(row);
      if (!record) continue;
      record->line = row.line;
      return record;
    }
    if (table_.unfinished_line > 0) return cut_at(table_.unfinished_line);
    return std::optional<SourceRecord>();
  }

  double fraction_read() const override { return cursor_.fraction_read(); }
  SourceSummary summary() const override { return summary_; }

 private:
  // How the complete rows so far have ended.
  struct RowEndings {
    std::set<size_t> field_counts;
    size_t values = 0;               // In the last column.
    size_t decimals_min = SIZE_MAX;  // Of those values.
    bool any_empty = false;
  };

  static absl::Status cut_at(size_t line) {
    return absl::InvalidArgumentError(absl::StrCat(
        "line ", line,
        ": the file seems to be truncated within this record; export or download it again, or "
        "add a line break at its end if it is complete"));
  }

  Cells cells_of(const base::CsvRecord& row) const {
    Cells cells;
    for (const size_t i : order_) {
      if (i >= row.fields.size() || is_blank(row.fields[i])) continue;
      const Column column = columns_.list[i].meaning.column;
      std::string text(unguard(row.fields[i]));
      const bool exact = layout_.literal || column == Column::kTitle || column == Column::kId;
      if (!exact && is_placeholder(text)) continue;
      if (!layout_.literal && is_error_in_text(column, text)) continue;
      if (layout_.escaped && (column == Column::kSubjects || column == Column::kAttributeValue))
        text = absl::StrReplaceAll(text, {{"\\,", ","}, {",", ";"}});
      cells.list.push_back({column, std::move(text), columns_.list[i].number});
    }
    return cells;
  }

  void add_examples(const base::CsvRecord& row) {
    for (size_t i = 0; i < std::min(row.fields.size(), summary_.columns.size()); ++i) {
      std::vector<std::string>& examples = summary_.columns[i].examples;
      if (examples.size() == kExamplesMax) continue;
      std::string example = excerpt(row.fields[i]);
      if (!example.empty() && std::ranges::count(examples, example) == 0)
        examples.push_back(std::move(example));
    }
  }

  // Keeps the row if variants may refer to it, by its handle, its SKU or "id:" and its number.
  void add_product(const Cells& cells) {
    if (cells.has(Column::kHandle) && cells.has(Column::kTitle))
      products_.emplace(cells.first(Column::kHandle), cells);
    if (!cells.has_type(layout_, "parent")) return;
    if (cells.has(Column::kId)) products_.emplace(cells.first(Column::kId), cells);
    products_.emplace("id:" + std::string(cells.first(Column::kRecordId)), cells);
  }

  // Reads the rows once in advance, because a row's meaning may depend on later rows.
  void survey() {
    const bool whole_file = columns_.has(Column::kHandle) || columns_.has(Column::kParent) ||
                            columns_.has(Column::kOnline);
    conventions_.sells_online = layout_.is_generic();
    NameSurvey names;
    std::map<size_t, size_t> rows_by_width = {{0, 0}};
    RowCursor cursor(table_);
    base::CsvRecord row;
    for (size_t count = 0; (whole_file || count < kSurveyRows) && cursor.next(row); ++count) {
      if (!row.error.empty()) continue;
      Cells cells = cells_of(row);
      add_product(cells);
      if (layout_.word("status", cells.first(Column::kOnline)) == "on_sale")
        conventions_.sells_online = true;
      if (count < kSurveyRows || !layout_.unapplied.empty()) add_examples(row);
      if (count >= kSurveyRows) continue;
      ++rows_by_width[row.fields.size()];
      resolve_attributes(cells, {});
      names.add(cells.first(Column::kAuthors));
      names.add(cells.first(Column::kCoAuthors));
      const bool semicolons = cells.first(Column::kSubjects).find(';') != std::string_view::npos;
      if (layout_.escaped || (semicolons && layout_.is_generic()))
        conventions_.commas_separate_subjects = false;
    }
    conventions_.names = names.style();
    usual_width_ = std::ranges::max_element(rows_by_width, {}, [](const auto& entry) {
                     return entry.second;
                   })->first;
  }

  void warn_of_unapplied_values() {
    for (const SourceColumn& column : summary_.columns) {
      if (layout_.unapplied.empty() || !column.field.empty() || column.examples.empty() ||
          !key_of(column.name).starts_with(layout_.unapplied))
        continue;
      summary_.warnings.push_back("the column '" + column.name +
                                  "' has values, but is ignored; apply them in the program that "
                                  "wrote the file, and export it again");
    }
  }

  bool may_end_in_price(const base::CsvRecord& row) const {
    return cursor_.is_unterminated() && !table_.text.ends_with('"') &&
           row.fields.size() == columns_.list.size() && !row.fields.back().empty() &&
           is_price_column(columns_.list.back().meaning.column);
  }

  // Returns true if the text ends within `row`. Many complete files also lack the last line break,
  // so the row must end differently from all rows before it.
  bool is_cut(const base::CsvRecord& row) {
    if (!row.error.empty()) return false;
    const size_t count = row.fields.size(), width = columns_.list.size();
    if (!cursor_.is_unterminated()) {
      endings_.field_counts.insert(count);
      if (count < width || is_blank(row.fields[width - 1])) {
        endings_.any_empty = true;
      } else {
        ++endings_.values;
        endings_.decimals_min = std::min(endings_.decimals_min, decimals_of(row.fields[width - 1]));
      }
      return false;
    }
    if (count < width) {
      return !endings_.field_counts.contains(count) ||
             is_price_column(columns_.list[count - 1].meaning.column);
    }
    const Column last = columns_.list.back().meaning.column;
    if (count > width || endings_.field_counts.empty()) return false;
    if (row.fields.back().empty())
      return !endings_.any_empty &&
             (is_price_column(last) || last == Column::kCurrency || last == Column::kStatus ||
              last == Column::kHidden || last == Column::kSold);
    return may_end_in_price(row) && endings_.values >= kHabitRowsMin &&
           decimals_of(row.fields.back()) < endings_.decimals_min;
  }

  // Returns true if the text ends in a value that may have been longer.
  bool may_be_cut(const base::CsvRecord& row) const {
    if (!row.error.empty() || row.fields.empty() || !cursor_.is_unterminated() ||
        table_.text.ends_with('"'))
      return false;
    return !may_end_in_price(row) || decimals_of(row.fields.back()) < 2;
  }

  // Returns an error if the fields of `row` may have shifted to other columns.
  std::string shape_error(const base::CsvRecord& row) {
    if (!row.error.empty()) {
      after_malformed_row_ = true;
      return row.error;
    }
    if (table_.delimiter == '\0') return "";
    const size_t count = row.fields.size(), width = columns_.list.size();
    // The lines after a malformed row may be the rest of one of its fields.
    const bool fits = count < width
                          ? count >= fields_min_ && !after_malformed_row_
                          : count <= std::max(width, usual_width_) &&
                                std::ranges::all_of(std::span(row.fields).subspan(width), is_blank);
    return fits ? "" : absl::StrCat("has ", count, " fields, but the first line has ", width);
  }

  // Returns an error if a cell shows that the row is not what its author has seen.
  std::string cell_error(const Cells& cells) const {
    for (const Cell& cell : cells.list) {
      if (cell.text == spreadsheet::kUncalculated && table_.delimiter == '\0') {
        return column_name(cell.column) +
               ": the formula has no result; open the workbook in a spreadsheet program, "
               "recalculate it and save it";
      }
    }
    const std::string_view title = cells.first(Column::kTitle);
    const auto fields = static_cast<size_t>(std::ranges::count(title, table_.delimiter)) + 1;
    if (title.find_first_of("\r\n") == title.npos || fields < columns_.list.size()) return "";
    return "title: contains other rows; remove the stray quotation mark at its start";
  }

  // Returns true for a repeated header, a sum, or a heading between groups of books.
  bool is_decoration(const base::CsvRecord& row, const Cells& cells) const {
    if (row.fields == table_.header.fields) return true;
    if (layout_.literal || !row.error.empty() || after_malformed_row_) return false;
    const auto first = std::ranges::find_if_not(row.fields, is_blank);
    if (!layout_.word("sum", *first).empty()) {
      const auto is_other = [&](Column column) {
        return cells.has(column) && cells.first(column) != *first;
      };
      return !is_other(Column::kId) && !is_other(Column::kTitle) && !is_other(Column::kIsbn13) &&
             !is_other(Column::kBarcodes) && !is_other(Column::kAuthors);
    }
    const bool complete = table_.delimiter == '\0' || row.fields.size() >= fields_min_;
    return complete && columns_.list.size() > 2 &&
           std::all_of(first + 1, row.fields.end(), is_blank) &&
           std::ranges::none_of(*first, base::is_digit) && !cells.has(Column::kHandle) &&
           !ids::valid_book_id(code_of(cells.first(Column::kId)));
  }

  // Returns nullopt for a row that only continues another one.
  std::optional<SourceRecord> read(const base::CsvRecord& row) {
    Cells cells = cells_of(row);
    if (is_decoration(row, cells)) return SourceRecord{.content = SkippedRecord{"heading or sum"}};
    std::string error = shape_error(row);
    if (error.empty()) error = cell_error(cells);
    if (!error.empty()) {
      const auto label = cells.first(cells.has(Column::kTitle) ? Column::kTitle : Column::kId);
      return SourceRecord{.label = row.error.empty() ? excerpt(label) : "",
                          .content = RowProblem{"", std::move(error)}};
    }
    const bool continues = cells.has(Column::kHandle) && !cells.has(Column::kTitle);
    const auto is_variant_data = [](const Cell& cell) {
      return cell.column < Column::kSubtitle ||
             (cell.column >= Column::kId && cell.column != Column::kHandle);
    };
    if (continues && std::ranges::none_of(cells.list, is_variant_data))
      return std::nullopt;  // A further image of the product.
    const auto product = products_.find(cells.first(continues ? Column::kHandle : Column::kParent));
    resolve_attributes(cells, product == products_.end() ? Cells() : product->second);
    if (product != products_.end()) inherit(cells, product->second);
    return read_row({columns_, layout_, conventions_, now_ms_, std::move(cells)});
  }

  const Table table_;
  const Columns columns_;
  const Layout& layout_;
  const base::WallMs now_ms_;
  RowCursor cursor_;
  std::vector<size_t> order_;  // The indices of the columns that are read, by precedence.
  size_t fields_min_ = 1;      // A shorter row lacks an essential column.
  size_t usual_width_ = 0;     // The most frequent number of fields in a row.
  SourceSummary summary_;
  Conventions conventions_;
  std::map<std::string, Cells, std::less<>> products_;
  RowEndings endings_;
  bool after_malformed_row_ = false;
};

}  // namespace
}  // namespace tables

absl::StatusOr<std::unique_ptr<BookSource>> open_table(std::string bytes,
                                                       const SourceOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(tables::Table table, tables::load_table(std::move(bytes), options));
  auto source = std::make_unique<tables::TableSource>(std::move(table), options);
  BOOKSTORE_RETURN_IF_ERROR(source->header_status());
  return std::unique_ptr<BookSource>(std::move(source));
}

absl::StatusOr<SourceSummary> describe_table(std::string bytes, const SourceOptions& options) {
  BOOKSTORE_ASSIGN_OR_RETURN(tables::Table table, tables::load_table(std::move(bytes), options));
  return tables::TableSource(std::move(table), options).summary();
}

std::vector<std::string> table_field_names() {
  std::vector<std::string> names(tables::kColumnNames.begin(), tables::kColumnNames.end() - 1);
  std::ranges::sort(names);
  return names;
}

// The CSV format of the export, which the layout "Bookstore export" reads.

namespace {

std::string exported_list(std::vector<std::string> items) {
  for (std::string& item : items) item = absl::StrReplaceAll(item, {{"\\", "\\\\"}, {";", "\\;"}});
  return absl::StrJoin(items, "; ");
}

std::string exported_price(const money::Money& price) {
  const auto decimals = static_cast<size_t>(money::currency_decimals(price.currency).value_or(2));
  std::string digits = std::to_string(price.minor);
  if (digits.size() <= decimals) digits.insert(0, decimals + 1 - digits.size(), '0');
  if (decimals > 0) digits.insert(digits.size() - decimals, ".");
  return digits;
}

std::string exported_contributors(const Book& book) {
  std::vector<std::string> people;
  people.reserve(book.contributors.size());
  for (const Contributor& person : book.contributors)
    people.push_back(person.name + " (" + std::string(name_of(person.role)) + ")");
  return exported_list(std::move(people));
}

std::string exported_number(std::optional<int64_t> number) {
  return number ? std::to_string(*number) : "";
}

// Returns the name and the value of each column. The importer recognises a Field by its name.
std::vector<std::pair<std::string_view, std::string>> exported_columns(const Book& book,
                                                                       std::optional<int64_t> stock,
                                                                       std::string_view cover_url) {
  return {
      {"id", book.id},
      {"isbn13", book.isbn13.value_or("")},
      {"title", book.title},
      {"subtitle", book.subtitle},
      {"authors", exported_list(book.authors)},
      {"contributors", exported_contributors(book)},
      {"publisher", book.publisher},
      {"binding", std::string(name_of(book.binding))},
      {"series", book.series},
      {"volume", book.volume},
      {"other_titles", exported_list(book.other_titles)},
      {"year", exported_number(book.year)},
      {"publication_date", book.publication_date},
      {"language", book.language},
      {"subjects", exported_list(book.subjects)},
      {"description", book.description},
      {"price", exported_price(book.price)},
      {"currency", book.price.currency},
      {"stock", exported_number(stock)},
      {"supplier_availability", std::string(name_of(book.availability))},
      {"condition", std::string(name_of(book.condition))},
      {"condition_note", book.condition_note},
      {"barcodes", exported_list(book.barcodes)},
      {"cover_url", std::string(cover_url)},
      {"edition", book.edition},
      {"page_count", exported_number(book.page_count)},
      {"shelf_location", book.shelf_location},
      {"sales_rank", exported_number(book.sales_rank)},
      {"staff_pick", book.staff_pick ? "yes" : ""},
      {"embargo_date", book.embargo_date},
      {"status", std::string(name_of(book.status))},
      {"protected_fields", exported_list(book.protected_fields)},
      {"exported_stock", exported_number(stock)},
  };
}

}  // namespace

std::string tables::exported_cell(const std::string& value) {
  std::string text = guard(value);
  // A spreadsheet in some countries splits at semicolons, which could expose a formula.
  if (text.find_first_of(",;\"\r\n\t") == text.npos) return text;
  return "\"" + absl::StrReplaceAll(text, {{"\"", "\"\""}}) + "\"";
}

std::vector<std::string> tables::read_exported_list(std::string_view text) {
  std::vector<std::string> items(1);
  for (size_t at = 0; at < text.size() && items.size() <= 4 * kListItemsMax; ++at) {
    if (text[at] == ';') {
      items.emplace_back();
    } else {
      if (text[at] == '\\' && at + 1 < text.size()) ++at;
      items.back() += text[at];
    }
  }
  for (std::string& item : items) item = base::clean_text(item);
  std::erase(items, "");
  return items;
}

std::string export_header() {
  std::vector<std::string> names;
  for (const auto& [name, value] : exported_columns({}, std::nullopt, "")) names.emplace_back(name);
  return "\xEF\xBB\xBF" + absl::StrJoin(names, ",") + "\r\n";
}

std::string export_record(const Book& book, std::optional<int64_t> stock,
                          std::string_view cover_url) {
  std::vector<std::string> cells;
  for (const auto& [name, value] : exported_columns(book, stock, cover_url))
    cells.push_back(tables::exported_cell(value));
  return absl::StrJoin(cells, ",") + "\r\n";
}

}  // namespace bookstore::catalogue
