#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "documents/shop.h"
#include "fulfilment/record.h"
#include "json/fwd.h"

// The documents for packing orders. All functions are pure and thread-safe.
namespace bookstore::documents {

using Isbns = std::map<std::string, std::string>;  // By book id. Lacks the books that have none.

struct Packing {
  std::vector<fulfilment::Record> records;
  Isbns isbns;
  std::vector<std::string> damaged_ids = {};  // Of the orders that could not be read.
};

// Returns the schema PackingOrder of openapi.json for each order that has copies to ship.
json::Array packing_json(const Packing& packing);

// The next two return a printable page with the copies that are left to ship. They leave out an
// order that has none, is damaged, is disputed (B5) or has an unmatched refund (B4), and name it on
// the screen. `language` is the operator's; the shop's default language replaces one without texts.

// Sums the copies of each book over the orders.
std::string pick_list_html(const Shop& shop, Packing packing, std::string_view language);
// Has one sheet per order, in the buyer's language and without prices.
std::string packing_slips_html(const Shop& shop, Packing packing, std::string_view language);

}  // namespace bookstore::documents
