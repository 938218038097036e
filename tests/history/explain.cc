#include <algorithm>

#include "tests/history/check.h"
#include "tests/history/order_places.h"

namespace bookstore::history {
namespace {

// The step budget for shrinking, as a multiple of the limit for one search. When it is used up, the
// counterexample may not be minimal.
constexpr uint64_t kSearches = 20;

bool is_answer(const Call& call) {
  return call.return_ns && call.ok;
}

// Removes responses for as long as the remaining history still has a violation. A read without its
// response is dropped, and a submit or cancel becomes indeterminate. Removing a response never
// makes a linearizable history non-linearizable, so a response that was once necessary stays
// necessary.
class Shrinking {
 public:
  Shrinking(const std::vector<Call>& calls, const SearchLimits& limits)
      : limits_(limits), steps_left_(limits.steps_max * kSearches) {
    for (const Call& call : calls) (is_answer(call) ? answers_ : others_).push_back(call);
    std::sort(answers_.begin(), answers_.end(),
              [](const Call& a, const Call& b) { return a.return_ns < b.return_ns; });
  }

  std::vector<Call> run() {
    end_at_first_contradiction();
    for (size_t size = answers_.size(); size > 0; size /= 2) {
      for (size_t at = 0; at < answers_.size();) {
        const size_t end = std::min(at + size, answers_.size());
        if (is_impossible_without(at, end))
          forget(at, end);
        else
          at = end;
      }
    }
    std::sort(answers_.begin(), answers_.end(),
              [](const Call& a, const Call& b) { return a.call_ns < b.call_ns; });
    return std::move(answers_);
  }

 private:
  // Finds the shortest prefix of the responses that has a violation, by binary search.
  void end_at_first_contradiction() {
    size_t possible = 0, end = answers_.size();
    while (end - possible > 1) {
      const size_t middle = (possible + end) / 2;
      (is_impossible_without(middle, answers_.size()) ? end : possible) = middle;
    }
    forget(end, answers_.size());
  }

  bool is_impossible_without(size_t begin, size_t end) {
    if (steps_left_ == 0) return false;
    std::vector<Call> calls = others_;
    for (size_t i = 0; i < answers_.size(); ++i) add(answers_[i], begin <= i && i < end, calls);
    const Searched searched = search(calls, limits_);
    steps_left_ -= std::min(steps_left_, searched.steps);
    return searched.verdict == Verdict::kViolation;
  }

  void forget(size_t begin, size_t end) {
    for (size_t i = begin; i < end; ++i) add(answers_[i], true, others_);
    answers_.erase(answers_.begin() + static_cast<ptrdiff_t>(begin),
                   answers_.begin() + static_cast<ptrdiff_t>(end));
  }

  static void add(const Call& call, bool without_answer, std::vector<Call>& calls) {
    if (without_answer && call.op == Op::kRead) return;
    calls.push_back(call);
    if (without_answer) calls.back().return_ns.reset();
  }

  const SearchLimits limits_;
  uint64_t steps_left_;
  std::vector<Call> answers_;  // Sorted by response time.
  std::vector<Call> others_;
};

// Explains a response that is invalid on its own, usually because no operation that could have
// caused it had been invoked.
std::string why_alone(const Call& answer, const std::vector<Call>& calls) {
  if (after(answer, kNotSubmitted, {true, true}) == 0)
    return "a successful " + std::string(to_text(answer.op)) + " never returns this state";
  const bool submitted = std::any_of(calls.begin(), calls.end(), [&](const Call& call) {
    const bool refused = call.return_ns && !call.ok;
    return call.op == Op::kSubmit && !refused && call.call_ns <= *answer.return_ns;
  });
  return submitted ? "no cancel could have taken effect by then"
                   : "no submit could have taken effect by then";
}

std::string why(const std::vector<Call>& left, const std::vector<Call>& calls) {
  if (left.size() == 1) return why_alone(left[0], calls);
  if (left.size() == 2 && *left[0].return_ns < left[1].call_ns)
    return "the second response cannot follow the first";
  return "these operations have no valid linearization";
}

}  // namespace

Contradiction explain(const std::string& order, const std::vector<Call>& calls,
                      const SearchLimits& limits) {
  std::vector<Call> left = Shrinking(calls, limits).run();
  std::string sentence = why(left, calls);
  return {order, std::move(left), std::move(sentence)};
}

}  // namespace bookstore::history
