#include "tests/history/search.h"

#include <algorithm>
#include <cstring>
#include <limits>
#include <string>
#include <unordered_set>

#include "tests/history/order_model.h"

namespace bookstore::history {
namespace {

constexpr int64_t kNever = std::numeric_limits<int64_t>::max();
// Estimated overhead of one cache entry, in addition to its key.
constexpr size_t kEntryOverheadBytes = 80;

// Iterative depth-first search over the linearizations of one order's operations.
class Search {
 public:
  Search(const std::vector<Operation>& operations, const SearchLimits& limits) : limits_(limits) {
    for (const Operation& operation : operations) {
      if (!operation.return_ns) {
        if (operation.op == OpType::kSubmit) submit_ns_ = std::min(submit_ns_, operation.call_ns);
        if (operation.op == OpType::kCancel) cancel_ns_ = std::min(cancel_ns_, operation.call_ns);
      } else if (operation.ok) {
        operations_.push_back(operation);
      }
    }
    std::sort(operations_.begin(), operations_.end(),
              [](const Operation& a, const Operation& b) { return a.call_ns < b.call_ns; });
    linearized_.resize(operations_.size());
  }

  SearchResult run() {
    while (first_ < operations_.size()) {
      if (steps_ > limits_.steps_max || memory_bytes_ > limits_.memory_bytes_max)
        return {Verdict::kUndecided, steps_};
      if (!advance() && !backtrack()) return {Verdict::kViolation, steps_};
    }
    return {Verdict::kLinearizable, steps_};
  }

 private:
  // The candidates for the next step: the unlinearized operations before index `end`. They were all
  // invoked by `until_ns`, the earliest response time of an unlinearized operation.
  struct Window {
    int64_t until_ns = kNever;
    size_t end = 0;
  };
  // One linearized operation on the backtracking stack.
  struct Frame {
    size_t operation;
    StateSet before;
    bool only_choice;
  };

  Window window() const {
    Window window{.end = first_};
    while (window.end < operations_.size() && operations_[window.end].call_ns <= window.until_ns) {
      if (!linearized_[window.end])
        window.until_ns = std::min(window.until_ns, *operations_[window.end].return_ns);
      ++window.end;
    }
    return window;
  }

  // Linearizes one more operation. Returns false if no untried candidate fits.
  bool advance() {
    const Window window = this->window();
    const Indeterminate indeterminate{submit_ns_ <= window.until_ns, cancel_ns_ <= window.until_ns};
    const StateSet current = reachable(states_, indeterminate);
    const auto next_states = [&](size_t operation) {
      ++steps_;
      return reachable(apply_operation(operations_[operation], current, indeterminate),
                       indeterminate);
    };
    // An operation that has no effect and does not narrow the state set can be linearized now
    // without losing any solution, so no alternative has to be tried. This pass is skipped after
    // backtracking, because it found nothing the first time.
    for (size_t i = first_; next_ == first_ && i < window.end; ++i) {
      if (linearized_[i] || !has_no_effect(operations_[i], current) || next_states(i) != current)
        continue;
      linearize(i, current, true);
      return true;
    }
    for (size_t i = next_; i < window.end; ++i) {
      const StateSet states = linearized_[i] ? 0 : next_states(i);
      if (states == 0 || !cache_configuration(i, states, window.end)) continue;
      linearize(i, states, false);
      return true;
    }
    return false;
  }

  static bool has_no_effect(const Operation& operation, StateSet current) {
    return operation.op == OpType::kRead ||
           (operation.op == OpType::kSubmit && (current & kNotSubmitted) == 0);
  }

  void linearize(size_t operation, StateSet next_states, bool only_choice) {
    stack_.push_back({operation, states_, only_choice});
    linearized_[operation] = true;
    states_ = next_states;
    while (first_ < operations_.size() && linearized_[first_]) ++first_;
    next_ = first_;
  }

  // Undoes steps up to the last one that had alternatives. Returns false if there is none.
  bool backtrack() {
    while (!stack_.empty()) {
      const Frame last = stack_.back();
      stack_.pop_back();
      linearized_[last.operation] = false;
      first_ = std::min(first_, last.operation);
      states_ = last.before;
      next_ = last.operation + 1;
      if (!last.only_choice) return true;
    }
    return false;
  }

  // Caches the configuration that linearizing `operation` leads to. Returns false if the same set
  // of operations has already led to the same state set, so all continuations have been tried.
  bool cache_configuration(size_t operation, StateSet next_states, size_t end) {
    size_t first = first_;
    while (first < end && (linearized_[first] || first == operation)) ++first;
    std::string key(sizeof(first) + sizeof(next_states) + (end - first + 7) / 8, '\0');
    std::memcpy(key.data(), &first, sizeof(first));
    std::memcpy(key.data() + sizeof(first), &next_states, sizeof(next_states));
    char* const bits = key.data() + sizeof(first) + sizeof(next_states);
    for (size_t i = first; i < end; ++i) {
      if (linearized_[i] || i == operation)
        bits[(i - first) / 8] = static_cast<char>(bits[(i - first) / 8] | 1 << (i - first) % 8);
    }
    // Trims trailing zero bytes, because the window's end depends on the path to this
    // configuration.
    while (key.back() == '\0' && key.size() > sizeof(first) + sizeof(next_states)) key.pop_back();
    const size_t bytes = key.size() + kEntryOverheadBytes;
    const bool fresh = cache_.insert(std::move(key)).second;
    if (fresh) memory_bytes_ += bytes;
    return fresh;
  }

  const SearchLimits limits_;
  std::vector<Operation> operations_;  // Those with an ok response, by invocation time.
  int64_t submit_ns_ = kNever, cancel_ns_ = kNever;  // The earliest indeterminate invocations.

  std::vector<bool> linearized_;
  size_t first_ = 0;  // The first unlinearized operation.
  size_t next_ = 0;   // The next candidate to try at this depth.
  StateSet states_ = kNotSubmitted;
  std::vector<Frame> stack_;
  std::unordered_set<std::string> cache_;
  size_t memory_bytes_ = 0;
  uint64_t steps_ = 0;
};

}  // namespace

SearchResult search(const std::vector<Operation>& operations, const SearchLimits& limits) {
  return Search(operations, limits).run();
}

}  // namespace bookstore::history
