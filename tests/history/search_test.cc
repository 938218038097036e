// Tests search() against histories of simulated sequential executions and against a brute-force
// checker.
#include "tests/history/search.h"

#include <gtest/gtest.h>

#include <set>
#include <tuple>

#include "base/random.h"
#include "tests/history/operation.h"

namespace bookstore::history {
namespace {

using orders::State;

// An independent sequential model of one order.
struct SequentialOrder {
  std::optional<State> state = {};
  bool aborted = false;

  friend auto operator<=>(const SequentialOrder&, const SequentialOrder&) = default;

  bool can_transition_to(State to) const {
    return state && is_legal_transition(*state, to) && to != State::kCanceled &&
           !(aborted && to == State::kCompleted);
  }

  // Applies the operation. Returns false if it is rejected.
  bool apply(OpType op) {
    if (op == OpType::kSubmit && !state) state = State::kAccepted;
    if (op != OpType::kCancel) return true;
    if (!state || aborted || terminal(*state)) return false;
    aborted = *state != State::kAccepted;
    state = aborted ? State::kExecuting : State::kCanceled;
    return true;
  }
};

void advance_randomly(SequentialOrder& order, base::Random& random) {
  const State to = orders::kStates[random.below(orders::kStateCount)];
  if (order.can_transition_to(to)) order.state = to;
}

OpType random_op(base::Random& random) {
  constexpr OpType kOps[] = {OpType::kSubmit, OpType::kRead, OpType::kRead, OpType::kRead,
                             OpType::kCancel};
  return kOps[random.below(5)];
}

// Returns a linearizable history: the operations take effect one at a time, each between its
// invocation and its response.
std::vector<Operation> sequential_history(base::Random& random) {
  const int64_t spread_ns = 1 + static_cast<int64_t>(random.below(8'000));
  const auto random_ns = [&] { return static_cast<int64_t>(random.below(spread_ns)); };
  std::vector<Operation> operations;
  SequentialOrder order;
  for (int64_t at_ns = 10'000; at_ns < 60'000; at_ns += 1'000) {
    if (random.below(3) == 0) advance_randomly(order, random);
    Operation operation{random.below(9), random_op(random), at_ns - random_ns()};
    const bool is_lost = random.below(8) == 0;
    if (!is_lost || random.below(2) == 0) operation.ok = order.apply(operation.op);
    if (!is_lost) operation.return_ns = at_ns + random_ns();
    if (operation.ok) operation.state = order.state;
    operations.push_back(operation);
  }
  return operations;
}

// Changes one read to return a state that is unreachable from an earlier response. Returns false if
// the history has no suitable pair of operations.
bool corrupt_read(std::vector<Operation>& operations, base::Random& random) {
  std::vector<std::pair<size_t, std::optional<State>>> corruptions;
  for (const Operation& earlier : operations) {
    if (!earlier.return_ns || !earlier.ok || !earlier.state) continue;
    for (size_t i = 0; i < operations.size(); ++i) {
      const bool is_later_read = operations[i].op == OpType::kRead && operations[i].return_ns &&
                                 operations[i].call_ns > *earlier.return_ns;
      if (!is_later_read) continue;
      corruptions.emplace_back(i, std::nullopt);
      for (const State to : {State::kAccepted, State::kExecuting, State::kCompleted}) {
        if (to != *earlier.state && !legal_path(*earlier.state, to))
          corruptions.emplace_back(i, to);
      }
    }
  }
  if (corruptions.empty()) return false;
  const auto& [operation, state] = corruptions[random.below(corruptions.size())];
  operations[operation].state = state;
  return true;
}

TEST(Search, AcceptsSequentialExecutionAndRejectsCorruptedRead) {
  int corrupted = 0;
  for (uint64_t seed = 1; seed <= 3'000; ++seed) {
    base::SeededRandom random(seed);
    std::vector<Operation> operations = sequential_history(random);
    ASSERT_EQ(search(operations, {}).verdict, Verdict::kLinearizable) << "seed " << seed;
    if (!corrupt_read(operations, random)) continue;
    ++corrupted;
    ASSERT_EQ(search(operations, {}).verdict, Verdict::kViolation) << "seed " << seed;
  }
  EXPECT_GT(corrupted, 2'000);
}

// Tries every permutation of the operations and every internal transition between them.
class BruteForceChecker {
 public:
  explicit BruteForceChecker(std::vector<Operation> operations)
      : operations_(std::move(operations)) {}

  bool possible(SequentialOrder order = {}, uint32_t done = 0) {
    if (!seen_.emplace(order, done).second) return false;
    if (all_responses_linearized(done)) return true;
    for (const State to : orders::kStates) {
      if (order.can_transition_to(to) && possible({to, order.aborted}, done)) return true;
    }
    for (size_t i = 0; i < operations_.size(); ++i) {
      if ((done >> i & 1) != 0 || !may_be_next(i, done)) continue;
      SequentialOrder next = order;
      const bool applied = next.apply(operations_[i].op);
      if (!applied && operations_[i].return_ns) continue;
      // The order may have advanced before the response was built.
      for (const SequentialOrder& observed : reachable_states(next, done)) {
        const bool matches = !operations_[i].return_ns || observed.state == operations_[i].state;
        if (matches && possible(observed, done | 1u << i)) return true;
      }
    }
    return false;
  }

 private:
  // Returns the states reachable by internal transitions or by an indeterminate cancel.
  std::set<SequentialOrder> reachable_states(const SequentialOrder& from, uint32_t done) const {
    std::set<SequentialOrder> all = {from};
    for (size_t before = 0; before != all.size();) {
      before = all.size();
      for (const SequentialOrder& order : std::set<SequentialOrder>(all)) {
        for (const State to : orders::kStates) {
          if (order.can_transition_to(to)) all.insert({to, order.aborted});
        }
        SequentialOrder canceled = order;
        if (has_indeterminate_cancel(done) && canceled.apply(OpType::kCancel)) all.insert(canceled);
      }
    }
    return all;
  }
  bool has_indeterminate_cancel(uint32_t done) const {
    for (size_t i = 0; i < operations_.size(); ++i) {
      if (operations_[i].op == OpType::kCancel && !operations_[i].return_ns && may_be_next(i, done))
        return true;
    }
    return false;
  }
  bool all_responses_linearized(uint32_t done) const {
    for (size_t i = 0; i < operations_.size(); ++i) {
      if ((done >> i & 1) == 0 && operations_[i].return_ns) return false;
    }
    return true;
  }
  bool may_be_next(size_t operation, uint32_t done) const {
    for (size_t i = 0; i < operations_.size(); ++i) {
      if ((done >> i & 1) == 0 && operations_[i].return_ns &&
          *operations_[i].return_ns < operations_[operation].call_ns)
        return false;
    }
    return true;
  }

  const std::vector<Operation> operations_;
  std::set<std::pair<SequentialOrder, uint32_t>> seen_;
};

std::vector<Operation> random_history(base::Random& random) {
  constexpr std::optional<State> kStates[] = {
      std::nullopt,      State::kAccepted, State::kExecuting, State::kNeedsAttention,
      State::kCompleted, State::kFailed,   State::kCanceled};
  std::vector<Operation> operations(2 + random.below(5));
  for (Operation& operation : operations) {
    operation.op = random_op(random);
    operation.call_ns = static_cast<int64_t>(random.below(20));
    if (random.below(5) == 0) continue;
    operation.return_ns = operation.call_ns + static_cast<int64_t>(random.below(20));
    operation.ok = true;
    const bool may_be_unknown = operation.op == OpType::kRead;
    operation.state = kStates[may_be_unknown ? random.below(7) : 1 + random.below(6)];
  }
  return operations;
}

std::string text_of(const std::vector<Operation>& operations) {
  std::string text;
  for (const Operation& operation : operations) text += format_operation("ord_1", operation) + "\n";
  return text;
}

TEST(Search, AgreesWithBruteForce) {
  int possible = 0, impossible = 0;
  for (uint64_t seed = 1; seed <= 15'000; ++seed) {
    base::SeededRandom random(seed);
    const std::vector<Operation> operations = random_history(random);
    const bool expected = BruteForceChecker(operations).possible();
    ++(expected ? possible : impossible);
    ASSERT_EQ(search(operations, {}).verdict,
              expected ? Verdict::kLinearizable : Verdict::kViolation)
        << "seed " << seed << "\n"
        << text_of(operations);
  }
  EXPECT_GT(possible, 1'000);
  EXPECT_GT(impossible, 1'000);
}

}  // namespace
}  // namespace bookstore::history
