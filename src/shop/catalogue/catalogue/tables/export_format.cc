// The CSV format of the export, which the layout "Bookstore export" reads.
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "base/text/clean_text.h"
#include "catalogue/book_names.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/tables/cells.h"
#include "catalogue/tables/row.h"
#include "catalogue/tables/table_source.h"
#include "money/currency.h"

namespace bookstore::catalogue {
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

}  // namespace

std::string tables::exported_cell(const std::string& value) {
  const std::string text = guard(value);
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
  return "\xEF\xBB\xBF"
         "id,isbn13,title,subtitle,authors,contributors,publisher,binding,series,volume,"
         "other_titles,year,publication_date,language,subjects,description,price,currency,stock,"
         "supplier_availability,condition,condition_note,barcodes,cover_url,exported_stock\r\n";
}

std::string export_record(const Book& book, std::optional<int64_t> stock,
                          std::string_view cover_url) {
  std::vector<std::string> contributors;
  for (const Contributor& person : book.contributors)
    contributors.push_back(person.name + " (" + std::string(name_of(person.role)) + ")");
  std::vector<std::string> cells = {book.id,
                                    book.isbn13.value_or(""),
                                    book.title,
                                    book.subtitle,
                                    exported_list(book.authors),
                                    exported_list(std::move(contributors)),
                                    book.publisher,
                                    std::string(name_of(book.binding)),
                                    book.series,
                                    book.volume,
                                    exported_list(book.other_titles),
                                    book.year ? std::to_string(*book.year) : "",
                                    book.publication_date,
                                    book.language,
                                    exported_list(book.subjects),
                                    book.description,
                                    exported_price(book.price),
                                    book.price.currency,
                                    stock ? std::to_string(*stock) : "",
                                    std::string(name_of(book.availability)),
                                    std::string(name_of(book.condition)),
                                    book.condition_note,
                                    exported_list(book.barcodes),
                                    std::string(cover_url),
                                    stock ? std::to_string(*stock) : ""};
  for (std::string& cell : cells) cell = tables::exported_cell(cell);
  return absl::StrJoin(cells, ",") + "\r\n";
}

}  // namespace bookstore::catalogue
