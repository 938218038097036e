#pragma once

#include <string>
#include <variant>

#include "catalogue/import/book_row.h"
#include "catalogue/onix/elements.h"
#include "money/money.h"

// Reads where, and at what price, a product is for sale. All functions are pure.
namespace bookstore::catalogue::onix {

// The shop's circumstances and the defaults of the message header. Any but `now` may be empty.
struct Context {
  std::string currency;
  std::string country;
  std::string now;  // YYYY-MM-DDTHH:MM in UTC.
  std::string default_currency = {};
  std::string default_price_type = {};
  std::string default_language = {};
};

struct ChosenPrice {
  money::Money money;      // 0 if the product states no amount at all.
  bool lacks_tax = false;  // It excludes tax, although shop prices in its currency include tax.
};

// Returns the consumer price of one copy in the shop's currency and country at `now`. Returns a
// problem if none of the prices applies, or if different amounts apply equally.
std::variant<ChosenPrice, RowProblem> choose_price(const XmlElement& product,
                                                   const Context& context);

// Returns the best availability among the suppliers for the shop's country.
Availability read_availability(const XmlElement& product, const Context& context);

// Returns the latest first day of sale for the shop's country as YYYY-MM-DD, or an empty string.
std::string read_embargo_date(const XmlElement& product, const Context& context);

enum class Rights {
  kForSale,
  kUnstated,    // Rights are stated for other countries only.
  kNotForSale,  // The shop's country is excluded.
  kRestricted   // Only for certain retailers, libraries or schools, or for internal use.
};
Rights read_rights(const XmlElement& product, const Context& context);

// Returns false if the dates of a text, an image or a sales restriction exclude `now`.
bool is_current(const XmlElement& content, const std::string& now);

}  // namespace bookstore::catalogue::onix
