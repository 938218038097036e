#include "scenario_spec.h"

#include "json/json.h"

namespace bookstore::crash_points {
namespace {

// Sandbox cards that are declined at authorisation and at tokenisation, respectively.
constexpr char kDeclinedCard[] = "4000000000000002";
constexpr char kWrongCvcCard[] = "4000000000000127";
// Sandbox card whose authorisation succeeds and whose capture is declined.
constexpr char kNoCaptureCard[] = "4000009910000002";
constexpr char kExcessCaptureCard[] = "4000009913000009";
// Without a fraud score, an order above 50.00 goes to manual review.
constexpr int kReviewCopies = 6;
constexpr char kApprovedMethod[] = "pm_card_visa";

ScenarioSpec with_challenge(ChallengeAction action, std::string end) {
  return {.payment_method = "pm_card_threeDSecure2Required",
          .challenge = action,
          .end = std::move(end)};
}

}  // namespace

ScenarioSpec spec_of(Scenario scenario) {
  switch (scenario) {
    case Scenario::kCompleted:
    case Scenario::kNoLeader:
      return {.end = "completed"};
    case Scenario::kCorrected:
    case Scenario::kSuperseded:
      return {.card = kWrongCvcCard, .end = "completed"};
    case Scenario::kDeclined:
      return {.card = kDeclinedCard, .end = "rejected card_declined"};
    case Scenario::kOutOfStock:
      return {.book = integration::kSoldOut, .end = "failed out_of_stock"};
    case Scenario::kCardDeclinedAtTokenise:
      return {.card = kWrongCvcCard, .status = 422, .end = "rejected"};
    case Scenario::kApproved:
      return {.copies = kReviewCopies, .end = "completed"};
    case Scenario::kRejected:
      return {.copies = kReviewCopies, .review_declines = true, .end = "rejected review_declined"};
    case Scenario::kAborted:
      return {.end = "failed aborted_by_operator"};
    case Scenario::kCaptureDeclined:
      return {.card = kNoCaptureCard, .end = "failed aborted_by_operator"};
    case Scenario::kMethodCompleted:
      return {.payment_method = kApprovedMethod, .end = "completed"};
    case Scenario::kMethodVoucher:
      return {.payment_method = kApprovedMethod, .has_voucher = true, .end = "completed"};
    case Scenario::kMethodCaptureDeclined:
      return {.payment_method = "pm_card_captureDeclined", .end = "failed aborted_by_operator"};
    case Scenario::kChallengePassed:
      return with_challenge(ChallengeAction::kPass, "completed");
    case Scenario::kChallengeFailed:
      return with_challenge(ChallengeAction::kFail, "rejected authentication_failed");
    case Scenario::kChallengeAbandoned:
      return with_challenge(ChallengeAction::kAbandon, "rejected payment_abandoned");
    case Scenario::kChallengeCanceled:
      return with_challenge(ChallengeAction::kCancelOrder, "rejected payment_abandoned");
    case Scenario::kReturned:
      return {.after_payment = AfterPaymentSteps::kShipAndReturn, .end = "completed"};
    case Scenario::kRefundRetried:
      return {.payment_method = kApprovedMethod,
              .after_payment = AfterPaymentSteps::kCancelAndRetryRefund,
              .end = "completed"};
    case Scenario::kResolved:
      return {.card = kExcessCaptureCard, .end = "completed"};
  }
  return {};
}

std::string checkout_body(const ScenarioSpec& spec, const cli::Shopper& shopper,
                          const std::string& voucher) {
  json::Object body =
      json::parse(cli::checkout_body(shopper, {spec.book.id, spec.copies}))->as_object();
  if (spec.has_voucher) body["voucher"] = voucher;
  if (!spec.payment_method.empty()) {
    body.erase("card");
    body["payment"] = json::Object{{"method", spec.payment_method}};
    body["expected_total"] = json::Object{{"currency", "EUR"}, {"minor", spec.total_minor()}};
  }
  return json::write(body);
}

}  // namespace bookstore::crash_points
