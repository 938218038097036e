#pragma once

#include <string>
#include <vector>

#include "tests/fakes/postgres/test_database.h"

namespace bookstore::suggestions {

// Test helper that writes completed orders to the test database, as input for purchase-based
// recommendations. The constructor calls clear().
class TestOrders {
 public:
  explicit TestOrders(postgres::TestDatabase& database) : database_(database) { clear(); }

  // Deletes all orders, and the purchase statistics and weights derived from them.
  void clear();
  // Inserts an order that completed now, sends a NOTIFY on orders_completed and returns the order
  // id. An empty `customer_id` is stored as NULL.
  std::string complete(const std::string& customer_id, const std::string& email,
                       const std::vector<std::string>& book_ids);

  // Returns the id of the n-th test customer.
  static std::string customer(int n);

 private:
  void run(const char* sql, std::vector<postgres::Param> params);

  postgres::TestDatabase& database_;
  int orders_ = 0;
};

}  // namespace bookstore::suggestions
