#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "order_executor/coordinator/participants.h"
#include "tests/fakes/inventory/in_memory_inventory.h"
#include "tests/fakes/payment/in_memory_payments.h"
#include "tests/fakes/payment/in_memory_provider.h"

namespace bookstore::order_executor {

// In-memory inventory and payment services, the participants of two-phase commit, for tests and the
// simulator. They run the production decision logic and keep a ledger that can be audited. The card
// token selects the payment provider's behaviour: "declined" is declined, "pending" times out until
// resolve_pending(), "no_capture" is authorised but its capture is permanently declined, and any
// other token is approved. Not thread-safe.
class FakeParticipants {
 public:
  explicit FakeParticipants(const std::map<std::string, int64_t>& stock) : inventory_(stock) {}

  // Executes a Prepare, Commit or Abort synchronously and returns one result per order. It takes
  // effect even if the test then drops the response.
  std::vector<ClockedResult> call(const OutgoingCall& call);

  // The steps of call(), for simulations in which payment and the provider take time.
  // begin_payment() returns the provider requests in `begin_result.tasks`; pass their results to
  // record_step_results() before finish_payment().
  std::vector<ClockedResult> call_inventory(const OutgoingCall& call);
  struct PaymentCall {
    payment::Phase operation;
    uint64_t fence;  // Fencing token: the leader's Raft term.
    std::vector<payment::OrderCall> orders;
    payment::BeginResult begin_result;
  };
  PaymentCall begin_payment(const OutgoingCall& call);
  void record_step_results(const std::vector<payment::StepResult>& step_results) {
    payments_.record_step_results(step_results);
  }
  std::vector<ClockedResult> finish_payment(const PaymentCall& call);

  payment::InMemoryProvider& provider() { return provider_; }
  void resolve_pending() { provider_.end_outage(); }

  inventory::State inventory_state(const base::OrderId& id) const {
    return inventory_.state_of(id.value);
  }
  payment::State payment_state(const base::OrderId& id) const {
    return payments_.state_of(id.value);
  }
  payment::InMemoryProvider::Effects effects(const base::OrderId& id) const {
    return provider_.effects_of(id.value);
  }

  // Checks that the stock matches the orders or, given an id, that the order was authorised and
  // captured at most once and that the provider's operations match its payment state. Returns the
  // first violation, or an empty string.
  std::string audit() const { return inventory_.audit(); }
  std::string audit(const base::OrderId& id) const;

 private:
  inventory::InMemoryInventory inventory_;
  payment::InMemoryPayments payments_;
  payment::InMemoryProvider provider_;
};

}  // namespace bookstore::order_executor
