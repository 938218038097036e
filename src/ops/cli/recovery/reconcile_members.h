#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "cli/recovery/reconcile_plan.h"
#include "cluster_record/cluster_store.h"
#include "executor_client/client.h"

namespace bookstore::cli::reconcile {

// What the executor's members report, relative to the database's cluster.
struct Survey {
  std::vector<std::string> logs;  // addresses of the members that have a log of this shop
  std::string leader;             // address; empty if no fully formed cluster has a leader
  std::string closed_reason;      // empty if neither the database nor a member reports a closure
  bool leader_closed = false;     // the leader itself has stopped executing
  bool drill = false;             // the database is a restore drill
  bool all_responded = true;
  bool log_expected = true;     // false after a restore, and until the cluster has been formed
  bool database_older = false;  // the closure may be caused by a rollback of the database
  std::vector<std::string> warnings;  // one for each member that is unreachable or foreign
  cluster_record::NewCluster known;

  bool checkout_open() const { return !leader.empty() && closed_reason.empty(); }
};

// Performs no I/O.
Survey survey_members(const cluster_record::ClusterRow& cluster,
                      const std::vector<executor_client::MemberStatus>& members);

// Returns FailedPrecondition, with the command to run instead, unless the survey permits
// `reconcile` or, with `force_new`, `cluster force-new`.
absl::Status check_survey(const Survey& survey, bool force_new);

// Adds the orders in the log of the member at `address` to `records`. Of two states of an order,
// the one with the higher index is kept. Each page has its own deadline.
absl::Status add_logged_orders(const std::string& address, const base::Clock& clock,
                               base::Random& random, Records& records);

}  // namespace bookstore::cli::reconcile
