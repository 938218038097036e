#include "checkout/validation/client_address.h"

#include "checkout/idempotency/hmac_keys.h"
#include "tests/fakes/base/fake_clock.h"
#include "tests/fakes/checkout/runner_fixture.h"

namespace bookstore::checkout {
namespace {

TEST(ClientNetwork, IsPublicIpv4AddressOrIpv6Prefix) {
  EXPECT_NE(client_network("203.0.113.9"), client_network("203.0.113.10"));
  EXPECT_EQ(client_network("2001:db8:0:1::1"), client_network("2001:db8:0:1:ffff::2"));
  EXPECT_NE(client_network("2001:db8:0:1::1"), client_network("2001:db8:0:2::1"));
  for (const char* unusable : {"", "unknown", "127.0.0.1", "10.1.2.3", "fd00::1"})
    EXPECT_EQ(client_network(unusable), std::nullopt) << unusable;
}

TEST(MissingAddressWarning, LastsTenMinutesAfterCheckout) {
  base::FakeClock clock;
  MissingAddressWarning warning(clock, /*is_trial=*/false);
  EXPECT_TRUE(warning.issue().empty());
  warning.record("127.0.0.1");
  EXPECT_EQ(warning.issue().code, "no_client_address");
  clock.advance(MissingAddressWarning::kDurationMs);
  EXPECT_TRUE(warning.issue().empty());
}

TEST(MissingAddressWarning, TrialIgnoresOnlyLoopback) {
  base::FakeClock clock;
  MissingAddressWarning warning(clock, /*is_trial=*/true);
  for (const char* client : {"127.0.0.1", "::1", "::ffff:127.0.0.2"}) warning.record(client);
  EXPECT_TRUE(warning.issue().empty());
  warning.record("10.1.2.3");
  EXPECT_FALSE(warning.issue().empty());
}

TEST_F(RunnerTest, CardBudgetKeysHoldOnlyTwelveBitsOfHiddenDigits) {
  const HmacKeys keys(platform_->key);
  const auto keys_of = [&](const char* number, const char* key) {
    return keys.card_attempt(number, "ada@example.org", key, *client_network("203.0.113.9"));
  };
  const auto card = keys_of("4242424242424242", "a"), other = keys_of("4242424242004242", "a");
  EXPECT_NE(card.card, other.card);
  EXPECT_NE(card.card, keys_of("4242424242424242", "b").card);
  EXPECT_EQ(card.cardholder, other.cardholder);
  EXPECT_LT(card.card_check, 4'096);
}

// All checkouts of RunnerTest come from one public address.
class CardBudgetCheckout : public RunnerTest {
 protected:
  CardBudgetCheckout() { unconfirmed_cards_max_ = Runner::Config().unconfirmed_cards_max; }
  Response checkout_with_card(int card) {
    CheckoutRequest request = cart(1);
    request.card.number = std::to_string(4'532'010'000'000'000 + card);
    return checkout(std::move(request), "the-key-of-card-number-" + std::to_string(card));
  }
};

TEST_F(CardBudgetCheckout, SixteenthDeclinedCardIsNotTokenisedEvenWithoutFraudDetection) {
  set([](FakeServices::Handlers& handlers) {
    handlers.fraud_init = [](rpc::ServerCall&, const auto&) { return unavailable_error(); };
    handlers.tokenise = [](rpc::ServerCall&, const auto&) {
      contracts::payment::TokeniseReply reply;
      reply.set_decline_code("a_new_code");
      return reply;
    };
  });
  for (int card = 0; card < 15; ++card) ASSERT_EQ(code(checkout_with_card(card)), "card_declined");
  const Response refused = checkout_with_card(15);
  EXPECT_EQ(refused.status, 429);
  EXPECT_EQ(code(refused), "too_many_cards");
  EXPECT_GT(std::stoi(header(refused, "Retry-After")), 3'000);
  EXPECT_EQ(services().tokenise_count(), 15u);
}

TEST_F(CardBudgetCheckout, PaymentOutageDoesNotUseUpBudget) {
  set([](FakeServices::Handlers& handlers) {
    handlers.tokenise = [](rpc::ServerCall&, const auto&) { return unavailable_error(); };
  });
  for (int card = 0; card < 20; ++card)
    ASSERT_EQ(code(checkout_with_card(card)), "payment_unavailable") << card;
}

}  // namespace
}  // namespace bookstore::checkout
