// Tests for the text forms in describe.h, option validation and reads on a candidate.
#include "raft/describe.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "raft/log/memory_storage.h"
#include "raft/node.h"

namespace bookstore::raft {
namespace {

TEST(Describe, StepResultsHaveDistinctMessages) {
  std::set<std::string> messages;
  for (const StepResult result :
       {StepResult::kOk, StepResult::kProposalDropped, StepResult::kConfChangeRejected,
        StepResult::kReadDropped, StepResult::kLocalMessage, StepResult::kUnknownPeer,
        StepResult::kMalformed, StepResult::kLogInconsistent, StepResult::kSecondLeader}) {
    messages.insert(name_of(result));
  }
  EXPECT_EQ(messages.size(), 9u);
}

TEST(Describe, ReadyListsReadStates) {
  Ready ready;
  ready.read_states = {{7, Payload("ab")}, {8, Payload("c")}};
  EXPECT_EQ(describe(ready), "Ready MustSync=false:\nReadStates [{7 [97 98]} {8 [99]}]\n");
}

TEST(Options, RejectsInflightBytesBelowAppendBytes) {
  Options options;
  options.id = 1;
  EXPECT_EQ(options.validation_error(), "");
  options.max_inflight_bytes = options.max_append_bytes - 1;
  EXPECT_NE(options.validation_error().find("max_inflight_bytes"), std::string::npos);
}

TEST(Candidate, DropsReadsWithoutLeader) {
  MemoryStorage storage(ConfState{{1, 2, 3}, {}, {}, {}, false});
  base::SeededRandom random(1);
  Options options;
  options.id = 1;
  Node node(options, storage, random);
  node.campaign();
  EXPECT_EQ(node.read_index("read"), StepResult::kReadDropped);
}

}  // namespace
}  // namespace bookstore::raft
