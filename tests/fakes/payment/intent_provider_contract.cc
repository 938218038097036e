#include "tests/fakes/payment/intent_provider_contract.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "ids/ids.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::payment {
namespace {

using Kind = IntentResponse::Kind;

class IntentContract {
 public:
  IntentContract(Provider& provider, const base::Clock& clock, base::Random& random)
      : provider_(provider), clock_(clock), random_(random) {}

  void payment_method_has_card_facts() {
    const auto visa = value(provider_.read_payment_method("pm_card_visa", call()));
    ASSERT_TRUE(visa.has_value());
    EXPECT_EQ(visa->brand, "visa");
    EXPECT_EQ(visa->last4, "4242");
    EXPECT_GT(visa->expiry_year, 2000u);
    EXPECT_FALSE(value(provider_.read_payment_method("pm_missing", call())).has_value());
    EXPECT_FALSE(provider_.read_intent("pi_missing", call()).ok());
  }

  void creation_is_idempotent_and_holds_nothing() {
    create("pm_card_visa", "");
    EXPECT_EQ(read().status, IntentStatus::kRequiresConfirmation);
    EXPECT_EQ(read().capturable_minor, 0);
    EXPECT_EQ(value(provider_.create_intent(request_, key("create"), call())).intent.id, id_);
    request_.amount.minor += 1;
    EXPECT_EQ(value(provider_.create_intent(request_, key("create"), call())).kind, Kind::kInvalid);
    EXPECT_EQ(capture("capture"), Kind::kInvalid);
  }

  void hold_is_captured_once() {
    create("pm_card_visa", "authorise approved; capture approved; ");
    const PaymentIntent held = confirm().intent;
    EXPECT_EQ(held.status, IntentStatus::kRequiresCapture);
    EXPECT_EQ(held.amount, request_.amount);
    EXPECT_EQ(held.capturable_minor, request_.amount.minor);
    EXPECT_EQ(held.payment_method_id, request_.payment_method_id);
    EXPECT_EQ(confirm().kind, Kind::kOk);
    EXPECT_EQ(capture("capture"), Kind::kOk);
    EXPECT_EQ(capture("capture"), Kind::kOk);
    EXPECT_EQ(capture("capture-again"), Kind::kInvalid);
    EXPECT_EQ(cancel("cancel"), Kind::kInvalid);
    const PaymentIntent captured = read();
    EXPECT_EQ(captured.status, IntentStatus::kSucceeded);
    EXPECT_EQ(captured.received_minor, request_.amount.minor);
    EXPECT_EQ(captured.refunded_minor, 0);
  }

  void canceled_hold_cannot_be_captured() {
    create("pm_card_visa", "authorise closed; ");
    confirm();
    EXPECT_EQ(cancel("cancel"), Kind::kOk);
    EXPECT_EQ(capture("capture"), Kind::kInvalid);
    EXPECT_EQ(read().status, IntentStatus::kCanceled);
  }

  void canceled_intent_cannot_be_confirmed() {
    create("pm_card_visa", "authorise closed; ");
    EXPECT_EQ(cancel("cancel"), Kind::kOk);
    EXPECT_EQ(confirm().kind, Kind::kInvalid);
    EXPECT_EQ(read().status, IntentStatus::kCanceled);
  }

  void decline_leaves_intent_open() {
    create("pm_card_chargeDeclinedInsufficientFunds", "authorise open; ");
    const IntentResponse response = confirm();
    EXPECT_EQ(response.kind, Kind::kDeclined);
    EXPECT_EQ(response.code, "insufficient_funds");
    EXPECT_EQ(read().status, IntentStatus::kRequiresPaymentMethod);
    EXPECT_EQ(read().decline_code, "insufficient_funds");
  }

  void challenge_has_secret_and_can_be_canceled() {
    create("pm_card_threeDSecure2Required", "authorise closed; ");
    EXPECT_EQ(confirm().intent.status, IntentStatus::kRequiresAction);
    EXPECT_NE(read().client_secret, "");
    EXPECT_EQ(capture("capture"), Kind::kInvalid);
    EXPECT_EQ(cancel("cancel"), Kind::kOk);
  }

  void ledger_lists_each_intent(ProviderLedger& ledger) {
    std::map<std::string, std::map<std::string, std::string>> listed;  // By intent id and kind.
    std::string page_token;
    do {
      const auto page = value(ledger.list_operations(page_token, 4, call().deadline));
      for (const ProviderOperation& operation : page.operations) {
        if (!expected_.contains(operation.intent_id)) continue;
        listed[operation.intent_id][operation.kind] += operation.outcome;
        if (operation.kind == "authorise") {
          EXPECT_EQ(operation.key_hash, request_.key_hash);
        }
      }
      page_token = page.next_page_token;
    } while (!page_token.empty());
    for (const auto& [id, expected] : expected_) {
      std::string found;
      for (const auto& [kind, outcome] : listed[id])
        found += absl::StrCat(kind, " ", outcome, "; ");
      EXPECT_EQ(found, expected) << id;
    }
    const auto newest = value(ledger.newest_operations(256, call().deadline));
    EXPECT_TRUE(std::ranges::any_of(newest, [&](const ProviderOperation& operation) {
      return operation.key == key("authorise");
    }));
  }

 private:
  template <class T>
  static T value(absl::StatusOr<T> result) {
    EXPECT_OK(result);
    return result.ok() ? *std::move(result) : T{};
  }
  IntentCall call() const { return {base::Deadline::after(clock_, 60'000)}; }
  std::string key(const std::string& step) const { return request_.order_id + ":" + step; }

  // `operations` is what the ledger must list for the new intent at the end.
  void create(const std::string& alias, const std::string& operations) {
    const auto method = value(provider_.read_payment_method(alias, call()));
    request_ = {ids::make_order_id(clock_, random_).value,
                {"EUR", 2599},
                method ? method->id : alias,
                std::string(32, '\xfe')};
    id_ = value(provider_.create_intent(request_, key("create"), call())).intent.id;
    expected_[id_] = operations;
  }
  PaymentIntent read() { return value(provider_.read_intent(id_, call())); }
  IntentResponse confirm() { return value(provider_.confirm_intent(id_, key("confirm"), call())); }
  Kind capture(const std::string& step) {
    return value(provider_.capture_intent(id_, key(step), call())).kind;
  }
  Kind cancel(const std::string& step) {
    return value(provider_.cancel_intent(id_, key(step), call())).kind;
  }

  Provider& provider_;
  const base::Clock& clock_;
  base::Random& random_;
  NewPaymentIntent request_;  // Of the current intent.
  std::string id_;
  std::map<std::string, std::string> expected_;  // By intent id.
};

}  // namespace

void check_intent_provider_contract(Provider& provider, ProviderLedger& ledger,
                                    const base::Clock& clock, base::Random& random) {
  IntentContract contract(provider, clock, random);
  contract.payment_method_has_card_facts();
  contract.creation_is_idempotent_and_holds_nothing();
  contract.hold_is_captured_once();
  contract.canceled_hold_cannot_be_captured();
  contract.canceled_intent_cannot_be_confirmed();
  contract.decline_leaves_intent_open();
  contract.challenge_has_secret_and_can_be_canceled();
  contract.ledger_lists_each_intent(ledger);
}

}  // namespace bookstore::payment
