#include "tests/fakes/payment/in_memory_payments.h"

#include <algorithm>

namespace bookstore::payment {

BeginResult InMemoryPayments::begin(Phase phase, uint64_t fence,
                                    const std::vector<OrderCall>& orders) {
  if (orders.empty()) return {};
  LockedRows locked = lock(fence, orders);
  Writes writes;
  BeginResult begin_result = begin_call("payment", phase, fence, orders, locked, writes);
  write(std::move(writes));
  return begin_result;
}

std::vector<OrderResult> InMemoryPayments::finish(Phase phase, uint64_t fence,
                                                  const std::vector<OrderCall>& orders,
                                                  const BeginResult& begin_result) {
  LockedRows locked = lock(fence, orders);
  Writes writes;
  std::vector<OrderResult> results = begin_result.results;
  finish_call("payment", phase, fence, orders, begin_result.tasks, locked, writes, results);
  write(std::move(writes));
  return results;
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
    if (intent_keys_.insert(intent.key).second) open_intents_[intent.key] = std::move(intent);
  }
}

void InMemoryPayments::record_step_results(std::span<const StepResult> step_results) {
  for (const StepResult& step_result : step_results) {
    const auto intent = open_intents_.find(step_result.key);
    if (step_result.outcome == Outcome::kUnknown || intent == open_intents_.end()) continue;
    set_step_outcome(intent->second.step, step_result.outcome, step_result.reason,
                     rows_.at(intent->second.order_id));
    open_intents_.erase(intent);
  }
}

State InMemoryPayments::state_of(const std::string& order_id) const {
  const auto row = rows_.find(order_id);
  return row == rows_.end() ? State::kNone : row->second.state;
}

}  // namespace bookstore::payment
