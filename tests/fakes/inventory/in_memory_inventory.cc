#include "tests/fakes/inventory/in_memory_inventory.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::inventory {

InMemoryInventory::InMemoryInventory(const std::map<std::string, int64_t>& stock) {
  for (const auto& [book, counted_in] : stock) books_[book].counted_in = counted_in;
}

std::vector<OrderAnswer> InMemoryInventory::call(Ask ask, uint64_t fence,
                                                 const std::vector<OrderCall>& orders) {
  if (orders.empty()) return {};
  highest_fence_ = std::max(highest_fence_, fence);
  LockedRows locked{.highest_fence = highest_fence_, .orders = {}, .stock = {}};
  for (const OrderCall& order : orders) {
    if (const auto row = rows_.find(order.order_id); row != rows_.end()) locked.orders.insert(*row);
  }
  for (const auto& [id, book] : books_) {
    locked.stock.add(id, book.counted_in - book.stock.held - book.stock.sold);
  }
  std::vector<RowWrite> writes;
  auto answers = answer_call("inventory", ask, fence, orders, locked, writes);
  for (RowWrite& write : writes) {
    OrderRow& row = rows_[write.order_id];
    claim(row, -1);
    row = std::move(write.row);
    claim(row, 1);
  }
  for (const auto& [id, delta] : locked.stock.deltas()) {
    books_.at(id).stock.held += delta.held;
    books_.at(id).stock.sold += delta.sold;
  }
  return answers;
}

void InMemoryInventory::claim(const OrderRow& row, int64_t sign) {
  if (row.state != State::kPrepared && row.state != State::kCommitted) return;
  for (const Line& line : row.lines) {
    Delta& claimed = books_.at(line.book_id).claimed;
    (row.state == State::kPrepared ? claimed.held : claimed.sold) += sign * line.quantity;
  }
}

State InMemoryInventory::state_of(const std::string& order_id) const {
  const auto row = rows_.find(order_id);
  return row == rows_.end() ? State::kNone : row->second.state;
}

std::string InMemoryInventory::audit() const {
  for (const auto& [id, book] : books_) {
    const auto& [counted_in, stock, claimed] = book;
    if (stock.held + stock.sold > counted_in || std::min(stock.held, stock.sold) < 0 ||
        stock.held != claimed.held || stock.sold != claimed.sold) {
      return absl::StrCat(id, ": initial ", counted_in, ", held ", stock.held, " (order rows: ",
                          claimed.held, "), sold ", stock.sold, " (order rows: ", claimed.sold, ")");
    }
  }
  return "";
}

}  // namespace bookstore::inventory
