#include "payment/stripe/account_health.h"

#include <gtest/gtest.h>

namespace bookstore::payment::stripe {
namespace {

TEST(StripeAccountHealth, FirstFailureIsReportedButLaterOnesOnlyInARow) {
  AccountHealth health;
  EXPECT_EQ(health.issue().code, "not_checked");
  health.record_failure("no route");
  EXPECT_EQ(health.issue().reason, "no route");
  health.record_response("confirm", 402);
  health.record_failure("no route");
  health.record_response("read", 503);
  EXPECT_TRUE(health.issue().empty());
  EXPECT_FALSE(health.needs_probe());
  health.record_response("read", 500);
  EXPECT_EQ(health.issue().code, "stripe_unreachable");
  EXPECT_TRUE(health.needs_probe());
}

TEST(StripeAccountHealth, OnlyAnUnreachableStripeOrARejectedKeyIsUnusable) {
  AccountHealth health;
  EXPECT_TRUE(health.usable());
  health.record_failure("no route");
  EXPECT_FALSE(health.usable());
  health.record_response("create", 403);
  EXPECT_TRUE(health.usable());
  health.record_response("create", 401);
  EXPECT_FALSE(health.usable());
}

TEST(StripeAccountHealth, MissingPermissionLastsUntilThatOperationSucceeds) {
  AccountHealth health;
  health.record_response("create", 403);
  health.record_response("list", 200);
  EXPECT_EQ(health.issue().code, "stripe_permission_missing");
  health.record_response("create", 200);
  EXPECT_TRUE(health.issue().empty());
}

TEST(StripeAccountHealth, RefusedPaymentsAreReportedUntilThatOperationSucceeds) {
  AccountHealth health;
  for (int payment = 0; payment < AccountHealth::kFailuresMin; ++payment) {
    health.record_response("create", 200);
    EXPECT_TRUE(health.issue().empty());
    health.record_response("confirm", 400, "testmode_charges_only");
  }
  EXPECT_NE(health.issue().reason.find("testmode_charges_only"), std::string::npos);
  health.record_response("confirm", 200);
  EXPECT_TRUE(health.issue().empty());
}

}  // namespace
}  // namespace bookstore::payment::stripe
