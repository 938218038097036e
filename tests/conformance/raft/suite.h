#pragma once

#include <memory>
#include <string>

#include "tests/conformance/raft/script.h"

namespace bookstore::raft_conformance {

// Suite executes the commands of one conformance script in order, keeping state between them.
class Suite {
 public:
  virtual ~Suite() = default;
  // Executes `command` and returns its output in the script's format.
  virtual std::string run(const Command& command) = 0;
  // Returns the part of `output` that is compared. Applied to both expected and actual output.
  virtual std::string normalize(const std::string& output) const = 0;
};

// Tests commit indexes and vote results of majority and joint quorums.
std::unique_ptr<Suite> make_quorum_suite();
// Tests raft::Changer.
std::unique_ptr<Suite> make_confchange_suite();
// Tests complete nodes with storage and a simulated network.
std::unique_ptr<Suite> make_interaction_suite();

}  // namespace bookstore::raft_conformance
