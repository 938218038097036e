// Fuzzes the checkout request parser. A body must either parse into a request within the API's
// limits, or be rejected with well-formed field errors.
#include <cstdint>
#include <string>
#include <string_view>

#include "base/text/clean_text.h"
#include "checkout/api/card_number.h"
#include "checkout/api/request.h"
#include "expect.h"

namespace bookstore::checkout {
namespace {

void check_invariants(const BadRequest& bad) {
  FUZZ_EXPECT(bad.status == 400 || bad.status == 422);
  FUZZ_EXPECT((bad.status == 422) == !bad.errors.empty());
  for (const FieldError& error : bad.errors) {
    FUZZ_EXPECT(error.pointer.empty() || error.pointer.front() == '/');
    FUZZ_EXPECT(error.pointer.size() < 200 && !error.code.empty());
  }
}

void check_invariants(const CheckoutRequest& request) {
  FUZZ_EXPECT(!request.items.empty() && request.items.size() <= 100);
  for (const Item& item : request.items) {
    FUZZ_EXPECT(item.quantity >= 1 && item.quantity <= 99);
    FUZZ_EXPECT(ids::valid_book_id(item.book_id));
  }
  FUZZ_EXPECT(!request.card.number.empty() &&
              request.card.number.find_first_not_of("0123456789") == std::string::npos);
  FUZZ_EXPECT(request.card.expiry_month >= 1 && request.card.expiry_month <= 12);
  FUZZ_EXPECT(request.billing_address.country.size() == 2);
  FUZZ_EXPECT(request.canonical_body.find("\"cvc\":") == std::string::npos);
  FUZZ_EXPECT(request.card.expiry_year >= 2000 && request.card.expiry_year <= 2099);
  // The text fields are already normalised, and none of them contains a card number.
  for (const std::string& text : {request.customer.name, request.billing_address.line1,
                                  request.billing_address.line2, request.billing_address.city}) {
    FUZZ_EXPECT(base::clean_text(text) == text && !contains_card_number(text));
  }
  FUZZ_EXPECT(!request.shipping_address || request.shipping_address->address.country.size() == 2);
  FUZZ_EXPECT(!request.expected_total || request.expected_total->minor >= 0);
}

}  // namespace
}  // namespace bookstore::checkout

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const auto parsed =
      bookstore::checkout::parse_request({reinterpret_cast<const char*>(data), size});
  std::visit([](const auto& result) { bookstore::checkout::check_invariants(result); }, parsed);
  return 0;
}
