#pragma once

#include "tests/models/provider_replay.h"
#include "tests/models/symbols.h"
#include "tests/models/transitions.h"

namespace bookstore::models {

// Returns true if the intent holds money or can still be confirmed.
inline bool is_open(Intent intent) {
  return intent == Intent::kHeld || intent == Intent::kDeclined;
}

// Converts a result code as the participants' RPC layer does.
order_executor::ParticipantState state_of(participant::ResultCode result);

// Models inventory and payment. The production decision logic (inventory/participant.h,
// inventory/stock.h, payment/participant.h, payment/intents/intent_steps.h) runs on rows that each
// transaction updates atomically. Modelled by hand are the transactions (after inventory/store.cc
// and payment/payments.cc) and the provider (after payment/sandbox.cc).
class Participants {
 public:
  Participants(const Scope& scope, ReasonTable& reasons) : scope_(scope), reasons_(reasons) {}

  // Delivers a batch to its participant. Afterwards the slot is kResponded, or kWaiting if payment
  // is waiting for the provider.
  void deliver(State& state, int leader, CallSlot& slot) const;
  // Runs payment's second transaction, using the provider results recorded so far.
  void finish(State& state, int leader, CallSlot& slot) const;
  // Adds the transitions for provider calls, job completions, timeouts, crashes and late effects.
  void add_transitions(const State& state, TransitionSink& transitions) const;
  // Adds Authorise and the sweeper. Authorise is one transition; the payment model has its steps.
  void add_unfenced_transitions(const State& state, TransitionSink& transitions) const;

  // Returns true if any order in the bit mask `orders` has an active provider job.
  static bool job_active(const State& state, unsigned orders);
  // Returns the late calls that can still change the provider's ledger, one bit per ProviderCall.
  static uint8_t late_effects(const ProviderOrder& ledger);

 private:
  bool is_stale(const State& state, int leader, const CallSlot& slot) const;
  void accept_fence(State& state, int leader, CallSlot& slot) const;
  void inventory_call(State& state, int leader, CallSlot& slot) const;
  void payment_call(State& state, int leader, CallSlot& slot, bool first) const;
  void set_result(CallSlot& slot, int order, order_executor::ParticipantState participant_state,
                  uint8_t reason) const;
  void job_transitions(const State& state, int order, int work, TransitionSink& transitions) const;
  void late_transitions(const State& state, int order, TransitionSink& transitions) const;
  void complete_job(PaymentRow& row, int work, const JobStatus& job_status) const;

  struct ProviderResult {
    Intent after;
    Intent response;
  };
  // Returns every possible result of `call` at the provider.
  std::vector<ProviderResult> execute(Intent before, ProviderCall call) const;

  const Scope& scope_;
  ReasonTable& reasons_;
};

// Returns the fencing token of leader number `leader`, which is its term.
inline uint8_t fence_of(const Scope& scope, int leader) {
  return scope.mutant == Mutant::kTermUsedTwice ? 1 : static_cast<uint8_t>(leader + 1);
}

}  // namespace bookstore::models
