#include "cli/catalogue/import_report_text.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/text/utf8.h"
#include "catalogue/files/import_file.h"
#include "cli/orders/order_text.h"
#include "terminal/local_time.h"

namespace bookstore::cli {
namespace {

using catalogue::displayable;

// Maximum lines printed per list; the rest are only counted.
constexpr size_t kProblemsShownMax = 50;
constexpr size_t kNotesShownMax = 10;

// `items` are the first of `count`.
void print_bounded(const json::Array& items, int64_t count, size_t shown_max,
                   terminal::Console& console,
                   const std::function<std::string(const json::Value&)>& to_line) {
  const size_t shown = std::min(items.size(), shown_max);
  for (size_t i = 0; i < shown; ++i) console.line(displayable(to_line(items[i])));
  if (const int64_t more = count - static_cast<int64_t>(shown); more > 0)
    console.line("and " + std::to_string(more) + " more");
}

terminal::Cell short_cell(const std::string& text) {
  constexpr size_t kCharactersMax = 48;
  std::u32string characters = base::utf8::decode(displayable(text));
  if (characters.size() > kCharactersMax) characters = characters.substr(0, kCharactersMax) + U'…';
  std::string cell;
  for (const char32_t character : characters) base::utf8::append(character, cell);
  return {cell};
}

void print_columns(const json::Value& report, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& column : field_list(report, "/columns")) {
    const std::string field = field_text(column, "/field");
    rows.push_back({short_cell(field_text(column, "/name")),
                    short_cell(field.empty() ? "(ignored)" : field),
                    short_cell(absl::StrJoin(field_texts(column, "/examples"), " | "))});
  }
  if (rows.empty()) return;
  console.table({"COLUMN", "FIELD", "EXAMPLES"}, rows);
  console.line("To read a column as another field, add --map 'COLUMN=FIELD'.\n");
}

void print_preview(const json::Value& report, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& book : field_list(report, "/preview")) {
    const std::string stock = field_text(book, "/stock");
    rows.push_back({short_cell(field_text(book, "/id")), short_cell(field_text(book, "/title")),
                    short_cell(absl::StrJoin(field_texts(book, "/authors"), "; ")),
                    short_cell(field_text(book, "/condition")),
                    short_cell(money::format_money(
                        {field_text(book, "/price/currency"), field_number(book, "/price/minor")})),
                    short_cell(stock.empty() ? "-" : stock)});
  }
  if (rows.empty()) return;
  console.table({"FIRST BOOKS", "TITLE", "AUTHORS", "CONDITION", "PRICE", "STOCK"}, rows);
  console.line("");
}

void print_records(const json::Value& report, const std::string& file, terminal::Console& console) {
  const auto with_prefix = [&](const char* prefix) {
    return [&file, prefix](const json::Value& message) {
      return file + ":" + field_text(message, "/line") + ": " + prefix +
             field_text(message, "/reason") +
             (field_text(message, "/book").empty() ? ""
                                                   : " (" + field_text(message, "/book") + ")");
    };
  };
  print_bounded(field_list(report, "/skipped_records"), field_number(report, "/skipped"),
                kNotesShownMax, console, with_prefix("skipped: "));
  if (std::cmp_greater(field_number(report, "/skipped"), kNotesShownMax)) {
    for (const json::Value& skip : field_list(report, "/skip_reasons"))
      console.line(field_text(skip, "/records") + " skipped: " + field_text(skip, "/reason"));
  }
  print_bounded(field_list(report, "/withheld_prices"), field_number(report, "/withheld"),
                kProblemsShownMax, console, with_prefix("withheld: "));
  print_bounded(field_list(report, "/repairs"), field_number(report, "/repaired"),
                kProblemsShownMax, console, with_prefix("warning: "));
  print_bounded(field_list(report, "/problems"), field_number(report, "/refused"),
                kProblemsShownMax, console, with_prefix(""));
}

