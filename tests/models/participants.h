#pragma once

#include "tests/models/moves.h"
#include "tests/models/provider_talk.h"
#include "tests/models/words.h"

namespace bookstore::models {

// Models inventory and payment. The production decision logic (inventory/participant.h,
// inventory/stock.h, payment/participant.h, payment/provider_steps.h) runs on rows that each
// transaction updates atomically. Modelled by hand are the transactions (after inventory/store.cc
// and payment/payments.cc) and the provider (after payment/sandbox.cc).
class Participants {
 public:
  Participants(const Scope& scope, Words& words) : scope_(scope), words_(words) {}

  // Delivers a batch to its participant. Afterwards the slot is kResponded, or kWaiting if payment
  // is waiting for the provider.
  void arrive(State& state, int leader, CallSlot& slot) const;
  // Runs payment's second transaction, using the provider results recorded so far.
  void finish(State& state, int leader, CallSlot& slot) const;
  // Adds the transitions for provider calls, job completions, timeouts, crashes and late effects.
  void moves(const State& state, Moves& moves) const;

  // Returns true if any order in the bit mask `orders` has an active provider job.
  static bool job_active(const State& state, unsigned orders);
  // Returns the late calls that can still change the provider's ledger, one bit per ProviderCall.
  static uint8_t late_effects(const ProviderOrder& ledger);

 private:
  bool stale(const State& state, int leader, const CallSlot& slot) const;
  void obey(State& state, int leader, CallSlot& slot) const;
  void inventory_call(State& state, int leader, CallSlot& slot) const;
  void payment_call(State& state, int leader, CallSlot& slot, bool first) const;
  void answer(CallSlot& slot, int order, order_executor::ParticipantState says,
              uint8_t reason) const;
  void take_up(PaymentRow& row) const;
  void conversation_moves(const State& state, int order, int work, Moves& moves) const;
  void late_moves(const State& state, int order, Moves& moves) const;
  void end(PaymentRow& row, int work, const Talk& talk) const;

  struct Done {
    ProviderOrder after;
    payment::Outcome outcome;
  };
  // Returns every possible outcome of `call` at the provider. `key` is the index of the provider
  // key.
  std::vector<Done> execute(const ProviderOrder& before, ProviderCall call, int key) const;

  const Scope& scope_;
  Words& words_;
};

// Returns the fencing token of leader number `leader`, which is its term.
inline uint8_t fence_of(const Scope& scope, int leader) {
  return scope.mutant == Mutant::kTermUsedTwice ? 1 : static_cast<uint8_t>(leader + 1);
}

}  // namespace bookstore::models
