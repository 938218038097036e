#include "tests/models/clean_up_model.h"

#include <algorithm>

#include "base/bytes.h"
#include "base/check.h"
#include "checkout/cleanup/protocol.h"

namespace bookstore::models {
namespace {

using causality::History;
using causality::VectorClock;
using checkers::Epoch;
using checkers::OrderLifecycle;
using checkers::Phase;
using checkout::CleanupProtocol;
using Model = CleanupModel;
using State = Model::State;

constexpr int kTickMs = 1'000;
constexpr int kTicksMax = 3;
constexpr int kTombstoneTicks = 2;
constexpr int kTicksOfWorkMax = 6;  // One Init and two checks, one of them a duplicate.
// An attempt numbers its sends by kind and target instead of by time, which reduces the state
// space. The protocol only requires that the outcome's clock covers all of them.
constexpr int kOutcomeTick = 2 * CleanupModel::kServicesMax + 1;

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
  const auto position = std::lower_bound(state.network.begin(), state.network.end(), message);
  if (position != state.network.end() && *position == message) return;
  state.network.insert(position, std::move(message));
}

void violate(State& state, const char* property) {
  if (state.violation == nullptr) state.violation = property;
}

// Records the events of `step` in a checker's history and updates the ghost event count.
template <class Step>
void record_events(State& state, Model::Service& service, int index, Step step) {
  History history(host_of(index), decoded(service.clock));
  step(history);
  const VectorClock after = history.clock();
  const auto now = static_cast<uint8_t>(after.at(host_of(index)));
  if (now > service.ticks && service.lifecycle.phase == Phase::kSealed && service.ticks > 0) {
    violate(state, "an event occurred after the Seal reply");
  }
  service.ticks = now;
  service.clock = after.encode();
}

// Reconstructs the production protocol object by replaying the coordinator's recorded replies.
CleanupProtocol rebuild(const Model::Coordinator& coordinator, const State& state, int index,
                        int services) {
  CleanupProtocol order("c" + std::to_string(index), decoded(state.outcome_clock),
                        static_cast<size_t>(services),
                        decoded(coordinator.resumed ? coordinator.final_clock : std::string()));
  for (int i = 0; i < services && !coordinator.resumed; ++i) order.send_seal("checker");
  for (int i = 0; i < services; ++i) {
    const auto target = static_cast<size_t>(i);
    if (coordinator.sealed[i] != 0) {
      order.on_seal(target, "checker",
                    static_cast<CleanupProtocol::Seal>(coordinator.sealed[i] - 1),
                    decoded(coordinator.sealed_clocks[i]));
    }
    if (coordinator.cleared[i] != 0) {
      order.on_clear(target, static_cast<CleanupProtocol::Clear>(coordinator.cleared[i] - 1));
    }
  }
  return order;
}

}  // namespace

State CleanupModel::initial() const {
  State state;
  state.sessions[0].phase = Session::kAlive;
  return state;
}

bool CleanupModel::is_goal(const State& state) const {
  if (state.outcome_attempt == 0 || state.pending) return false;
  for (int i = 0; i < scope_.services; ++i) {
    if (state.services[i].lifecycle.has_state()) return false;
  }
  return true;
}

std::vector<CleanupModel::Next> CleanupModel::all_transitions(const State& state) const {
  std::vector<Next> transitions;
  session_transitions(state, transitions);
  network_transitions(state, transitions);
  coordinator_transitions(state, transitions);
  environment_transitions(state, transitions);
  return transitions;
}

