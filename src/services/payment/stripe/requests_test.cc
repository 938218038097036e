#include "payment/stripe/requests.h"

#include <gtest/gtest.h>

#include "tests/harness/assert_ok.h"

namespace bookstore::payment::stripe {
namespace {

absl::StatusOr<Request> create_request_for(money::Money amount) {
  return create_request({"ord_1", std::move(amount), "pm_1", "\xfe\x01"}, "a&b=c", "ord_1:create");
}

// https://github.com/vendurehq/vendure/issues/1630: yen were charged 100 times over.
TEST(StripeRequests, CreateSendsMinorUnitsUnchangedAndDoesNotConfirm) {
  const Request request = create_request_for({"JPY", 4354}).value();
  EXPECT_EQ(request.target, "/v1/payment_intents");
  EXPECT_EQ(request.idempotency_key, "ord_1:create");
  EXPECT_EQ(request.form,
            "amount=4354&currency=jpy&capture_method=manual&payment_method=pm_1&"
            "payment_method_types[0]=card&metadata[shop]=a%26b%3Dc&metadata[order_id]=ord_1&"
            "metadata[key_hash]=fe01&description=ord_1");
}

TEST(StripeRequests, CreateRefusesUnlistedCurrencyAndAmountOutsideTheLimits) {
  EXPECT_OK(create_request_for({"EUR", 50}));
  for (const money::Money& amount : {money::Money{"ISK", 4354}, {"EUR", 49}, {"EUR", 100'000'000}})
    EXPECT_FALSE(create_request_for(amount).ok()) << money::format_money(amount);
}

TEST(StripeRequests, MalformedIdOrKeyIsNeverSent) {
  for (const std::string id :
       {"", "pi_", "ch_1", "pi_1/capture", "pi_1?a", "pi_../x", "pi_1\r\n"}) {
    EXPECT_FALSE(read_request(id).ok()) << id;
    EXPECT_FALSE(action_request("cancel", id, "key").ok()) << id;
    EXPECT_EQ(list_request({.after_id = id}).ok(), id.empty()) << id;
  }
  EXPECT_FALSE(read_payment_method_request("pm_1/../../account").ok());
  for (const std::string& key : {std::string(), std::string("a\r\nHost: b"), std::string(256, 'k')})
    EXPECT_FALSE(action_request("capture", "pi_1", key).ok());
}

TEST(StripeRequests, RefundHasItsAttemptAsKeyAndAsMetadata) {
  const Request request = create_refund_request({{"ord_1", "pi_1"}, "a:1", 500}).value();
  EXPECT_EQ(request.idempotency_key, "a:1");
  EXPECT_EQ(request.form,
            "payment_intent=pi_1&amount=500&metadata[order_id]=ord_1&metadata[attempt_id]=a%3A1");
  // Without these parameters, Stripe would refund everything or list all payments.
  EXPECT_FALSE(create_refund_request({{"ord_1", "pi_1"}, "a", 0}).ok());
  EXPECT_FALSE(list_reversals_request("refunds", {}).ok());
}

}  // namespace
}  // namespace bookstore::payment::stripe
