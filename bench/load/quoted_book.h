#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/demo/shop_client.h"
#include "money/money.h"

namespace bookstore::bench {

// A book with the total that a generated shopper pays for one copy, including delivery and tax.
struct QuotedBook {
  std::string id;
  money::Money total;
};

// Sends POST /v1/quotes for each book. Returns the first error; any status but 200 is Unavailable.
absl::StatusOr<std::vector<QuotedBook>> quote_books(cli::ShopClient& shop,
                                                    const std::vector<std::string>& book_ids);

// Returns the body of POST /v1/checkout for one copy. It pays with a payment method that the
// sandbox approves and that no other shopper has.
std::string payment_method_body(const cli::Shopper& shopper, const QuotedBook& book);

}  // namespace bookstore::bench
