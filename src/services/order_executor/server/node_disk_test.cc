// Tests that a Node handles a full disk and recovers without a restart.
#include "tests/fakes/order_executor/node_fixture.h"

namespace bookstore::order_executor {
namespace {

class NodeDiskTest : public NodeTest {
 protected:
  // Advances the clock and waits until the node has checked its disk space again.
  void let_it_look() {
    clock_.pass(2'000);
    auto turned = std::make_shared<std::promise<void>>();
    node_->find({"nobody"}, [turned](const auto&) { turned->set_value(); });
    ASSERT_EQ(turned->get_future().wait_for(kPatience), std::future_status::ready);
  }
};

TEST_F(NodeDiskTest, FullDiskRejectsOnlyNewOrdersUntilSpaceIsFreed) {
  participants_.set_away(true);
  start();
  for (int i = 0; i < 20; ++i) {
    ASSERT_EQ(submit(order(absl::StrCat("before-", i)))->outcome, Node::Outcome::kAccepted);
  }
  disk_->set_no_space(true);
  let_it_look();
  EXPECT_EQ(submit(order("during"))->outcome, Node::Outcome::kDiskFull);
  EXPECT_EQ(submit(order("before-0"))->outcome, Node::Outcome::kKnown);
  EXPECT_TRUE(node_->status().disk_full);
  EXPECT_NE(node_->status().not_ready_reason.find(
                "disk_full: the order executor has 0 MiB left in the simulated disk"),
            std::string::npos)
      << node_->status().not_ready_reason;

  participants_.set_away(false);
  clock_.pass(60'000);
  for (int i = 0; i < 20; ++i) {
    EXPECT_TRUE(reaches(absl::StrCat("before-", i), State::kCompleted)) << i;
  }
  disk_->set_no_space(false);
  let_it_look();
  EXPECT_EQ(submit(order("during"))->outcome, Node::Outcome::kAccepted);
  EXPECT_TRUE(reaches("during", State::kCompleted));
  EXPECT_EQ(node_->status().not_ready_reason, "");
}

TEST_F(NodeDiskTest, FullDatabaseDiskRejectsNewOrders) {
  start();
  node_->on_database({clock_.wall_ms(), clock_.wall_ms(), {5 << 20, "/var/lib/postgresql"}});
  let_it_look();
  EXPECT_EQ(submit(order("a"))->outcome, Node::Outcome::kDiskFull);
  EXPECT_NE(node_->status().not_ready_reason.find("PostgreSQL has 5 MiB left in /var/lib"),
            std::string::npos);
  node_->on_database(
      {clock_.wall_ms(), clock_.wall_ms(), {uint64_t{5} << 30, "/var/lib/postgresql"}});
  let_it_look();
  EXPECT_EQ(submit(order("a"))->outcome, Node::Outcome::kAccepted);
}

}  // namespace
}  // namespace bookstore::order_executor
