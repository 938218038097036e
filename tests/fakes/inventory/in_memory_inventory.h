#pragma once

#include <map>
#include <string>
#include <vector>

#include "inventory/calls.h"

namespace bookstore::inventory {

// The inventory service's side of two-phase commit without a database, for simulators and tests.
// Runs the production execute_call() on maps instead of locked rows;
// src/services/inventory/sequences_test.cc checks that it returns the same results as
// inventory::Store. Not thread-safe.
class InMemoryInventory {
 public:
  // `stock` maps each book id to its initial number of copies.
  explicit InMemoryInventory(const std::map<std::string, int64_t>& stock);

  // Runs Prepare, Commit or Abort and returns one result per order, like Store::call() but without
  // validating the arguments. `fence` is the fencing token (the leader's Raft term).
  std::vector<OrderResult> call(Phase phase, uint64_t fence, const std::vector<OrderCall>& orders);

  // Returns kNone for an unknown order.
  State state_of(const std::string& order_id) const;
  // Checks that each book's held and sold copies match the orders, are not negative and do not
  // exceed its initial stock, like the SQL view inventory.published_audit. Returns a description of
  // the first violation, or an empty string.
  std::string audit() const;

 private:
  struct Book {
    int64_t initial = 0;
    Delta stock;        // Sum of the stock changes that the calls made.
    Delta from_orders;  // Totals derived from the order rows.
  };
  void add_order_totals(const OrderRow& row, int64_t sign);

  std::map<std::string, Book> books_;
  std::map<std::string, OrderRow> rows_;
  uint64_t highest_fence_ = 0;
};

}  // namespace bookstore::inventory
