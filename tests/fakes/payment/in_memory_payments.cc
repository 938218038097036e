#include "tests/fakes/payment/in_memory_payments.h"

#include <algorithm>

namespace bookstore::payment {

Begun InMemoryPayments::begin(Ask ask, uint64_t fence, const std::vector<OrderCall>& orders) {
  if (orders.empty()) return {};
  LockedRows locked = lock(fence, orders);
  Writes writes;
  Begun begun = begin_call("payment", ask, fence, orders, locked, writes);
  write(std::move(writes));
  return begun;
}

std::vector<OrderAnswer> InMemoryPayments::finish(Ask ask, uint64_t fence,
                                                  const std::vector<OrderCall>& orders,
                                                  const Begun& begun) {
  LockedRows locked = lock(fence, orders);
  Writes writes;
  std::vector<OrderAnswer> answers = begun.answers;
  finish_call("payment", ask, fence, orders, begun.tasks, locked, writes, answers);
  write(std::move(writes));
  return answers;
}

LockedRows InMemoryPayments::lock(uint64_t fence, const std::vector<OrderCall>& orders) {
  highest_fence_ = std::max(highest_fence_, fence);
  LockedRows locked{.highest_fence = highest_fence_, .orders = {}, .vault = {}};
  for (const OrderCall& order : orders) {
    if (const auto row = rows_.find(order.order_id); row != rows_.end()) locked.orders.insert(*row);
    if (const auto card = vault_.find(order.token); card != vault_.end())
      locked.vault.insert(*card);
  }
  return locked;
}

// Writes each intent at most once, so that its outcome is also recorded at most once.
void InMemoryPayments::write(Writes writes) {
  for (RowWrite& write : writes.rows) rows_[write.order_id] = std::move(write.row);
  for (Intent& intent : writes.intents) {
    if (intended_.insert(intent.key).second) unanswered_[intent.key] = std::move(intent);
  }
}

void InMemoryPayments::learn(std::span<const Fact> facts) {
  for (const Fact& fact : facts) {
    const auto intent = unanswered_.find(fact.key);
    if (fact.outcome == Outcome::kUnknown || intent == unanswered_.end()) continue;
    take_fact(intent->second.step, fact.outcome, fact.reason, rows_.at(intent->second.order_id));
    unanswered_.erase(intent);
  }
}

State InMemoryPayments::state_of(const std::string& order_id) const {
  const auto row = rows_.find(order_id);
  return row == rows_.end() ? State::kNone : row->second.state;
}

}  // namespace bookstore::payment
