#include "cluster_record/cluster_store.h"

#include <gtest/gtest.h>

#include "tests/fakes/order_executor/in_memory_cluster_database.h"
#include "tests/fakes/orders/store_fixture.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::cluster_record {
namespace {

using orders::State;

class ClusterStoreTest : public orders::OrdersStore {
 protected:
  void SetUp() override {
    OrdersStore::SetUp();
    if (IsSkipped()) return;
    sql("TRUNCATE executor.cluster, executor.member, inventory.participant;"
        "INSERT INTO executor.cluster DEFAULT VALUES;"
        "UPDATE inventory.fencing_token SET cluster_id = '', highest = 0;"
        "UPDATE payment.fencing_token SET cluster_id = '', highest = 0");
  }
  static Record run(const Request& request = {}) {
    auto record = exchange(database().pool(), request, deadline());
    EXPECT_OK(record);
    return record.value_or(Record());
  }
  ClusterId replace(const NewCluster& known = {}) {
    ClusterId id;
    const absl::Status status = postgres::in_transaction(
        database().pool(), deadline(), [&](postgres::Transaction& transaction) {
          const auto begun = begin_new_cluster(transaction, known, random_);
          if (begun.ok()) id = *begun;
          return begun.status();
        });
    EXPECT_OK(status);
    return id;
  }
  // Returns the cluster id that both participants accept.
  static std::string accepted_cluster() {
    static constexpr postgres::Statement kAccepted{
        "SELECT cluster_id FROM inventory.fencing_token UNION SELECT cluster_id FROM "
        "payment.fencing_token"};
    const auto rows = database().pool().query(kAccepted, {}, deadline()).value();
    EXPECT_EQ(rows.rows(), 1u);
    return rows.row_or_die().text("cluster_id");
  }
  ids::OrderId order_in(State state, uint64_t index, const std::string& reason = "") {
    const ids::OrderId id = submitting().order_id;
    const orders::Transition transition{id, state, reason, index};
    if (state != State::kSubmitting) {
      EXPECT_OK(store_->project({&transition, 1}, deadline()));
    }
    return id;
  }
};

TEST_F(ClusterStoreTest, DrillCannotBeFencedOrReplacedUntilItEnds) {
  sql("SELECT executor.begin_drill(); SELECT executor.close_checkout('restored')");
  EXPECT_FALSE(fence_cluster(database().pool(), deadline()).ok());
  const auto begin = [&](postgres::Transaction& transaction) {
    return begin_new_cluster(transaction, {}, random_).status();
  };
  EXPECT_FALSE(postgres::in_transaction(database().pool(), deadline(), begin).ok());
  EXPECT_EQ(run().cluster.closed_code, kDrill);
  sql("SELECT executor.end_drill()");
  EXPECT_EQ(run().cluster.closed_code, kRestored);
}

// The contract of the simulator's database.
TEST_F(ClusterStoreTest, RandomRequestsHaveTheSameEffectAsInMemory) {
  order_executor::InMemoryClusterDatabase model;
  const std::string ids[] = {"000000000000000a-5", "000000000000000b-7"};
  for (int step = 0; step < 300; ++step) {
    const auto pick = [&](uint64_t count) { return random_.below(count); };
    Request request{.cluster_id = pick(4) == 0 ? ids[pick(2)] : model.cluster.id,
                    .expected_incarnation = pick(3)};
    if (pick(2) == 0)
      request.member = {1 + pick(3), pick(3), "host:1", 0, pick(9), pick(9), pick(9)};
    if (pick(4) == 0) {
      request.cluster = {.version = model.cluster.version - static_cast<int64_t>(pick(2)),
                         .id = ids[pick(2)],
                         .phase = static_cast<Phase>(1 + pick(3)),
                         .first_member = pick(3),
                         .expected_voters = 3};
    }
    if (step > 20 && step % 50 == 0) {
      ASSERT_OK(fence_cluster(database().pool(), deadline()));
      model.fence_cluster();
    } else if (step > 20 && step % 50 == 10) {
      // A generation in the future makes the id independent of the database's clock.
      ClusterId newest = *ClusterId::parse(model.cluster.id);
      newest.generation = 9'000'000'000 + step;
      replace({newest, 4, 40, 2});
      model.begin_new_cluster({newest, 4, 40, 2}, 0, random_);
    }
    Record stored = run(request);
    const Record modelled = model.exchange(request, 0);
    stored.cluster.first_time_ms = modelled.cluster.first_time_ms;
    ASSERT_EQ(stored.cluster, modelled.cluster) << "step " << step;
    ASSERT_EQ(stored.members, modelled.members) << "step " << step;
    ASSERT_EQ(accepted_cluster(), model.fence_cluster_id) << "step " << step;
  }
}

TEST_F(ClusterStoreTest, NewClusterTakesOverEveryUnfinishedOrder) {
  const std::map<ids::OrderId, std::pair<State, std::string>> expected = {
      {order_in(State::kSubmitting, 0), {State::kAccepted, ""}},
      {order_in(State::kAccepted, 5), {State::kAccepted, ""}},
      {order_in(State::kAccepted, 6), {State::kExecuting, ""}},  // inventory holds its stock
      {order_in(State::kExecuting, 7, "canceled"), {State::kExecuting, "canceled"}},
      {order_in(State::kNeedsAttention, 8, "payment: capture_declined"), {State::kExecuting, ""}}};
  order_in(State::kCompleted, 90);
  sql("INSERT INTO inventory.participant (order_id, state, fencing_token, book_ids, quantities, "
      "clock) "
      "SELECT order_id, 'prepared', 0, '{}', '{}', '' FROM orders.orders WHERE executor_index = 6;"
      "UPDATE payment.fencing_token SET highest = 5000");

  const ClusterId id = replace();

  const Record record = run({.orders = OrderSelection::kForNewCluster});
  EXPECT_EQ(record.cluster.id, id.to_string());
  EXPECT_EQ(accepted_cluster(), id.to_string());
  EXPECT_GT(record.cluster.first_term, 5'000u);
  EXPECT_GT(record.cluster.first_time_ms, record.now_ms + 100'000) << "past every accept_before";
  ASSERT_EQ(record.orders.size(), expected.size());
  uint64_t previous = 90;
  for (const OrderRow& row : record.orders) {
    EXPECT_EQ(std::pair(row.state, row.reason), expected.at(row.id));
    EXPECT_GE(row.executor_index, std::exchange(previous, row.executor_index) + 3);
    EXPECT_EQ(row.book_ids, (std::vector<std::string>{"bk_0002", "bk_0001"}));
    EXPECT_EQ(row.quantities, (std::vector<int64_t>{2, 1}));
  }
  EXPECT_GT(record.cluster.first_index, previous + 1);
}

TEST_F(ClusterStoreTest, NewClusterKeepsTheLineageAndIgnoresForeignIds) {
  const ClusterId first = replace();
  const ClusterId second = replace({.newest_id = ClusterId{"ffffffffffffffff", 9'000'000'000}});
  EXPECT_EQ(second.lineage, first.lineage);
  EXPECT_GT(second.generation, first.generation);
  EXPECT_LT(second.generation, 9'000'000'000);
}

TEST_F(ClusterStoreTest, ComparisonReadsUnfinishedAndRequestedOrders) {
  order_in(State::kSubmitting, 0);
  order_in(State::kFailed, 3, "out_of_stock");
  const ids::OrderId unfinished = order_in(State::kAccepted, 4);
  const ids::OrderId requested = order_in(State::kCompleted, 5);

  const Record record = run({.orders = OrderSelection::kForComparison,
                             .order_ids = {unfinished.value, requested.value, "ord_unknown"}});

  std::multiset<ids::OrderId> ids;
  for (const OrderRow& row : record.orders) ids.insert(row.id);
  EXPECT_EQ(ids, (std::multiset{unfinished, requested}));
}

}  // namespace
}  // namespace bookstore::cluster_record
