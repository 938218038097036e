#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "executor_client/client.h"
#include "json/json.h"

namespace bookstore::executor_client {

// The order executor's group as one picture, out of what each member says of itself. Pure.
struct GroupReport {
  struct Row {
    uint64_t id = 0;  // 0: it did not answer, and nobody knows it
    std::string address;
    std::string role;  // leader, follower, learner, outside, silent
    uint64_t term = 0, last = 0, committed = 0, applied = 0, snapshot = 0;
    uint64_t behind = 0;  // entries that the leader has and it has not
    std::string version;
    uint32_t reads = 0;  // the newest format that it does; 0: nobody knows
    // The last entry after which states were compared, and its own; 0: not yet.
    uint64_t compared = 0, state = 0;
    std::string problem;     // in its own words, or why it does not answer
    double sync_p99_ms = 0;  // of its log's writes, over the last minute
  };
  std::string name;     // that all members share; empty: nobody says
  uint64_t leader = 0;  // 0: nobody leads
  uint64_t term = 0;
  uint64_t quorum = 0;  // members that decide together; 0: nobody says who belongs to the group
  uint32_t format = 0;  // of what the group writes; 0: nobody says
  uint64_t waiting = 0, executing = 0, parked = 0;  // orders, at the leader
  std::vector<Row> members;                         // by id
  // What is wrong and what helps, one sentence each; empty: all is well.
  std::vector<std::string> why;
};

GroupReport report_group(const std::vector<MemberStatus>& members);
json::Object to_json(const GroupReport& report);

// Addresses that the members name and `members` lacks.
std::vector<std::string> further_addresses(const std::vector<MemberStatus>& members);

}  // namespace bookstore::executor_client
