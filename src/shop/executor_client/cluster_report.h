#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cluster_record/cluster_record.h"
#include "executor_client/client.h"
#include "json/json.h"

namespace bookstore::executor_client {

// A summary of the order executor's Raft cluster, built from the members' Status replies. Shown by
// the `./bookstore cluster` commands and the admin API.
struct ClusterReport {
  struct Row {
    uint64_t id = 0;  // 0 if the member is unreachable and its id is unknown
    std::string address;
    // leader, follower, learner, non_member, starting, lost_entries, refused, foreign (a member of
    // another cluster) or unreachable
    std::string role;
    contracts::executor::StatusReply status;  // empty if the member is unreachable
    uint64_t lag_entries = 0;                 // log entries behind the leader
    std::string problem;  // as reported by the member, or the error of the Status call
  };
  std::string name;                 // cluster name; empty without a leader
  std::string cluster_id;           // the leader's, or else a member's; empty if unknown
  cluster_record::Closure closure;  // see closure_of()
  bool leader_conflict = false;     // see leader_conflict()
  uint64_t leader = 0;              // member id; 0 without a leader
  uint64_t term = 0;
  uint64_t quorum = 0;  // voters needed for a majority; 0 if the membership is unknown
  uint32_t format = 0;  // data format version that the cluster writes; 0 without a leader
  // Orders that are queued, in two-phase commit, and in need of attention.
  uint64_t waiting = 0, executing = 0, needs_attention = 0;  // order counts on the leader
  std::vector<Row> members;                                  // sorted by id
  // One message per problem, with the remedy where known. Empty if the cluster is healthy.
  std::vector<std::string> issues;
};

// Returns why checkout is closed, or an empty closure. The leader decides. Without a leader, any
// member's closure counts, unless the members can elect a leader without a closure. Members that
// are behind count only as a majority.
cluster_record::Closure closure_of(const std::vector<MemberStatus>& members);

// Returns a message if two members are leaders in the same term or of different clusters, or else
// an empty string. A deposed leader that has not noticed the later term yet is not a conflict.
std::string leader_conflict(const std::vector<MemberStatus>& members);

// Builds the report from the result of Client::status(). Performs no I/O.
ClusterReport report_cluster(const std::vector<MemberStatus>& members);
// Returns the report in the `Cluster` schema of schemas.json.
json::Object to_json(const ClusterReport& report);

// Returns the addresses that appear in active members' replies but are not in `members`, sorted.
std::vector<std::string> undiscovered_addresses(const std::vector<MemberStatus>& members);

}  // namespace bookstore::executor_client
