#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "inventory/participant.h"

namespace bookstore::inventory {

// Stock arithmetic for one batch of orders, used by execute_call() in calls.h. A copy is available,
// held (reserved for a prepared order) or sold. Performs no I/O.

// An order line: a book and its number of copies.
struct Line {
  std::string book_id;
  int64_t quantity;

  friend bool operator==(const Line&, const Line&) = default;
};

// Change of one book's held and sold quantities.
struct Delta {
  int64_t held = 0;
  int64_t sold = 0;
};

// In-memory copy of the stock rows that a batch has locked. Checks each order against the stock
// that the preceding orders left and accumulates the changes to write. Not thread-safe.
class Stock {
 public:
  // Adds a book with `available` copies. The number is negative if a physical stock count found
  // fewer copies than orders hold.
  void add(std::string_view book_id, int64_t available);

  // Returns an empty string if each book has at least as many available copies as `lines` request
  // in total, otherwise "unknown_book" (never added) or "out_of_stock".
  std::string_view shortage(std::span<const Line> lines) const;
  // Applies `effect` to the book of each line. kHold requires that shortage() is empty. Copies that
  // kRelease frees do not count as available in this object.
  void apply(Effect effect, std::span<const Line> lines);

  // Returns the accumulated changes by book id, which is also the lock order.
  const std::map<std::string, Delta, std::less<>>& deltas() const { return deltas_; }

 private:
  std::map<std::string, int64_t, std::less<>> available_;
  std::map<std::string, Delta, std::less<>> deltas_;
};

// Merges lines of the same book and sorts the result by book id.
std::vector<Line> merge_lines(std::span<const Line> lines);

}  // namespace bookstore::inventory
