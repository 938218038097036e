#include "payment/sandbox.h"

#include <latch>
#include <thread>

#include "absl/strings/str_cat.h"
#include "tests/fakes/payment/test_fixture.h"

namespace bookstore::payment {
namespace {

const base::Money kSandboxPrice{"EUR", 2599};
const std::string kGood = "sbx_approved.1";

class SandboxTest : public PaymentFixture {
 protected:
  Outcome authorise(const std::string& key, const std::string& token = kGood) {
    return value(sandbox_->authorise(token, kSandboxPrice, key, "", deadline())).outcome;
  }
  ProviderResponse capture(const std::string& authorisation, const std::string& key,
                           const base::Money& amount = kSandboxPrice) {
    return value(sandbox_->capture(authorisation, amount, key, deadline()));
  }
  ProviderResponse void_(const std::string& authorisation, const std::string& key) {
    return value(sandbox_->void_authorisation(authorisation, key, deadline()));
  }
  ProviderResponse lookup(const std::string& key) {
    return value(sandbox_->lookup(key, deadline()));
  }
  Outcome cancel(const std::string& key) {
    return value(sandbox_->cancel(key, deadline())).outcome;
  }
  int64_t approved(const std::string& kind) {
    return sql({"SELECT count(*) AS n FROM sandbox.published_ledger "
                "WHERE kind = $1 AND outcome = 'approved'"},
               {kind})[0]
        .int64("n");
  }

 private:
  static ProviderResponse value(absl::StatusOr<ProviderResponse> response) {
    EXPECT_TRUE(response.ok()) << response.status();
    return response.ok() ? *response : ProviderResponse{};
  }
};

TEST_F(SandboxTest, RepeatedKeyTakesEffectOnce) {
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(authorise("a"), Outcome::kApproved);
    EXPECT_EQ(capture("a", "c").outcome, Outcome::kApproved);
  }
  EXPECT_EQ(approved("authorise"), 1);
  EXPECT_EQ(approved("capture"), 1);
  EXPECT_EQ(lookup("c").outcome, Outcome::kApproved);
  EXPECT_EQ(lookup("unused key").outcome, Outcome::kUnknown);
}

TEST_F(SandboxTest, DeclineIsStoredWithReason) {
  EXPECT_EQ(authorise("a", "sbx_insufficient_funds.1"), Outcome::kDeclined);
  EXPECT_EQ(authorise("a"), Outcome::kDeclined);  // A good token does not change the key's outcome.
  EXPECT_EQ(lookup("a").reason, "insufficient_funds");
  EXPECT_EQ(capture("a", "c").reason, "not_authorised");
}

TEST_F(SandboxTest, AuthorisationIsCapturedOrVoidedOnce) {
  authorise("a");
  EXPECT_EQ(capture("a", "c").outcome, Outcome::kApproved);
  EXPECT_EQ(void_("a", "v").reason, "already_ended");
  EXPECT_EQ(capture("a", "c2").reason, "already_ended");
  authorise("b");
  EXPECT_EQ(void_("b", "v2").outcome, Outcome::kApproved);
  EXPECT_EQ(capture("b", "c3").reason, "already_ended");
}

TEST_F(SandboxTest, CapturesOnlyAuthorisedAmount) {
  authorise("a");
  EXPECT_EQ(capture("a", "c", {"EUR", 2600}).reason, "amount_differs");
  EXPECT_EQ(capture("a", "c2", {"USD", 2599}).reason, "amount_differs");
  EXPECT_EQ(capture("a", "c3").outcome, Outcome::kApproved);
}

TEST_F(SandboxTest, CanceledKeyRejectsLaterAuthoriseAndCapture) {
  EXPECT_EQ(cancel("a"), Outcome::kClosed);
  EXPECT_EQ(authorise("a"), Outcome::kClosed);
  EXPECT_EQ(approved("authorise"), 0);

  authorise("b");
  // Returns the earlier outcome, so that it can be voided.
  EXPECT_EQ(cancel("b"), Outcome::kApproved);
  EXPECT_EQ(capture("b", "c").reason, "authorisation_closed");
  EXPECT_EQ(void_("b", "v").outcome, Outcome::kApproved);
  EXPECT_EQ(cancel("b"), Outcome::kApproved);
}

TEST_F(SandboxTest, ConcurrentCaptureAndVoidApproveExactlyOne) {
  for (int round = 0; round < 20; ++round) {
    const std::string a = absl::StrCat("a", round);
    authorise(a);
    std::latch start(2);
    ProviderResponse voided;
    std::thread other([&] {
      start.arrive_and_wait();
      voided = void_(a, a + ":void");
    });
    start.arrive_and_wait();
    const ProviderResponse captured = capture(a, a + ":capture");
    other.join();
    EXPECT_NE(captured.outcome == Outcome::kApproved, voided.outcome == Outcome::kApproved);
  }
}

// A connection caches its query plans. A plan made while the table is empty would keep using a
// sequential scan unless that is prevented.
TEST_F(SandboxTest, CaptureDoesNotScanLargeLedger) {
  postgres::Pool single_connection({postgres::TestDatabase::shared().conninfo(), 1}, clock_);
  SandboxProvider provider(single_connection, random_);
  const auto buy = [&](const std::string& key) {
    EXPECT_TRUE(provider.authorise(kGood, kSandboxPrice, key, "", deadline()).ok());
    EXPECT_TRUE(provider.capture(key, kSandboxPrice, key + ":capture", deadline()).ok());
  };
  buy("first");
  sql(
      {"INSERT INTO sandbox.operation (key, kind, authorisation, currency, amount_minor, outcome) "
       "SELECT 'old' || i, 'capture', 'old' || i, 'EUR', 1, 'approved' "
       "FROM generate_series(1, 5000) i"});
  const int64_t before = postgres::rows_read(single_connection);
  buy("second");
  EXPECT_LT(postgres::rows_read(single_connection) - before, 1'000);
}

}  // namespace
}  // namespace bookstore::payment
