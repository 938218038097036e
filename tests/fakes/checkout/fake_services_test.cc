#include "tests/fakes/checkout/fake_services.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "rpc/client.h"
#include "tests/fakes/payment/tokenise_contract.h"

namespace bookstore::checkout {
namespace {

// src/services/payment/service_test.cc runs the same contract checks against the real service and
// PostgreSQL.
TEST(FakeServices, SatisfiesTokeniseContract) {
  const base::SystemClock clock;
  base::SystemRandom random;
  const FakeServices services(clock);
  rpc::Client payment({.peer = "payment", .addresses = {services.payment}}, clock, random);
  EXPECT_THAT(payment::tokenise_contract_violations(payment, clock, random), testing::IsEmpty());
}

}  // namespace
}  // namespace bookstore::checkout
