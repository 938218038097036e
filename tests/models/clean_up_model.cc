#include "tests/models/clean_up_model.h"

#include <algorithm>

#include "base/bytes.h"
#include "base/check.h"
#include "checkout/cleanup/protocol.h"

namespace bookstore::models {
namespace {

using causality::Epoch;
using causality::History;
using causality::OrderLife;
using causality::Phase;
using causality::VectorClock;
using checkout::CleanUpOrder;
using Model = CleanUpModel;
using State = Model::State;

constexpr int kTickMs = 1'000;
constexpr int kTicksMax = 3;
constexpr int kTombstoneTicks = 2;
constexpr int kTicksOfWorkMax = 6;  // One Init and two checks, one of them a duplicate.
// An attempt numbers its sends by kind and target instead of by time, which reduces the state
// space. The protocol only requires that the outcome's clock covers all of them.
constexpr int kOutcomeTick = 2 * CleanUpModel::kServicesMax + 1;

VectorClock decoded(const std::string& bytes) {
  const auto clock = VectorClock::decode(bytes);
  BOOKSTORE_CHECK(clock.has_value(), "the model produced an undecodable clock");
  return *clock;
}

std::string host_of(int service) {
  return std::string("s") + std::to_string(service);
}

std::string session_clock(int attempt, int ticks) {
  VectorClock clock;
  const bool set = clock.set("o" + std::to_string(attempt), static_cast<uint64_t>(ticks));
  BOOKSTORE_CHECK(set);
  return clock.encode();
}

void send(State& state, Model::Message message) {
  const auto place = std::lower_bound(state.network.begin(), state.network.end(), message);
  if (place != state.network.end() && *place == message) return;
  state.network.insert(place, std::move(message));
}

void violate(State& state, const char* property) {
  if (state.broken == nullptr) state.broken = property;
}

// Records the events of `step` in a checker's history and updates the ghost event count.
template <class Step>
void ticks(State& state, Model::Service& service, int index, Step step) {
  History history(host_of(index), decoded(service.clock));
  step(history);
  const VectorClock after = history.clock();
  const auto now = static_cast<uint8_t>(after.at(host_of(index)));
  if (now > service.ticks && service.life.phase == Phase::kSealed && service.ticks > 0) {
    violate(state, "an event occurred after the Seal reply");
  }
  service.ticks = now;
  service.clock = after.encode();
}

// Reconstructs the production protocol object by replaying the coordinator's recorded replies.
CleanUpOrder rebuild(const Model::Coordinator& coordinator, const State& state, int index,
                     int services) {
  CleanUpOrder order("c" + std::to_string(index), decoded(state.outcome_clock),
                     static_cast<size_t>(services),
                     decoded(coordinator.resumed ? coordinator.final_clock : std::string()));
  for (int i = 0; i < services && !coordinator.resumed; ++i) order.send_seal();
  for (int i = 0; i < services; ++i) {
    const auto target = static_cast<size_t>(i);
    if (coordinator.sealed[i] != 0) {
      order.on_seal(target, static_cast<CleanUpOrder::Seal>(coordinator.sealed[i] - 1),
                    decoded(coordinator.sealed_clocks[i]));
    }
    if (coordinator.cleared[i] != 0) {
      order.on_clear(target, static_cast<CleanUpOrder::Clear>(coordinator.cleared[i] - 1));
    }
  }
  return order;
}

}  // namespace

State CleanUpModel::initial() const {
  State state;
  state.sessions[0].phase = Session::kAlive;
  return state;
}

bool CleanUpModel::is_goal(const State& state) const {
  if (state.outcome_attempt == 0 || state.pending) return false;
  for (int i = 0; i < scope_.services; ++i) {
    if (state.services[i].life.has_state()) return false;
  }
  return true;
}

std::vector<CleanUpModel::Next> CleanUpModel::all_moves(const State& state) const {
  std::vector<Next> moves;
  session_moves(state, moves);
  network_moves(state, moves);
  coordinator_moves(state, moves);
  world_moves(state, moves);
  return moves;
}

// An attempt sends Init to each checker, and a check once that Init is acknowledged. It may end at
// any time, so early termination leaves calls in flight.
void CleanUpModel::session_moves(const State& state, std::vector<Next>& moves) const {
  for (int a = 0; a < scope_.attempts; ++a) {
    const Session& session = state.sessions[a];
    const auto attempt = static_cast<uint8_t>(a + 1);
    if (session.phase != Session::kAlive) continue;
    for (int s = 0; s < scope_.services; ++s) {
      const auto bit = static_cast<uint8_t>(1 << s);
      const bool init = (session.inits & bit) == 0;
      if (!init && ((session.answered & bit) == 0 || (session.works & bit) != 0)) continue;
      State next = state;
      Session& sender = next.sessions[a];
      (init ? sender.inits : sender.works) |= bit;
      send(next,
           {init ? Message::kInit : Message::kWork, static_cast<uint8_t>(s), attempt,
            init ? state.now_ms : int16_t{0}, session_clock(attempt, 2 * s + (init ? 1 : 2))});
      moves.push_back({std::move(next), false,
                       "attempt " + std::to_string(attempt) + " sends " +
                           (init ? "Init to " : "a check to ") + host_of(s)});
    }
    State decided = state;
    decided.sessions[a].phase = Session::kOver;
    if (state.outcome_attempt == 0 && state.attempt == attempt) {
      decided.outcome_attempt = attempt;
      decided.outcome_clock = session_clock(attempt, kOutcomeTick);
      decided.pending = true;
    }
    moves.push_back({std::move(decided), false, "attempt " + std::to_string(attempt) + " ends"});
    State dead = state;
    dead.sessions[a].phase = Session::kOver;
    moves.push_back({std::move(dead), true, "attempt " + std::to_string(attempt) + " crashes"});
  }
  if (state.outcome_attempt != 0) return;
  // A lease outlasts the request deadline (checkout::Runner verifies this), so the first attempt
  // sends nothing after a takeover. Messages that it already sent may still arrive.
  if (scope_.attempts == 2 && state.attempt == 1 && state.sessions[0].phase == Session::kOver) {
    State next = state;
    next.attempt = 2;
    next.sessions[1].phase = Session::kAlive;
    moves.push_back({std::move(next), false, "attempt 2 takes the order over"});
  }
  if (state.sessions[state.attempt - 1].phase == Session::kOver) {
    State next = state;
    next.outcome_attempt = state.attempt;
    next.outcome_clock.clear();
    next.pending = true;
    moves.push_back({std::move(next), false, "the abandoned order is rejected"});
  }
}

void CleanUpModel::deliver_check(State& state, const Message& message) const {
  Service& service = state.services[message.service];
  const int index = message.service;
  Epoch epoch{message.attempt, 0};
  if (message.kind == Message::kInit) {
    const bool any_age = scope_.mutant == CleanUpMutant::kInitOfAnyAge;
    const bool any_start = scope_.mutant == CleanUpMutant::kInitFromBeforeTheStart;
    const auto verdict = service.life.init(
        epoch, {message.issued_ms, state.now_ms, any_start ? 0 : service.started_ms,
                any_age ? 100 * kTickMs : kTickMs + kTickMs / 2});
    if (verdict != OrderLife::Init::kMade) return;
    if (message.attempt <= service.buried_attempt) violate(state, "a cleared order was recreated");
    service.clock.clear();
    service.running.clear();
    service.ticks = 0;
    ticks(state, service, index, [&](History& history) {
      history.receive("recv Init", decoded(message.clock));
      history.send("send Init reply");
    });
    service.life.end(epoch);
    state.sessions[message.attempt - 1].answered |= static_cast<uint8_t>(1 << index);
    return;
  }
  if (scope_.mutant == CleanUpMutant::kNoEpoch) epoch = service.life.epoch;
  if (service.life.begin(epoch) != OrderLife::Work::kBegun) return;
  if (message.attempt != service.life.epoch.attempt) {
    violate(state, "work of another epoch was accepted");
  }
  if (message.attempt <= service.buried_attempt) violate(state, "work was accepted after the seal");
  ticks(state, service, index,
        [&](History& history) { history.receive("recv Check", decoded(message.clock)); });
  service.running.push_back(message.attempt);
}

void CleanUpModel::deliver_clean_up(State& state, int coordinator, const Message& message,
                                    bool reply_arrives) const {
  Service& service = state.services[message.service];
  const int index = message.service;
  History history(host_of(index), decoded(service.clock));
  const Phase before = service.life.phase;
  uint8_t answer = 0;
  if (message.kind == Message::kSeal) {
    const uint32_t running = service.life.running;
    if (scope_.mutant == CleanUpMutant::kSealForgetsRunningWork) service.life.running = 0;
    const auto verdict = service.life.seal(message.attempt, decoded(message.clock), &history);
    if (scope_.mutant == CleanUpMutant::kSealForgetsRunningWork) service.life.running = running;
    if (scope_.mutant == CleanUpMutant::kRepeatedSealTicks && before == Phase::kSealed) {
      ticks(state, service, index, [](History& again) { again.local("recv Seal again"); });
    }
    switch (verdict) {
      case OrderLife::Seal::kSealed:
        answer = 1 + static_cast<uint8_t>(CleanUpOrder::Seal::kSealed);
        break;
      case OrderLife::Seal::kBusy:
        answer = 1 + static_cast<uint8_t>(CleanUpOrder::Seal::kLater);
        break;
      default:
        answer = 1 + static_cast<uint8_t>(CleanUpOrder::Seal::kGone);
    }
    if (service.life.phase == Phase::kSealed && before != Phase::kSealed) {
      service.clock = history.clock().encode();
      service.ticks = static_cast<uint8_t>(history.clock().at(host_of(index)));
    }
    if (verdict != OrderLife::Seal::kBusy) {
      service.buried_attempt = std::max(service.buried_attempt, message.attempt);
    }
  } else {
    const uint8_t happened = service.ticks;
    if (scope_.mutant == CleanUpMutant::kTickBeforeCompare && service.life.has_state()) {
      history.local("recv Clear");
      service.clock = history.clock().encode();
      service.ticks = static_cast<uint8_t>(history.clock().at(host_of(index)));
    }
    const bool had_state =
        service.life.has_state() && service.life.epoch.attempt <= message.attempt;
    const bool ran = !service.running.empty();
    const VectorClock final = decoded(message.clock);
    const auto verdict = service.life.clear(
        message.attempt,
        scope_.mutant == CleanUpMutant::kClearWithoutCompare ? history.clock() : final, &history);
    answer = 1 + static_cast<uint8_t>(verdict == OrderLife::Clear::kConflict
                                          ? CleanUpOrder::Clear::kConflict
                                          : CleanUpOrder::Clear::kGone);
    if (verdict == OrderLife::Clear::kConflict && before == Phase::kSealed && !ran &&
        final.at(host_of(index)) >= happened) {
      violate(state, "a Clear with a complete clock was rejected");
    }
    if (verdict != OrderLife::Clear::kConflict) {
      if (had_state && (ran || final.at(host_of(index)) < service.ticks)) {
        violate(state, "cleared with a clock that misses events");
      }
      service.buried_attempt = std::max(service.buried_attempt, message.attempt);
    }
  }
  const std::string clock = service.life.phase == Phase::kSealed ? service.clock : std::string();
  if (service.life.phase == Phase::kTombstone) {
    if (before != Phase::kTombstone) {
      const int lifetime_ticks = scope_.mutant == CleanUpMutant::kTombstoneShorterThanAnInit
                           ? kTombstoneTicks - 1
                           : kTombstoneTicks;
      service.expires = static_cast<int8_t>(state.tick + lifetime_ticks);
    }
    service.clock.clear();
    service.running.clear();
    service.ticks = 0;
    if (scope_.mutant == CleanUpMutant::kNoTombstone) service.life = OrderLife();
  }
  if (!reply_arrives) return;
  Coordinator& asker = state.coordinators[coordinator];
  if (message.kind == Message::kSeal) {
    asker.sealed[index] = answer;
    asker.sealed_clocks[index] = clock;
  } else {
    asker.cleared[index] = answer;
  }
}

// Delivers any message in the network (Seal and Clear replies are dropped), or completes a running
// check.
void CleanUpModel::network_moves(const State& state, std::vector<Next>& moves) const {
  static constexpr const char* kNames[] = {"Init", "check", "Seal", "Clear"};
  for (const Message& message : state.network) {
    State next = state;
    const bool check = message.kind == Message::kInit || message.kind == Message::kWork;
    if (check) {
      // At most one call per message runs at a time; a second one would add no new behaviour.
      const auto& running = state.services[message.service].running;
      if (message.kind == Message::kWork &&
          (std::find(running.begin(), running.end(), message.attempt) != running.end() ||
           state.services[message.service].ticks >= kTicksOfWorkMax)) {
        continue;
      }
      deliver_check(next, message);
    } else {
      deliver_clean_up(next, 0, message, false);
    }
    moves.push_back({std::move(next), false,
                     std::string(kNames[message.kind]) + " of attempt " +
                         std::to_string(message.attempt) + " arrives at " +
                         host_of(message.service)});
  }
  for (int s = 0; s < scope_.services; ++s) {
    const Service& service = state.services[s];
    for (size_t i = 0; i < service.running.size(); ++i) {
      State next = state;
      Service& ending = next.services[s];
      const uint8_t attempt = ending.running[i];
      ending.running.erase(ending.running.begin() + static_cast<long>(i));
      ticks(next, ending, s, [](History& history) { history.send("send Check reply"); });
      if (ending.life.has_state() && ending.life.running > 0) ending.life.end(ending.life.epoch);
      moves.push_back(
          {std::move(next), false,
           "the check of attempt " + std::to_string(attempt) + " ends at " + host_of(s)});
    }
  }
}

void CleanUpModel::coordinator_moves(const State& state, std::vector<Next>& moves) const {
  for (int c = 0; c < scope_.coordinators; ++c) {
    const Coordinator& coordinator = state.coordinators[c];
    const std::string who = "orchestrator " + std::to_string(c);
    if (coordinator.phase == Coordinator::kIdle) {
      // The lease of a live but slow owner can also expire, so any other coordinator may claim.
      if (!state.pending || state.owner == c) continue;
      State next = state;
      next.owner = static_cast<int8_t>(c);
      Coordinator& claimed = next.coordinators[c];
      claimed = Coordinator();
      claimed.resumed = !state.final_clock.empty();
      claimed.final_clock = state.final_clock;
      claimed.phase = claimed.resumed ? Coordinator::kClearing : Coordinator::kSealing;
      moves.push_back({std::move(next), false, who + " claims the order"});
      continue;
    }
    const CleanUpOrder order = rebuild(coordinator, state, c, scope_.services);
    const bool sealing = coordinator.phase == Coordinator::kSealing;
    for (int s = 0; s < scope_.services; ++s) {
      const auto target = static_cast<size_t>(s);
      if (sealing ? !order.needs_seal(target) : !order.needs_clear(target)) continue;
      VectorClock seal_clock = decoded(state.outcome_clock);
      const bool set = seal_clock.set("c" + std::to_string(c), static_cast<uint64_t>(s + 1));
      BOOKSTORE_CHECK(set);
      const Message message{sealing ? Message::kSeal : Message::kClear, static_cast<uint8_t>(s),
                            state.outcome_attempt, 0,
                            sealing ? seal_clock.encode() : coordinator.final_clock};
      if (!sealing && state.final_clock.empty() && state.owner == c) {
        State early = state;
        violate(early, "a Clear was sent before the final clock was durable");
        moves.push_back({std::move(early), false, who + " clears"});
        continue;
      }
      State answered = state;
      send(answered, message);
      deliver_clean_up(answered, c, message, true);
      const std::string label = who + (sealing ? " seals " : " clears ") + host_of(s);
      moves.push_back({std::move(answered), false, label});
      if (state.lost < scope_.lost_replies) {
        State lost = state;
        ++lost.lost;
        send(lost, message);
        moves.push_back({std::move(lost), true, label + ", and receives no reply"});
      }
    }
    if (sealing && order.is_final()) {
      const bool durable = scope_.mutant != CleanUpMutant::kClearBeforeTheFinalClockIsDurable;
      const auto store = [&](const VectorClock& final, bool fault, const std::string& label) {
        State next = state;
        Coordinator& storing = next.coordinators[c];
        if (durable && state.owner != c) {
          storing = Coordinator();  // Another coordinator now holds the lease.
        } else {
          if (durable) next.final_clock = final.encode();
          storing.final_clock = final.encode();
          storing.phase = Coordinator::kClearing;
        }
        moves.push_back({std::move(next), fault, who + label});
      };
      store(order.final_clock(), false, " stores the final clock");
      for (int s = 0; s < scope_.services && state.damaged < scope_.damaged_finals; ++s) {
        VectorClock damaged = order.final_clock();
        const bool set = damaged.set(host_of(s), 0);
        BOOKSTORE_CHECK(set);
        store(damaged, true, " stores a final clock without " + host_of(s));
        ++moves.back().state.damaged;
      }
    }
    if (!sealing && order.has_conflict()) {
      State next = state;
      next.coordinators[c] = Coordinator();
      if (state.owner == c) {
        next.final_clock.clear();
        next.owner = -1;
      }
      moves.push_back({std::move(next), false, who + " receives CONFLICT and must seal again"});
    } else if (!sealing && order.is_cleared()) {
      State next = state;
      next.coordinators[c] = Coordinator();
      next.pending = false;
      next.owner = -1;
      next.final_clock.clear();
      moves.push_back({std::move(next), false, who + " is done"});
    }
    if (state.crashes < scope_.crashes) {
      State next = state;
      ++next.crashes;
      next.coordinators[c] = Coordinator();
      if (state.owner == c) next.owner = -1;
      moves.push_back({std::move(next), true, who + " crashes"});
    }
  }
}

void CleanUpModel::world_moves(const State& state, std::vector<Next>& moves) const {
  for (int s = 0; s < scope_.services && state.restarts < scope_.restarts; ++s) {
    State next = state;
    ++next.restarts;
    next.now_ms = static_cast<int16_t>(next.now_ms + 1);
    Service& service = next.services[s];
    const uint8_t buried = service.buried_attempt;
    service = Service();
    service.buried_attempt = buried;
    service.started_ms = next.now_ms;
    moves.push_back({std::move(next), true, host_of(s) + " crashes and restarts"});
  }
  // Requests have a two-second deadline, so none is in flight when a tick (a minute) elapses.
  const bool busy =
      std::any_of(std::begin(state.sessions), std::end(state.sessions),
                  [](const Session& session) { return session.phase == Session::kAlive; }) ||
      std::any_of(std::begin(state.services), std::end(state.services),
                  [](const Service& service) { return !service.running.empty(); });
  if (busy || state.tick == kTicksMax) return;
  State next = state;
  ++next.tick;
  next.now_ms = static_cast<int16_t>(next.now_ms + kTickMs);
  for (int s = 0; s < scope_.services; ++s) {
    Service& service = next.services[s];
    if (service.life.phase == Phase::kTombstone && service.expires <= next.tick) {
      service.life = OrderLife();
      service.expires = 0;
    }
  }
  moves.push_back({std::move(next), false, "a minute passes"});
}

void CleanUpModel::canonical(const State& state, std::string& bytes) const {
  base::ByteWriter writer;
  for (const int value : {int{state.tick}, int{state.attempt}, int{state.outcome_attempt},
                          int{state.pending}, int{state.owner} + 1, int{state.restarts},
                          int{state.crashes}, int{state.lost}, int{state.damaged}}) {
    writer.u8(static_cast<uint8_t>(value));
  }
  writer.varint(static_cast<uint64_t>(state.now_ms));
  writer.string(state.outcome_clock);
  writer.string(state.final_clock);
  writer.varint(state.network.size());
  for (const Message& message : state.network) {
    writer.u8(message.kind);
    writer.u8(message.service);
    writer.u8(message.attempt);
    writer.varint(static_cast<uint64_t>(message.issued_ms));
    writer.string(message.clock);
  }
  for (const Session& session : state.sessions) {
    for (const uint8_t value :
         {static_cast<uint8_t>(session.phase), session.inits, session.works, session.answered}) {
      writer.u8(value);
    }
  }
  for (const Coordinator& coordinator : state.coordinators) {
    writer.u8(coordinator.phase);
    writer.u8(coordinator.resumed ? 1 : 0);
    writer.string(coordinator.final_clock);
    for (int s = 0; s < scope_.services; ++s) {
      writer.u8(coordinator.sealed[s]);
      writer.u8(coordinator.cleared[s]);
      writer.string(coordinator.sealed_clocks[s]);
    }
  }
  for (int s = 0; s < scope_.services; ++s) {
    const Service& service = state.services[s];
    const OrderLife& life = service.life;
    for (const uint32_t value :
         {static_cast<uint32_t>(life.phase), uint32_t{life.sealing}, life.epoch.attempt,
          life.epoch.restart, life.highest.attempt, life.highest.restart, life.running,
          static_cast<uint32_t>(service.expires), uint32_t{service.ticks},
          uint32_t{service.buried_attempt}, static_cast<uint32_t>(service.started_ms)}) {
      writer.varint(value);
    }
    writer.string(service.clock);
    writer.string({reinterpret_cast<const char*>(service.running.data()), service.running.size()});
  }
  writer.u8(state.broken != nullptr ? 1 : 0);
  bytes += writer.bytes();
}

std::vector<CleanUpScope> clean_up_scopes() {
  return {
      {.name = "epochs",
       .says = "one checker that crashes, two attempts",
       .attempts = 2,
       .restarts = 1},
      {.name = "claims",
       .says = "one checker, two orchestrators, a crash and a lost reply",
       .coordinators = 2,
       .crashes = 1,
       .lost_replies = 1},
      {.name = "conflict",
       .says = "a final clock that omits a checker, and a checker that crashes",
       .coordinators = 2,
       .restarts = 1,
       .damaged_finals = 1},
      {.name = "checkers", .says = "three checkers", .services = 3},
  };
}

std::vector<CleanUpMutantCase> clean_up_mutants() {
  return {
      {CleanUpMutant::kTickBeforeCompare, "Clear ticks before it compares", "epochs"},
      {CleanUpMutant::kNoTombstone, "a cleared order leaves no tombstone", "epochs"},
      {CleanUpMutant::kNoEpoch, "work of any epoch is accepted", "epochs"},
      {CleanUpMutant::kClearWithoutCompare, "Clear does not compare clocks", "conflict"},
      {CleanUpMutant::kSealForgetsRunningWork, "Seal does not wait for running calls", "epochs"},
      {CleanUpMutant::kTombstoneShorterThanAnInit, "a tombstone expires before an Init does",
       "epochs"},
      {CleanUpMutant::kInitOfAnyAge, "an Init never expires", "epochs"},
      {CleanUpMutant::kInitFromBeforeTheStart, "an Init from before the restart is accepted", "epochs"},
      {CleanUpMutant::kRepeatedSealTicks, "a repeated Seal ticks", "epochs"},
      {CleanUpMutant::kClearBeforeTheFinalClockIsDurable,
       "Clear is sent before the final clock is durable", "epochs"},
  };
}

}  // namespace bookstore::models
