#include "orchestrator/admin_api/fraud_formats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/status.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kLabelHeader[] = "order_id,label,source,known_at\n";
constexpr char kLabelledOrder[] = "ord_01J0000000000000000000000A";

std::string label_line(const std::string& fields = "fraud,chargeback,") {
  return std::string(kLabelledOrder) + "," + fields + "\n";
}

std::string label_file_error(const std::string& contents) {
  return base::str(parse_label_file(contents).status().message());
}

TEST(LabelFile, SpreadsheetExportIsReadWithItsLineNumbers) {
  const std::string id = kLabelledOrder;
  const auto file =
      parse_label_file("\xEF\xBB\xBFSource;Amount;Order;Label;Date\r\nRefund;9,50;" + id +
                       ";Fraud;2026-03-14\r\n\r\nreview;;" + id + ";genuine;\r\n");
  ASSERT_OK(file);
  ASSERT_THAT(file->lines, ::testing::ElementsAre(2, 4));
  const contracts::fraud::Label& first = file->request.labels(0).label();
  EXPECT_EQ(first.order_id(), id);
  EXPECT_TRUE(first.fraud());
  EXPECT_EQ(first.source(), contracts::fraud::LABEL_SOURCE_REFUND);
  EXPECT_EQ(base::format_rfc3339(first.known_at_ms()), "2026-03-14T00:00:00.000Z");
  EXPECT_FALSE(file->request.labels(1).label().fraud());
  EXPECT_EQ(file->request.labels(1).label().known_at_ms(), 0);
}

TEST(LabelFile, InvalidFieldIsNamedButNotQuoted) {
  const std::string card = "4012888888881881";
  for (const auto& [line, column] : std::vector<std::pair<std::string, std::string>>{
           {card + ",fraud,chargeback,\n", "order_id"},
           {label_line(card + ",chargeback,"), "label"},
           {label_line("fraud," + card + ","), "source"},
           {label_line("fraud,chargeback," + card), "known_at"}}) {
    const std::string error = label_file_error(kLabelHeader + label_line() + line);
    EXPECT_THAT(error, ::testing::HasSubstr("line 3, column " + column));
    EXPECT_THAT(error, ::testing::Not(::testing::HasSubstr(card)));
  }
  EXPECT_THAT(label_file_error("order_id,source\n"), ::testing::HasSubstr("column named label"));
}

TEST(LabelFile, LabelAfterTheLimitIsRejected) {
  std::string contents = kLabelHeader;
  for (size_t i = 0; i < LabelFile::kLabelsMax; ++i) contents += label_line();
  EXPECT_OK(parse_label_file(contents));
  EXPECT_THAT(label_file_error(contents + label_line()), ::testing::HasSubstr("line 5002"));
}

}  // namespace
}  // namespace bookstore::orchestrator
