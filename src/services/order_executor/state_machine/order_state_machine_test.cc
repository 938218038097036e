#include "order_executor/state_machine/order_state_machine.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <limits>

#include "base/random.h"

namespace bookstore::order_executor {
namespace {

constexpr base::WallMs kNow = 1'790'000'000'000;

Submit submit_of(const std::string& id, ShippingClass shipping_class = ShippingClass::kStandard,
                 base::WallMs accept_before_ms = kNow + 120'000) {
  return {{id}, {{"book", 1}}, {"EUR", 1'000}, "token", shipping_class, "clock", accept_before_ms};
}

// Wraps a state machine and assigns an index and a time to each entry.
class Log {
 public:
  ApplyResult add(Command command, base::DurationMs later_ms = 0) {
    now_ms_ += later_ms;
    entries_.push_back({now_ms_, std::move(command)});
    return state_machine.apply(entries_.size(), entries_.back());
  }
  Verdict verdict(Command command) { return add(std::move(command)).verdict; }
  State state(const std::string& id) const { return state_machine.find({id})->state; }
  const std::vector<Entry>& entries() const { return entries_; }

  OrderStateMachine state_machine;

 private:
  base::WallMs now_ms_ = kNow;
  std::vector<Entry> entries_;
};

TEST(OrderStateMachine, CommittedOrderPassesThroughAllStates) {
  Log log;
  EXPECT_EQ(log.verdict(submit_of("a")), Verdict::kApplied);
  EXPECT_EQ(log.state("a"), State::kAccepted);
  log.add(Begin{{{"a"}}});
  EXPECT_EQ(log.state("a"), State::kExecuting);
  log.add(Decide{{"a"}, Decision::kCommit, {}, "", "clock2"});
  EXPECT_EQ(log.state("a"), State::kExecuting);
  const ApplyResult finished = log.add(Finish{{"a"}, "clock3"});
  ASSERT_EQ(finished.transitions.size(), 1u);
  EXPECT_EQ(finished.transitions[0].to, State::kCompleted);
  EXPECT_EQ(finished.transitions[0].clock, "clock3");
  EXPECT_EQ(finished.transitions[0].index, 4u);
  EXPECT_EQ(log.state_machine.illegal(), 0u);
}

TEST(OrderStateMachine, SnapshotKeepsFirstTraceparentAcrossFormatUpgrade) {
  const auto traced = [](const std::string& id, const std::string& traceparent) {
    Submit submit = submit_of(id);
    submit.traceparent = traceparent;
    return submit;
  };
  Log log;
  log.state_machine = OrderStateMachine(kOldestFormat);
  log.add(traced("old", "trace-1"));
  log.add(RaiseFormat{kFormat, "1.0"});
  log.add(traced("new", "trace-2"));
  log.add(traced("new", "trace-3"));
  std::string bytes = log.state_machine.encode();
  const auto restored = OrderStateMachine::decode(bytes);
  ASSERT_TRUE(restored.has_value());
  EXPECT_EQ(restored->order({"old"})->traceparent, "trace-1");
  EXPECT_EQ(restored->order({"new"})->traceparent, "trace-2");
  bytes[bytes.find("trace-2")] = 'x';
  EXPECT_FALSE(OrderStateMachine::decode(bytes)) << "the state hash covers the traceparent";
}

TEST(OrderStateMachine, FailedOrderKeepsAbortReason) {
  Log log;
  log.add(submit_of("a"));
  log.add(Begin{{{"a"}}});
  log.add(Decide{{"a"}, Decision::kAbort, AbortScope::kInventory, "card_declined", ""});
  log.add(Finish{{"a"}, ""});
  EXPECT_EQ(log.state("a"), State::kFailed);
  EXPECT_EQ(log.state_machine.find({"a"})->reason, "card_declined");
}

TEST(OrderStateMachine, FirstDecisionWins) {
  Log log;
  log.add(submit_of("a"));
  log.add(Begin{{{"a"}}});
  EXPECT_EQ(log.verdict(Decide{{"a"}, Decision::kCommit, {}, "", ""}), Verdict::kApplied);
  EXPECT_EQ(log.verdict(Decide{{"a"}, Decision::kAbort, {}, "late", ""}), Verdict::kNoEffect);
  log.add(Finish{{"a"}, ""});
  EXPECT_EQ(log.state("a"), State::kCompleted);
}

TEST(OrderStateMachine, CancelIsIllegalAfterBegin) {
  Log log;
  log.add(submit_of("a"));
  log.add(submit_of("b"));
  EXPECT_EQ(log.verdict(Cancel{{"a"}, "by the shopper"}), Verdict::kApplied);
  log.add(Begin{{{"a"}, {"b"}}});
  EXPECT_EQ(log.state("a"), State::kCanceled);
  EXPECT_EQ(log.state("b"), State::kExecuting);
  EXPECT_EQ(log.verdict(Cancel{{"b"}, ""}), Verdict::kIllegal);
  EXPECT_EQ(log.state_machine.illegal(), 1u);
}

TEST(OrderStateMachine, FinishRequiresDecision) {
  Log log;
  log.add(submit_of("a"));
  EXPECT_EQ(log.verdict(Finish{{"a"}, ""}), Verdict::kIllegal);
  log.add(Begin{{{"a"}}});
  EXPECT_EQ(log.verdict(Finish{{"a"}, ""}), Verdict::kIllegal);
  EXPECT_EQ(log.verdict(Decide{{"missing"}, Decision::kCommit, {}, "", ""}), Verdict::kIllegal);
  EXPECT_EQ(log.state_machine.illegal(), 3u);
}

TEST(OrderStateMachine, OrderNeedingAttentionCanBeResumedOrAborted) {
  Log log;
  for (const char* id : {"resumed", "failed", "undecided", "odd"}) log.add(submit_of(id));
  log.add(Begin{log.state_machine.next_to_begin(4)});
  for (const char* id : {"resumed", "failed", "odd"}) {
    log.add(Decide{{id}, Decision::kCommit, {}, "", ""});
  }
  log.add(MarkNeedsAttention{
      {"resumed"}, AttentionKind::kCaptureDeclined, "payment: capture_declined", ""});
  log.add(MarkNeedsAttention{
      {"failed"}, AttentionKind::kCaptureDeclined, "payment: capture_declined", ""});
  log.add(MarkNeedsAttention{
      {"undecided"}, AttentionKind::kProtocolViolation, "inventory: protocol_violation", ""});
  log.add(MarkNeedsAttention{
      {"odd"}, AttentionKind::kProtocolViolation, "inventory: protocol_violation", ""});
  EXPECT_EQ(log.state_machine.executing().size(), 0u);

  EXPECT_EQ(log.verdict(Resume{{"resumed"}}), Verdict::kApplied);
  EXPECT_EQ(log.state_machine.order({"resumed"})->decision, Decision::kCommit);
  // Fail is legal after a declined capture, but not after a protocol violation.
  EXPECT_EQ(log.verdict(Fail{{"failed"}, "given_up"}), Verdict::kApplied);
  EXPECT_EQ(log.state_machine.order({"failed"})->decision, Decision::kAbort);
  EXPECT_EQ(log.verdict(Fail{{"odd"}, "given_up"}), Verdict::kIllegal);
  EXPECT_EQ(log.verdict(Decide{{"odd"}, Decision::kAbort, {}, "", ""}), Verdict::kNoEffect);
  // Before the decision, an operator may abort but only the coordinator may commit.
  EXPECT_EQ(log.verdict(Decide{{"undecided"}, Decision::kCommit, {}, "", ""}), Verdict::kIllegal);
  EXPECT_EQ(log.verdict(Decide{{"undecided"}, Decision::kAbort, {}, "operator", ""}),
            Verdict::kApplied);
  log.add(Finish{{"failed"}, ""});
  log.add(Finish{{"undecided"}, ""});
  EXPECT_EQ(log.state("failed"), State::kFailed);
  EXPECT_EQ(log.state_machine.find({"failed"})->reason, "given_up");
  EXPECT_EQ(log.state_machine.find({"undecided"})->reason, "operator");
}

TEST(OrderStateMachine, DuplicateSubmitIsDetectedUntilAcceptBefore) {
  Log log;
  const Submit again = submit_of("a", ShippingClass::kExpress, kNow + 1'000);
  log.add(again);
  EXPECT_EQ(log.verdict(again), Verdict::kDuplicate);
  log.add(Begin{{{"a"}}});
  log.add(Decide{{"a"}, Decision::kCommit, {}, "", ""});
  EXPECT_EQ(log.verdict(Retire{{{{"a"}, 0}}}), Verdict::kIllegal);
  log.add(Finish{{"a"}, ""});
  EXPECT_EQ(log.verdict(Retire{{{{"a"}, 0}}}), Verdict::kApplied);
  EXPECT_EQ(log.state_machine.order({"a"}), nullptr);
  EXPECT_EQ(log.verdict(again), Verdict::kDuplicate);
  EXPECT_EQ(log.state("a"), State::kCompleted);
  // accept_before is inclusive. After it, a Submit expires, so the id can be dropped.
  log.add(AdvanceTime{}, 1'000);
  EXPECT_EQ(log.state_machine.retired_count(), 1u);
  log.add(AdvanceTime{}, 1);
  EXPECT_EQ(log.state_machine.retired_count(), 0u);
  EXPECT_EQ(log.verdict(submit_of("a", ShippingClass::kExpress, kNow + 1'000)), Verdict::kExpired);
}

// docs/adr/0006: an approved order's row receives a new accept_before before it is resubmitted, and
// that second Submit may arrive after the order has finished.
TEST(OrderStateMachine, RetiredIdIsRetainedUntilLatestAcceptBeforeOfRow) {
  Log log;
  log.add(submit_of("a", ShippingClass::kExpress, kNow + 1'000));
  log.add(Begin{{{"a"}}});
  log.add(Decide{{"a"}, Decision::kCommit, {}, "", ""});
  log.add(Finish{{"a"}, ""});
  EXPECT_EQ(log.verdict(Retire{{{{"a"}, kNow + 5'000}}}), Verdict::kApplied);
  log.add(AdvanceTime{}, 4'999);
  EXPECT_EQ(log.verdict(submit_of("a", ShippingClass::kExpress, kNow + 5'000)),
            Verdict::kDuplicate);
  log.add(AdvanceTime{}, 2);
  EXPECT_EQ(log.verdict(submit_of("a", ShippingClass::kExpress, kNow + 5'000)), Verdict::kExpired);
}

TEST(OrderStateMachine, DuplicateSubmitWithLaterAcceptBeforeExtendsRetention) {
  for (const bool live : {true, false}) {
    Log log;
    log.add(submit_of("a", ShippingClass::kExpress, kNow + 1'000));
    log.add(Cancel{{"a"}, ""});
    if (!live) log.add(Retire{{{{"a"}, 0}}});
    EXPECT_EQ(log.verdict(submit_of("a", ShippingClass::kExpress, kNow + 3'000)),
              Verdict::kDuplicate);
    EXPECT_EQ(log.state_machine.accept_before_ms({"a"}), kNow + 3'000);
    if (live) log.add(Retire{{{{"a"}, 0}}});
    log.add(AdvanceTime{}, 3'000);
    EXPECT_EQ(log.state("a"), State::kCanceled);
    log.add(AdvanceTime{}, 1);
    EXPECT_EQ(log.state_machine.retired_count(), 0u);
  }
}

TEST(OrderStateMachine, LateSubmitExpiresEvenIfEntryTimeGoesBackwards) {
  Log log;
  log.add(AdvanceTime{}, 500);
  EXPECT_EQ(log.add(submit_of("a", ShippingClass::kStandard, kNow + 400), -500).verdict,
            Verdict::kExpired);
  EXPECT_EQ(log.state_machine.time_ms(), kNow + 500);
}

TEST(OrderStateMachine, FullQueueRejectsNewOrders) {
  Log log;
  Configure configure;
  configure.queue_capacity = 2;
  log.add(configure);
  log.add(submit_of("a"));
  log.add(submit_of("b"));
  EXPECT_EQ(log.verdict(submit_of("c")), Verdict::kQueueFull);
  EXPECT_EQ(log.verdict(submit_of("a")), Verdict::kDuplicate);
  log.add(Begin{{{"a"}}});
  EXPECT_EQ(log.verdict(submit_of("c")), Verdict::kApplied);
}

TEST(OrderStateMachine, BeginRespectsExecutingCapacity) {
  Log log;
  for (int i = 0; i < 100; ++i) log.add(submit_of(std::to_string(i)));
  while (!log.state_machine.next_to_begin(kBatchMax).empty()) {
    log.add(Begin{log.state_machine.next_to_begin(kBatchMax)});
  }
  EXPECT_EQ(log.state_machine.executing().size(), 64u);
  EXPECT_EQ(log.verdict(Begin{{{"99"}}}), Verdict::kNoEffect);
  EXPECT_EQ(log.state_machine.waiting(), 36u);
}

// Returns the default queue offset of `shipping_class`.
base::DurationMs offset_of(ShippingClass shipping_class) {
  return Configure{}.class_offset_ms[static_cast<int>(shipping_class)];
}

TEST(OrderStateMachine, WaitIsBoundedUnderOverload) {
  for (uint64_t seed = 0; seed < 6; ++seed) {
    base::SeededRandom random(seed);
    Log log;
    std::map<ids::OrderId, uint64_t> ahead;  // Queue length when each order was submitted.
    uint64_t served = 0;
    std::map<ids::OrderId, uint64_t> served_at_entry;
    for (int round = 0; round < 300; ++round) {
      // Submit mostly express orders, at times faster than they are dispatched.
      for (uint64_t i = random.below(4); i > 0; --i) {
        const std::string id = std::to_string(log.entries().size());
        const auto shipping_class =
            random.below(10) == 0 ? ShippingClass::kEconomy : ShippingClass::kExpress;
        ahead[{id}] = log.state_machine.waiting();
        served_at_entry[{id}] = served;
        log.add(submit_of(id, shipping_class, std::numeric_limits<int64_t>::max()),
                static_cast<base::DurationMs>(random.below(200)));
      }
      const auto next = log.state_machine.next_to_begin(1 + random.below(3));
      for (const auto& id : next) {
        // Every tenth dispatch takes the oldest order, which bounds the wait.
        EXPECT_LE(served - served_at_entry[id], 10 * (ahead[id] + 1)) << "seed " << seed;
        // An order overtakes an older one only within the difference of their class offsets.
        const Order& served_order = *log.state_machine.order(id);
        for (const auto& [other, order] : log.state_machine.orders()) {
          if (order.state != State::kAccepted || other == id) continue;
          if (served_order.accepted_index < order.accepted_index) continue;
          if (std::find(next.begin(), next.end(), other) != next.end()) continue;
          EXPECT_LE(served_order.changed_ms - order.changed_ms,
                    offset_of(order.shipping_class) - offset_of(served_order.shipping_class));
        }
        ++served;
      }
      log.add(Begin{next});
      for (const auto& id : next) {
        log.add(Decide{id, Decision::kCommit, {}, "", ""});
        log.add(Finish{id, ""});
        log.add(Retire{{{id, 0}}});
      }
    }
    ASSERT_GT(served, 100u);
  }
}

// Returns random entries, most of which are illegal or have no effect.
std::vector<Entry> random_entries(uint64_t seed) {
  base::SeededRandom random(seed);
  std::vector<Entry> entries;
  base::WallMs now_ms = kNow;
  for (int i = 0; i < 400; ++i) {
    const ids::OrderId id{std::to_string(random.below(12))};
    now_ms += static_cast<base::WallMs>(random.below(100)) - 20;
    Command command;
    switch (random.below(12)) {
      case 0:
      case 1:
        command = submit_of(id.value, static_cast<ShippingClass>(random.below(3)),
                            now_ms + static_cast<base::WallMs>(random.below(3'000)) - 200);
        break;
      case 2:
        command = Begin{{id, {std::to_string(random.below(12))}}};
        break;
      case 3:
        command = Decide{id, Decision::kCommit, {}, "", "c"};
        break;
      case 4:
        command = Decide{id, Decision::kAbort, AbortScope::kBoth, "no", "d"};
        break;
      case 5:
        command = Finish{id, "e"};
        break;
      case 6:
        command =
            MarkNeedsAttention{id, static_cast<AttentionKind>(1 + random.below(2)), "why", ""};
        break;
      case 7:
        command = Resume{id};
        break;
      case 8:
        command = Fail{id, "gone"};
        break;
      case 9:
        command = Cancel{id, "no more"};
        break;
      case 10:
        command = Retire{{{id, 0}}};
        break;
      default:
        command = AdvanceTime{};
        break;
    }
    entries.push_back({now_ms, std::move(command)});
  }
  return entries;
}

TEST(OrderStateMachine, SameEntriesProduceSameHashAfterEachEntry) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    const auto entries = random_entries(seed);
    OrderStateMachine first;
    OrderStateMachine second;
    uint64_t index = 0;
    uint64_t previous = 0;
    for (const Entry& entry : entries) {
      ++index;
      first.apply(index, entry);
      second.apply(index, *decode_entry(encode_entry(entry)));
      ASSERT_EQ(first.state_hash(), second.state_hash()) << "seed " << seed << " entry " << index;
      // The applied index is hashed, so every entry changes the hash.
      ASSERT_NE(first.state_hash(), previous);
      previous = first.state_hash();
      // decode() verifies the incrementally maintained hash against a recomputed one.
      ASSERT_TRUE(OrderStateMachine::decode(first.encode()).has_value()) << seed << " " << index;
    }
  }
}

TEST(OrderStateMachine, RandomEntriesProduceOnlyLegalTransitions) {
  uint64_t terminal_seen = 0;
  for (uint64_t seed = 100; seed < 140; ++seed) {
    OrderStateMachine state_machine;
    std::map<ids::OrderId, State> known;
    uint64_t index = 0;
    for (const Entry& entry : random_entries(seed)) {
      for (const Transition& transition : state_machine.apply(++index, entry).transitions) {
        const auto before = known.find(transition.id);
        const bool fresh = transition.from == State::kSubmitting;
        if (!fresh) {
          ASSERT_NE(before, known.end());
          ASSERT_EQ(before->second, transition.from);
        }
        ASSERT_TRUE(orders::is_legal_transition(transition.from, transition.to));
        known[transition.id] = transition.to;
        terminal_seen += orders::terminal(transition.to) ? 1 : 0;
      }
      for (const auto& [id, order] : state_machine.orders()) ASSERT_EQ(known.at(id), order.state);
      ASSERT_LE(state_machine.executing().size() + state_machine.waiting(),
                state_machine.orders().size());
    }
  }
  EXPECT_GT(terminal_seen, 200u);
}

}  // namespace
}  // namespace bookstore::order_executor
