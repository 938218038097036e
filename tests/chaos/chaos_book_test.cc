#include "tests/chaos/chaos_book.h"

#include <gtest/gtest.h>

#include "json/json.h"

namespace bookstore::chaos {
namespace {

TEST(ChaosStats, AttributesStallsDuringAndAfterFault) {
  ChaosBook book;
  book.began("leader", 1'000'000);
  book.began("leader:cut-off", 11'000'000);
  book.over(16'000'000);
  // One in-flight order ends after the kill. A 0.5 s stall follows, and then a longer one.
  book.ended({990'000, 1'010'000, 1'510'000, 1'520'000, 9'000'000, 11'200'000, 16'900'000,
              17'000'000, 18'900'000, 26'000'000, 99'000'000});
  const auto rows = book.rows();
  ASSERT_EQ(rows.size(), 3u);
  EXPECT_EQ(rows[0].paused_us, std::vector<int64_t>{7'480'000})
      << "a stall that starts within 3 s counts in full";
  EXPECT_EQ(rows[1].paused_us, std::vector<int64_t>{7'100'000}) << "stall after the fault ended";
}

TEST(ChaosStats, AttributesEventsToPrecedingFault) {
  ChaosBook book;
  book.accepted("ord_0", 50, 60);  // Before the first fault.
  book.began("payment", 100);
  book.refused("503 payment_unavailable", 150);
  book.accepted("ord_1", 110, 190);
  book.ready(200);
  book.accepted("ord_2", 160, 210);  // After payment has recovered.
  book.began("executor", 300);
  book.accepted("ord_3", 310, 320);
  book.ready(700);
  book.began("payment", 1'000);
  book.ready(1'300);
  book.violation_of("ord_2", "ord_2 was charged twice");
  book.violation_of("ord_3", "ord_3 is lost");
  book.violation_of("it_book", "copies are held");
  book.violation_at(1'100, "no response");

  const auto rows = book.rows();
  ASSERT_EQ(rows.size(), 3u);
  EXPECT_EQ(rows[0].fault, "payment");
  EXPECT_EQ(rows[0].times, 2);
  EXPECT_EQ(rows[0].accepted, 1);
  EXPECT_EQ(rows[0].refused.at("503 payment_unavailable"), 1);
  EXPECT_EQ(rows[0].ready_us_sum, 400);
  EXPECT_EQ(rows[0].ready_us_max, 300);
  EXPECT_EQ(rows[0].violations, 2);
  EXPECT_EQ(rows[1].fault, "executor");
  EXPECT_EQ(rows[1].accepted, 1);
  EXPECT_EQ(rows[1].violations, 1);
  EXPECT_EQ(rows[2].fault, "no fault");
  EXPECT_EQ(rows[2].violations, 1) << "violation for an unknown order";
  EXPECT_EQ(book.accepted_ids().size(), 4u);
  EXPECT_EQ(book.violations().size(), 4u);
}

TEST(ChaosStats, TableOmitsEmptyNoFaultRow) {
  ChaosBook book;
  book.began("fraud", 1'000);
  book.ready(2'001'000);
  const auto cells = chaos_cells(book.rows());
  ASSERT_EQ(cells.size(), 1u);
  EXPECT_EQ(cells[0][0].text, "fraud");
  EXPECT_EQ(cells[0][2].text, "2.0 s");
}

}  // namespace
}  // namespace bookstore::chaos
