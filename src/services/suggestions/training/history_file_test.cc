#include "suggestions/training/history_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::suggestions {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

absl::StatusOr<History> history_of(const std::string& orders, const std::string& books = "",
                                   const HistoryFileOptions& options = {}) {
  HistoryBuilder builder;
  if (!books.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto file, learning::DataFile::parse("books.csv", books));
    BOOKSTORE_RETURN_IF_ERROR(read_books(file, builder));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, learning::DataFile::parse("orders.csv", orders));
  BOOKSTORE_RETURN_IF_ERROR(read_orders(file, options, !books.empty(), builder).status());
  return std::move(builder).build();
}

// Returns "CUSTOMER@WEEK BOOK…" for each order, with a question mark if the shop does not know it.
std::vector<std::string> describe_orders(const absl::StatusOr<History>& history) {
  if (!history.ok()) return {base::describe(history.status())};
  std::vector<std::string> lines;
  for (const History::Order& order : history->orders) {
    lines.push_back(absl::StrCat(order.customer, "@", order.week, order.known ? "" : "?"));
    for (const Item item : order.items)
      absl::StrAppend(&lines.back(), " ", history->books[item].id);
  }
  return lines;
}

TEST(HistoryFile, DatedRowsAreSortedAndMergedAndRepeatPurchasesDropped) {
  EXPECT_THAT(describe_orders(history_of("customer,book,time\n"
                                         "ada,c a,1970-01-15\n"
                                         "ada,b,1970-01-08\n"
                                         "ada,a,1970-01-08\n"
                                         "bob,a,1970-01-08\n"
                                         "bob,a,1970-01-22\n")),
              ElementsAre("0@1 a b", "1@1 a", "0@2 c"));
  EXPECT_THAT(describe_orders(history_of("minute,customer,items\n5040,7,2 1\n")),
              ElementsAre("0@0.5 1 2"));
}

TEST(HistoryFile, UndatedRowsAreSpreadOverThePeriod) {
  EXPECT_THAT(describe_orders(history_of("reader,book,seen\n1,a,1\n1,b,0\n", "",
                                         {.known_column = "Seen", .weeks = 10})),
              ElementsAre("0@0 a", "0@5? b"));
}

// Reads `orders` for a catalogue with the book "a". Returns the period and the number of unknown
// ids, or the error.
std::string summary_of(const std::string& orders, const HistoryFileOptions& options = {}) {
  HistoryBuilder builder;
  builder.add_book({.id = "a"});
  const auto summary =
      read_orders(*learning::DataFile::parse("orders.csv", orders), options, false, builder);
  if (!summary.ok()) return base::str(summary.status().message());
  return absl::StrCat(describe_period(std::move(builder).build(), summary->times), " ",
                      summary->unknown_book_ids);
}

TEST(HistoryFile, CommonNamesOfTheTimeColumnGiveThePeriod) {
  for (const std::string name :
       {"time", "ordered_at", "Order_Date", "date", "created_at", "timestamp"}) {
    EXPECT_EQ(summary_of("customer,book," + name + "\nada,a,2024-03-05\nbob,a,2023-01-31\n",
                         {.times_required = true}),
              "The purchases are from 2023-01-31 to 2024-03-05. 0");
  }
  EXPECT_EQ(summary_of("customer,book,minute\nada,a,10\nbob,a,5050\n", {.times_required = true}),
            "The purchases cover 0.5 weeks. 0");
}

TEST(HistoryFile, MissingTimeColumnIsReportedOrRejected) {
  const std::string orders = "customer,book,when\nada,a,2024-03-05\n";
  EXPECT_THAT(summary_of(orders), HasSubstr("rows are taken as oldest first"));
  EXPECT_THAT(summary_of(orders, {.times_required = true}),
              AllOf(HasSubstr("orders.csv has no time column"), HasSubstr("--weeks")));
}

TEST(HistoryFile, UnknownBookIdsAreCountedAndRejectedIfTheyAreTheMajority) {
  EXPECT_THAT(summary_of("customer,book\nada,a b\nbob,b\n", {.most_books_required = true}),
              testing::EndsWith(". 1"));
  EXPECT_THAT(summary_of("customer,book\nada,a b c\n"), testing::EndsWith(". 2"));
  EXPECT_THAT(summary_of("customer,book\nada,a b c\n", {.most_books_required = true}),
              AllOf(HasSubstr("2 of 3 book ids"), HasSubstr("--books")));
}

TEST(HistoryFile, BooksHaveListsOfAuthorsAndSubjects) {
  const auto history =
      history_of("customer,book\nada,b\n", "id,title,authors,subjects\nb,T,X; Y,z\na,U,,\n");
  ASSERT_OK(history);
  EXPECT_THAT(history->books,
              ElementsAre(Book{"a", "U", {}, {}, ""}, Book{"b", "T", {"X", "Y"}, {"z"}, ""}));
}

TEST(HistoryFile, InvalidRowIsRejectedWithItsLineAndColumn) {
  const auto error = [](const std::string& orders, const std::string& books = "") {
    return base::str(history_of(orders, books).status().message());
  };
  const auto names = [](const char* file, const char* column) {
    return AllOf(HasSubstr(file), HasSubstr("line 3"), HasSubstr(absl::StrCat("column ", column)));
  };
  EXPECT_THAT(error("customer,book\nada,a\n,a\n"), names("orders.csv", "customer"));
  EXPECT_THAT(error("customer,book\nada,a\nada,\n"), names("orders.csv", "book"));
  EXPECT_THAT(error("customer,book\nada,a\nada,a/b\n"), names("orders.csv", "book"));
  EXPECT_THAT(error("customer,book,time\nada,a,0\nada,b,May\n"), names("orders.csv", "time"));
  EXPECT_THAT(error("customer,book,minute\nada,a,0\nada,b,1e300\n"), names("orders.csv", "minute"));
  EXPECT_THAT(error("customer,book\nada,a\nada,b\n", "id,title\na,T\n"),
              names("orders.csv", "book"));
  EXPECT_THAT(error("customer,book\nada,a\n", "id,title\na,T\na,U\n"), names("books.csv", "id"));
  EXPECT_THAT(error("name,book\nada,a\n"), HasSubstr("customer"));
}

}  // namespace
}  // namespace bookstore::suggestions
