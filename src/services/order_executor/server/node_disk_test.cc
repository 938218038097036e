// Tests that a Node handles a full disk and recovers without a restart.
#include "tests/fakes/order_executor/node_fixture.h"

namespace bookstore::order_executor {
namespace {

class NodeDiskTest : public NodeTest {
 protected:
  // Advances the clock and waits until the node has checked its disk space again.
  void wait_for_disk_check() {
    clock_.advance(2'000);
    auto checked = std::make_shared<std::promise<void>>();
    node_->find({"missing"}, [checked](const auto&) { checked->set_value(); });
    ASSERT_EQ(checked->get_future().wait_for(kWaitTimeout), std::future_status::ready);
  }
};

TEST_F(NodeDiskTest, FullDiskRejectsOnlyNewOrdersUntilSpaceIsFreed) {
  participants_.set_unavailable(true);
  start();
  for (int i = 0; i < 20; ++i) {
    ASSERT_EQ(submit(order(absl::StrCat("before-", i)))->outcome, Node::Outcome::kAccepted);
  }
  disk_->set_no_space(true);
  wait_for_disk_check();
  EXPECT_EQ(submit(order("during"))->outcome, Node::Outcome::kDiskFull);
  EXPECT_EQ(submit(order("before-0"))->outcome, Node::Outcome::kDuplicate);
  EXPECT_TRUE(node_->status().disk_full);
  EXPECT_NE(node_->status().not_ready_reason.find(
                "disk_full: the order executor has 0 MiB left in the simulated disk"),
            std::string::npos)
      << node_->status().not_ready_reason;

  participants_.set_unavailable(false);
  clock_.advance(60'000);
  for (int i = 0; i < 20; ++i) {
    EXPECT_TRUE(wait_for_state(absl::StrCat("before-", i), State::kCompleted)) << i;
  }
  disk_->set_no_space(false);
  wait_for_disk_check();
  EXPECT_EQ(submit(order("during"))->outcome, Node::Outcome::kAccepted);
  EXPECT_TRUE(wait_for_state("during", State::kCompleted));
  EXPECT_EQ(node_->status().not_ready_reason, "");
}

TEST_F(NodeDiskTest, FullDatabaseDiskRejectsNewOrders) {
  start();
  node_->on_database({clock_.wall_ms(), clock_.wall_ms(), {5 << 20, "/var/lib/postgresql"}});
  wait_for_disk_check();
  EXPECT_EQ(submit(order("a"))->outcome, Node::Outcome::kDiskFull);
  EXPECT_NE(node_->status().not_ready_reason.find("PostgreSQL has 5 MiB left in /var/lib"),
            std::string::npos);
  node_->on_database(
      {clock_.wall_ms(), clock_.wall_ms(), {uint64_t{5} << 30, "/var/lib/postgresql"}});
  wait_for_disk_check();
  EXPECT_EQ(submit(order("a"))->outcome, Node::Outcome::kAccepted);
}

}  // namespace
}  // namespace bookstore::order_executor
