#pragma once

#include <string>
#include <variant>

#include "catalogue/import/book_row.h"
#include "catalogue/onix/elements.h"

// Reads where, and at what price, a product is for sale. All functions are pure.
namespace bookstore::catalogue::onix {

// The shop's circumstances and the defaults of the message header. Any but `today` may be empty.
struct Context {
  std::string currency;
  std::string country;
  std::string today;  // YYYY-MM-DD.
  std::string default_currency = {};
  std::string default_price_type = {};
  std::string default_language = {};
};

struct ChosenPrice {
  base::Money money;       // 0 if the product states no amount at all.
  bool lacks_tax = false;  // It excludes tax, although shop prices in its currency include tax.
};

// Returns the consumer price of one copy in the shop's currency and country on `today`. Returns a
// problem if none of the prices applies, or if different amounts apply equally.
std::variant<ChosenPrice, RowProblem> choose_price(const XmlElement& product,
                                                   const Context& context);

// Returns the best availability among the suppliers for `country`.
Availability read_availability(const XmlElement& product, const std::string& country);

// Returns false if the sales rights exclude `country`.
bool for_sale_in(const XmlElement& product, const std::string& country);

}  // namespace bookstore::catalogue::onix
