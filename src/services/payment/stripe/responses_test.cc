#include "payment/stripe/responses.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "json/json.h"

namespace bookstore::payment::stripe {
namespace {

constexpr char kListedOrder[] = "ord_01J00000000000000000100000";

json::Object intent_with(const json::Object& changes) {
  json::Object intent = {{"id", "pi_1"},
                         {"livemode", false},
                         {"status", "requires_capture"},
                         {"amount", 3233},
                         {"amount_capturable", 3233},
                         {"amount_received", 0},
                         {"currency", "eur"},
                         {"created", 1'790'000'000},
                         {"payment_method", "pm_1"},
                         {"client_secret", "pi_1_secret_2"},
                         {"latest_charge", "ch_1"},
                         {"last_payment_error", nullptr}};
  for (const auto& member : changes) intent[member.key()] = member.value();
  return intent;
}

absl::StatusOr<PaymentIntent> parse_with(const json::Object& changes) {
  return parse_intent(json::write(intent_with(changes)), false);
}

TEST(StripeResponses, HoldHasItsAmountCurrencyAndPaymentMethod) {
  const PaymentIntent intent = parse_with({{"amount_capturable", 3000}}).value();
  EXPECT_EQ(intent.status, IntentStatus::kRequiresCapture);
  EXPECT_EQ(intent.amount, (money::Money{"EUR", 3233}));
  EXPECT_EQ(intent.capturable_minor, 3000);
  EXPECT_EQ(intent.payment_method_id, "pm_1");
  EXPECT_EQ(intent.client_secret, "pi_1_secret_2");
  EXPECT_EQ(intent.decline_code, "");
}

TEST(StripeResponses, RefundComesFromTheChargeAndNeverExceedsTheAmountReceived) {
  const json::Object charge = {{"amount_refunded", 500}};
  const auto refunded =
      parse_with({{"status", "succeeded"}, {"amount_received", 3000}, {"latest_charge", charge}});
  EXPECT_EQ(refunded->received_minor, 3000);
  EXPECT_EQ(refunded->refunded_minor, 500);
  EXPECT_EQ(parse_with({{"status", "canceled"}, {"latest_charge", charge}})->refunded_minor, 0);
}

TEST(StripeResponses, MalformedOrUnknownValueIsAnErrorAndNotAStatus) {
  const json::Object malformed = {
      {"id", "pi_1/x"},   {"livemode", true},       {"status", "requires_review"}, {"amount", -1},
      {"currency", "eu"}, {"amount_received", 1.5}, {"amount_capturable", "3233"}};
  for (const auto& member : malformed) {
    json::Object change;
    change[member.key()] = member.value();
    EXPECT_TRUE(absl::IsUnavailable(parse_with(change).status())) << member.key();
  }
  EXPECT_FALSE(parse_intent("<html>", false).ok());
}

TEST(StripeResponses, DeclineCodesUseThePlatformsNames) {
  const auto name = [](const char* code, const char* decline_code) {
    const json::Object error = {{"code", code}, {"decline_code", decline_code}};
    const std::string parsed =
        parse_error(json::write(json::Object{{"error", error}}))->decline_code;
    json::Object change;
    change["last_payment_error"] = error;
    EXPECT_EQ(parse_with(change)->decline_code, parsed);
    return parsed;
  };
  EXPECT_EQ(name("card_declined", "insufficient_funds"), "insufficient_funds");
  EXPECT_EQ(name("card_declined", "generic_decline"), "card_declined");
  EXPECT_EQ(name("invalid_expiry_year", ""), "invalid_expiry");
  EXPECT_EQ(name("payment_intent_authentication_failure", "generic_decline"),
            "authentication_failed");
  EXPECT_EQ(name("card_declined", "authentication_required"), "authentication_failed");
  EXPECT_EQ(name("", "<b>text</b>"), "card_declined");
}

TEST(StripeResponses, PaymentMethodOtherThanACardIsAbsent) {
  const auto parse = [](const std::string& type, const std::string& brand) {
    return parse_payment_method(R"({"id":"pm_2","livemode":true,"type":")" + type +
                                    R"(","card":{"brand":")" + brand +
                                    R"(","last4":"4242","exp_month":8,"exp_year":2031,
                                        "country":null,"fingerprint":"Xt5E"}})",
                                true)
        .value();
  };
  const PaymentMethod card = parse("card", "amex").value();
  EXPECT_EQ(std::tie(card.id, card.brand, card.last4, card.country, card.fingerprint),
            std::make_tuple("pm_2", "amex", "4242", "", "Xt5E"));
  EXPECT_EQ(std::pair(card.expiry_month, card.expiry_year), std::pair(8U, 2031U));
  EXPECT_EQ(parse("card", "eftpos_au")->brand, "unknown");
  EXPECT_FALSE(parse("sepa_debit", "visa").has_value());
}

