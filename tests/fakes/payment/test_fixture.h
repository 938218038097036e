#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/random.h"
#include "ids/ids.h"
#include "payment/sandbox.h"
#include "payment/vault.h"
#include "tests/fakes/payment/refund_methods.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {

// Test fixture that provides a real PostgreSQL database with empty payment tables, and a
// SandboxProvider (the simulated payment provider) with its own connection pool. Skips the test if
// no database is available.
class PaymentFixture : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    const std::string conninfo = postgres::TestDatabase::shared().conninfo();
    pool_ = std::make_unique<postgres::Pool>(postgres::PoolOptions{conninfo, 8}, clock_);
    sandbox_pool_ = std::make_unique<postgres::Pool>(postgres::PoolOptions{conninfo, 8}, clock_);
    sandbox_ = std::make_unique<SandboxProvider>(*sandbox_pool_, random_);
    refund_methods_ = std::make_unique<RefundMethods>(*pool_, *sandbox_pool_, *sandbox_, random_);
    sql(
        {"TRUNCATE payment.vault, payment.participant, payment.ledger, payment.refund_attempt, "
         "sandbox.refund, sandbox.refund_hold, sandbox.dispute, sandbox.operation"});
    sql({"WITH requests AS (DELETE FROM sandbox.intent_request) DELETE FROM sandbox.intent"});
    sql({"UPDATE payment.fencing_token SET highest = 0, cluster_id = ''"});
    sql({"UPDATE executor.cluster SET closed_code = ''"});
  }

  base::Deadline deadline() const { return base::Deadline::after(clock_, 20'000); }
  base::Deadline in_ms(base::DurationMs ms) const { return base::Deadline::after(clock_, ms); }
  postgres::Result sql(postgres::Statement statement, std::vector<postgres::Param> params = {}) {
    auto result = pool_->query(statement, std::move(params), deadline());
    EXPECT_OK(result);
    return *std::move(result);
  }
  std::string new_order() { return ids::make_order_id(clock_, random_).value; }

  // Stores a card for `order` in the vault and returns its token, or an
  // empty string if it is declined.
  std::string vault_card(const std::string& order, const std::string& number = "4242424242424242") {
    Vault vault(*pool_, *sandbox_, random_, "payment");
    const auto reply = vault.tokenise({.order_id = order,
                                       .epoch = {1, 0},
                                       .card = {number, 12, 2040, "Ada Lovelace"},
                                       .cvc = "123",
                                       .clock = {}},
                                      deadline());
    EXPECT_OK(reply);
    return reply.ok() ? reply->token : "";
  }

  base::SystemClock clock_;
  base::SeededRandom random_{20261122};
  std::unique_ptr<postgres::Pool> pool_;
  std::unique_ptr<postgres::Pool> sandbox_pool_;
  std::unique_ptr<SandboxProvider> sandbox_;
  std::unique_ptr<RefundMethods> refund_methods_;
};

}  // namespace bookstore::payment
