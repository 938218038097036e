#pragma once

#include <string>

#include "cases.h"
#include "cli/demo/shop_client.h"
#include "test_platform.h"

namespace bookstore::crash_points {

// What the shopper does when the provider requires a challenge (3-D Secure).
enum class ChallengeAction { kNone, kPass, kFail, kAbandon, kCancelOrder };

enum class AfterPaymentSteps { kNone, kShipAndReturn, kCancelAndRetryRefund };

inline constexpr int kVoucherMinor = 100;

// The checkout request of a scenario, the later actions, and the expected result.
struct ScenarioSpec {
  integration::TestBook book = integration::kPlenty;
  int copies = 1;
  std::string card;            // Of the first request only. Empty selects a valid card.
  std::string payment_method;  // If set, it replaces the card.
  ChallengeAction challenge = ChallengeAction::kNone;
  bool has_voucher = false;  // The voucher has one use and is worth kVoucherMinor.
  bool review_declines = false;
  AfterPaymentSteps after_payment = AfterPaymentSteps::kNone;
  int status = 202;
  std::string end;

  bool sells_out() const { return book.stock == 0; }
  // Delivery to the shopper is free and prices include tax.
  int total_minor() const { return book.price_minor * copies - (has_voucher ? kVoucherMinor : 0); }
};
ScenarioSpec spec_of(Scenario scenario);

// Returns the body of POST /v1/checkout. `voucher` is used only if the scenario has one.
std::string checkout_body(const ScenarioSpec& spec, const cli::Shopper& shopper,
                          const std::string& voucher);

}  // namespace bookstore::crash_points
