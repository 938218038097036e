#include "tests/chaos/chaos_stats.h"

#include <gtest/gtest.h>

#include "json/json.h"

namespace bookstore::chaos {
namespace {

TEST(ChaosStats, AttributesStallsDuringAndAfterFault) {
  ChaosStats stats;
  stats.record_fault_start("leader", 1'000'000);
  stats.record_fault_start("leader:cut-off", 11'000'000);
  stats.record_fault_end(16'000'000);
  // One in-flight order ends after the kill. A 0.5 s stall follows, and then a longer one.
  std::map<std::string, int64_t> end_us;
  for (const int64_t at_us : {990'000, 1'010'000, 1'510'000, 1'520'000, 9'000'000, 11'200'000,
                              16'900'000, 17'000'000, 18'900'000, 26'000'000, 99'000'000}) {
    stats.record_accepted(std::to_string(at_us), 0, 0);
    end_us[std::to_string(at_us)] = at_us;
  }
  stats.record_order_ends(end_us);
  const auto rows = stats.rows();
  ASSERT_EQ(rows.size(), 3u);
  EXPECT_EQ(rows[0].stalls_us, std::vector<int64_t>{7'480'000})
      << "a stall that starts within 3 s counts in full";
  EXPECT_EQ(rows[1].stalls_us, std::vector<int64_t>{7'100'000}) << "stall after the fault ended";
}

TEST(ChaosStats, AttributesSlowOrderToFirstFaultThatItOverlaps) {
  ChaosStats stats;
  stats.record_accepted("ord_1", 90, 95);
  stats.record_fault_start("leader", 100);
  stats.record_recovery(200);
  stats.record_accepted("ord_2", 210, 215);
  stats.record_fault_start("payment", 300);
  stats.record_recovery(400);
  stats.record_order_ends({{"ord_1", 590}, {"ord_2", 290}});
  EXPECT_EQ(stats.rows()[0].slowest_order_us, 500);
  EXPECT_EQ(stats.rows()[1].slowest_order_us, 0);
}

TEST(ChaosStats, AttributesEventsToPrecedingFault) {
  ChaosStats stats;
  stats.record_accepted("ord_0", 50, 60);  // Before the first fault.
  stats.record_fault_start("payment", 100);
  stats.record_error("503 payment_unavailable", 150);
  stats.record_accepted("ord_1", 110, 190);
  stats.record_recovery(200);
  stats.record_accepted("ord_2", 160, 210);  // After payment has recovered.
  stats.record_fault_start("executor", 300);
  stats.record_accepted("ord_3", 310, 320);
  stats.record_recovery(700);
  stats.record_fault_start("payment", 1'000);
  stats.record_recovery(1'300);
  stats.record_order_violation("ord_2", "ord_2 was charged twice");
  stats.record_order_violation("ord_3", "ord_3 is lost");
  stats.record_order_violation("it_book", "copies are held");
  stats.record_violation_at(1'100, "no response");

  const auto rows = stats.rows();
  ASSERT_EQ(rows.size(), 3u);
  EXPECT_EQ(rows[0].fault, "payment");
  EXPECT_EQ(rows[0].injections, 2);
  EXPECT_EQ(rows[0].accepted, 1);
  EXPECT_EQ(rows[0].errors.at("503 payment_unavailable"), 1);
  EXPECT_EQ(rows[0].total_recovery_us, 400);
  EXPECT_EQ(rows[0].max_recovery_us, 300);
  EXPECT_EQ(rows[0].violations, 2);
  EXPECT_EQ(rows[1].fault, "executor");
  EXPECT_EQ(rows[1].accepted, 1);
  EXPECT_EQ(rows[1].violations, 1);
  EXPECT_EQ(rows[2].fault, "no fault");
  EXPECT_EQ(rows[2].violations, 1) << "violation for an unknown order";
  EXPECT_EQ(stats.accepted_ids().size(), 4u);
  EXPECT_EQ(stats.violations().size(), 4u);
}

TEST(ChaosStats, TableOmitsEmptyNoFaultRow) {
  ChaosStats stats;
  stats.record_fault_start("fraud", 1'000);
  stats.record_recovery(2'001'000);
  const auto cells = chaos_cells(stats.rows());
  ASSERT_EQ(cells.size(), 1u);
  EXPECT_EQ(cells[0][0].text, "fraud");
  EXPECT_EQ(cells[0][2].text, "2.0 s");
}

}  // namespace
}  // namespace bookstore::chaos
