#include "inventory/participant.h"

#include <array>

#include "base/check.h"
#include "base/enum_names.h"

namespace bookstore::inventory {
namespace {

constexpr std::array<std::string_view, 5> kStateNames = {"none", "prepared", "voted_no",
                                                         "committed", "aborted"};
static_assert(base::names_match<State>(kStateNames));

Decision prepare(State state, std::string_view shortage) {
  switch (state) {
    case State::kNone:
      if (!shortage.empty())
        return {ResultCode::kVotedNo, State::kVotedNo, Effect::kNone, shortage};
      return {ResultCode::kPrepared, State::kPrepared, Effect::kHold};
    case State::kPrepared:
      return {ResultCode::kPrepared, state};
    case State::kVotedNo:
      return {ResultCode::kVotedNo, state};
    case State::kCommitted:
      return {ResultCode::kCommitted, state};
    case State::kAborted:
      return {ResultCode::kAborted, state};
  }
  BOOKSTORE_CHECK(false, "invalid inventory order state");
}

Decision commit(State state) {
  switch (state) {
    case State::kNone:
      return {ResultCode::kProtocolViolation, state, Effect::kNone, "unknown_order"};
    case State::kPrepared:
      return {ResultCode::kCommitted, State::kCommitted, Effect::kConsume};
    case State::kVotedNo:
      return {ResultCode::kProtocolViolation, state, Effect::kNone, "was_refused"};
    case State::kCommitted:
      return {ResultCode::kCommitted, state};
    case State::kAborted:
      return {ResultCode::kProtocolViolation, state, Effect::kNone, "was_aborted"};
  }
  BOOKSTORE_CHECK(false, "invalid inventory order state");
}

Decision abort(State state) {
  switch (state) {
    case State::kNone:
      return {ResultCode::kAborted, State::kAborted};
    case State::kPrepared:
      return {ResultCode::kAborted, State::kAborted, Effect::kRelease};
    case State::kVotedNo:
    case State::kAborted:
      return {ResultCode::kAborted, state};
    case State::kCommitted:
      return {ResultCode::kProtocolViolation, state, Effect::kNone, "was_committed"};
  }
  BOOKSTORE_CHECK(false, "invalid inventory order state");
}

}  // namespace

Decision decide(State state, Phase phase, std::string_view shortage) {
  switch (phase) {
    case Phase::kPrepare:
      return prepare(state, shortage);
    case Phase::kCommit:
      return commit(state);
    case Phase::kAbort:
      return abort(state);
  }
  BOOKSTORE_CHECK(false, "invalid two-phase commit phase");
}

std::string_view name_of(State state) {
  return kStateNames[static_cast<size_t>(state)];
}

std::optional<State> parse_state(std::string_view name) {
  for (size_t i = 0; i < kStateNames.size(); ++i) {
    if (kStateNames[i] == name) return static_cast<State>(i);
  }
  return std::nullopt;
}

}  // namespace bookstore::inventory
