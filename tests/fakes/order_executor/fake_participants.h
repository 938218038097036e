#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "order_executor/coordinator/participants.h"
#include "tests/fakes/inventory/in_memory_inventory.h"
#include "tests/fakes/payment/in_memory_intents.h"
#include "tests/fakes/payment/in_memory_payments.h"

namespace bookstore::order_executor {

// In-memory inventory and payment services, the participants of two-phase commit, for tests and the
// simulator. They run the production decision logic and keep a ledger that can be audited. There
// is no orchestrator, so an order is authorised just before its first Prepare. The card token
// selects the behaviour: "declined" is not authorised, so payment votes no; the capture of
// "pending" times out until resolve_pending(); that of "no_capture" is permanently declined; and
// any other token is charged. Not thread-safe.
class FakeParticipants {
 public:
  explicit FakeParticipants(const std::map<std::string, int64_t>& stock) : inventory_(stock) {}

  // Executes a Prepare, Commit or Abort synchronously and returns one result per order. It takes
  // effect even if the test then drops the response.
  std::vector<ClockedResult> call(const OutgoingCall& call);

  // The steps of call(), for simulations in which payment and the provider take time.
  // begin_payment() returns the provider requests in `begin_result.tasks`; pass them to
  // run_task() before finish_payment(). `provider` wraps provider().
  std::vector<ClockedResult> call_inventory(const OutgoingCall& call);
  struct PaymentCall {
    payment::Phase operation;
    uint64_t fence;  // Fencing token: the leader's Raft term.
    std::vector<payment::OrderCall> orders;
    payment::BeginResult begin_result;
  };
  PaymentCall begin_payment(const OutgoingCall& call, payment::Provider& provider);
  void run_task(payment::Provider& provider, const std::string& order_id,
                const payment::ProviderTask& task);
  std::vector<ClockedResult> finish_payment(const PaymentCall& call);

  payment::InMemoryIntents& provider() { return provider_; }
  void resolve_pending() { outage_ended_ = true; }

  inventory::State inventory_state(const ids::OrderId& id) const {
    return inventory_.state_of(id.value);
  }
  payment::State payment_state(const ids::OrderId& id) const {
    return payments_.state_of(id.value);
  }
  payment::InMemoryIntents::Effects effects(const ids::OrderId& id) const {
    return provider_.effects_of(id.value);
  }

  // Checks that the stock matches the orders or, given an id, that the order was authorised and
  // captured at most once and that the provider's operations match its payment state. Returns the
  // first violation, or an empty string.
  std::string audit() const { return inventory_.audit(); }
  std::string audit(const ids::OrderId& id) const;

 private:
  inventory::InMemoryInventory inventory_;
  payment::InMemoryPayments payments_;
  payment::InMemoryIntents provider_;
  bool outage_ended_ = false;
};

}  // namespace bookstore::order_executor
