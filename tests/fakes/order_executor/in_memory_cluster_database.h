#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "base/random.h"
#include "cluster_record/cluster_record.h"

namespace bookstore::order_executor {

// An in-memory model of the SQL in cluster_record/cluster_store.h and of the functions in the
// schema `executor`, for tests and the simulator. The tables are public, and a copy is a backup.
// `now_ms` is the database's clock. Not thread-safe.
struct InMemoryClusterDatabase {
  struct Order {
    cluster_record::OrderRow row;
    base::WallMs accept_before_ms = 0;
    bool known_to_payment = false;
  };

  // The fields of cluster_record::NewCluster, whose header needs PostgreSQL.
  struct NewCluster {
    std::optional<cluster_record::ClusterId> newest_id = {};
    uint64_t highest_term = 0, highest_index = 0;
    uint32_t expected_voters = 0;
  };

  cluster_record::Record exchange(const cluster_record::Request& request, base::WallMs now_ms);

  // Returns false, and changes nothing, where the SQL function raises an error.
  bool record_projection(uint64_t known, uint64_t newest);
  void close_checkout(std::string_view code);
  void fence_cluster();
  cluster_record::ClusterId begin_new_cluster(const NewCluster& known, base::WallMs now_ms,
                                              base::Random& random);

  // Returns true if the participants execute the calls of `cluster_id`.
  bool accepts(std::string_view cluster_id) const {
    return fence_cluster_id.empty() || fence_cluster_id == cluster_id;
  }

  cluster_record::ClusterRow cluster = {};
  std::map<uint64_t, cluster_record::MemberRow> members = {};
  std::map<ids::OrderId, Order> orders = {};

  // The fence rows of inventory and payment.
  std::string fence_cluster_id = {};
  uint64_t highest_fence = 0;
};

}  // namespace bookstore::order_executor
