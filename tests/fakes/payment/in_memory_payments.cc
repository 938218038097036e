#include "tests/fakes/payment/in_memory_payments.h"

#include <algorithm>

namespace bookstore::payment {
namespace {

const base::Deadline kUnusedDeadline = base::Deadline::at(0);  // In-memory providers do not wait.

}  // namespace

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

// Writes each ledger entry at most once, so that its outcome is also recorded at most once.
void InMemoryPayments::write(Writes writes) {
  for (RowWrite& write : writes.rows) rows_[write.order_id] = std::move(write.row);
  for (LedgerEntry& entry : writes.ledger_entries) {
    if (ledger_keys_.insert(entry.key).second) open_entries_[entry.key] = std::move(entry);
  }
}

void InMemoryPayments::record_step_results(std::span<const StepResult> step_results) {
  for (const StepResult& step_result : step_results) {
    const auto entry = open_entries_.find(step_result.key);
    if (step_result.outcome == Outcome::kUnknown || entry == open_entries_.end()) continue;
    set_step_outcome(entry->second.step, step_result.outcome, rows_.at(entry->second.order_id));
    open_entries_.erase(entry);
  }
}

void InMemoryPayments::transact(const std::string& order_id, const std::string& token,
                                const std::function<void(LockedRows&, Writes&)>& decide_writes) {
  LockedRows locked = lock(0, {{order_id, token, {}, {}}});
  locked.order_statuses[order_id] = order_statuses_[order_id];
  Writes writes;
  decide_writes(locked, writes);
  write(std::move(writes));
}

Authorisation InMemoryPayments::authorise(Provider& provider, const AuthoriseCall& call) {
  const std::string& id = call.order_id;
  AuthoriseBegin begun;
  transact(id, call.token, [&](auto&... rows) { begun = begin_authorise(call, rows...); });
  if (!begun.task) return begun.reply;
  const auto store = [&](const std::string& intent_id) {
    std::string stored;
    transact(id, "", [&](auto&... rows) { stored = store_intent_id(id, intent_id, rows...); });
    return stored;
  };
  Authorisation reply = run_authorise_intent(provider, *begun.task, store, {kUnusedDeadline})
                            .value_or(Authorisation{});
  if (reply.status != AuthorisationStatus::kAuthorised) return reply;
  record_step_results(std::vector{hold_result(id)});
  transact(id, "", [&](auto&... rows) { reply = finish_authorise(id, rows...); });
  return reply;
}

void InMemoryPayments::sweep(Provider& provider, const std::string& order_id) {
  std::optional<ProviderTask> task;
  transact(order_id, "", [&](auto&... rows) { task = begin_sweep(order_id, rows...); });
  if (task) run_task(provider, order_id, *task);
  transact(order_id, "", [&](auto&... rows) { finish_sweep(order_id, rows...); });
}

void InMemoryPayments::run_task(Provider& provider, const std::string& order_id,
                                const ProviderTask& task) {
  const auto step_results =
      run_intent_task(provider, order_id, task, std::to_string(++tries_), kUnusedDeadline);
  if (step_results.ok()) record_step_results(*step_results);
}

State InMemoryPayments::state_of(const std::string& order_id) const {
  const auto row = rows_.find(order_id);
  return row == rows_.end() ? State::kNone : row->second.state;
}

}  // namespace bookstore::payment
