#pragma once

#include <optional>
#include <string_view>

#include "participant/result.h"

namespace bookstore::inventory {

// The state machine of an order at the inventory service, which is a participant in the order's
// two-phase commit: Prepare holds the books and votes, Commit sells them and Abort releases them.
// Performs no I/O.

// State of an order's row. kNone means that there is no row; kVotedNo is a vote to abort.
enum class State { kNone, kPrepared, kVotedNo, kCommitted, kAborted };
using participant::name_of;
using participant::Phase;
using participant::ResultCode;
// Effect of a state transition on the ordered copies: kHold makes available copies held, kConsume
// makes held copies sold, and kRelease makes held copies available again.
enum class Effect { kNone, kHold, kConsume, kRelease };

struct Decision {
  ResultCode code;
  State next;  // Equal to the current state if there is no transition.
  Effect effect = Effect::kNone;
  std::string_view reason = {};  // Set for a new vote to abort and for a protocol violation.
};

// Returns the result, next state and stock effect of `phase` for an order in `state`. The
// transitions are:
//
//   none     → prepared | voted_no  (Prepare)
//   none     → aborted              (Abort; recorded so that a delayed Prepare holds no stock)
//   prepared → committed | aborted  (Commit, Abort)
//
// A repeated request returns the same result and has no effect. Abort of an order that voted no
// returns kAborted, but the row is unchanged. Commit of an unknown, voted_no or aborted order and
// Abort of a committed order are protocol violations and change nothing.
//
// `shortage` is the reason to refuse the order, or empty if its books are available (see
// Stock::shortage()). It is read only for the Prepare of a new order.
Decision decide(State state, Phase phase, std::string_view shortage);

// Convert between a state and its name in the database. parse_state() returns nullopt for an
// unknown name.
std::string_view name_of(State state);
std::optional<State> parse_state(std::string_view name);

}  // namespace bookstore::inventory
