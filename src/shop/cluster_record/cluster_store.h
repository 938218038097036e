#pragma once

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "base/random.h"
#include "cluster_record/cluster_record.h"
#include "postgres/pool.h"

// The SQL for the schema `executor`. All functions block until their deadline, return the
// database's error, and are thread-safe.

namespace bookstore::cluster_record {

// Applies the writes of `request` and then reads the record. Takes one round trip, so that a frozen
// caller holds no locks. An empty request only reads.
absl::StatusOr<Record> exchange(postgres::Pool& pool, const Request& request,
                                base::Deadline deadline);

// Returns a timeout for exchange() that grows with the number of orders in the request.
base::DurationMs exchange_timeout_ms(const Request& request);

// Returns the id of the cluster; empty before the first bootstrap.
absl::StatusOr<std::string> read_cluster_id(postgres::Pool& pool, base::Deadline deadline);

// Returns the highest fencing token that inventory or payment has received.
absl::StatusOr<uint64_t> highest_fencing_token(postgres::Pool& pool, base::Deadline deadline);

// Closes checkout with the code `reconciling` and makes the participants reject every cluster. When
// this returns, no participant transaction of the current cluster is running. Only
// begin_new_cluster() reverses it. Idempotent.
absl::Status fence_cluster(postgres::Pool& pool, base::Deadline deadline);

// What the caller has learned from surviving members, which may be ahead of the database.
struct NewCluster {
  std::optional<ClusterId> newest_id = {};  // ignored if the database has another lineage
  uint64_t highest_term = 0, highest_index = 0;
  uint32_t expected_voters = 0;  // 0: the first member's --bootstrap-expect
};

// Replaces the cluster with a new one whose log is built from the order rows, clears `closed_code`
// and returns the new id. Every member of the lineage then archives its log, and one of them
// writes the new first snapshot. Its first term is above every fencing token.
//
// Rows that are `submitting` become `accepted`. Rows that need attention, or that a participant
// already knows, become `executing`, so that they cannot be canceled. Before this call, the caller
// may set a row to `executing`; with a reason, the new cluster aborts that order.
absl::StatusOr<ClusterId> begin_new_cluster(postgres::Transaction& transaction,
                                            const NewCluster& known, base::Random& random);

}  // namespace bookstore::cluster_record
