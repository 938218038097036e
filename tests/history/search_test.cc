// Tests search() against histories of simulated sequential executions and against a brute-force
// checker.
#include "tests/history/search.h"

#include <gtest/gtest.h>

#include <set>
#include <tuple>

#include "base/random.h"
#include "tests/history/call.h"

namespace bookstore::history {
namespace {

using orders::State;

// An independent sequential model of one order.
struct Atomic {
  std::optional<State> state = {};
  bool given_up = false;

  friend auto operator<=>(const Atomic&, const Atomic&) = default;

  bool may_move_to(State to) const {
    return state && legal_move(*state, to) && to != State::kCanceled &&
           !(given_up && to == State::kCompleted);
  }

  // Applies the operation. Returns false if it is rejected.
  bool take(Op op) {
    if (op == Op::kSubmit && !state) state = State::kAccepted;
    if (op != Op::kCancel) return true;
    if (!state || given_up || terminal(*state)) return false;
    given_up = *state != State::kAccepted;
    state = given_up ? State::kExecuting : State::kCanceled;
    return true;
  }
};

void drift(Atomic& order, base::Random& random) {
  const State to = orders::kStates[random.below(orders::kStateCount)];
  if (order.may_move_to(to)) order.state = to;
}

Op some_op(base::Random& random) {
  constexpr Op kOps[] = {Op::kSubmit, Op::kRead, Op::kRead, Op::kRead, Op::kCancel};
  return kOps[random.below(5)];
}

// Returns a linearizable history: the operations take effect one at a time, each between its
// invocation and its response.
std::vector<Call> executed(base::Random& random) {
  const int64_t spread_ns = 1 + static_cast<int64_t>(random.below(8'000));
  const auto some_ns = [&] { return static_cast<int64_t>(random.below(spread_ns)); };
  std::vector<Call> calls;
  Atomic order;
  for (int64_t at_ns = 10'000; at_ns < 60'000; at_ns += 1'000) {
    if (random.below(3) == 0) drift(order, random);
    Call call{random.below(9), some_op(random), at_ns - some_ns()};
    const bool is_lost = random.below(8) == 0;
    if (!is_lost || random.below(2) == 0) call.ok = order.take(call.op);
    if (!is_lost) call.return_ns = at_ns + some_ns();
    if (call.ok) call.state = order.state;
    calls.push_back(call);
  }
  return calls;
}

// Changes one read to return a state that is unreachable from an earlier response. Returns false if
// the history has no suitable pair of operations.
bool falsify(std::vector<Call>& calls, base::Random& random) {
  std::vector<std::pair<size_t, std::optional<State>>> lies;
  for (const Call& earlier : calls) {
    if (!earlier.return_ns || !earlier.ok || !earlier.state) continue;
    for (size_t i = 0; i < calls.size(); ++i) {
      const bool is_later_read =
          calls[i].op == Op::kRead && calls[i].return_ns && calls[i].call_ns > *earlier.return_ns;
      if (!is_later_read) continue;
      lies.emplace_back(i, std::nullopt);
      for (const State to : {State::kAccepted, State::kExecuting, State::kCompleted}) {
        if (to != *earlier.state && !legal_path(*earlier.state, to)) lies.emplace_back(i, to);
      }
    }
  }
  if (lies.empty()) return false;
  const auto& [call, state] = lies[random.below(lies.size())];
  calls[call].state = state;
  return true;
}

TEST(Search, AcceptsSequentialExecutionAndRejectsCorruptedRead) {
  int falsified = 0;
  for (uint64_t seed = 1; seed <= 3'000; ++seed) {
    base::SeededRandom random(seed);
    std::vector<Call> calls = executed(random);
    ASSERT_EQ(search(calls, {}).verdict, Verdict::kLinearizable) << "seed " << seed;
    if (!falsify(calls, random)) continue;
    ++falsified;
    ASSERT_EQ(search(calls, {}).verdict, Verdict::kViolation) << "seed " << seed;
  }
  EXPECT_GT(falsified, 2'000);
}

// Tries every permutation of the operations and every internal transition between them.
class AllOrders {
 public:
  explicit AllOrders(std::vector<Call> calls) : calls_(std::move(calls)) {}

  bool possible(Atomic order = {}, uint32_t done = 0) {
    if (!seen_.emplace(order, done).second) return false;
    if (all_answered(done)) return true;
    for (const State to : orders::kStates) {
      if (order.may_move_to(to) && possible({to, order.given_up}, done)) return true;
    }
    for (size_t i = 0; i < calls_.size(); ++i) {
      if ((done >> i & 1) != 0 || !may_be_next(i, done)) continue;
      Atomic then = order;
      const bool taken = then.take(calls_[i].op);
      if (!taken && calls_[i].return_ns) continue;
      // The order may have advanced before the response was built.
      for (const Atomic& answered : moved_on(then, done)) {
        const bool right = !calls_[i].return_ns || answered.state == calls_[i].state;
        if (right && possible(answered, done | 1u << i)) return true;
      }
    }
    return false;
  }

 private:
  // Returns the states reachable by internal transitions or by an indeterminate cancel.
  std::set<Atomic> moved_on(const Atomic& from, uint32_t done) const {
    std::set<Atomic> all = {from};
    for (size_t before = 0; before != all.size();) {
      before = all.size();
      for (const Atomic& order : std::set<Atomic>(all)) {
        for (const State to : orders::kStates) {
          if (order.may_move_to(to)) all.insert({to, order.given_up});
        }
        Atomic canceled = order;
        if (has_unanswered_cancel(done) && canceled.take(Op::kCancel)) all.insert(canceled);
      }
    }
    return all;
  }
  bool has_unanswered_cancel(uint32_t done) const {
    for (size_t i = 0; i < calls_.size(); ++i) {
      if (calls_[i].op == Op::kCancel && !calls_[i].return_ns && may_be_next(i, done)) return true;
    }
    return false;
  }
  bool all_answered(uint32_t done) const {
    for (size_t i = 0; i < calls_.size(); ++i) {
      if ((done >> i & 1) == 0 && calls_[i].return_ns) return false;
    }
    return true;
  }
  bool may_be_next(size_t call, uint32_t done) const {
    for (size_t i = 0; i < calls_.size(); ++i) {
      if ((done >> i & 1) == 0 && calls_[i].return_ns &&
          *calls_[i].return_ns < calls_[call].call_ns)
        return false;
    }
    return true;
  }

  const std::vector<Call> calls_;
  std::set<std::pair<Atomic, uint32_t>> seen_;
};

std::vector<Call> made_up(base::Random& random) {
  constexpr std::optional<State> kStates[] = {
      std::nullopt,      State::kAccepted, State::kExecuting, State::kNeedsAttention,
      State::kCompleted, State::kFailed,   State::kCanceled};
  std::vector<Call> calls(2 + random.below(5));
  for (Call& call : calls) {
    call.op = some_op(random);
    call.call_ns = static_cast<int64_t>(random.below(20));
    if (random.below(5) == 0) continue;
    call.return_ns = call.call_ns + static_cast<int64_t>(random.below(20));
    call.ok = true;
    const bool may_be_unknown = call.op == Op::kRead;
    call.state = kStates[may_be_unknown ? random.below(7) : 1 + random.below(6)];
  }
  return calls;
}

std::string text_of(const std::vector<Call>& calls) {
  std::string text;
  for (const Call& call : calls) text += write_call("ord_1", call) + "\n";
  return text;
}

TEST(Search, AgreesWithBruteForce) {
  int possible = 0, impossible = 0;
  for (uint64_t seed = 1; seed <= 15'000; ++seed) {
    base::SeededRandom random(seed);
    const std::vector<Call> calls = made_up(random);
    const bool expected = AllOrders(calls).possible();
    ++(expected ? possible : impossible);
    ASSERT_EQ(search(calls, {}).verdict, expected ? Verdict::kLinearizable : Verdict::kViolation)
        << "seed " << seed << "\n"
        << text_of(calls);
  }
  EXPECT_GT(possible, 1'000);
  EXPECT_GT(impossible, 1'000);
}

}  // namespace
}  // namespace bookstore::history
