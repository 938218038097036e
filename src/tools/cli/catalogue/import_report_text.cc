#include "cli/catalogue/import_report_text.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "base/text/utf8.h"
#include "catalogue/book_names.h"
#include "catalogue/files/import_file.h"
#include "terminal/local_time.h"

namespace bookstore::cli {
namespace {

using catalogue::displayable;
using catalogue::ImportReport;

// Maximum lines printed per list; the rest are only counted.
constexpr size_t kProblemsShownMax = 50;
constexpr size_t kNotesShownMax = 10;

template <class Item, class ToLine>
void print_bounded(const catalogue::BoundedList<Item>& list, size_t shown_max,
                   terminal::Console& console, ToLine to_line) {
  const size_t shown = std::min(list.items.size(), shown_max);
  for (size_t i = 0; i < shown; ++i) console.line(displayable(to_line(list.items[i])));
  if (list.count > shown) console.line("and " + std::to_string(list.count - shown) + " more");
}

terminal::Cell short_cell(const std::string& text) {
  constexpr size_t kCharactersMax = 48;
  std::u32string characters = base::utf8::decode(displayable(text));
  if (characters.size() > kCharactersMax) characters = characters.substr(0, kCharactersMax) + U'…';
  std::string cell;
  for (const char32_t character : characters) base::utf8::append(character, cell);
  return {cell};
}

void print_columns(const catalogue::SourceSummary& source, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  for (const catalogue::SourceColumn& column : source.columns) {
    rows.push_back({short_cell(column.name),
                    short_cell(column.field.empty() ? "(ignored)" : column.field),
                    short_cell(absl::StrJoin(column.examples, " | "))});
  }
  if (rows.empty()) return;
  console.table({"COLUMN", "FIELD", "EXAMPLES"}, rows);
  console.line("To read a column as another field, add --map 'COLUMN=FIELD'.\n");
}

void print_preview(const ImportReport& report, terminal::Console& console) {
  std::vector<std::vector<terminal::Cell>> rows;
  for (const catalogue::BookRow& row : report.preview) {
    const catalogue::Book& book = row.book;
    rows.push_back({short_cell(book.id), short_cell(book.title),
                    short_cell(absl::StrJoin(book.authors, "; ")),
                    short_cell(std::string(catalogue::name_of(book.condition))),
                    short_cell(money::format_money(book.price)),
                    short_cell(row.stock ? std::to_string(*row.stock) : "-")});
  }
  if (rows.empty()) return;
  console.table({"FIRST BOOKS", "TITLE", "AUTHORS", "CONDITION", "PRICE", "STOCK"}, rows);
  console.line("");
}

void print_records(const ImportReport& report, const std::string& file,
                   terminal::Console& console) {
  const auto with_prefix = [&](const char* prefix) {
    return [&file, prefix](const catalogue::LineMessage& message) {
      return file + ":" + std::to_string(message.line) + ": " + prefix + message.reason +
             (message.book.empty() ? "" : " (" + message.book + ")");
    };
  };
  print_bounded(report.skipped, kNotesShownMax, console, with_prefix("skipped: "));
  if (report.skipped.count > kNotesShownMax) {
    for (const auto& [reason, records] : report.skipped_by_reason)
      console.line(std::to_string(records) + " skipped: " + reason);
  }
  print_bounded(report.warnings, kProblemsShownMax, console, with_prefix("warning: "));
  print_bounded(report.bad_lines, kProblemsShownMax, console, with_prefix(""));
}

void print_effects(const ImportReport& report, const ImportOptions& options,
                   base::WallMs counted_at_ms, terminal::Console& console) {
  const auto print_count = [&](size_t count, const char* one, const char* many,
                               const std::string& rest) {
    if (count > 0) console.line(std::to_string(count) + " " + (count == 1 ? one : many) + rest);
  };
  const std::string removed = options.dry_run ? "would be removed" : "removed from sale";
  print_count(report.recounts.count, "book", "books",
              " recounted, minus sales since " + terminal::format_local_time(counted_at_ms) +
                  (options.counted_at.empty() ? ", when the file was written (--counted-at)" : ""));
  print_count(report.outdated_counts, "book keeps its", "books keep their",
              " newer stock count (use --recount to override)");
  print_count(report.repeated_counts, "book has", "books have",
              " the same quantity as in the last import or export; stock left unchanged (use "
              "--recount to apply it as a new count)");
  print_count(static_cast<size_t>(report.withdrawn), "book", "books",
              " marked as deleted or not for sale: " + removed);
  print_count(static_cast<size_t>(report.removed), "book", "books", " not in the file: " + removed);
  if (options.remove_missing && !report.complete()) {
    console.line(std::string("--only removed nothing, because ") +
                 (report.read_error.empty() ? "rejected" : "unread") +
                 " lines may contain books to keep");
  } else if (options.remove_missing && report.source.may_lack_books) {
    console.line("--only removed nothing, because books may be unread; see the WARNING");
  }
  print_count(options.dry_run ? 0 : report.covers_queued, "cover", "covers",
              " to fetch: the platform downloads covers in the background; './bookstore logs' "
              "shows cover_download_failed for each unusable one");
}

size_t records_read(const ImportReport& report) {
  return static_cast<size_t>(report.inserted + report.changed + report.unchanged +
                             report.withdrawn) +
         report.bad_lines.count + report.skipped.count;
}

}  // namespace

void print_import_report(const ImportReport& report, const ImportOptions& options,
                         base::WallMs counted_at_ms, terminal::Console& console) {
  const bool unopened = !report.read_error.empty() && records_read(report) == 0;
  console.line("format: " + displayable(report.source.format));
  if (options.dry_run || unopened) print_columns(report.source, console);
  if (unopened) return;
  if (options.dry_run) {
    print_preview(report, console);
    print_bounded(report.changes, kProblemsShownMax, console,
                  [](const std::string& change) { return change; });
    print_bounded(report.recounts, kProblemsShownMax, console, [](const catalogue::Recount& book) {
      return book.book_id + ": " + std::to_string(book.available_before) + " for sale now, " +
             std::to_string(book.available_after) + " after this count";
    });
  }
  print_records(report, options.file.string(), console);
  print_effects(report, options, counted_at_ms, console);
  console.line(
      std::to_string(report.inserted) + " new, " + std::to_string(report.changed) + " changed, " +
      std::to_string(report.unchanged) + " unchanged, " + std::to_string(report.bad_lines.count) +
      " rejected" +
      (report.skipped.count > 0 ? ", " + std::to_string(report.skipped.count) + " skipped" : "") +
      (options.dry_run ? "; dry run: nothing was changed" : ""));
}

void print_import_warnings(const ImportReport& report, const ImportOptions& options) {
  terminal::Console errors(stderr);
  const std::string file = options.file.string() + ": ";
  const bool read = records_read(report) > 0;
  std::vector<std::string> ignored;
  for (const catalogue::SourceColumn& column : report.source.columns) {
    if (column.field.empty() && !column.name.empty()) ignored.push_back(column.name);
  }
  if (read && !ignored.empty() && !options.dry_run)
    errors.line(displayable(file + "ignored columns: " + absl::StrJoin(ignored, ", ")));
  for (const std::string& warning : report.source.warnings)
    errors.line(displayable("WARNING: " + file + warning));
  if (report.complete() && records_read(report) == report.skipped.count)
    errors.line("WARNING: " + file + "contains no book for sale");
  if (report.read_error.empty()) return;
  terminal::fail(displayable(file + report.read_error));
  if (read && !options.dry_run)
    errors.line(
        "The books before that point were imported. Import the complete file to add the rest.");
}

}  // namespace bookstore::cli
