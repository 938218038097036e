#include "suggestions/ranking/co_purchase.h"

#include <algorithm>
#include <cmath>

#include "suggestions/ranking/demand.h"

namespace bookstore::suggestions {

double co_purchase_score(int64_t pair, int64_t book, int64_t neighbour,
                         const CoPurchaseRule& rule) {
  const auto both = static_cast<double>(pair);
  const auto others = static_cast<double>(neighbour);
  return both / std::sqrt(static_cast<double>(book) * others) * both / (both + rule.shrinkage) /
         std::pow(others, rule.damping);
}

std::string buyer_of(const Purchase& purchase, BuyerNames& names) {
  std::string buyer = purchase.order_id;
  for (const std::string* name : {&purchase.customer_id, &purchase.customer_key}) {
    const auto known = names.find(*name);
    if (name->empty() || known == names.end()) continue;
    buyer = known->second;
    break;
  }
  for (const std::string* name : {&purchase.customer_id, &purchase.customer_key}) {
    if (!name->empty()) names.emplace(*name, buyer);
  }
  return buyer;
}

Growth count(const std::vector<Purchase>& purchases, BuyerNames& names, Shelves& shelves,
             const CoPurchaseRule& rule) {
  Growth growth;
  for (const Purchase& purchase : purchases) {
    std::set<std::string>& shelf = shelves[buyer_of(purchase, names)];
    for (const std::string& book : purchase.book_ids) {
      if (shelf.contains(book)) continue;
      ++growth.buyers[book];
      const double demand = demand_of(purchase.week);
      const auto [known, first] = growth.demand.emplace(book, demand);
      if (!first) known->second = both_demands(known->second, demand);
      if (shelf.size() < rule.books_paired_max) {
        for (const std::string& other : shelf) ++growth.pairs[std::minmax(book, other)];
      }
      shelf.insert(book);
    }
  }
  return growth;
}

}  // namespace bookstore::suggestions
