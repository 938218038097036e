#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace bookstore::suggestions {

// Which books the same people buy: item-to-item co-purchase, counted by different buyers, so that
// nobody moves a pair by buying again.

struct CoPurchaseRule {
  double shrinkage = 3;         // the larger, the less pairs of few buyers count
  double damping = 0.0;         // of a neighbour that everybody buys: divided by buyers^damping
  int64_t buyers_min = 5;       // of a pair that is used and shown
  size_t neighbours_max = 100;  // of a book
  // A buyer of more books (a library) says nothing about taste: beyond it a new book of theirs
  // counts for itself and in no pair.
  size_t books_paired_max = 200;
};

// Cosine of two books as sets of buyers, shrunk where few know both, damped where many know the
// neighbour (Linden et al. 2003; Sarwar et al. 2001). All numbers are positive.
double co_purchase_score(int64_t pair, int64_t book, int64_t neighbour, const CoPurchaseRule& rule);

// A completed order, with the two names of its buyer: the customer id ("" when there was none) and
// the HMAC of the e-mail.
struct Purchase {
  std::string order_id;
  std::string customer_id;
  std::string customer_key;
  std::vector<std::string> book_ids;
  double week = 0;  // since 1970, when it was ordered
};

// Buyers by name. One buyer is everybody who came under a name that is known; two buyers who turn
// out to be one stay two, as they were counted.
using BuyerNames = std::map<std::string, std::string>;
// The buyer of an order, called after their first one; adds what names are new. The customer id
// decides where both are known.
std::string buyer_of(const Purchase& purchase, BuyerNames& names);

// What different buyers have.
using Shelves = std::map<std::string, std::set<std::string>>;
using Pair = std::pair<std::string, std::string>;  // the smaller id first

// What a batch of orders adds to the counts. Orders that were counted before add nothing.
struct Growth {
  std::map<std::string, int64_t> buyers;  // by book
  std::map<std::string, double> demand;   // of these buyers (demand.h)
  std::map<Pair, int64_t> pairs;
};
// In the order given; `shelves` has what their buyers had before, and afterwards all they have.
Growth count(const std::vector<Purchase>& purchases, BuyerNames& names, Shelves& shelves,
             const CoPurchaseRule& rule);

}  // namespace bookstore::suggestions
