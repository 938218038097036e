#include "contracts/methods.h"

#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

namespace bookstore::contracts {
namespace {

class Methods : public ::testing::Test {
 protected:
  template <class M>
  void expect_described(const M& method) {
    const auto* pool = google::protobuf::DescriptorPool::generated_pool();
    const auto* found = pool->FindMethodByName(std::string(method.service) + "." + method.name);
    ASSERT_NE(found, nullptr) << method.service << "." << method.name;
    EXPECT_EQ(found->input_type(), M::Request::descriptor()) << found->full_name();
    EXPECT_EQ(found->output_type(), M::Reply::descriptor()) << found->full_name();
    EXPECT_FALSE(found->client_streaming() || found->server_streaming());
    seen_.insert(found->full_name());
  }

  std::set<std::string> seen_;
};

TEST_F(Methods, MatchProtoDescriptors) {
  expect_described(clean_up::kSeal);
  expect_described(clean_up::kClear);
  expect_described(verification::kInit);
  expect_described(verification::kCheckCard);
  expect_described(fraud::kInit);
  expect_described(fraud::kReport);
  expect_described(fraud::kGetAssessment);
  expect_described(fraud::kPutLabels);
  expect_described(fraud::kWithdrawLabel);
  expect_described(fraud::kListLabels);
  expect_described(fraud::kPutListEntry);
  expect_described(fraud::kRemoveListEntry);
  expect_described(fraud::kListEntries);
  expect_described(fraud::kListModels);
  expect_described(fraud::kPromoteModel);
  expect_described(fraud::kDemoteModel);
  expect_described(suggestions::kInit);
  expect_described(suggestions::kSuggest);
  expect_described(suggestions::kSimilar);
  expect_described(suggestions::kSearch);
  expect_described(suggestions::kRecommend);
  expect_described(suggestions::kIndexStatus);
  expect_described(inventory::kPrepare);
  expect_described(inventory::kCommit);
  expect_described(inventory::kAbort);
  expect_described(payment::kTokenise);
  expect_described(payment::kRegisterPaymentMethod);
  expect_described(payment::kAuthorise);
  expect_described(payment::kPrepare);
  expect_described(payment::kCommit);
  expect_described(payment::kAbort);
  expect_described(payment::kSyncRefunds);
  expect_described(payment::kSimulateSandboxEvent);
  expect_described(payment::kResolvePayment);
  expect_described(payment::kListProviderOperations);
  expect_described(payment::kVoidAuthorisation);
  expect_described(executor::kSubmit);
  expect_described(executor::kGetOrder);
  expect_described(executor::kStatus);
  expect_described(executor::kRetryOrder);
  expect_described(executor::kAbortOrder);
  expect_described(executor::kCancelOrder);
  expect_described(executor::kDescribeOrder);
  expect_described(executor::kChangeCluster);
  expect_described(executor::kConfigure);
  expect_described(executor::kListOrders);
  expect_described(executor::kDeliver);
  expect_described(executor::kJoin);
  size_t declared = 0;
  for (const char* service : {clean_up::kService, verification::kService, fraud::kService,
                              fraud::kAdminService, suggestions::kService, inventory::kService,
                              payment::kService, executor::kService, executor::kPeersService}) {
    const auto* found =
        google::protobuf::DescriptorPool::generated_pool()->FindServiceByName(service);
    ASSERT_NE(found, nullptr) << service;
    declared += static_cast<size_t>(found->method_count());
  }
  EXPECT_EQ(seen_.size(), declared) << "a proto method is missing from methods.h or from this test";
}

}  // namespace
}  // namespace bookstore::contracts