// An attempt sends Init to each checker, and a check once that Init is acknowledged. It may end at
// any time, so early termination leaves calls in flight.
void CleanupModel::session_transitions(const State& state, std::vector<Next>& transitions) const {
  for (int a = 0; a < scope_.attempts; ++a) {
    const Session& session = state.sessions[a];
    const auto attempt = static_cast<uint8_t>(a + 1);
    if (session.phase != Session::kAlive) continue;
    for (int s = 0; s < scope_.services; ++s) {
      const auto bit = static_cast<uint8_t>(1 << s);
      const bool init = (session.inits & bit) == 0;
      if (!init && ((session.acknowledged_inits & bit) == 0 || (session.works & bit) != 0))
        continue;
      State next = state;
      Session& sender = next.sessions[a];
      (init ? sender.inits : sender.works) |= bit;
      send(next,
           {init ? Message::kInit : Message::kWork, static_cast<uint8_t>(s), attempt,
            init ? state.now_ms : int16_t{0}, session_clock(attempt, 2 * s + (init ? 1 : 2))});
      transitions.push_back({std::move(next), false,
                             "attempt " + std::to_string(attempt) + " sends " +
                                 (init ? "Init to " : "a check to ") + host_of(s)});
    }
    State decided = state;
    decided.sessions[a].phase = Session::kEnded;
    if (state.outcome_attempt == 0 && state.attempt == attempt) {
      decided.outcome_attempt = attempt;
      decided.outcome_clock = session_clock(attempt, kOutcomeTick);
      decided.pending = true;
    }
    transitions.push_back(
        {std::move(decided), false, "attempt " + std::to_string(attempt) + " ends"});
    State dead = state;
    dead.sessions[a].phase = Session::kEnded;
    transitions.push_back(
        {std::move(dead), true, "attempt " + std::to_string(attempt) + " crashes"});
  }
  if (state.outcome_attempt != 0) return;
  // A lease outlasts the request deadline (checkout::Runner verifies this), so the first attempt
  // sends nothing after a takeover. Messages that it already sent may still arrive.
  if (scope_.attempts == 2 && state.attempt == 1 && state.sessions[0].phase == Session::kEnded) {
    State next = state;
    next.attempt = 2;
    next.sessions[1].phase = Session::kAlive;
    transitions.push_back({std::move(next), false, "attempt 2 takes the order over"});
  }
  // NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): the attempt is 1 or 2.
  if (state.sessions[state.attempt - 1].phase == Session::kEnded) {
    State next = state;
    next.outcome_attempt = state.attempt;
    next.outcome_clock.clear();
    next.pending = true;
    transitions.push_back({std::move(next), false, "the abandoned order is rejected"});
  }
}

void CleanupModel::deliver_check(State& state, const Message& message) const {
  Service& service = state.services[message.service];
  const int index = message.service;
  Epoch epoch{message.attempt, 0};
  if (message.kind == Message::kInit) {
    const bool any_age = scope_.mutant == CleanupMutant::kInitOfAnyAge;
    const bool any_start = scope_.mutant == CleanupMutant::kInitFromBeforeTheStart;
    const auto verdict = service.lifecycle.init(
        epoch, {message.issued_ms, state.now_ms, any_start ? 0 : service.started_ms,
                any_age ? 100 * kTickMs : kTickMs + kTickMs / 2});
    if (verdict != OrderLifecycle::InitResult::kCreated) return;
    if (message.attempt <= service.closed_attempt) violate(state, "a cleared order was recreated");
    service.clock.clear();
    service.running.clear();
    service.ticks = 0;
    record_events(state, service, index, [&](History& history) {
      history.receive("recv Init", decoded(message.clock));
      history.send("send Init reply");
    });
    service.lifecycle.end(epoch);
    state.sessions[message.attempt - 1].acknowledged_inits |= static_cast<uint8_t>(1 << index);
    return;
  }
  if (scope_.mutant == CleanupMutant::kNoEpoch) epoch = service.lifecycle.epoch;
  if (service.lifecycle.begin(epoch) != OrderLifecycle::BeginResult::kBegun) return;
  if (message.attempt != service.lifecycle.epoch.attempt) {
    violate(state, "work of another epoch was accepted");
  }
  if (message.attempt <= service.closed_attempt) violate(state, "work was accepted after the seal");
  record_events(state, service, index,
                [&](History& history) { history.receive("recv Check", decoded(message.clock)); });
  service.running.push_back(message.attempt);
}