TEST(StripeResponses, ListSkipsOtherShopsButContinuesAfterThem) {
  const auto listed = [](const char* id, const char* shop) {
    const json::Object metadata = {{"shop", shop}, {"order_id", kListedOrder}, {"key_hash", "ab"}};
    return intent_with({{"id", id}, {"metadata", metadata}});
  };
  json::Object list = {{"has_more", true},
                       {"data", json::Array{listed("pi_1", "ours"), listed("pi_2", "theirs"),
                                            intent_with({{"id", "pi_3"}, {"status", "novel"}})}}};
  const IntentPage page = parse_intent_page(json::write(list), "ours", false).value();
  ASSERT_EQ(page.intents.size(), 1);
  EXPECT_EQ(page.intents[0].order_id, kListedOrder);
  EXPECT_EQ(page.intents[0].key_hash, "\xab");
  EXPECT_EQ(page.intents[0].created_ms, 1'790'000'000'000);
  EXPECT_EQ(page.continue_after_id, "pi_3");
  list["has_more"] = false;
  EXPECT_EQ(parse_intent_page(json::write(list), "ours", false)->continue_after_id, "");
}

std::string reversal_list(const char* status, const char* shop = "bookstore") {
  const json::Object metadata = {{"shop", shop}, {"order_id", kListedOrder}};
  const json::Object item = {
      {"id", "du_1"}, {"status", status},
      {"amount", 5},  {"currency", "eur"},
      {"created", 1}, {"payment_intent", intent_with({{"metadata", metadata}})}};
  json::Array data;
  data.push_back(item);
  return json::write(json::Object{{"has_more", false}, {"data", data}});
}

TEST(StripeResponses, RefundStatusesMapToThreeAndAnUnknownOneIsAnError) {
  using enum ProviderRefundStatus;
  for (const auto& [name, status] : {std::pair{"pending", kPending},
                                     {"requires_action", kPending},
                                     {"succeeded", kSucceeded},
                                     {"failed", kFailed},
                                     {"canceled", kFailed}}) {
    const auto refund = parse_refund_page(reversal_list(name), "").value().entries.at(0).reversal;
    EXPECT_EQ(refund.status, status) << name;
    EXPECT_EQ(refund.failure, status == kFailed ? name : "");
  }
  EXPECT_FALSE(parse_refund_page(reversal_list("new"), "").ok());
}

TEST(StripeResponses, UndecidedDisputeWithARefundableChargeIsAnInquiry) {
  for (const auto& [name, status] : {std::pair{"warning_needs_response", DisputeStatus::kInquiry},
                                     {"warning_closed", DisputeStatus::kWon}}) {
    std::string list = reversal_list(name);
    list.insert(list.find(R"("status")"), R"("is_charge_refundable": true, )");
    EXPECT_EQ(parse_dispute_page(list, "bookstore").value().entries.at(0).reversal.status, status);
  }
}

TEST(StripeResponses, InquiriesCountAsDisputesAndOtherShopsAreSkipped) {
  using enum DisputeStatus;
  for (const auto& [name, status] : {std::pair{"warning_needs_response", kOpen},
                                     {"warning_under_review", kOpen},
                                     {"needs_response", kOpen},
                                     {"under_review", kOpen},
                                     {"new", kOpen},
                                     {"warning_closed", kWon},
                                     {"won", kWon},
                                     {"lost", kLost},
                                     {"prevented", kLost}}) {
    const auto entry = parse_dispute_page(reversal_list(name), "bookstore").value().entries.at(0);
    EXPECT_EQ(entry.reversal.status, status) << name;
    EXPECT_EQ(entry.payment.order_id, kListedOrder);
  }
  EXPECT_TRUE(
      parse_dispute_page(reversal_list("won", "other"), "bookstore").value().entries.empty());
}

}  // namespace
}  // namespace bookstore::payment::stripe
