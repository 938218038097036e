#include "suggestions/training/history_file.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <unordered_set>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/clock.h"
#include "base/status.h"
#include "ids/ids.h"
#include "suggestions/ranking/demand.h"

namespace bookstore::suggestions {
namespace {

using FileRow = learning::DataFile::Row;

constexpr double kMinutesPerWeek = 7 * 24 * 60;
constexpr double kMinuteMax = 1e9;  // About 1,900 years.
constexpr char kBadBookId[] = "a book id must be 1 to 64 letters, digits or _.-";

std::vector<std::string> split_field(const FileRow& row, std::optional<size_t> column,
                                     char separator) {
  std::vector<std::string> parts;
  if (!column) return parts;
  for (const absl::string_view part :
       absl::StrSplit(base::absl_view(row.text(*column)), separator, absl::SkipWhitespace()))
    parts.push_back(base::str(absl::StripAsciiWhitespace(part)));
  return parts;
}

struct OrderColumns {
  size_t customer = 0, books = 0;
  std::optional<size_t> time, minute, known;
};

absl::StatusOr<OrderColumns> find_order_columns(const learning::DataFile& file,
                                                const std::string& known_column) {
  OrderColumns columns;
  BOOKSTORE_ASSIGN_OR_RETURN(columns.customer,
                             file.require_column({"customer", "customer_id", "reader", "user"}));
  BOOKSTORE_ASSIGN_OR_RETURN(columns.books,
                             file.require_column({"book", "book_id", "books", "item", "items"}));
  columns.time =
      file.find_column({"time", "ordered_at", "order_date", "date", "created_at", "timestamp"});
  columns.minute = file.find_column({"minute"});
  if (!known_column.empty()) {
    const std::string name = absl::AsciiStrToLower(known_column);
    BOOKSTORE_ASSIGN_OR_RETURN(columns.known, file.require_column({name}));
  }
  return columns;
}

absl::StatusOr<double> read_week(const FileRow& row, const OrderColumns& columns) {
  if (columns.time) {
    BOOKSTORE_ASSIGN_OR_RETURN(const base::WallMs time_ms, row.time_ms(*columns.time));
    return week_of(time_ms);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const double minute, row.number(*columns.minute));
  if (minute < 0 || minute > kMinuteMax)
    return row.error(*columns.minute, "must be from 0 to 1000000000");
  return minute / kMinutesPerWeek;
}

absl::StatusOr<std::vector<std::string>> read_book_ids(const FileRow& row, size_t column,
                                                       const HistoryBuilder* catalogue) {
  std::vector<std::string> ids = split_field(row, column, ' ');
  if (ids.empty()) return row.error(column, "must name at least one book");
  for (const std::string& id : ids) {
    if (!ids::valid_book_id(id)) return row.error(column, kBadBookId);
    if (catalogue != nullptr && !catalogue->has_book(id))
      return row.error(column, "names a book that is not in the file of books; add it there");
  }
  return ids;
}

absl::StatusOr<OrdersSummary> summarise_orders(const learning::DataFile& file,
                                               const HistoryFileOptions& options,
                                               const OrderColumns& columns,
                                               const std::unordered_set<std::string>& book_ids,
                                               const HistoryBuilder& builder) {
  using enum OrdersSummary::Times;
  OrdersSummary summary{.times = columns.time ? kDates : columns.minute ? kMinutes : kNone};
  for (const std::string& id : book_ids) summary.unknown_book_ids += builder.has_book(id) ? 0 : 1;
  if (options.times_required && summary.times == kNone) {
    return absl::InvalidArgumentError(
        file.name() +
        " has no time column; name that column 'time', or, if the rows are oldest first, pass the "
        "period that they cover as --weeks");
  }
  if (options.most_books_required && 2 * summary.unknown_book_ids > book_ids.size()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s: %d of %d book ids are not in the catalogue, so their authors, series "
                        "and text are unknown; describe the books with --books FILE",
                        file.name(), summary.unknown_book_ids, book_ids.size()));
  }
  return summary;
}

}  // namespace

absl::Status read_books(const learning::DataFile& file, HistoryBuilder& builder) {
  BOOKSTORE_ASSIGN_OR_RETURN(const size_t id,
                             file.require_column({"id", "book", "book_id", "item"}));
  BOOKSTORE_ASSIGN_OR_RETURN(const size_t title, file.require_column({"title"}));
  const auto authors = file.find_column({"authors", "author"});
  const auto subjects = file.find_column({"subjects"});
  const auto description = file.find_column({"description"});
  return file.for_each_row([&](const FileRow& row) {
    if (!ids::valid_book_id(row.text(id))) return row.error(id, kBadBookId);
    const bool added = builder.add_book(
        {std::string(row.text(id)), std::string(row.text(title)), split_field(row, authors, ';'),
         split_field(row, subjects, ';'), description ? std::string(row.text(*description)) : ""});
    return added ? absl::OkStatus() : row.error(id, "repeats the id of an earlier line");
  });
}

absl::StatusOr<OrdersSummary> read_orders(const learning::DataFile& file,
                                          const HistoryFileOptions& options, bool books_required,
                                          HistoryBuilder& builder) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto columns, find_order_columns(file, options.known_column));
  const bool dated = columns.time || columns.minute;
  double rows = 0, index = 0;
  if (!dated) {
    BOOKSTORE_RETURN_IF_ERROR(file.for_each_row([&](const FileRow&) {
      ++rows;
      return absl::OkStatus();
    }));
  }
  std::unordered_set<std::string> book_ids;
  const auto add_order = [&](const FileRow& row) -> absl::Status {
    const std::string customer(row.text(columns.customer));
    if (customer.empty()) return row.error(columns.customer, "must not be empty");
    BOOKSTORE_ASSIGN_OR_RETURN(
        auto ids, read_book_ids(row, columns.books, books_required ? &builder : nullptr));
    BOOKSTORE_ASSIGN_OR_RETURN(const double week,
                               dated ? read_week(row, columns) : index++ / rows * options.weeks);
    BOOKSTORE_ASSIGN_OR_RETURN(const bool known,
                               columns.known ? row.boolean(*columns.known) : true);
    book_ids.insert(ids.begin(), ids.end());
    builder.add_order(customer, week, std::move(ids), known);
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(file.for_each_row(add_order));
  return summarise_orders(file, options, columns, book_ids, builder);
}

std::string describe_period(const History& history, OrdersSummary::Times times) {
  const double first = history.orders.front().week, last = history.orders.back().week;
  if (times == OrdersSummary::Times::kMinutes)
    return absl::StrFormat("The purchases cover %.1f weeks.", last - first);
  if (times == OrdersSummary::Times::kNone) {
    return absl::StrFormat(
        "There is no time column, so the rows are taken as oldest first, over %.0f weeks.",
        last - first);
  }
  const auto date = [](double week) {
    return base::format_rfc3339(std::llround(week * kMinutesPerWeek * 60'000)).substr(0, 10);
  };
  return absl::StrFormat("The purchases are from %s to %s.", date(first), date(last));
}

}  // namespace bookstore::suggestions
