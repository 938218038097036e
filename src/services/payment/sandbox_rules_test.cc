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

std::string authorisation_decline_code(const std::string& payment_method_id) {
  IntentResponse created = create_sandbox_intent({"ord_1", {"EUR", 1}, payment_method_id}, "pi_1");
  if (created.kind != IntentResponse::Kind::kOk) return created.code;
  return apply_sandbox_request(IntentRequest::kConfirm, created.intent).code;
}

TEST(SandboxRules, ApprovesOrdinaryValidCards) {
  for (const char* number : {"4242424242424242", "5555555555554444", "2223003122003222",
                             "6011111111111117", "3566002020360505", "4111111111111111"}) {
    const auto response = tokenise_number(number);
    EXPECT_EQ(response.decline_code, "") << number;
    EXPECT_EQ(authorisation_decline_code(response.payment_method_id), "") << number;
  }
  EXPECT_EQ(tokenise_number("378282246310005", "1234").decline_code, "");
  EXPECT_EQ(tokenise_number("4242424242424242").brand, "visa");
}

TEST(SandboxRules, DeclinesPublicTestNumbersAtDocumentedStep) {
  EXPECT_EQ(tokenise_number("4000000000000127").decline_code, "incorrect_cvc");
  EXPECT_EQ(tokenise_number("4000000000000101").decline_code, "incorrect_cvc");
  EXPECT_EQ(tokenise_number("4000000000000069").decline_code, "expired_card");
  EXPECT_EQ(tokenise_number("4000000000000119").decline_code, "processing_error");
  EXPECT_EQ(authorisation_decline_code(tokenise_number("4000000000000002").payment_method_id),
            "card_declined");
  EXPECT_EQ(authorisation_decline_code(tokenise_number("4000000000009995").payment_method_id),
            "insufficient_funds");
  EXPECT_EQ(authorisation_decline_code(tokenise_number("4000000000009987").payment_method_id),
            "lost_card");
  EXPECT_EQ(authorisation_decline_code(tokenise_number("4000000000009979").payment_method_id),
            "stolen_card");
}

TEST(SandboxRules, DeclinesInvalidCardWithoutToken) {
  EXPECT_EQ(tokenise_number("4242424242424241").decline_code, "incorrect_number");
  EXPECT_EQ(tokenise_number("").decline_code, "incorrect_number");
  EXPECT_EQ(tokenise_number("4242424242424242", "12").decline_code, "incorrect_cvc");
  EXPECT_EQ(tokenise_number("4242424242424242", "12a").decline_code, "incorrect_cvc");
  EXPECT_EQ(tokenise_number("4242424242424242", "123", 10, 2026).decline_code, "expired_card");
  EXPECT_EQ(tokenise_number("4242424242424242", "123", 13, 2030).decline_code, "invalid_expiry");
  EXPECT_EQ(tokenise_number("4242424242424241").payment_method_id, "");
}

TEST(SandboxRules, DeclinesForeignToken) {
  for (const char* token : {"", "pm_", "pm_card_visax", "tok_visa"}) {
    EXPECT_EQ(authorisation_decline_code(token), "resource_missing") << token;
  }
}

}  // namespace
}  // namespace bookstore::payment
