// Fuzzes the parsers of Stripe's responses and webhook events. Whatever they accept must be safe to
// put into a URL and to compare with an order's total.
#include <cstdint>

#include "expect.h"
#include "orders/routes/stripe_event.h"
#include "payment/stripe/requests.h"
#include "payment/stripe/responses.h"

namespace bookstore::payment::stripe {
namespace {

void check(const PaymentIntent& intent) {
  FUZZ_EXPECT(read_request(intent.id).ok());
  FUZZ_EXPECT(intent.amount.minor >= 0 && intent.amount.currency.size() == 3);
  FUZZ_EXPECT(intent.refunded_minor >= 0 && intent.refunded_minor <= intent.received_minor);
}

void read(std::string_view input) {
  if (const auto intent = parse_intent(input, false); intent.ok()) check(*intent);
  if (const auto page = parse_intent_page(input, "bookstore", false); page.ok()) {
    for (const ListedIntent& listed : page->intents) check(listed.intent);
    FUZZ_EXPECT(list_request({.after_id = page->continue_after_id}).ok());
  }
  if (const auto method = parse_payment_method(input, false); method.ok() && method->has_value())
    FUZZ_EXPECT(read_payment_method_request((*method)->id).ok() && (*method)->last4.size() == 4);
  if (const auto error = parse_error(input)) FUZZ_EXPECT(!error->decline_code.empty());

  order_routes::read_stripe_event(input, false);
  const crypto::Secret secrets[] = {crypto::Secret(std::string_view("whsec_fuzz"))};
  FUZZ_EXPECT(order_routes::check_stripe_signature(input, "{}", secrets, 0) ==
              order_routes::StripeSignature::kInvalid);
}

}  // namespace
}  // namespace bookstore::payment::stripe

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  bookstore::payment::stripe::read({reinterpret_cast<const char*>(data), size});
  return 0;
}
