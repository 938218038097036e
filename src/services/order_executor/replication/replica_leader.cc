// The leader-only part of Replica, which executes orders through two-phase commit.
#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "order_executor/replication/replica.h"

namespace bookstore::order_executor {
namespace {

// Interval of AdvanceTime entries while finished ids are waiting to expire.
constexpr base::DurationMs kTimeEntryMs = 1'000;

std::string_view method_of(Call call) {
  switch (call) {
    case Call::kPrepare:
      return "Prepare";
    case Call::kCommit:
      return "Commit";
    case Call::kAbort:
      return "Abort";
  }
  return "";
}

// Returns the vector clock event name for a call, in the same form as the rpc layer.
std::string event(const char* what, Call call, const char* end = "") {
  return base::str(absl::StrCat(what, base::absl_view(method_of(call)), end));
}

}  // namespace

void Replica::lead(uint64_t term, base::SteadyMs now_ms) {
  beginnings_ = term == led_term_ ? beginnings_ + 1 : 1;
  led_term_ = term;
  leading_.emplace(Leading{term, ++coordinators_, TwoPhase(config_.two_phase),
                           OrderClocks(config_.member.raft.id, term, beginnings_)});
  time_.lead(machine_.time_ms(), mark_, config_.boot, now_ms);
  for (const auto& [id, order] : machine_.orders()) {
    work_.unretired.push_back(
        {id, order.state, order.state, order.reason, order.index, order.changed_ms, order.clock});
    leading_->parked += order.state == State::kNeedsAttention ? 1 : 0;
  }
  if (config_.queue && machine_.configuration() != *config_.queue) {
    proposals_.push_back({*config_.queue, nullptr});
  }
  wake_at_ms_ = 0;
}

void Replica::take_duties(base::SteadyMs now_ms) {
  Duties duties = leading_->two_phase.step(machine_, now_ms);
  for (const Send& send : duties.sends) call(send);
  for (Command& command : duties.proposals) {
    add_clock(command);
    proposals_.push_back({std::move(command), nullptr});
  }
  wake_at_ms_ = duties.wake_at_ms.value_or(INT64_MAX);
  // Finished ids expire by replicated time, which advances only with new entries.
  if (machine_.finished_kept() == 0) return;
  const base::SteadyMs time_due_ms = appended_ms_ + kTimeEntryMs;
  if (proposals_.empty() && now_ms >= time_due_ms) proposals_.push_back({Time{}, nullptr});
  if (proposals_.empty()) wake_at_ms_ = std::min(wake_at_ms_, time_due_ms);
}

void Replica::call(const Send& send) {
  OutgoingCall call{send.participant, send.call, leading_->term, {}};
  for (const base::OrderId& id : send.ids) {
    const Order& order = *machine_.order(id);
    call.orders.push_back({id, order.lines, order.card_token, order.amount,
                           leading_->clocks.tick(order, event("send ", send.call))});
  }
  work_.calls.push_back({send, std::move(call), leading_->coordinator});
}

void Replica::on_reply(const Send& send, uint64_t coordinator,
                       const absl::StatusOr<std::vector<ClockedAnswer>>& reply,
                       base::SteadyMs now_ms) {
  // Drop replies to a previous coordinator; the current one repeats the call.
  if (!leading_ || leading_->coordinator != coordinator) return;
  wake_at_ms_ = 0;
  const auto unfinished = [this](const base::OrderId& id) {
    const Order* order = machine_.order(id);
    return order == nullptr || orders::terminal(order->state) ? nullptr : order;
  };
  if (!reply.ok()) {
    for (const base::OrderId& id : send.ids) {
      const Order* order = unfinished(id);
      if (order != nullptr) leading_->clocks.tick(*order, event("", send.call, " failed"));
    }
    return leading_->two_phase.on_unavailable(send, now_ms);
  }
  std::vector<Answer> answers;
  for (const ClockedAnswer& clocked : *reply) {
    answers.push_back(clocked.answer);
    const base::OrderId& id = clocked.answer.id;
    if (const Order* order = unfinished(id)) {
      leading_->clocks.receive(*order, event("recv ", send.call, " reply"), clocked.clock);
    }
    if (!clocked.events.empty()) leading_->clocks.add(id, clocked.host, clocked.events);
  }
  leading_->two_phase.on_answers(machine_, send, answers, now_ms);
}

void Replica::on_projected(const std::vector<RetiredOrder>& orders) {
  if (!leading_) return;  // the next leader projects them again
  leading_->two_phase.on_projected(orders);
  wake_at_ms_ = 0;
}

void Replica::on_database_time(base::WallMs database_ms, base::WallMs wall_ms,
                               base::SteadyMs now_ms) {
  if (leading_ || time_.settled()) time_.on_database_time(database_ms, wall_ms, now_ms);
}

std::optional<TimeKeeper::Mark> Replica::take_mark() {
  auto mark = time_.take_mark();
  if (mark) mark_ = mark;
  return mark;
}

void Replica::add_clock(Command& command) {
  OrderClocks& clocks = leading_->clocks;
  const auto order = [this](const base::OrderId& id) -> const Order& {
    return *machine_.order(id);
  };
  if (auto* decide = std::get_if<Decide>(&command)) {
    const bool commit = decide->decision == Decision::kCommit;
    decide->clock = clocks.tick(order(decide->id), commit ? "decide COMMIT" : "decide ABORT");
  }
  // Fail is an operator's reversal of the first decision. Its entry has no clock field.
  if (const auto* fail = std::get_if<Fail>(&command)) clocks.tick(order(fail->id), "decide ABORT");
  if (auto* finish = std::get_if<Finish>(&command)) {
    const bool commit = order(finish->id).decision == Decision::kCommit;
    finish->clock = clocks.tick(order(finish->id),
                                orders::to_text(commit ? State::kCompleted : State::kFailed));
  }
  if (auto* park = std::get_if<Park>(&command)) {
    park->clock = clocks.tick(order(park->id), orders::to_text(State::kNeedsAttention));
  }
}

// Passes an applied entry's effects to the coordinator, the vector clocks and the projection.
void Replica::follow(Committed& committed) {
  leading_->two_phase.on_applied(committed.entry.command);
  OrderClocks& clocks = leading_->clocks;
  for (Transition& transition : committed.applied.transitions) {
    leading_->parked += transition.to == State::kNeedsAttention ? 1 : 0;
    leading_->parked -= transition.from == State::kNeedsAttention ? 1 : 0;
    const Order& order = *machine_.order(transition.id);
    // Each state is recorded as an event in the order's history. For terminal states and
    // needs_attention, add_clock() already did so; only Cancel entries carry no clock.
    if (transition.to == State::kAccepted) clocks.tick(order, "recv Submit");
    if (transition.to == State::kAccepted || transition.to == State::kExecuting ||
        transition.to == State::kCanceled) {
      transition.clock = clocks.tick(order, orders::to_text(transition.to));
    }
    if (orders::terminal(transition.to)) clocks.forget(transition.id);
    if (transition.to == State::kNeedsAttention) clocks.rest(transition.id);
    work_.transitions.push_back(transition);
  }
}

Replica::Work Replica::take_work() {
  Work work = std::exchange(work_, {});
  work.letters = member_->take_letters();
  // Send nothing to members that cannot read the cluster's format, because they would halt on it.
  std::erase_if(work.letters, [this](const Member::Letter& letter) {
    const uint32_t newest = reads(letter.to);
    return newest != 0 && newest < format();
  });
  if (leading_) work.histories = leading_->clocks.take_ready();
  return work;
}

void Replica::rest_all() {
  if (leading_) leading_->clocks.rest_all();
}

std::optional<OrderDetail> Replica::describe(const base::OrderId& id, base::SteadyMs now_ms) const {
  const TwoPhase nobody{TwoPhase::Config()};
  auto detail =
      order_executor::describe(machine_, leading_ ? leading_->two_phase : nobody, id, now_ms);
  if (detail) detail->leader = leading();
  return detail;
}

}  // namespace bookstore::order_executor
