#include "inventory/participant.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <map>

#include "inventory/stock.h"

namespace bookstore::inventory {
namespace {

constexpr State kStates[] = {State::kNone, State::kPrepared, State::kVotedNo, State::kCommitted,
                             State::kAborted};
constexpr Phase kPhases[] = {Phase::kPrepare, Phase::kCommit, Phase::kAbort};
constexpr std::string_view kShortages[] = {"", "out_of_stock"};

bool terminal(State state) {
  return state == State::kVotedNo || state == State::kCommitted || state == State::kAborted;
}

TEST(Participant, TerminalStatesNeverChange) {
  for (const State state : kStates) {
    for (const Phase phase : kPhases) {
      for (const auto shortage : kShortages) {
        const Decision decision = decide(state, phase, shortage);
        if (!terminal(state)) continue;
        EXPECT_EQ(decision.next, state);
        EXPECT_EQ(decision.effect, Effect::kNone);
      }
    }
  }
}

TEST(Participant, RepeatedRequestReturnsSameResultWithoutEffect) {
  for (const State state : kStates) {
    for (const Phase phase : kPhases) {
      for (const auto shortage : kShortages) {
        const Decision first = decide(state, phase, shortage);
        for (const auto later : kShortages) {
          const Decision second = decide(first.next, phase, later);
          if (first.next == State::kNone) continue;  // Commit of an unknown order creates no row.
          EXPECT_EQ(second.code, first.code);
          EXPECT_EQ(second.next, first.next);
          EXPECT_EQ(second.effect, Effect::kNone);
        }
      }
    }
  }
}

TEST(Participant, EachTransitionHasItsStockEffect) {
  const std::map<std::pair<State, State>, Effect> transitions = {
      {{State::kNone, State::kPrepared}, Effect::kHold},
      {{State::kNone, State::kVotedNo}, Effect::kNone},
      {{State::kNone, State::kAborted}, Effect::kNone},
      {{State::kPrepared, State::kCommitted}, Effect::kConsume},
      {{State::kPrepared, State::kAborted}, Effect::kRelease}};
  for (const State state : kStates) {
    for (const Phase phase : kPhases) {
      for (const auto shortage : kShortages) {
        const Decision decision = decide(state, phase, shortage);
        if (decision.next == state) {
          EXPECT_EQ(decision.effect, Effect::kNone);
        } else {
          ASSERT_TRUE(transitions.contains({state, decision.next}));
          EXPECT_EQ(decision.effect, transitions.at({state, decision.next}));
        }
      }
    }
  }
}

TEST(Participant, ImpossibleRequestsAreProtocolViolations) {
  for (const State state : {State::kNone, State::kVotedNo, State::kAborted}) {
    EXPECT_EQ(decide(state, Phase::kCommit, "").code, ResultCode::kProtocolViolation);
  }
  EXPECT_EQ(decide(State::kCommitted, Phase::kAbort, "").code, ResultCode::kProtocolViolation);
  EXPECT_EQ(decide(State::kAborted, Phase::kPrepare, "").code, ResultCode::kAborted);
}

TEST(Stock, ShortageAccountsForEarlierHolds) {
  Stock stock;
  stock.add("emma", 3);
  stock.add("ulysses", 1);
  const std::vector<Line> first = {{"emma", 2}};
  EXPECT_EQ(stock.shortage(first), "");
  stock.apply(Effect::kHold, first);
  EXPECT_EQ(stock.shortage(std::vector<Line>{{"emma", 2}}), "out_of_stock");
  EXPECT_EQ(stock.shortage(std::vector<Line>{{"emma", 1}, {"ulysses", 1}}), "");
  EXPECT_EQ(stock.shortage(std::vector<Line>{{"ulysses", 1}, {"ulysses", 1}}), "out_of_stock");
  EXPECT_EQ(stock.shortage(std::vector<Line>{{"emma", 9}, {"walden", 1}}), "unknown_book");
}

RC_GTEST_PROP(Stock, HoldsNeverExceedFreeStock, ()) {
  const auto free = *rc::gen::inRange<int64_t>(0, 20);
  Stock stock;
  stock.add("emma", free);
  int64_t held = 0;
  const auto quantities = *rc::gen::container<std::vector<int64_t>>(rc::gen::inRange(1, 8));
  for (const int64_t quantity : quantities) {
    const std::vector<Line> lines = {{"emma", quantity}};
    const bool fits = free - held >= quantity;
    RC_ASSERT(stock.shortage(lines).empty() == fits);
    if (!fits) continue;
    stock.apply(Effect::kHold, lines);
    held += quantity;
  }
  RC_ASSERT(held <= free);
  RC_ASSERT((stock.deltas().empty() ? 0 : stock.deltas().at("emma").held) == held);
}

}  // namespace
}  // namespace bookstore::inventory
