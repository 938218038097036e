#include "catalogue/tables/columns.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/text/clean_text.h"
#include "catalogue/price.h"
#include "catalogue/tables/cells.h"
#include "catalogue/tables/table_source.h"

namespace bookstore::catalogue::tables {
namespace {

constexpr int kMappedRank = -1;
constexpr size_t kNamesShownMax = 20;
// Only one column can have these meanings. For the others, a row may use any or all columns.
constexpr Column kExclusiveColumns[] = {Column::kId,        Column::kTitle,      Column::kCurrency,
                                        Column::kPrice,     Column::kPriceMinor, Column::kListPrice,
                                        Column::kSalePrice, Column::kStock};

// Reads a price column with a currency, as in "Price (EUR)", "Preis in €" or "price_usd".
void read_priced_name(const Layout& layout, std::string_view name, TableColumn& column) {
  while (name.ends_with(')') || name.ends_with(']') || name.ends_with(' ')) name.remove_suffix(1);
  const size_t before = name.find_last_of(" ([_-/");
  if (before == name.npos) return;
  const auto currency = read_currency(name.substr(before + 1));
  if (!currency) return;
  column.currency = *currency;
  name = name.substr(0, before);
  while (name.ends_with(' ')) name.remove_suffix(1);
  if (name.ends_with(" in")) name.remove_suffix(3);
  const auto meaning = layout.meaning_of(name);
  if (meaning && meaning->column >= Column::kPrice && meaning->column <= Column::kSalePrice)
    column.meaning = *meaning;
}

// Returns the meaning of a custom field: "Meta: _isbn" or "Writer (product.metafields.x.author)".
// Such a field may be private, so it counts only if it describes the edition.
std::optional<Meaning> custom_field_meaning(const std::string& name) {
  std::vector<std::string> candidates;
  if (name.starts_with("Meta:")) candidates = {name.substr(5)};
  if (name.find(".metafields.") != std::string::npos)
    candidates = {name.substr(0, name.rfind('(')), name.substr(name.rfind('.') + 1)};
  for (const std::string& candidate : candidates) {
    const auto meaning = generic_layout().meaning_of(candidate);
    if (meaning && describes_edition(meaning->column)) return meaning;
  }
  return std::nullopt;
}

TableColumn recognise(const Layout& layout, const std::string& name) {
  TableColumn column{.name = name};
  read_priced_name(layout, name, column);
  auto meaning = layout.meaning_of(name);
  if (!meaning) meaning = custom_field_meaning(name);
  if (meaning) column.meaning = *meaning;
  column.expected = meaning.has_value() && meaning->column == Column::kIgnore;
  for (const char c : name)
    if (base::is_digit(c) && column.number < 1'000) column.number = column.number * 10 + (c - '0');
  return column;
}

std::vector<TableColumn> recognise_all(const Layout& layout, std::span<const std::string> names) {
  std::vector<TableColumn> list;
  std::set<std::string> taken;
  for (const std::string& name : names) {
    TableColumn column = recognise(layout, excerpt(name));
    if (column.name.empty()) column.name = absl::StrCat("column ", list.size() + 1);
    while (!taken.insert(column.name).second)
      absl::StrAppend(&column.name, " (", list.size() + 1, ")");
    list.push_back(std::move(column));
  }
  return list;
}

std::string quoted_names(const std::vector<TableColumn>& list, bool only_ignored) {
  std::vector<std::string> names;
  for (const TableColumn& column : list) {
    if (only_ignored && column.meaning.column != Column::kIgnore) continue;
    if (names.size() < kNamesShownMax) names.push_back("'" + column.name + "'");
  }
  return absl::StrJoin(names, ", ");
}

// Returns the first error, but applies the other entries.
std::string apply_mapping(const SourceOptions& options, std::vector<TableColumn>& list) {
  std::string error;
  for (const auto& [name, field] : options.mapping) {
    auto found = std::ranges::find(list, excerpt(name), &TableColumn::name);
    if (found == list.end()) {
      found = std::ranges::find(list, key_of(name),
                                [](const TableColumn& column) { return key_of(column.name); });
    }
    std::optional<Column> column = column_named(field);
    if (const auto alias = column ? std::nullopt : generic_layout().meaning_of(field))
      column = alias->column;
    if (found != list.end() && column) {
      if (*column != found->meaning.column || std::ranges::count(kExclusiveColumns, *column) > 0)
        found->meaning = {*column, kMappedRank};
      found->expected = true;
    } else if (error.empty() && !column) {
      error = "the mapping names the unknown field '" + excerpt(field) + "'; use ignore, " +
              absl::StrJoin(table_field_names(), ", ");
    } else if (error.empty()) {
      error = "the mapping names the column '" + excerpt(name) + "', but the columns are " +
              quoted_names(list, false);
    }
  }
  return error;
}

// Keeps the column of the lowest rank with this meaning. Returns an error if the choice would be a
// guess: between equal ranks or, unless `aliases_are_ordered`, between two generic aliases.
std::string keep_one(Column meaning, bool aliases_are_ordered, const std::string& currency,
                     std::vector<TableColumn>& list) {
  const auto rank = [&](const TableColumn* column) {
    const int own = column->meaning.rank;
    const bool other_currency =
        !currency.empty() && !column->currency.empty() && column->currency != currency;
    return std::tuple(own != kMappedRank, other_currency,
                      aliases_are_ordered ? own : std::min(own, kCanonicalRank + 1));
  };
  std::vector<TableColumn*> rivals;
  for (TableColumn& column : list)
    if (column.meaning.column == meaning) rivals.push_back(&column);
  std::ranges::stable_sort(rivals, {}, rank);
  if (rivals.size() > 1 && rank(rivals[0]) == rank(rivals[1])) {
    return "the columns '" + rivals[0]->name + "' and '" + rivals[1]->name + "' both mean " +
           column_name(meaning) + ": rename or remove one, or map it to ignore";
  }
  for (size_t i = 1; i < rivals.size(); ++i) rivals[i]->meaning = {};
  return "";
}

// Leaves one column for the regular price: a mapped one, or else the first in this order.
void choose_price(Columns& columns) {
  TableColumn* chosen = nullptr;
  for (const Column meaning : {Column::kPriceMinor, Column::kPrice, Column::kListPrice}) {
    for (TableColumn& column : columns.list) {
      if (column.meaning.column != meaning) continue;
      TableColumn* other = &column;
      if (chosen == nullptr ||
          (column.meaning.rank == kMappedRank && meaning != Column::kListPrice))
        std::swap(chosen, other);
      if (other != nullptr) other->meaning = {};
    }
  }
  if (chosen != nullptr && !chosen->currency.empty()) columns.currency = chosen->currency;
  for (TableColumn& sale : columns.list) {
    if (sale.meaning.column != Column::kSalePrice || sale.currency.empty()) continue;
    if (chosen == nullptr || columns.currency.empty()) columns.currency = sale.currency;
    if (sale.currency != columns.currency) sale = {.name = sale.name};
  }
}

std::string resolve_rivals(const SourceOptions& options, Columns& columns) {
  std::string error;
  for (const Column meaning : kExclusiveColumns) {
    if (meaning == Column::kStock && columns.layout->sum_stock) continue;
    const bool ordered =
        meaning == Column::kId || meaning == Column::kTitle || meaning == Column::kListPrice;
    const std::string conflict = keep_one(meaning, ordered, options.currency, columns.list);
    if (error.empty()) error = conflict;
  }
  if (error.empty()) choose_price(columns);  // The report must show both columns of a conflict.
  return error;
}

bool has_price(const Columns& columns) {
  return columns.has(Column::kPrice) || columns.has(Column::kPriceMinor) ||
         columns.has(Column::kListPrice) || columns.has(Column::kSalePrice);
}

bool has_identifier(const Columns& columns) {
  return columns.has(Column::kId) || columns.has(Column::kIsbn13) ||
         columns.has(Column::kBarcodes) || columns.has(Column::kRecordId) ||
         columns.has(Column::kHandle);
}

std::string missing_columns(const Columns& columns) {
  std::vector<std::string> missing;
  const bool named = columns.has(Column::kTitle) && columns.has(Column::kAuthors);
  if (!has_identifier(columns) && !(named && has_price(columns)))
    missing.push_back("id or isbn13 (or else title, authors and price)");
  const auto known = std::ranges::count_if(columns.list, [](const TableColumn& column) {
    return column.meaning.column != Column::kIgnore;
  });
  if (known == 1 && missing.empty()) missing.push_back("a column with book data, such as stock");
  if (columns.has(Column::kPriceMinor) && !columns.has(Column::kCurrency) &&
      columns.currency.empty())
    missing.push_back("currency");
  if (missing.empty()) return "";
  const std::string unknown = quoted_names(columns.list, true);
  return "required columns were not recognised: the table needs " +
         absl::StrJoin(missing, " and ") +
         "; example of a first line: id,isbn13,title,authors,price,currency,stock" +
         (unknown.empty() ? ""
                          : ". Unrecognized columns: " + unknown +
                                ". Map them to fields with --map COLUMN=FIELD or in the console");
}

void add_column_warnings(Columns& columns) {
  for (const TableColumn& column : columns.list) {
    if (column.meaning.column != Column::kIgnore || column.expected) continue;
    const std::string key = key_of(column.name);
    for (const auto& [part, field] : generic_layout().words.at("column_part")) {
      if (key.find(part) == std::string::npos) continue;
      columns.warnings.push_back(absl::StrCat("the column '", column.name,
                                              "' is ignored, but looks like a ", field,
                                              " column; map it to a field, or to ignore"));
      break;
    }
  }
  if (!has_identifier(columns)) {
    columns.warnings.push_back(
        "there is no id or ISBN column, so a changed title or author adds a second book");
  }
  if (columns.layout->is_generic()) return;
  if (!has_price(columns))
    columns.warnings.push_back("there is no price column; add one to import new books");
  if (!columns.has(Column::kStock) && columns.layout->defaults.empty())
    columns.warnings.push_back("there is no stock column, so new books have no copies");
}

}  // namespace

bool Columns::has(Column column) const {
  return std::ranges::any_of(list,
                             [&](const TableColumn& one) { return one.meaning.column == column; });
}

size_t header_score(std::span<const std::string> names, const SourceOptions& options) {
  names = names.first(std::min(names.size(), kColumnsMax));
  std::vector<TableColumn> list = recognise_all(find_layout(names), names);
  // Every row has the names that unnamed columns get, so those cannot identify the header.
  for (size_t i = 0; i < list.size(); ++i)
    if (is_blank(names[i])) list[i].name.clear();
  apply_mapping(options, list);
  std::set<Column> meanings = {Column::kIgnore};
  for (const TableColumn& column : list) meanings.insert(column.meaning.column);
  return meanings.size() - 1;
}

Columns read_columns(std::span<const std::string> names, const SourceOptions& options) {
  Columns columns{.layout = &find_layout(names), .currency = options.currency};
  columns.list = recognise_all(*columns.layout, names);
  const std::string mapping_error = apply_mapping(options, columns.list);
  const std::string conflict = resolve_rivals(options, columns);
  columns.error = !mapping_error.empty() ? mapping_error
                  : !conflict.empty()    ? conflict
                                         : missing_columns(columns);
  if (columns.error.empty()) add_column_warnings(columns);
  return columns;
}

}  // namespace bookstore::catalogue::tables
