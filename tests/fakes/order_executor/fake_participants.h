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

// Inventory and payment without databases and networks, with a ledger that can be audited. What
// they answer is the product's logic. Card tokens steer the provider: "declined" is refused, about
// "pending" it is silent until settle(), "no_capture" is authorised and its capture then refused
// for good; any other is good.
class FakeParticipants {
 public:
  explicit FakeParticipants(const std::map<std::string, int64_t>& stock) : inventory_(stock) {}

  // A whole call at once; the effect has happened when this returns, whether or not the answer
  // arrives.
  std::vector<ClockedAnswer> call(const OutgoingCall& call);

  // The same in its parts, for a world in which payment and its provider take their time: what
  // payment wants of the provider is in `begun.tasks`, and what the provider says goes to learn().
  std::vector<ClockedAnswer> ask_inventory(const OutgoingCall& call);
  struct PaymentCall {
    payment::Ask ask;
    uint64_t fence;
    std::vector<payment::OrderCall> orders;
    payment::Begun begun;
  };
  PaymentCall begin_payment(const OutgoingCall& call);
  void learn(const std::vector<payment::Fact>& facts) { payments_.learn(facts); }
  std::vector<ClockedAnswer> finish_payment(const PaymentCall& call);

  payment::InMemoryProvider& provider() { return provider_; }
  void settle() { provider_.end_silence(); }

  inventory::State held(const base::OrderId& id) const { return inventory_.state_of(id.value); }
  payment::State paid(const base::OrderId& id) const { return payments_.state_of(id.value); }
  payment::InMemoryProvider::Effects effects(const base::OrderId& id) const {
    return provider_.effects_of(id.value);
  }

  // Empty, or the first invariant that does not hold: of the stock, and of what orders were charged
  // (as inventory.published_audit and payment.published_audit have them).
  std::string audit() const { return inventory_.audit(); }
  std::string audit(const base::OrderId& id) const;

 private:
  inventory::InMemoryInventory inventory_;
  payment::InMemoryPayments payments_;
  payment::InMemoryProvider provider_;
};

}  // namespace bookstore::order_executor
