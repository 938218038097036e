#include <algorithm>

#include "tests/history/check.h"
#include "tests/history/order_model.h"

namespace bookstore::history {
namespace {

// The step budget for shrinking, as a multiple of the limit for one search. When it is used up, the
// counterexample may not be minimal.
constexpr uint64_t kBudgetFactor = 20;

bool has_ok_response(const Operation& operation) {
  return operation.return_ns && operation.ok;
}

// Removes responses for as long as the remaining history still has a violation. A read without its
// response is dropped, and a submit or cancel becomes indeterminate. Removing a response never
// makes a linearizable history non-linearizable, so a response that was once necessary stays
// necessary.
class Shrinker {
 public:
  Shrinker(const std::vector<Operation>& operations, const SearchLimits& limits)
      : limits_(limits), steps_left_(limits.steps_max * kBudgetFactor) {
    for (const Operation& operation : operations)
      (has_ok_response(operation) ? responses_ : others_).push_back(operation);
    std::sort(responses_.begin(), responses_.end(),
              [](const Operation& a, const Operation& b) { return a.return_ns < b.return_ns; });
  }

  std::vector<Operation> run() {
    trim_to_shortest_prefix();
    for (size_t size = responses_.size(); size > 0; size /= 2) {
      for (size_t at = 0; at < responses_.size();) {
        const size_t end = std::min(at + size, responses_.size());
        if (violates_without(at, end))
          drop_responses(at, end);
        else
          at = end;
      }
    }
    std::sort(responses_.begin(), responses_.end(),
              [](const Operation& a, const Operation& b) { return a.call_ns < b.call_ns; });
    return std::move(responses_);
  }

 private:
  // Finds the shortest prefix of the responses that has a violation, by binary search.
  void trim_to_shortest_prefix() {
    size_t valid = 0, end = responses_.size();
    while (end - valid > 1) {
      const size_t middle = (valid + end) / 2;
      (violates_without(middle, responses_.size()) ? end : valid) = middle;
    }
    drop_responses(end, responses_.size());
  }

  bool violates_without(size_t begin, size_t end) {
    if (steps_left_ == 0) return false;
    std::vector<Operation> operations = others_;
    for (size_t i = 0; i < responses_.size(); ++i)
      add(responses_[i], begin <= i && i < end, operations);
    const SearchResult result = search(operations, limits_);
    steps_left_ -= std::min(steps_left_, result.steps);
    return result.verdict == Verdict::kViolation;
  }

  void drop_responses(size_t begin, size_t end) {
    for (size_t i = begin; i < end; ++i) add(responses_[i], true, others_);
    responses_.erase(responses_.begin() + static_cast<ptrdiff_t>(begin),
                     responses_.begin() + static_cast<ptrdiff_t>(end));
  }

  static void add(const Operation& operation, bool drop_response,
                  std::vector<Operation>& operations) {
    if (drop_response && operation.op == OpType::kRead) return;
    operations.push_back(operation);
    if (drop_response) operations.back().return_ns.reset();
  }

  const SearchLimits limits_;
  uint64_t steps_left_;
  std::vector<Operation> responses_;  // Sorted by response time.
  std::vector<Operation> others_;
};

// Explains a response that is invalid on its own, usually because no operation that could have
// caused it had been invoked.
std::string describe_single_response(const Operation& response,
                                     const std::vector<Operation>& operations) {
  if (apply_operation(response, kNotSubmitted, {true, true}) == 0)
    return "a successful " + std::string(to_text(response.op)) + " never returns this state";
  const bool submitted =
      std::any_of(operations.begin(), operations.end(), [&](const Operation& operation) {
        const bool failed = operation.return_ns && !operation.ok;
        return operation.op == OpType::kSubmit && !failed &&
               operation.call_ns <= *response.return_ns;
      });
  return submitted ? "no cancel could have taken effect by then"
                   : "no submit could have taken effect by then";
}

std::string describe_counterexample(const std::vector<Operation>& minimal,
                                    const std::vector<Operation>& operations) {
  if (minimal.size() == 1) return describe_single_response(minimal[0], operations);
  if (minimal.size() == 2 && *minimal[0].return_ns < minimal[1].call_ns)
    return "the second response cannot follow the first";
  return "these operations have no valid linearization";
}

}  // namespace

Counterexample explain(const std::string& order, const std::vector<Operation>& operations,
                       const SearchLimits& limits) {
  std::vector<Operation> minimal = Shrinker(operations, limits).run();
  std::string message = describe_counterexample(minimal, operations);
  return {order, std::move(minimal), std::move(message)};
}

}  // namespace bookstore::history
