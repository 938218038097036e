#include "tests/fakes/payment/tokenise_contract.h"

#include <memory>

#include "absl/strings/str_cat.h"
#include "causality/recorder.h"
#include "contracts/methods.h"
#include "ids/ids.h"
#include "validation/card.h"

namespace bookstore::payment {
namespace {

namespace wire = contracts::payment;

struct CardType {
  const char* prefix;
  size_t digits;
  const char* cvc;
  const char* brand;
};
constexpr CardType kCardTypes[] = {
    {"5038", 12, "123", "maestro"},    {"4485", 13, "123", "visa"},
    {"38", 14, "123", "diners"},       {"34", 15, "1234", "amex"},
    {"2221", 16, "123", "mastercard"}, {"6210", 17, "123", "unionpay"},
    {"2201", 18, "123", "mir"},        {"5061", 19, "123", "verve"},
    {"9704", 16, "123", ""},  // Unknown card network.
};

std::string make_number(const CardType& card_type) {
  std::string number = card_type.prefix;
  number.resize(card_type.digits - 1, '3');
  number += '0';
  while (!validation::luhn_valid(number)) ++number.back();
  return number;
}

class Contract {
 public:
  Contract(rpc::Client& payment, const base::Clock& clock, base::Random& random)
      : payment_(payment), clock_(clock), random_(random) {}

  std::vector<std::string> check_all() {
    for (const CardType& card_type : kCardTypes) expect_accepted(card_type);
    expect_declined("the test card for an incorrect CVC", "4000000000000127", "incorrect_cvc");
    expect_declined("a number with a wrong check digit", "4242424242424241", "incorrect_number");
    expect_declined("a two-digit number", "42", "incorrect_number");
    return std::move(violations_);
  }

 private:
  void expect_accepted(const CardType& card_type) {
    const std::string label =
        absl::StrCat("a card of ", card_type.digits, " digits, ", card_type.brand, ": ");
    const std::string number = make_number(card_type);
    const std::string order = ids::make_order_id(clock_, random_).value;
    const auto reply = call(order, number, card_type.cvc);
    if (!reply.ok()) return expect(false, label + reply.status().ToString());
    expect(reply->decline_code().empty(), label + "declined with " + reply->decline_code());
    expect(!reply->token().empty(), label + "no token returned");
    expect(reply->brand() == card_type.brand, label + "wrong brand " + reply->brand());
    // The orders table requires exactly four digits.
    expect(reply->last4() == number.substr(number.size() - 4),
           label + "wrong last4 " + reply->last4());
    const auto again = call(order, number, card_type.cvc);
    expect(again.ok() && again->token() == reply->token(),
           label + "retry failed or returned a different token");
  }

  void expect_declined(const std::string& label, const std::string& number,
                       const std::string& decline_code) {
    const auto reply = call(ids::make_order_id(clock_, random_).value, number, "123");
    if (!reply.ok())
      return expect(false, label + " failed with status " + reply.status().ToString());
    expect(reply->decline_code() == decline_code,
           label + " got the wrong decline code: " + reply->decline_code());
    expect(reply->token().empty(), label + " got a token");
    expect(reply->last4().empty() || reply->last4().size() == 4,
           label + " got a last4 of the wrong length");
  }

  absl::StatusOr<wire::TokeniseReply> call(const std::string& order, const std::string& number,
                                           const std::string& cvc) {
    wire::TokeniseRequest request;
    request.mutable_order()->set_order_id(order);
    request.mutable_order()->set_attempt(1);
    request.set_number(number);
    request.set_expiry_month(12);
    request.set_expiry_year(
        static_cast<uint32_t>(base::civil_from_wall(clock_.wall_ms()).year + 1));
    request.set_cvc(cvc);
    return payment_.call_and_wait(
        wire::kTokenise, request,
        {.deadline = base::Deadline::after(clock_, 20'000),
         .order = {order, {1, 0}, std::make_shared<causality::Recorder>("orchestrator-1")}});
  }

  void expect(bool condition, const std::string& message) {
    if (!condition) violations_.push_back(message);
  }

  rpc::Client& payment_;
  const base::Clock& clock_;
  base::Random& random_;
  std::vector<std::string> violations_;
};

}  // namespace

std::vector<std::string> tokenise_contract_violations(rpc::Client& payment,
                                                      const base::Clock& clock,
                                                      base::Random& random) {
  return Contract(payment, clock, random).check_all();
}

}  // namespace bookstore::payment
