#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "payment/calls.h"
#include "payment/intents/intent_calls.h"
#include "payment/provider.h"

namespace bookstore::payment {

// The payment service's side of two-phase commit without a database, for simulators and tests. Runs
// the production begin_call() and finish_call() on maps instead of locked rows;
// src/services/payment/sequences_test.cc checks that it returns the same results as Payments. The
// owner calls the payment provider between begin() and finish(). Not thread-safe.
class InMemoryPayments {
 public:
  void add_card(const std::string& token, VaultRow card) { vault_[token] = std::move(card); }

  // Runs the first transaction of a Prepare, Commit or Abort and returns the provider calls to
  // make. `fence` is the fencing token (the leader's Raft term).
  BeginResult begin(Phase phase, uint64_t fence, const std::vector<OrderCall>& orders);
  // Writes provider results to the ledger. May be called at any time, also after finish().
  void record_step_results(std::span<const StepResult> step_results);
  // Runs the second transaction of a call and returns the final results.
  std::vector<OrderResult> finish(Phase phase, uint64_t fence, const std::vector<OrderCall>& orders,
                                  const BeginResult& begin_result);

  // These call `provider` themselves, and may be called from its calls.
  void set_order_status(const std::string& order_id, OrderStatus status) {
    order_statuses_[order_id] = status;
  }
  Authorisation authorise(Provider& provider, const AuthoriseCall& call);
  void sweep(Provider& provider, const std::string& order_id);
  // Runs a task of begin(), and writes its results to the ledger.
  void run_task(Provider& provider, const std::string& order_id, const ProviderTask& task);

  // Returns kNone for an unknown order.
  State state_of(const std::string& order_id) const;

 private:
  LockedRows lock(uint64_t fence, const std::vector<OrderCall>& orders);
  void write(Writes writes);
  // Runs a transaction without a fencing token.
  void transact(const std::string& order_id, const std::string& token,
                const std::function<void(LockedRows&, Writes&)>& decide_writes);

  std::map<std::string, OrderRow> rows_;
  // The keys of all ledger entries, and the entries without an outcome.
  std::set<std::string> ledger_keys_;
  std::map<std::string, LedgerEntry> open_entries_;
  std::map<std::string, VaultRow> vault_;
  std::map<std::string, OrderStatus> order_statuses_;
  uint64_t highest_fence_ = 0;
  uint64_t tries_ = 0;
};

}  // namespace bookstore::payment
