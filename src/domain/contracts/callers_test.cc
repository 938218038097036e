#include "contracts/callers.h"

#include <gmock/gmock.h>
#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include "contracts/methods.h"

namespace bookstore::contracts {
namespace {

using ::testing::ElementsAre;

TEST(Callers, OnlyExecutorsMayCallParticipantsAndRaftPeers) {
  EXPECT_THAT(callers(executor::kPeersService, "Deliver"), ElementsAre("executor"));
  for (const char* method : {"Prepare", "Commit", "Abort"}) {
    EXPECT_THAT(callers(inventory::kService, method), ElementsAre("executor"));
    EXPECT_THAT(callers(payment::kService, method), ElementsAre("executor"));
  }
  EXPECT_THAT(callers(payment::kService, "Tokenise"), ElementsAre("orchestrator"));
  EXPECT_THAT(callers(payment::kService, "SyncRefunds"), ElementsAre("orchestrator"));
  EXPECT_THAT(callers(executor::kService, "Submit"), ElementsAre("orchestrator"));
}

TEST(Callers, OnlyOperatorsMayCallRecoveryMethods) {
  EXPECT_THAT(callers(payment::kService, "ListProviderOperations"), ElementsAre("operator"));
  EXPECT_THAT(callers(payment::kService, "VoidAuthorisation"), ElementsAre("operator"));
  EXPECT_THAT(callers(executor::kService, "ListOrders"), ElementsAre("operator"));
}

TEST(Callers, CertificateNameMapsToExactlyOneRole) {
  for (const std::string_view role : kRoles) EXPECT_EQ(role_of(certificate_name(role)), role);
  for (const char* other :
       {"", "executor", ".bookstore.internal", "*.bookstore.internal", "x.bookstore.internal",
        "executor.bookstore.internal.example.org", "fraud.executor.bookstore.internal"}) {
    EXPECT_EQ(role_of(other), "") << other;
  }
}

}  // namespace
}  // namespace bookstore::contracts
