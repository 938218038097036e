#include "payment/vault.h"

#include <latch>
#include <thread>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "gmock/gmock.h"
#include "tests/fakes/payment/in_memory_intents.h"
#include "tests/fakes/payment/test_fixture.h"

namespace bookstore::payment {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr char kNumber[] = "4242424242424242";

class VaultTest : public PaymentFixture {
 protected:
  void SetUp() override {
    PaymentFixture::SetUp();
    if (!IsSkipped()) vault_ = make(*sandbox_);
  }
  std::unique_ptr<Vault> make(Provider& provider) {
    return std::make_unique<Vault>(*pool_, provider, random_, "payment");
  }
  TokeniseReply tokenise(const std::string& order, std::string_view number = kNumber,
                         checkers::Epoch epoch = {1, 0}, causality::VectorClock clock = {}) {
    const auto reply = vault_->tokenise({.order_id = order,
                                         .epoch = epoch,
                                         .card = {number, 12, 2040, "Ada Lovelace"},
                                         .cvc = "987",
                                         .clock = clock},
                                        deadline());
    EXPECT_TRUE(reply.ok()) << reply.status();
    return reply.ok() ? *reply : TokeniseReply{};
  }
  std::unique_ptr<Vault> vault_;
};

TEST_F(VaultTest, StoresOnlyProviderTokenBrandLastFourDigitsAndExpiry) {
  const auto reply = tokenise(new_order());
  EXPECT_EQ(reply.last4, "4242");
  EXPECT_EQ(reply.brand, "visa");
  const auto rows = sql(
      {"SELECT (to_jsonb(v) - '{token,order_id,attempt,restart,clock,created_at,payment_method_id}'"
       "::text[])::text AS card FROM payment.vault v WHERE payment_method_id IS NOT NULL"});
  EXPECT_EQ(rows.row_or_die().text("card"),
            R"({"brand": "visa", "last4": "4242", "provider": "sandbox", )"
            R"("expiry_year": 2040, "decline_code": null, "expiry_month": 12})");
}

TEST_F(VaultTest, StoresNoPlaintextCardData) {
  tokenise(new_order());
  tokenise(new_order(), "4000000000000127");
  for (const char* table : {"payment.vault", "sandbox.operation", "payment.ledger"}) {
    const auto rows = sql({absl::StrCat("SELECT t::text AS row FROM ", table, " t")});
    for (const auto& row : rows.rows_or_die()) {
      EXPECT_THAT(row.text("row"), Not(HasSubstr(kNumber)));
      EXPECT_THAT(row.text("row"), Not(HasSubstr("4000000000000127")));
      EXPECT_THAT(row.text("row"), Not(HasSubstr("987\"")));
      EXPECT_THAT(row.text("row"), Not(HasSubstr("Lovelace")));
    }
  }
}

TEST_F(VaultTest, DeclineIsReturnedAndStored) {
  const std::string order = new_order();
  const auto declined = tokenise(order, "4000000000000127");
  EXPECT_EQ(declined.decline_code, "incorrect_cvc");
  EXPECT_EQ(declined.token, "");
  EXPECT_EQ(tokenise(order, "4000000000000127").decline_code, "incorrect_cvc");
  EXPECT_EQ(sql({"SELECT count(*) AS n FROM payment.vault"}).row_or_die().int64("n"), 1);
}

TEST_F(VaultTest, RetryReturnsSameTokenAndContinuesClock) {
  const std::string order = new_order();
  causality::History caller("orchestrator-1");
  const auto first = tokenise(order, kNumber, {1, 0}, caller.send("send Tokenise"));
  EXPECT_EQ(first.clock.to_json(), "{\"orchestrator-1\":1, \"payment\":2}");
  // Simulates a lost reply. The retry must not reuse the clock values of the lost events.
  const auto again = tokenise(order, kNumber, {1, 0}, caller.send("send Tokenise"));
  EXPECT_EQ(again.token, first.token);
  EXPECT_EQ(again.clock.to_json(), "{\"orchestrator-1\":2, \"payment\":4}");
  EXPECT_NE(tokenise(order, kNumber, {2, 0}).token, first.token);
}

TEST_F(VaultTest, RetrySucceedsWhileProviderIsUnavailable) {
  const std::string order = new_order();
  const std::string token = tokenise(order).token;
  InMemoryIntents unavailable;  // It fails every call of tokenise().
  vault_ = make(unavailable);
  EXPECT_EQ(tokenise(order).token, token);
  const auto first_call = vault_->tokenise({.order_id = new_order(),
                                            .epoch = {1, 0},
                                            .card = {kNumber, 12, 2040, "Ada Lovelace"},
                                            .cvc = "987",
                                            .clock = {}},
                                           deadline());
  EXPECT_EQ(first_call.status().code(), absl::StatusCode::kFailedPrecondition);
}

TEST_F(VaultTest, ConcurrentCallsReturnSameToken) {
  for (int round = 0; round < 20; ++round) {
    const std::string order = new_order();
    std::latch start(2);
    std::string other_token;
    std::thread other([&] {
      start.arrive_and_wait();
      other_token = tokenise(order).token;
    });
    start.arrive_and_wait();
    const std::string token = tokenise(order).token;
    other.join();
    EXPECT_EQ(token, other_token);
  }
}

TEST_F(VaultTest, ValidationErrorOmitsCardNumber) {
  const auto status = vault_
                          ->tokenise({.order_id = new_order(),
                                      .epoch = {1, 0},
                                      .card = {std::string(40, '4'), 12, 2040, ""},
                                      .cvc = "123",
                                      .clock = {}},
                                     deadline())
                          .status();
  EXPECT_EQ(status.code(), absl::StatusCode::kInvalidArgument);
  EXPECT_THAT(base::str(status.message()), Not(HasSubstr("444")));
}

}  // namespace
}  // namespace bookstore::payment
