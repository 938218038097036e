#include "tests/fakes/inventory/in_memory_inventory.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bookstore::inventory {

InMemoryInventory::InMemoryInventory(const std::map<std::string, int64_t>& stock) {
  for (const auto& [book, initial] : stock) books_[book].initial = initial;
}

std::vector<OrderResult> InMemoryInventory::call(Phase phase, uint64_t fence,
                                                 const std::vector<OrderCall>& orders) {
  if (orders.empty()) return {};
  highest_fence_ = std::max(highest_fence_, fence);
  LockedRows locked{.highest_fence = highest_fence_, .orders = {}, .stock = {}};
  for (const OrderCall& order : orders) {
    if (const auto row = rows_.find(order.order_id); row != rows_.end()) locked.orders.insert(*row);
  }
  for (const auto& [id, book] : books_) {
    locked.stock.add(id, book.initial - book.stock.held - book.stock.sold);
  }
  std::vector<RowWrite> writes;
  auto results = execute_call("inventory", phase, fence, orders, locked, writes);
  for (RowWrite& write : writes) {
    OrderRow& row = rows_[write.order_id];
    add_order_totals(row, -1);
    row = std::move(write.row);
    add_order_totals(row, 1);
  }
  for (const auto& [id, delta] : locked.stock.deltas()) {
    books_.at(id).stock.held += delta.held;
    books_.at(id).stock.sold += delta.sold;
  }
  return results;
}

void InMemoryInventory::add_order_totals(const OrderRow& row, int64_t sign) {
  if (row.state != State::kPrepared && row.state != State::kCommitted) return;
  for (const Line& line : row.lines) {
    Delta& from_orders = books_.at(line.book_id).from_orders;
    (row.state == State::kPrepared ? from_orders.held : from_orders.sold) += sign * line.quantity;
  }
}

State InMemoryInventory::state_of(const std::string& order_id) const {
  const auto row = rows_.find(order_id);
  return row == rows_.end() ? State::kNone : row->second.state;
}

std::string InMemoryInventory::audit() const {
  for (const auto& [id, book] : books_) {
    const auto& [initial, stock, from_orders] = book;
    if (stock.held + stock.sold > initial || std::min(stock.held, stock.sold) < 0 ||
        stock.held != from_orders.held || stock.sold != from_orders.sold) {
      return absl::StrCat(id, ": initial ", initial, ", held ", stock.held,
                          " (order rows: ", from_orders.held, "), sold ", stock.sold,
                          " (order rows: ", from_orders.sold, ")");
    }
  }
  return "";
}

}  // namespace bookstore::inventory