void CleanupModel::deliver_cleanup(State& state, int coordinator, const Message& message,
                                   bool reply_arrives) const {
  Service& service = state.services[message.service];
  const int index = message.service;
  History history(host_of(index), decoded(service.clock));
  const Phase before = service.lifecycle.phase;
  uint8_t reply = 0;
  if (message.kind == Message::kSeal) {
    const uint32_t running = service.lifecycle.running;
    if (scope_.mutant == CleanupMutant::kSealIgnoresRunningWork) service.lifecycle.running = 0;
    const auto verdict = service.lifecycle.seal(message.attempt, decoded(message.clock), &history);
    if (scope_.mutant == CleanupMutant::kSealIgnoresRunningWork)
      service.lifecycle.running = running;
    if (scope_.mutant == CleanupMutant::kRepeatedSealTicks && before == Phase::kSealed) {
      record_events(state, service, index, [](History& again) { again.local("recv Seal again"); });
    }
    switch (verdict) {
      case OrderLifecycle::SealResult::kSealed:
        reply = 1 + static_cast<uint8_t>(CleanupProtocol::Seal::kSealed);
        break;
      case OrderLifecycle::SealResult::kBusy:
        reply = 1 + static_cast<uint8_t>(CleanupProtocol::Seal::kRetryLater);
        break;
      default:
        reply = 1 + static_cast<uint8_t>(CleanupProtocol::Seal::kAbsent);
    }
    if (service.lifecycle.phase == Phase::kSealed && before != Phase::kSealed) {
      service.clock = history.clock().encode();
      service.ticks = static_cast<uint8_t>(history.clock().at(host_of(index)));
    }
    if (verdict != OrderLifecycle::SealResult::kBusy) {
      service.closed_attempt = std::max(service.closed_attempt, message.attempt);
    }
  } else {
    const uint8_t happened = service.ticks;
    if (scope_.mutant == CleanupMutant::kTickBeforeCompare && service.lifecycle.has_state()) {
      history.local("recv Clear");
      service.clock = history.clock().encode();
      service.ticks = static_cast<uint8_t>(history.clock().at(host_of(index)));
    }
    const bool had_state =
        service.lifecycle.has_state() && service.lifecycle.epoch.attempt <= message.attempt;
    const bool ran = !service.running.empty();
    const VectorClock final = decoded(message.clock);
    const auto verdict = service.lifecycle.clear(
        message.attempt,
        scope_.mutant == CleanupMutant::kClearWithoutCompare ? history.clock() : final, &history);
    reply = 1 + static_cast<uint8_t>(verdict == OrderLifecycle::ClearResult::kConflict
                                         ? CleanupProtocol::Clear::kConflict
                                         : CleanupProtocol::Clear::kAbsent);
    if (verdict == OrderLifecycle::ClearResult::kConflict && before == Phase::kSealed && !ran &&
        final.at(host_of(index)) >= happened) {
      violate(state, "a Clear with a complete clock was rejected");
    }
    if (verdict != OrderLifecycle::ClearResult::kConflict) {
      if (had_state && (ran || final.at(host_of(index)) < service.ticks)) {
        violate(state, "cleared with a clock that misses events");
      }
      service.closed_attempt = std::max(service.closed_attempt, message.attempt);
    }
  }
  const std::string clock =
      service.lifecycle.phase == Phase::kSealed ? service.clock : std::string();
  if (service.lifecycle.phase == Phase::kTombstone) {
    if (before != Phase::kTombstone) {
      const int lifetime_ticks = scope_.mutant == CleanupMutant::kTombstoneShorterThanAnInit
                                     ? kTombstoneTicks - 1
                                     : kTombstoneTicks;
      service.expires = static_cast<int8_t>(state.tick + lifetime_ticks);
    }
    service.clock.clear();
    service.running.clear();
    service.ticks = 0;
    if (scope_.mutant == CleanupMutant::kNoTombstone) service.lifecycle = OrderLifecycle();
  }
  if (!reply_arrives) return;
  Coordinator& caller = state.coordinators[coordinator];
  if (message.kind == Message::kSeal) {
    caller.sealed[index] = reply;
    caller.sealed_clocks[index] = clock;
  } else {
    caller.cleared[index] = reply;
  }
}

