#include "learning/data_file.h"

#include <gtest/gtest.h>

#include "base/status.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::learning {
namespace {

using namespace std::string_literals;

// Returns the integers of column b, or the error.
std::string column_b(std::string contents) {
  std::string values;
  const absl::Status status = [&]() -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(const DataFile file, DataFile::parse("f", std::move(contents)));
    BOOKSTORE_ASSIGN_OR_RETURN(const size_t column, file.require_column({"b", "c"}));
    return file.for_each_row([&](const DataFile::Row& row) -> absl::Status {
      BOOKSTORE_ASSIGN_OR_RETURN(const int64_t value, row.integer(column));
      values += std::to_string(value) + " ";
      return absl::OkStatus();
    });
  }();
  return status.ok() ? values : std::string(status.message());
}

// Returns the time, or -1 if it is rejected.
base::WallMs time_of(const std::string& text) {
  base::WallMs time_ms = 0;
  const absl::Status status =
      DataFile::parse("f", "time\n" + text)->for_each_row([&](const DataFile::Row& row) {
        time_ms = row.time_ms(0).value_or(-1);
        return absl::OkStatus();
      });
  EXPECT_OK(status);
  return time_ms;
}

TEST(DataFile, FindsColumnsByAnyNameCaseAndDelimiter) {
  EXPECT_EQ(column_b("a,b\n1,2\n3, 4 \n"), "2 4 ");
  EXPECT_EQ(column_b("\xEF\xBB\xBF C \ta\r\n5\tx\r\n"), "5 ");
}

TEST(DataFile, ErrorsNameTheLineAndColumnButNotTheValue) {
  EXPECT_EQ(column_b("a,b\n1,2\n\n3,secret\n"), "f, line 4, column b: expected a whole number");
  EXPECT_EQ(column_b("a,b\n1\n"), "f, line 2: expected 2 fields as in the header, found 1");
  EXPECT_EQ(column_b("a\n1\n"), "f, line 1: the header needs a column named b or c");
  EXPECT_EQ(column_b(""), "f, line 1: the file is empty; expected a header line");
  EXPECT_TRUE(column_b("a,b\n\"1,2\n").starts_with("f, line 2: "));
}

TEST(DataFile, ReadsGzipAndRejectsEveryTruncation) {
  const std::string compressed =  // "a,b\n1,2\n"
      "\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\x4b\xd4\x49\xe2"
      "\x32\xd4\x31\xe2\x02\x00\x7b\x07\x97\x0a\x08\x00\x00\x00"s;
  EXPECT_EQ(column_b(compressed), "2 ");
  EXPECT_EQ(column_b(compressed + compressed), "f, line 3, column b: expected a whole number");
  for (size_t size = 2; size < compressed.size(); ++size) {
    EXPECT_EQ(column_b(compressed.substr(0, size)),
              "f is a truncated or damaged gzip file; copy it again");
  }
}

TEST(DataFile, ParsesTimesInEveryDocumentedFormat) {
  for (const char* text : {"86400", "1970-01-02", "1970-01-02 00:00:00", "1970-01-02T00:00:00Z",
                           "1970-01-02T02:00:00.000+02:00", "1970-01-02 01:00:00+01"}) {
    EXPECT_EQ(time_of(text), 86'400'000) << text;
  }
}

TEST(DataFile, RejectsTimesThatAreInvalidOrOutOfRange) {
  for (const char* text : {"-1", "1772375400000", "9223372036854775807", "2026-02-30", "01/02/2026",
                           "1969-12-31", "20260101", "202601011430", "infinite-future"}) {
    EXPECT_EQ(time_of(text), -1) << text;
  }
}

TEST(DataFile, RepeatedColumnNameFailsOnlyIfTheColumnIsRead) {
  EXPECT_EQ(column_b("b,B\n1,2\n"),
            "f, line 1: several columns are named b; rename or remove all but one");
  EXPECT_EQ(column_b("a,a,b,,\n1,2,3,,\n"), "3 ");
}

}  // namespace
}  // namespace bookstore::learning
