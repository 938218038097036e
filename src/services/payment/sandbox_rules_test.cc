#include "payment/sandbox_rules.h"

#include <gtest/gtest.h>

#include "base/clock.h"

namespace bookstore::payment {
namespace {

constexpr base::WallMs kNowMs = 1'795'000'000'000;  // November 2026

TokeniseResponse tokenise_number(std::string_view number, std::string_view cvc = "123",
                                 uint32_t month = 12, uint32_t year = 2030) {
  return tokenise_card({number, month, year, "Ada Lovelace"}, cvc, kNowMs, "suffix");
}

TEST(SandboxRules, ApprovesOrdinaryValidCards) {
  for (const char* number : {"4242424242424242", "5555555555554444", "2223003122003222",
                             "6011111111111117", "3566002020360505", "4111111111111111"}) {
    const auto response = tokenise_number(number);
    EXPECT_EQ(response.decline_code, "") << number;
    EXPECT_EQ(authorisation_decline_code(response.provider_token), "") << number;
  }
  EXPECT_EQ(tokenise_number("378282246310005", "1234").decline_code, "");
  EXPECT_EQ(tokenise_number("4242424242424242").brand, "visa");
}

TEST(SandboxRules, DeclinesPublicTestNumbersAtDocumentedStep) {
  EXPECT_EQ(tokenise_number("4000000000000127").decline_code, "incorrect_cvc");
  EXPECT_EQ(tokenise_number("4000000000000101").decline_code, "incorrect_cvc");
  EXPECT_EQ(tokenise_number("4000000000000069").decline_code, "expired_card");
  EXPECT_EQ(tokenise_number("4000000000000119").decline_code, "processing_error");
  EXPECT_EQ(authorisation_decline_code(tokenise_number("4000000000000002").provider_token),
            "card_declined");
  EXPECT_EQ(authorisation_decline_code(tokenise_number("4000000000009995").provider_token),
            "insufficient_funds");
  EXPECT_EQ(authorisation_decline_code(tokenise_number("4000000000009987").provider_token),
            "lost_card");
  EXPECT_EQ(authorisation_decline_code(tokenise_number("4000000000009979").provider_token),
            "stolen_card");
}

TEST(SandboxRules, DeclinesInvalidCardWithoutToken) {
  EXPECT_EQ(tokenise_number("4242424242424241").decline_code, "incorrect_number");
  EXPECT_EQ(tokenise_number("").decline_code, "incorrect_number");
  EXPECT_EQ(tokenise_number("4242424242424242", "12").decline_code, "incorrect_cvc");
  EXPECT_EQ(tokenise_number("4242424242424242", "12a").decline_code, "incorrect_cvc");
  EXPECT_EQ(tokenise_number("4242424242424242", "123", 10, 2026).decline_code, "expired_card");
  EXPECT_EQ(tokenise_number("4242424242424242", "123", 13, 2030).decline_code, "invalid_expiry");
  EXPECT_EQ(tokenise_number("4242424242424241").provider_token, "");
}

TEST(SandboxRules, DeclinesForeignToken) {
  for (const char* token : {"", "sbx_", "sbx_approved", "tok_approved.x", "approved.x"}) {
    EXPECT_EQ(authorisation_decline_code(token), "unknown_token") << token;
  }
}

}  // namespace
}  // namespace bookstore::payment