// Delivers any message in the network (Seal and Clear replies are dropped), or completes a running
// check.
void CleanupModel::network_transitions(const State& state, std::vector<Next>& transitions) const {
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
      deliver_cleanup(next, 0, message, false);
    }
    transitions.push_back({std::move(next), false,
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
      record_events(next, ending, s, [](History& history) { history.send("send Check reply"); });
      if (ending.lifecycle.has_state() && ending.lifecycle.running > 0)
        ending.lifecycle.end(ending.lifecycle.epoch);
      transitions.push_back(
          {std::move(next), false,
           "the check of attempt " + std::to_string(attempt) + " ends at " + host_of(s)});
    }
  }
}

void CleanupModel::coordinator_transitions(const State& state,
                                           std::vector<Next>& transitions) const {
  for (int c = 0; c < scope_.coordinators; ++c) {
    const Coordinator& coordinator = state.coordinators[c];
    const std::string actor = "orchestrator " + std::to_string(c);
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
      transitions.push_back({std::move(next), false, actor + " claims the order"});
      continue;
    }
    const CleanupProtocol order = rebuild(coordinator, state, c, scope_.services);
    const bool sealing = coordinator.phase == Coordinator::kSealing;
    for (int s = 0; s < scope_.services; ++s) {
      const auto target = static_cast<size_t>(s);
      if (sealing ? !order.needs_seal(target) : !order.needs_clear(target)) continue;
      VectorClock seal_clock = decoded(state.outcome_clock);
      const bool set = seal_clock.set("c" + std::to_string(c), static_cast<uint64_t>(s) + 1);
      BOOKSTORE_CHECK(set);
      const Message message{sealing ? Message::kSeal : Message::kClear, static_cast<uint8_t>(s),
                            state.outcome_attempt, 0,
                            sealing ? seal_clock.encode() : coordinator.final_clock};
      if (!sealing && state.final_clock.empty() && state.owner == c) {
        State early = state;
        violate(early, "a Clear was sent before the final clock was durable");
        transitions.push_back({std::move(early), false, actor + " clears"});
        continue;
      }
      State replied = state;
      send(replied, message);
      deliver_cleanup(replied, c, message, true);
      const std::string label = actor + (sealing ? " seals " : " clears ") + host_of(s);
      transitions.push_back({std::move(replied), false, label});
      if (state.lost < scope_.lost_replies) {
        State lost = state;
        ++lost.lost;
        send(lost, message);
        transitions.push_back({std::move(lost), true, label + ", and receives no reply"});
      }
    }
    if (sealing && order.is_final()) {
      const bool durable = scope_.mutant != CleanupMutant::kClearBeforeTheFinalClockIsDurable;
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
        transitions.push_back({std::move(next), fault, actor + label});
      };
      store(order.final_clock(), false, " stores the final clock");
      for (int s = 0; s < scope_.services && state.damaged < scope_.damaged_finals; ++s) {
        VectorClock damaged = order.final_clock();
        const bool set = damaged.set(host_of(s), 0);
        BOOKSTORE_CHECK(set);
        store(damaged, true, " stores a final clock without " + host_of(s));
        ++transitions.back().state.damaged;
      }
    }
    if (!sealing && order.has_conflict()) {
      State next = state;
      next.coordinators[c] = Coordinator();
      if (state.owner == c) {
        next.final_clock.clear();
        next.owner = -1;
      }
      transitions.push_back(
          {std::move(next), false, actor + " receives CONFLICT and must seal again"});
    } else if (!sealing && order.is_cleared()) {
      State next = state;
      next.coordinators[c] = Coordinator();
      next.pending = false;
      next.owner = -1;
      next.final_clock.clear();
      transitions.push_back({std::move(next), false, actor + " is done"});
    }
    if (state.crashes < scope_.crashes) {
      State next = state;
      ++next.crashes;
      next.coordinators[c] = Coordinator();
      if (state.owner == c) next.owner = -1;
      transitions.push_back({std::move(next), true, actor + " crashes"});
    }
  }
}

