#pragma once

#include <optional>
#include <string>
#include <unordered_map>

#include "payment/calls.h"
#include "tests/models/intents/state.h"
#include "tests/models/symbols.h"

namespace bookstore::models::intents {

// Runs the payment service's production code on the model's state: the transactions of
// payment/calls.h and payment/intents/intent_calls.h, and the provider calls of
// payment/intents/intent_steps.h. The latter are replayed from the recorded responses, so that each
// request is a separate transition. A call that has ended has the kind kNone. Not thread-safe.
class Service {
 public:
  Service(Mutant mutant, ReasonTable& reasons) : mutant_(mutant), reasons_(reasons) {}

  // Runs the first transaction of a new call.
  Call begin(Call::Kind kind, State& state);
  // Returns the next request of a call in the stage kRequesting.
  Request next_request(const Call& call) { return *replay(call).request; }
  // Returns the call after it has received `response`.
  Call receive(Call call, Response response);
  // Runs the transaction of a Request::kStoreId.
  Response store_id(uint8_t intent, State& state);
  // Runs the last transaction of a call in the stage kFinishing.
  Call finish(const Call& call, State& state);
  // Writes provider results to existing ledger entries that have no outcome yet.
  static void write_outcomes(const Outcomes& outcomes, Row& row);

 private:
  struct Replay {
    std::optional<Request> request;
    Call ended;  // If there is no further request.
  };
  const Replay& replay(const Call& call);
  Call settle(const Call& call);
  Call replied(Call::Kind kind, const payment::OrderResult& result);
  // Runs `work` as a transaction on the rows, unless its result for `call` is already known.
  template <class Work>
  Call transact(const Call& call, State& state, Work work);

  const Mutant mutant_;
  ReasonTable& reasons_;
  std::unordered_map<std::string, Replay> replays_;
  std::unordered_map<std::string, std::pair<Call, Row>> transactions_;
};

}  // namespace bookstore::models::intents
