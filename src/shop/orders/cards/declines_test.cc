#include <gtest/gtest.h>

#include "orders/cards/card_budget.h"

namespace bookstore::orders {
namespace {

TEST(Declines, BuyerSeesGenericReasonUnlessCodeIsListedAsSafe) {
  for (const char* code : {"lost_card", "stolen_card", "fraudulent", "a_new_code"})
    EXPECT_EQ(decline_code_for_buyer(code), "card_declined") << code;
  EXPECT_EQ(decline_code_for_buyer("insufficient_funds"), "insufficient_funds");
}

}  // namespace
}  // namespace bookstore::orders