void CleanupModel::environment_transitions(const State& state,
                                           std::vector<Next>& transitions) const {
  for (int s = 0; s < scope_.services && state.restarts < scope_.restarts; ++s) {
    State next = state;
    ++next.restarts;
    next.now_ms = static_cast<int16_t>(next.now_ms + 1);
    // NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): no scope has more services.
    Service& service = next.services[s];
    const uint8_t closed = service.closed_attempt;
    service = Service();
    service.closed_attempt = closed;
    service.started_ms = next.now_ms;
    transitions.push_back({std::move(next), true, host_of(s) + " crashes and restarts"});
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
    if (service.lifecycle.phase == Phase::kTombstone && service.expires <= next.tick) {
      service.lifecycle = OrderLifecycle();
      service.expires = 0;
    }
  }
  transitions.push_back({std::move(next), false, "a minute passes"});
}

void CleanupModel::canonical(const State& state, std::string& bytes) const {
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
    for (const uint8_t value : {static_cast<uint8_t>(session.phase), session.inits, session.works,
                                session.acknowledged_inits}) {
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
    const OrderLifecycle& lifecycle = service.lifecycle;
    for (const uint32_t value :
         {static_cast<uint32_t>(lifecycle.phase), uint32_t{lifecycle.sealing},
          lifecycle.epoch.attempt, lifecycle.epoch.restart, lifecycle.highest.attempt,
          lifecycle.highest.restart, lifecycle.running, static_cast<uint32_t>(service.expires),
          uint32_t{service.ticks}, uint32_t{service.closed_attempt},
          static_cast<uint32_t>(service.started_ms)}) {
      writer.varint(value);
    }
    writer.string(service.clock);
    writer.string({reinterpret_cast<const char*>(service.running.data()), service.running.size()});
  }
  writer.u8(state.violation != nullptr ? 1 : 0);
  bytes += writer.bytes();
}

std::vector<CleanupScope> cleanup_scopes() {
  return {
      {.name = "epochs",
       .description = "one checker that crashes, two attempts",
       .attempts = 2,
       .restarts = 1},
      {.name = "claims",
       .description = "one checker, two orchestrators, a crash and a lost reply",
       .coordinators = 2,
       .crashes = 1,
       .lost_replies = 1},
      {.name = "conflict",
       .description = "a final clock that omits a checker, and a checker that crashes",
       .coordinators = 2,
       .restarts = 1,
       .damaged_finals = 1},
      {.name = "checkers", .description = "three checkers", .services = 3},
  };
}

std::vector<CleanupMutantCase> cleanup_mutants() {
  return {
      {CleanupMutant::kTickBeforeCompare, "Clear ticks before it compares", "epochs"},
      {CleanupMutant::kNoTombstone, "a cleared order leaves no tombstone", "epochs"},
      {CleanupMutant::kNoEpoch, "work of any epoch is accepted", "epochs"},
      {CleanupMutant::kClearWithoutCompare, "Clear does not compare clocks", "conflict"},
      {CleanupMutant::kSealIgnoresRunningWork, "Seal does not wait for running calls", "epochs"},
      {CleanupMutant::kTombstoneShorterThanAnInit, "a tombstone expires before an Init does",
       "epochs"},
      {CleanupMutant::kInitOfAnyAge, "an Init never expires", "epochs"},
      {CleanupMutant::kInitFromBeforeTheStart, "an Init from before the restart is accepted",
       "epochs"},
      {CleanupMutant::kRepeatedSealTicks, "a repeated Seal ticks", "epochs"},
      {CleanupMutant::kClearBeforeTheFinalClockIsDurable,
       "Clear is sent before the final clock is durable", "epochs"},
  };
}

}  // namespace bookstore::models
