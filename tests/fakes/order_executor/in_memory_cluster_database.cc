#include "tests/fakes/order_executor/in_memory_cluster_database.h"

#include <algorithm>
#include <set>

#include "cluster_record/cluster_record.h"

namespace bookstore::order_executor {
namespace {

using cluster_record::ClusterId;
using cluster_record::OrderRow;
using cluster_record::OrderSelection;
using cluster_record::Request;

// The same values as in cluster_store.cc.
constexpr uint64_t kTermGap = 1'000;
constexpr uint64_t kIndexGap = 1'000'000;
constexpr uint64_t kIndexesPerOrder = 3;

void write_cluster_row(const cluster_record::ClusterRow& row, InMemoryClusterDatabase& database) {
  cluster_record::ClusterRow& cluster = database.cluster;
  if (row.version != cluster.version || cluster.closed_code == cluster_record::kReconciling) return;
  ++cluster.version;
  cluster.id = row.id;
  cluster.phase = row.phase;
  cluster.first_member = row.first_member;
  cluster.expected_voters = row.expected_voters;
  database.fence_cluster_id = row.id;
}

void write_member_row(const Request& request, InMemoryClusterDatabase& database) {
  if (request.cluster_id != database.cluster.id) return;
  const auto [found, inserted] = database.members.try_emplace(request.member->id);
  cluster_record::MemberRow& row = found->second;
  if (!inserted && row.incarnation != request.expected_incarnation) return;
  const uint64_t heartbeats = inserted ? 0 : row.heartbeats + 1;
  row = *request.member;
  row.heartbeats = heartbeats;
}

std::vector<OrderRow> read_order_rows(const Request& request,
                                      const InMemoryClusterDatabase& database) {
  std::vector<OrderRow> rows;
  const std::set<std::string> listed(request.order_ids.begin(), request.order_ids.end());
  for (const auto& [id, order] : database.orders) {
    const OrderRow& row = order.row;
    const bool runs =
        row.state == orders::State::kAccepted || row.state == orders::State::kExecuting;
    if (request.orders == OrderSelection::kForNewCluster) {
      if (runs) rows.emplace_back(row).known_to_inventory = false;
    } else if (runs || row.state == orders::State::kNeedsAttention || listed.contains(id.value)) {
      rows.push_back({id, row.state, row.executor_index, row.known_to_inventory});
    }
  }
  std::ranges::stable_sort(rows, {}, &OrderRow::executor_index);
  return rows;
}

// Numbers the unfinished rows after `index` and returns the last number.
uint64_t resubmit_order_rows(uint64_t index, InMemoryClusterDatabase& database) {
  using enum orders::State;
  for (auto& [id, order] : database.orders) {
    OrderRow& row = order.row;
    const bool begun = row.state == kExecuting || row.state == kNeedsAttention;
    if (!begun && row.state != kSubmitting && row.state != kAccepted) continue;
    if (row.state != kExecuting) row.reason.clear();
    row.state = begun || row.known_to_inventory || order.known_to_payment ? kExecuting : kAccepted;
    row.executor_index = index += kIndexesPerOrder;
  }
  return index;
}

}  // namespace

cluster_record::Record InMemoryClusterDatabase::exchange(const Request& request,
                                                         base::WallMs now_ms) {
  if (request.cluster) write_cluster_row(*request.cluster, *this);
  if (request.member) write_member_row(request, *this);
  cluster_record::Record record{.cluster = cluster, .now_ms = now_ms};
  for (const auto& [id, row] : members) record.members.push_back(row);
  if (request.orders != OrderSelection::kNone) record.orders = read_order_rows(request, *this);
  return record;
}

bool InMemoryClusterDatabase::record_projection(uint64_t known, uint64_t newest) {
  if (cluster.projected_index < known) return false;
  cluster.projected_index = std::max(cluster.projected_index, newest);
  return true;
}

void InMemoryClusterDatabase::close_checkout(std::string_view code) {
  if (!cluster.closed_code.empty()) return;
  cluster.closed_code = code;
  ++cluster.version;
}

void InMemoryClusterDatabase::fence_cluster() {
  fence_cluster_id = cluster.closed_code = cluster_record::kReconciling;
  ++cluster.version;
}

ClusterId InMemoryClusterDatabase::begin_new_cluster(const NewCluster& known, base::WallMs now_ms,
                                                     base::Random& random) {
  ClusterId id =
      ClusterId::parse(cluster.id).value_or(known.newest_id.value_or(ClusterId::create(random, 0)));
  if (known.newest_id && known.newest_id->lineage == id.lineage) {
    id.generation = std::max(id.generation, known.newest_id->generation);
  }
  id.generation = std::max(id.generation + 1, now_ms / 1'000);

  uint64_t term = std::max({cluster.first_term, highest_fence, known.highest_term});
  uint64_t index = std::max({cluster.first_index, cluster.projected_index, known.highest_index});
  base::WallMs time_ms = now_ms;
  for (const auto& [member, row] : members) {
    term = std::max(term, row.term);
    index = std::max(index, row.applied_index);
  }
  for (const auto& [order_id, order] : orders) {
    index = std::max(index, order.row.executor_index);
    time_ms = std::max(time_ms, order.accept_before_ms);
  }
  index = resubmit_order_rows(index + kIndexGap, *this) + kIndexesPerOrder;
  members.clear();
  cluster = {.version = cluster.version + 1,
             .id = id.to_string(),
             .phase = cluster_record::Phase::kPending,
             .expected_voters = known.expected_voters,
             .first_term = term + kTermGap,
             .first_index = index,
             .first_time_ms = time_ms + 1,
             .projected_index = index};
  fence_cluster_id = cluster.id;
  return id;
}

}  // namespace bookstore::order_executor
