#include "contracts/methods.h"

#include <gmock/gmock.h>
#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <string>

#include "contracts/callers.h"

namespace bookstore::contracts {
namespace {

using enum failure_policy::TrafficClass;

// Reads the files, because the descriptor pool lacks any service that this test does not use.
size_t count_declared_methods() {
  size_t count = 0;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(BOOKSTORE_SOURCE_DIR "/proto")) {
    if (entry.path().extension() != ".proto") continue;
    std::ifstream file(entry.path());
    for (std::string line; std::getline(file >> std::ws, line);) {
      if (line.starts_with("rpc ")) ++count;
    }
  }
  return count;
}

class Methods : public ::testing::Test {
 protected:
  template <class M>
  void expect(const M& method, std::initializer_list<std::string_view> callers,
              failure_policy::TrafficClass traffic_class) {
    const std::string name = std::string(method.service) + "." + method.name;
    SCOPED_TRACE(name);
    seen_.insert(name);
    const auto* found = google::protobuf::DescriptorPool::generated_pool()->FindMethodByName(name);
    ASSERT_NE(found, nullptr);
    EXPECT_EQ(found->input_type(), M::Request::descriptor());
    EXPECT_EQ(found->output_type(), M::Reply::descriptor());
    EXPECT_FALSE(found->client_streaming() || found->server_streaming());
    const std::set<std::string_view> declared(method.callers.begin(), method.callers.end());
    EXPECT_EQ(declared, std::set<std::string_view>(callers));
    EXPECT_THAT(declared, ::testing::IsSubsetOf(kRoles));
    EXPECT_EQ(to_text(method.traffic_class), to_text(traffic_class));
  }

  std::set<std::string> seen_;
};

// This list repeats the policies in proto/ on purpose: a mistake there must not grant access.
TEST_F(Methods, HaveExactlyTheListedCallersAndTrafficClass) {
  expect(clean_up::kSeal, {"orchestrator"}, kBackground);
  expect(clean_up::kClear, {"orchestrator"}, kBackground);
  expect(verification::kInit, {"orchestrator"}, kCheckout);
  expect(verification::kCheckCard, {"orchestrator"}, kCheckout);
  expect(fraud::kInit, {"orchestrator"}, kCheckout);
  expect(fraud::kReport, {"orchestrator"}, kBackground);
  expect(fraud::kGetAssessment, {"orchestrator"}, kBackground);
  expect(fraud::kPutLabels, {"orchestrator"}, kBackground);
  expect(fraud::kWithdrawLabel, {"orchestrator"}, kBackground);
  expect(fraud::kListLabels, {"orchestrator"}, kBackground);
  expect(fraud::kPutListEntry, {"orchestrator"}, kBackground);
  expect(fraud::kRemoveListEntry, {"orchestrator"}, kBackground);
  expect(fraud::kListEntries, {"orchestrator"}, kBackground);
  expect(fraud::kListModels, {"orchestrator"}, kBackground);
  expect(fraud::kPromoteModel, {"orchestrator"}, kBackground);
  expect(fraud::kDemoteModel, {"orchestrator"}, kBackground);
  expect(suggestions::kInit, {"orchestrator"}, kCheckout);
  expect(suggestions::kSuggest, {"orchestrator"}, kCheckout);
  expect(suggestions::kSimilar, {"orchestrator"}, kBrowse);
  expect(suggestions::kSearch, {"orchestrator"}, kBrowse);
  expect(suggestions::kRecommend, {"orchestrator"}, kBrowse);
  expect(suggestions::kIndexStatus, {"orchestrator", "operator"}, kBackground);
  expect(inventory::kPrepare, {"executor"}, kExecution);
  expect(inventory::kCommit, {"executor"}, kExecution);
  expect(inventory::kAbort, {"executor"}, kExecution);
  expect(payment::kTokenise, {"orchestrator"}, kCheckout);
  expect(payment::kRegisterPaymentMethod, {"orchestrator"}, kCheckout);
  expect(payment::kAuthorise, {"orchestrator"}, kExecution);
  expect(payment::kPrepare, {"executor"}, kExecution);
  expect(payment::kCommit, {"executor"}, kExecution);
  expect(payment::kAbort, {"executor"}, kExecution);
  expect(payment::kSyncRefunds, {"orchestrator"}, kBackground);
  expect(payment::kSimulateSandboxEvent, {"orchestrator"}, kExecution);
  expect(payment::kResolvePayment, {"orchestrator"}, kExecution);
  expect(payment::kListProviderOperations, {"operator"}, kExecution);
  expect(payment::kVoidAuthorisation, {"operator"}, kExecution);
  expect(executor::kSubmit, {"orchestrator"}, kCheckout);
  expect(executor::kGetOrder, {"orchestrator"}, kBackground);
  expect(executor::kRetryOrder, {"orchestrator"}, kBackground);
  expect(executor::kAbortOrder, {"orchestrator"}, kBackground);
  expect(executor::kCancelOrder, {"orchestrator"}, kBackground);
  expect(executor::kDescribeOrder, {"orchestrator"}, kBackground);
  expect(executor::kStatus, {"orchestrator", "operator"}, kBackground);
  expect(executor::kChangeCluster, {"orchestrator", "operator"}, kBackground);
  expect(executor::kConfigure, {"orchestrator", "operator"}, kBackground);
  expect(executor::kListOrders, {"operator"}, kBackground);
  expect(executor::kDeliver, {"executor"}, kConsensus);
  expect(executor::kJoin, {"executor"}, kConsensus);
  EXPECT_EQ(seen_.size(), count_declared_methods()) << "add the new method to this list";
}

}  // namespace
}  // namespace bookstore::contracts
