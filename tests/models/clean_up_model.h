#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "causality/order_lifecycle.h"

// The clean-up protocol (docs/adr/0023) around one order: two attempts that check it, checkers that
// die, two orchestrators that clean up, a network that loses, repeats, reorders and delays for
// ever. causality::OrderLife and checkout::CleanUpOrder run as they are; the row, the network and
// time are by hand.
namespace bookstore::models {

enum class CleanUpMutant : uint8_t {
  kNone,
  kTickBeforeCompare,
  kNoTombstone,
  kNoEpoch,
  kClearWithoutCompare,
  kSealForgetsRunningWork,
  kTombstoneShorterThanAnInit,
  kInitOfAnyAge,
  kInitFromBeforeTheStart,
  kRepeatedSealTicks,
  kClearBeforeTheFinalClockIsDurable,
};

struct CleanUpScope {
  std::string_view name;
  std::string_view says;
  int services = 1;
  int attempts = 1;
  int coordinators = 1;
  int restarts = 0;        // of checkers
  int crashes = 0;         // of coordinators, between any two of their steps
  int lost_replies = 0;    // of Seal and Clear; requests may be lost without a bound
  int damaged_finals = 0;  // a final clock that forgets a checker: what CONFLICT is for
  CleanUpMutant mutant = CleanUpMutant::kNone;
};

class CleanUpModel {
 public:
  static constexpr int kServicesMax = 3;

  struct Service {
    causality::OrderLife life;
    std::string clock;             // of its history, encoded
    std::vector<uint8_t> running;  // attempts of calls that have not been answered
    int8_t expires = 0;            // tick at which the tombstone goes
    int16_t started_ms = 0;
    // Ghosts, for the properties alone.
    uint8_t ticks = 0;           // of the state there is
    uint8_t buried_attempt = 0;  // sealed or cleared here, whatever was forgotten since
  };
  struct Message {
    enum Kind : uint8_t { kInit, kWork, kSeal, kClear } kind;
    uint8_t service;
    uint8_t attempt;
    int16_t issued_ms;
    std::string clock;
    friend auto operator<=>(const Message&, const Message&) = default;
  };
  struct Session {
    enum Phase : uint8_t { kNone, kAlive, kOver } phase = kNone;
    uint8_t inits = 0, works = 0;  // sent, a bit a service
    uint8_t answered = 0;          // Inits
  };
  struct Coordinator {
    enum Phase : uint8_t { kIdle, kSealing, kClearing } phase = kIdle;
    bool resumed = false;
    std::string final_clock;  // durable
    // Answers so far: 0 none, else 1 + the enumerator of CleanUpOrder.
    uint8_t sealed[kServicesMax] = {}, cleared[kServicesMax] = {};
    std::string sealed_clocks[kServicesMax];
  };
  struct State {
    int8_t tick = 0;  // a tick is as long as an Init is good for
    int16_t now_ms = 0;
    uint8_t attempt = 1;
    uint8_t outcome_attempt = 0;
    std::string outcome_clock;
    bool pending = false;
    int8_t owner = -1;  // of the lease
    std::string final_clock;
    std::vector<Message> network;  // sorted; whatever is there may arrive, again and again
    Session sessions[2];
    Coordinator coordinators[2];
    Service services[kServicesMax];
    int8_t restarts = 0, crashes = 0, lost = 0, damaged = 0;
    const char* broken = nullptr;
  };

  explicit CleanUpModel(const CleanUpScope& scope) : scope_(scope) {}

  State initial() const;
  template <class Emit>
  void successors(const State& state, Emit emit);
  void canonical(const State& state, std::string& bytes) const;
  const char* violated(const State& state) const { return state.broken; }
  bool good(const State& state) const;

 private:
  struct Next {
    State state;
    bool fault;
    std::string label;
  };
  std::vector<Next> all_moves(const State& state) const;
  void session_moves(const State& state, std::vector<Next>& moves) const;
  void network_moves(const State& state, std::vector<Next>& moves) const;
  void coordinator_moves(const State& state, std::vector<Next>& moves) const;
  void world_moves(const State& state, std::vector<Next>& moves) const;
  void deliver_check(State& state, const Message& message) const;
  void deliver_clean_up(State& state, int coordinator, const Message& message,
                        bool reply_arrives) const;

  const CleanUpScope scope_;
};

template <class Emit>
void CleanUpModel::successors(const State& state, Emit emit) {
  for (Next& next : all_moves(state)) {
    emit(std::move(next.state), next.fault, [&next] { return next.label; });
  }
}

std::vector<CleanUpScope> clean_up_scopes();
struct CleanUpMutantCase {
  CleanUpMutant mutant;
  std::string_view name;
  std::string_view scope;
};
std::vector<CleanUpMutantCase> clean_up_mutants();

}  // namespace bookstore::models