void print_effects(const json::Value& report, const ImportOptions& options,
                   base::WallMs counted_at_ms, terminal::Console& console) {
  const auto print_count = [&](int64_t count, const char* one, const char* many,
                               const std::string& rest) {
    if (count > 0) console.line(std::to_string(count) + " " + (count == 1 ? one : many) + rest);
  };
  const std::string removed = options.dry_run ? "would be taken off sale" : "taken off sale";
  print_count(field_number(report, "/recounted"), "book", "books",
              " recounted, adjusted for shipments and returns since " +
                  terminal::format_local_time(counted_at_ms) +
                  (options.counted_at.empty() ? ", when the file was written (--counted-at)" : ""));
  print_count(field_number(report, "/counted_since"), "book keeps its", "books keep their",
              " newer stock count (use --recount to override)");
  print_count(field_number(report, "/count_unchanged"), "book has", "books have",
              " the same quantity as in the last import or export; stock left unchanged (use "
              "--recount to apply it as a new count)");
  print_count(
      field_number(report, "/withheld"), "price change", "price changes",
      " withheld; to accept one, release the price in the console's book editor and import again");
  print_count(field_number(report, "/withdrawn"), "book", "books",
              " marked as deleted or not for sale: " + removed);
  print_count(field_number(report, "/removed"), "book", "books", " not in the file: " + removed);
  print_count(field_number(report, "/deleted"), "of these books", "of these books",
              std::string(options.dry_run ? " would be deleted" : " deleted") +
                  " (no copies, edits or uploads)");
  if (options.remove_missing && !is_complete_import(report)) {
    console.line(std::string("--only removed nothing, because ") +
                 (field_text(report, "/read_error").empty() ? "rejected" : "unread") +
                 " lines may contain books to keep");
  } else if (options.remove_missing && field_text(report, "/may_lack_books") == "true") {
    console.line("--only removed nothing, because books may be unread; see the WARNING");
  }
  print_count(options.dry_run ? 0 : field_number(report, "/covers"), "cover", "covers",
              " to fetch: the platform downloads covers in the background; './bookstore logs' "
              "shows cover_download_failed for each unusable one");
}

int64_t records_read(const json::Value& report) {
  return field_number(report, "/inserted") + field_number(report, "/changed") +
         field_number(report, "/unchanged") + field_number(report, "/withdrawn") +
         field_number(report, "/refused") + field_number(report, "/skipped");
}

}  // namespace

bool is_complete_import(const json::Value& report) {
  return field_text(report, "/read_error").empty() && field_number(report, "/refused") == 0;
}

void print_import_report(const json::Value& report, const ImportOptions& options,
                         base::WallMs counted_at_ms, terminal::Console& console) {
  const bool unopened = !field_text(report, "/read_error").empty() && records_read(report) == 0;
  console.line("format: " + field_text(report, "/format"));
  if (options.dry_run || unopened) print_columns(report, console);
  if (unopened) return;
  if (options.dry_run) {
    print_preview(report, console);
    print_bounded(field_list(report, "/changes"),
                  field_number(report, "/changed") + field_number(report, "/withdrawn") +
                      field_number(report, "/removed"),
                  kProblemsShownMax, console,
                  [](const json::Value& change) { return field_text(change, ""); });
    print_bounded(field_list(report, "/recounts"), field_number(report, "/recounted"),
                  kProblemsShownMax, console, [](const json::Value& book) {
                    return field_text(book, "/book_id") + ": " + field_text(book, "/free_before") +
                           " for sale now, " + field_text(book, "/free_after") +
                           " after this count";
                  });
  }
  print_records(report, options.file.string(), console);
  print_effects(report, options, counted_at_ms, console);
  console.line(field_text(report, "/inserted") + " new, " + field_text(report, "/changed") +
               " changed, " + field_text(report, "/unchanged") + " unchanged, " +
               field_text(report, "/refused") + " rejected" +
               (field_number(report, "/skipped") > 0
                    ? ", " + field_text(report, "/skipped") + " skipped"
                    : "") +
               (options.dry_run ? "; dry run: nothing was changed" : ""));
}

void print_import_warnings(const json::Value& report, const ImportOptions& options) {
  terminal::Console errors(stderr);
  const std::string file = options.file.string() + ": ";
  const bool read = records_read(report) > 0;
  std::vector<std::string> ignored = field_texts(report, "/ignored_columns");
  std::erase(ignored, "");
  if (read && !ignored.empty() && !options.dry_run)
    errors.line(displayable(file + "ignored columns: " + absl::StrJoin(ignored, ", ")));
  for (const std::string& warning : field_texts(report, "/warnings"))
    errors.line(displayable(absl::StrCat("WARNING: ", file, warning)));
  if (is_complete_import(report) && records_read(report) == field_number(report, "/skipped"))
    errors.line("WARNING: " + file + "contains no book for sale");
  if (field_text(report, "/read_error").empty()) return;
  terminal::fail(displayable(file + field_text(report, "/read_error")));
  if (read && !options.dry_run)
    errors.line(
        "The books before that point were imported. Import the complete file to add the rest.");
}

}  // namespace bookstore::cli
