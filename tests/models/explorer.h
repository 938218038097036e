#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/check.h"
#include "tests/models/seen_states.h"

namespace bookstore::models {

// An explicit-state model checker. It explores all reachable states breadth first, so a
// counterexample is a shortest one. A Model provides:
//
//   State initial();
//   template <class Emit> void successors(const State&, Emit emit);
//       Calls emit(State next, bool fault, label) for each transition, in a deterministic order.
//       label() returns the transition's line in a trace.
//   void canonical(const State&, std::string& bytes);
//       Appends an encoding that is equal only for equivalent states.
//   const char* violated(const State&);
//       Returns a description of the violated invariant, or null.
//   bool is_goal(const State&);
//       Returns true if the state is quiescent and correct.
//
// The explorer checks safety: no reachable state violates an invariant. If that holds for the whole
// state space, it checks liveness: every state can reach a goal state without further faults. For a
// visited state it stores only a 128-bit hash, the parent and the outgoing edges.
struct Bounds {
  size_t states_max = 50'000'000;
  double seconds_max = 3'600;
  bool liveness = true;
};

struct Report {
  size_t states = 0;
  size_t transitions = 0;
  size_t depth = 0;
  double seconds = 0;
  bool complete = false;  // True if the whole state space was explored without a violation.
  std::string violated;   // The violation found, or empty.
  // The counterexample, one transition per line. Faults start with "!".
  std::vector<std::string> trace;
};

// The value of Report::violated for a liveness violation.
inline constexpr const char* kLivenessViolation = "no goal state is reachable";

// Explores one model, which must outlive it. Call run() once. Not thread-safe.
template <class Model>
class Explorer {
 public:
  using State = typename Model::State;

  Explorer(Model& model, Bounds bounds) : model_(model), bounds_(bounds) {}

  Report run() {
    started_ = std::chrono::steady_clock::now();
    visit(model_.initial(), kNone, 0);
    bool stopped = false;
    while (!next_.empty() && report_.violated.empty() && !stopped) {
      std::vector<State> level = std::exchange(next_, {});
      for (const State& state : level) {
        expand(state);
        stopped = out_of_bounds();
        if (!report_.violated.empty() || stopped) break;
      }
      if (!next_.empty()) ++report_.depth;
    }
    report_.complete = report_.violated.empty() && !stopped;
    if (report_.complete && bounds_.liveness) check_liveness();
    report_.states = parents_.size();
    report_.seconds = seconds();
    return report_;
  }

 private:
  static constexpr uint32_t kNone = UINT32_MAX;

  struct Parent {
    uint32_t state = kNone;
    uint32_t successor_index = 0;  // Position among the parent's successors.
  };

  double seconds() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - started_).count();
  }

  bool out_of_bounds() const {
    if (parents_.size() >= bounds_.states_max) return true;
    return expanded_ % 4'096 == 0 && seconds() > bounds_.seconds_max;
  }

  // Returns the state's number. A new state is also checked and queued.
  uint32_t visit(State state, uint32_t parent, uint32_t successor_index) {
    bytes_.clear();
    model_.canonical(state, bytes_);
    const auto new_number = static_cast<uint32_t>(parents_.size());
    const uint32_t number = seen_.insert(bytes_, new_number);
    if (number != new_number) return number;
    parents_.push_back({parent, successor_index});
    is_goal_.push_back(model_.is_goal(state));
    if (const char* violated = model_.violated(state)) {
      report_.violated = violated;
      report_.trace = trace_to(new_number);
      report_.complete = false;
    }
    next_.push_back(std::move(state));
    return new_number;
  }

  void expand(const State& state) {
    const auto number = static_cast<uint32_t>(expanded_++);
    edge_starts_.push_back(edges_.size());
    uint32_t successor_index = 0;
    model_.successors(state, [&](State next, bool fault, const auto&) {
      if (!report_.violated.empty()) return;
      const uint32_t to = visit(std::move(next), number, successor_index++);
      ++report_.transitions;
      if (bounds_.liveness && to != number && !fault) edges_.push_back(to);
    });
  }

  // Checks that every state can reach a goal state without further faults, by a backward search
  // from the goal states.
  void check_liveness() {
    edge_starts_.push_back(edges_.size());
    const size_t count = parents_.size();
    std::vector<size_t> starts(count + 1, 0);
    for (const uint32_t to : edges_) ++starts[to + 1];
    for (size_t i = 1; i <= count; ++i) starts[i] += starts[i - 1];
    std::vector<uint32_t> sources(edges_.size());
    std::vector<size_t> filled(starts.begin(), starts.end() - 1);
    for (uint32_t from = 0; from < count; ++from) {
      for (size_t i = edge_starts_[from]; i < edge_starts_[from + 1]; ++i) {
        sources[filled[edges_[i]]++] = from;
      }
    }
    std::vector<bool> reaches_goal(is_goal_);
    std::vector<uint32_t> worklist;
    for (uint32_t i = 0; i < count; ++i) {
      if (is_goal_[i]) worklist.push_back(i);
    }
    while (!worklist.empty()) {
      const uint32_t to = worklist.back();
      worklist.pop_back();
      for (size_t i = starts[to]; i < starts[to + 1]; ++i) {
        if (reaches_goal[sources[i]]) continue;
        reaches_goal[sources[i]] = true;
        worklist.push_back(sources[i]);
      }
    }
    const auto stuck = std::find(reaches_goal.begin(), reaches_goal.end(), false);
    if (stuck == reaches_goal.end()) return;
    report_.violated = kLivenessViolation;
    report_.complete = false;
    report_.trace = trace_to(static_cast<uint32_t>(stuck - reaches_goal.begin()));
  }

  // Replays the transitions from the initial state to state `number` and returns their labels.
  std::vector<std::string> trace_to(uint32_t number) {
    std::vector<uint32_t> path;
    for (uint32_t at = number; parents_[at].state != kNone; at = parents_[at].state) {
      path.push_back(parents_[at].successor_index);
    }
    std::vector<std::string> labels;
    State state = model_.initial();
    for (auto chosen = path.rbegin(); chosen != path.rend(); ++chosen) {
      uint32_t successor_index = 0;
      std::optional<State> next;
      model_.successors(state, [&](State candidate, bool fault, const auto& label) {
        if (successor_index++ != *chosen) return;
        labels.push_back((fault ? "! " : "  ") + label());
        next = std::move(candidate);
      });
      BOOKSTORE_CHECK(next.has_value(), "successors() is not deterministic");
      state = std::move(*next);
    }
    return labels;
  }

  Model& model_;
  const Bounds bounds_;
  Report report_;
  std::chrono::steady_clock::time_point started_;
  std::string bytes_;
  SeenStates seen_;
  std::vector<Parent> parents_;  // Indexed by state number, in order of discovery.
  std::vector<bool> is_goal_;
  std::vector<State> next_;
  size_t expanded_ = 0;
  std::vector<size_t> edge_starts_;  // Offset of each expanded state's fault-free edges in edges_.
  std::vector<uint32_t> edges_;
};

}  // namespace bookstore::models
