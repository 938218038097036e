#include "tests/fakes/payment/refund_provider_contract.h"

#include <gtest/gtest.h>

#include <map>

#include "ids/ids.h"
#include "payment/refunds/refund_ledger.h"

namespace bookstore::payment {
namespace {

// Returns the amounts of the payment's succeeded refunds in the ledger, by attempt id.
std::map<std::string, int64_t> refunds_in_ledger(ProviderLedger& ledger,
                                                 const PaymentReference& payment,
                                                 base::Deadline deadline) {
  std::map<std::string, int64_t> amounts;
  ProviderOperationPage page;
  do {
    page = ledger.list_operations(page.next_page_token, 2, deadline).value();
    for (const ProviderOperation& operation : page.operations) {
      if (operation.kind != kRefundKind || operation.intent_id != payment.intent_id) continue;
      EXPECT_TRUE(operation.key.starts_with(payment.order_id + ":refund:")) << operation.key;
      EXPECT_EQ(operation.outcome, "approved");
      amounts[operation.attempt_id] += operation.amount.minor;
    }
  } while (!page.next_page_token.empty());
  return amounts;
}

}  // namespace

void check_refund_provider_contract(Provider& intents, RefundProvider& provider,
                                    ProviderLedger& ledger, const base::Clock& clock,
                                    base::Random& random) {
  using enum IntentResponse::Kind;
  const IntentCall call{base::Deadline::after(clock, 300'000)};
  const std::string order = ids::make_order_id(clock, random).value;
  const std::string card = intents.read_payment_method("pm_card_visa", call).value().value().id;
  const auto created = intents.create_intent({order, {"EUR", 2599}, card, ""}, order + ":1", call);
  const PaymentReference payment{order, created.value().intent.id};
  const auto refund = [&](const char* attempt, int64_t amount_minor) {
    return provider.create_refund({payment, order + attempt, amount_minor}, call).value();
  };
  ASSERT_EQ(intents.confirm_intent(payment.intent_id, order + ":2", call).value().kind, kOk);
  EXPECT_EQ(refund("uncaptured", 500).kind, kInvalid);
  ASSERT_EQ(intents.capture_intent(payment.intent_id, order + ":3", call).value().kind, kOk);
  EXPECT_TRUE(provider.list_refunds(payment, call).value().empty());
  EXPECT_TRUE(provider.list_disputes(payment, call).value().empty());

  const ProviderRefund first = refund("a", 500).refund;
  EXPECT_EQ(first.status, ProviderRefundStatus::kSucceeded);
  EXPECT_EQ(first.amount, (money::Money{"EUR", 500}));
  EXPECT_EQ(refund("a", 500).refund.id, first.id);
  EXPECT_EQ(refund("a", 501).kind, kInvalid);
  EXPECT_NE(refund("b", 500).refund.id, first.id);
  EXPECT_EQ(refund("excessive", 1600).kind, kInvalid);
  EXPECT_EQ(intents.read_intent(payment.intent_id, call).value().refunded_minor, 1000);
  EXPECT_EQ(refund("c", 1599).kind, kOk);
  EXPECT_EQ(refund("exhausted", 1).kind, kInvalid);

  const std::map<std::string, int64_t> expected = {
      {order + "a", 500}, {order + "b", 500}, {order + "c", 1599}};
  std::map<std::string, int64_t> listed;
  const auto refunds = provider.list_refunds(payment, call).value();
  for (const ProviderRefund& one : refunds) listed[one.attempt_id] += one.amount.minor;
  EXPECT_EQ(listed, expected);
  EXPECT_EQ(refunds_in_ledger(ledger, payment, call.deadline), expected);
}

}  // namespace bookstore::payment
