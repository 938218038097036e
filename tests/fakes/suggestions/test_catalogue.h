#pragma once

#include <string>
#include <vector>

#include "suggestions/book.h"
#include "tests/fakes/postgres/test_database.h"

namespace bookstore::suggestions {

// Test helper that writes books and stock to the test database, as the catalogue import and the
// inventory service would. The constructor deletes all books, stock and embeddings.
class TestCatalogue {
 public:
  explicit TestCatalogue(postgres::TestDatabase& database) : database_(database) { clear(); }

  void clear();
  // Inserts or updates the book with a new revision, sets its stock and sends a NOTIFY on the
  // channel catalogue_changed.
  void put(const Book& book, int64_t stock = 5);
  // Raises the price by one minor unit, which creates a new revision without changing the embedded
  // text.
  void change_price(const std::string& book_id);
  void remove(const std::string& book_id);
  void set_stock(const std::string& book_id, int64_t copies);

  // Returns a test embedding: the unit vector along `axis`, tilted towards the next axis by the
  // ratio `tilt`.
  static std::vector<float> direction(size_t axis, float tilt = 0);

 private:
  void run(const char* sql, std::vector<postgres::Param> params);

  postgres::TestDatabase& database_;
};

}  // namespace bookstore::suggestions
