#include "tests/history/search.h"

#include <algorithm>
#include <cstring>
#include <limits>
#include <string>
#include <unordered_set>

#include "tests/history/order_places.h"

namespace bookstore::history {
namespace {

constexpr int64_t kNever = std::numeric_limits<int64_t>::max();
// Estimated overhead of one cache entry, in addition to its key.
constexpr size_t kEntryBytes = 80;

// Iterative depth-first search over the linearizations of one order's operations.
class Search {
 public:
  Search(const std::vector<Call>& calls, const SearchLimits& limits) : limits_(limits) {
    for (const Call& call : calls) {
      if (!call.return_ns) {
        if (call.op == Op::kSubmit) submit_ns_ = std::min(submit_ns_, call.call_ns);
        if (call.op == Op::kCancel) cancel_ns_ = std::min(cancel_ns_, call.call_ns);
      } else if (call.ok) {
        calls_.push_back(call);
      }
    }
    std::sort(calls_.begin(), calls_.end(),
              [](const Call& a, const Call& b) { return a.call_ns < b.call_ns; });
    done_.resize(calls_.size());
  }

  Searched run() {
    while (first_ < calls_.size()) {
      if (steps_ > limits_.steps_max || memory_bytes_ > limits_.memory_bytes_max)
        return {Verdict::kUndecided, steps_};
      if (!go_on() && !go_back()) return {Verdict::kViolation, steps_};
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
  struct Taken {
    size_t call;
    Places before;
    bool only_choice;
  };

  Window window() const {
    Window window{.end = first_};
    while (window.end < calls_.size() && calls_[window.end].call_ns <= window.until_ns) {
      if (!done_[window.end])
        window.until_ns = std::min(window.until_ns, *calls_[window.end].return_ns);
      ++window.end;
    }
    return window;
  }

  // Linearizes one more operation. Returns false if no untried candidate fits.
  bool go_on() {
    const Window window = this->window();
    const Unanswered unanswered{submit_ns_ <= window.until_ns, cancel_ns_ <= window.until_ns};
    const Places now = reachable(places_, unanswered);
    const auto then = [&](size_t call) {
      ++steps_;
      return reachable(after(calls_[call], now, unanswered), unanswered);
    };
    // An operation that has no effect and does not narrow the state set can be linearized now
    // without losing any solution, so no alternative has to be tried. This pass is skipped after
    // backtracking, because it found nothing the first time.
    for (size_t i = first_; next_ == first_ && i < window.end; ++i) {
      if (done_[i] || !changes_nothing(calls_[i], now) || then(i) != now) continue;
      take(i, now, true);
      return true;
    }
    for (size_t i = next_; i < window.end; ++i) {
      const Places places = done_[i] ? 0 : then(i);
      if (places == 0 || !remember(i, places, window.end)) continue;
      take(i, places, false);
      return true;
    }
    return false;
  }

  static bool changes_nothing(const Call& call, Places now) {
    return call.op == Op::kRead || (call.op == Op::kSubmit && (now & kNotSubmitted) == 0);
  }

  void take(size_t call, Places then, bool only_choice) {
    taken_.push_back({call, places_, only_choice});
    done_[call] = true;
    places_ = then;
    while (first_ < calls_.size() && done_[first_]) ++first_;
    next_ = first_;
  }

  // Undoes steps up to the last one that had alternatives. Returns false if there is none.
  bool go_back() {
    while (!taken_.empty()) {
      const Taken last = taken_.back();
      taken_.pop_back();
      done_[last.call] = false;
      first_ = std::min(first_, last.call);
      places_ = last.before;
      next_ = last.call + 1;
      if (!last.only_choice) return true;
    }
    return false;
  }

  // Caches the configuration that linearizing `operation` leads to. Returns false if the same set
  // of operations has already led to the same state set, so all continuations have been tried.
  bool remember(size_t call, Places then, size_t end) {
    size_t first = first_;
    while (first < end && (done_[first] || first == call)) ++first;
    std::string key(sizeof(first) + sizeof(then) + (end - first + 7) / 8, '\0');
    std::memcpy(key.data(), &first, sizeof(first));
    std::memcpy(key.data() + sizeof(first), &then, sizeof(then));
    char* const bits = key.data() + sizeof(first) + sizeof(then);
    for (size_t i = first; i < end; ++i) {
      if (done_[i] || i == call)
        bits[(i - first) / 8] = static_cast<char>(bits[(i - first) / 8] | 1 << (i - first) % 8);
    }
    // Trims trailing zero bytes, because the window's end depends on the path to this
    // configuration.
    while (key.back() == '\0' && key.size() > sizeof(first) + sizeof(then)) key.pop_back();
    const size_t bytes = key.size() + kEntryBytes;
    const bool fresh = seen_.insert(std::move(key)).second;
    if (fresh) memory_bytes_ += bytes;
    return fresh;
  }

  const SearchLimits limits_;
  std::vector<Call> calls_;  // Those with an ok response, by invocation time.
  int64_t submit_ns_ = kNever, cancel_ns_ = kNever;  // The earliest indeterminate invocations.

  std::vector<bool> done_;
  size_t first_ = 0;  // The first unlinearized operation.
  size_t next_ = 0;  // The next candidate to try at this depth.
  Places places_ = kNotSubmitted;
  std::vector<Taken> taken_;
  std::unordered_set<std::string> seen_;
  size_t memory_bytes_ = 0;
  uint64_t steps_ = 0;
};

}  // namespace

Searched search(const std::vector<Call>& calls, const SearchLimits& limits) {
  return Search(calls, limits).run();
}

}  // namespace bookstore::history
