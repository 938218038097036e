#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/order_lifecycle.h"

// Model of the cleanup protocol (docs/adr/0023) for one order. It has up to two validation
// attempts, checkers that crash, up to two orchestrators that run the cleanup, and a network that
// drops, duplicates, reorders and indefinitely delays messages. checkers::OrderLifecycle and
// checkout::CleanupProtocol are the production code; the order row, the network and time are
// modelled by hand.
namespace bookstore::models {

// Deliberate protocol errors. Each must cause a violation.
enum class CleanupMutant : uint8_t {
  kNone,
  kTickBeforeCompare,
  kNoTombstone,
  kNoEpoch,
  kClearWithoutCompare,
  kSealIgnoresRunningWork,
  kTombstoneShorterThanAnInit,
  kInitOfAnyAge,
  kInitFromBeforeTheStart,
  kRepeatedSealTicks,
  kClearBeforeTheFinalClockIsDurable,
};

// The size of the model and the number of faults of each kind.
struct CleanupScope {
  std::string_view name;
  std::string_view description;
  int services = 1;
  int attempts = 1;
  int coordinators = 1;
  int restarts = 0;        // Checker restarts.
  int crashes = 0;         // Coordinator crashes, between any two steps.
  int lost_replies = 0;    // Lost Seal and Clear replies. Request loss is unbounded.
  int damaged_finals = 0;  // Final clocks that omit a checker, which must cause CONFLICT.
  CleanupMutant mutant = CleanupMutant::kNone;
};

// Implements the Model interface of explorer.h.
class CleanupModel {
 public:
  static constexpr int kServicesMax = 3;

  // One checker.
  struct Service {
    checkers::OrderLifecycle lifecycle;
    std::string clock;             // The encoded clock of its history.
    std::vector<uint8_t> running;  // Attempt numbers of the calls in flight.
    int8_t expires = 0;            // The tick at which the tombstone expires.
    int16_t started_ms = 0;
    // Ghost variables, read only by the invariants.
    uint8_t ticks = 0;           // Events recorded for the current state.
    uint8_t closed_attempt = 0;  // Highest attempt sealed or cleared here; survives restarts.
  };
  struct Message {
    enum Kind : uint8_t { kInit, kWork, kSeal, kClear } kind;
    uint8_t service;
    uint8_t attempt;
    int16_t issued_ms;
    std::string clock;
    friend auto operator<=>(const Message&, const Message&) = default;
  };
  // One validation attempt of an orchestrator.
  struct Session {
    enum Phase : uint8_t { kNone, kAlive, kEnded } phase = kNone;
    uint8_t inits = 0, works = 0;    // Messages sent, one bit per checker.
    uint8_t acknowledged_inits = 0;  // Acknowledged Inits, one bit per checker.
  };
  // An orchestrator that runs the cleanup.
  struct Coordinator {
    enum Phase : uint8_t { kIdle, kSealing, kClearing } phase = kIdle;
    bool resumed = false;
    std::string final_clock;  // The final clock as stored or loaded.
    // Replies so far: 0 for none, otherwise 1 + the CleanupProtocol enumerator.
    uint8_t sealed[kServicesMax] = {}, cleared[kServicesMax] = {};
    std::string sealed_clocks[kServicesMax];
  };
  struct State {
    int8_t tick = 0;  // One tick is about the validity period of an Init.
    int16_t now_ms = 0;
    uint8_t attempt = 1;
    uint8_t outcome_attempt = 0;
    std::string outcome_clock;
    bool pending = false;
    int8_t owner = -1;  // The coordinator that holds the lease, or -1.
    std::string final_clock;
    std::vector<Message> network;  // Sorted. Each message may be delivered any number of times.
    Session sessions[2];
    Coordinator coordinators[2];
    Service services[kServicesMax];
    int8_t restarts = 0, crashes = 0, lost = 0, damaged = 0;
    const char* violation = nullptr;
  };

  explicit CleanupModel(const CleanupScope& scope) : scope_(scope) {}

  State initial() const;
  template <class Emit>
  void successors(const State& state, Emit emit);
  void canonical(const State& state, std::string& bytes) const;
  const char* violated(const State& state) const { return state.violation; }
  bool is_goal(const State& state) const;

 private:
  struct Next {
    State state;
    bool fault;
    std::string label;
  };
  std::vector<Next> all_transitions(const State& state) const;
  void session_transitions(const State& state, std::vector<Next>& transitions) const;
  void network_transitions(const State& state, std::vector<Next>& transitions) const;
  void coordinator_transitions(const State& state, std::vector<Next>& transitions) const;
  void environment_transitions(const State& state, std::vector<Next>& transitions) const;
  void deliver_check(State& state, const Message& message) const;
  void deliver_cleanup(State& state, int coordinator, const Message& message,
                       bool reply_arrives) const;

  const CleanupScope scope_;
};

template <class Emit>
void CleanupModel::successors(const State& state, Emit emit) {
  for (Next& next : all_transitions(state)) {
    emit(std::move(next.state), next.fault, [&next] { return next.label; });
  }
}

// Returns the scopes, the largest one last.
std::vector<CleanupScope> cleanup_scopes();
// A mutant and the name of the scope that must detect it.
struct CleanupMutantCase {
  CleanupMutant mutant;
  std::string_view name;
  std::string_view scope;
};
std::vector<CleanupMutantCase> cleanup_mutants();

}  // namespace bookstore::models
