#include "order_executor/state_machine/order_state_machine.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "base/check.h"
#include "base/status.h"

namespace bookstore::order_executor {

ApplyResult OrderStateMachine::apply(uint64_t index, const Entry& entry) {
  BOOKSTORE_CHECK(index > applied_index_, "entry ", index, " after ", applied_index_);
  applied_index_ = index;
  time_ms_ = std::max(time_ms_, entry.time_ms);
  ApplyResult applied;
  applied.verdict =
      std::visit([&](const auto& command) { return on(command, applied); }, entry.command);
  if (applied.verdict == Verdict::kIllegal) ++illegal_;
  expire_finished();
  rehash_changed();
  return applied;
}

Verdict OrderStateMachine::on(const Submit& c, ApplyResult& applied) {
  if (find(c.id)) {
    raise_accept_before(c);
    return Verdict::kDuplicate;
  }
  // expire_finished() uses the same condition, so a repeated Submit is always either detected as a
  // duplicate or expired.
  if (time_ms_ > c.accept_before_ms) return Verdict::kExpired;
  if (queue_.size() >= configuration_.queue_capacity) return Verdict::kQueueFull;
  Order order;
  order.id = c.id;
  order.accepted_index = applied_index_;
  order.key = time_ms_ + configuration_.class_offset_ms[static_cast<int>(c.shipping_class)];
  order.lines = c.lines;
  order.amount = c.amount;
  order.card_token = c.card_token;
  order.shipping_class = c.shipping_class;
  order.accept_before_ms = c.accept_before_ms;
  order.traceparent = c.traceparent;
  queue_.push(c.id, order.key, applied_index_);
  Order& stored = orders_.emplace(c.id, std::move(order)).first->second;
  changed_.push_back(&stored);
  transition_to(stored, State::kAccepted, "", c.clock, applied);
  return Verdict::kApplied;
}

Verdict OrderStateMachine::on(const Begin& c, ApplyResult& applied) {
  for (const ids::OrderId& id : c.ids) {
    Order* order = find_order(id);
    // Skip an order that was canceled after it was selected, or that was selected twice.
    if (order == nullptr || order->state != State::kAccepted) continue;
    if (executing_.size() >= configuration_.executing_capacity) break;
    queue_.dispatch(order->key, order->accepted_index);
    transition_to(*order, State::kExecuting, "", "", applied);
  }
  return applied.transitions.empty() ? Verdict::kNoEffect : Verdict::kApplied;
}

Verdict OrderStateMachine::on(const Decide& c, ApplyResult& applied) {
  Order* order = find_order(c.id);
  if (order == nullptr) return Verdict::kIllegal;
  if (order->decision != Decision::kNone) return Verdict::kNoEffect;
  const bool needs_attention = order->state == State::kNeedsAttention;
  if (order->state != State::kExecuting && !needs_attention) return Verdict::kIllegal;
  // An operator may abort an undecided order that needs attention. Only the coordinator, which has
  // collected all yes votes, may commit.
  if (needs_attention && c.decision == Decision::kCommit) return Verdict::kIllegal;
  order->decision = c.decision;
  order->abort_scope = c.abort_scope;
  if (c.decision == Decision::kAbort) order->reason = c.reason;
  if (needs_attention) {
    transition_to(*order, State::kExecuting, c.reason, c.clock, applied);
  } else if (!c.clock.empty()) {
    order->clock = c.clock;
  }
  return Verdict::kApplied;
}

Verdict OrderStateMachine::on(const Finish& c, ApplyResult& applied) {
  Order* order = find_order(c.id);
  if (order == nullptr) return Verdict::kIllegal;
  if (orders::terminal(order->state)) return Verdict::kNoEffect;
  if (order->state != State::kExecuting || order->decision == Decision::kNone) {
    return Verdict::kIllegal;
  }
  const bool commit = order->decision == Decision::kCommit;
  transition_to(*order, commit ? State::kCompleted : State::kFailed, commit ? "" : order->reason,
                c.clock, applied);
  return Verdict::kApplied;
}

Verdict OrderStateMachine::on(const MarkNeedsAttention& c, ApplyResult& applied) {
  Order* order = find_order(c.id);
  if (order == nullptr) return Verdict::kIllegal;
  if (order->state == State::kNeedsAttention) return Verdict::kNoEffect;
  if (order->state != State::kExecuting) return Verdict::kIllegal;
  order->attention_kind = c.kind;
  transition_to(*order, State::kNeedsAttention, c.reason, c.clock, applied);
  return Verdict::kApplied;
}

Verdict OrderStateMachine::on(const Resume& c, ApplyResult& applied) {
  Order* order = find_order(c.id);
  if (order == nullptr || order->state != State::kNeedsAttention) return Verdict::kIllegal;
  transition_to(*order, State::kExecuting, "", "", applied);
  return Verdict::kApplied;
}

Verdict OrderStateMachine::on(const Fail& c, ApplyResult& applied) {
  Order* order = find_order(c.id);
  if (order == nullptr || order->state != State::kNeedsAttention ||
      order->attention_kind != AttentionKind::kCaptureDeclined ||
      order->decision != Decision::kCommit) {
    return Verdict::kIllegal;
  }
  // The capture has failed permanently, so void the authorisation and release the stock.
  order->decision = Decision::kAbort;
  order->abort_scope = AbortScope::kBoth;
  transition_to(*order, State::kExecuting, c.reason, "", applied);
  return Verdict::kApplied;
}

Verdict OrderStateMachine::on(const Cancel& c, ApplyResult& applied) {
  Order* order = find_order(c.id);
  if (order == nullptr || order->state != State::kAccepted) return Verdict::kIllegal;
  queue_.drop(order->key, order->accepted_index);
  transition_to(*order, State::kCanceled, c.reason, "", applied);
  return Verdict::kApplied;
}

Verdict OrderStateMachine::on(const Retire& c, ApplyResult&) {
  size_t retired = 0;
  bool illegal = false;
  for (const auto& [id, newest_ms] : c.orders) {
    const auto found = orders_.find(id);
    if (found == orders_.end()) continue;  // Already retired.
    const Order& order = found->second;
    if (!orders::terminal(order.state)) {
      illegal = true;
      continue;
    }
    const base::WallMs keep_until_ms = std::max(order.accept_before_ms, newest_ms);
    by_expiry_.emplace(keep_until_ms, id);
    const Finished finished{order.state, order.reason, order.index, keep_until_ms};
    hash_sum_ += hash_of(id, finished) - order.hash;
    finished_.emplace(id, finished);
    retired_index_ = std::max(retired_index_, order.index);
    orders_.erase(found);
    ++retired;
  }
  if (illegal) return Verdict::kIllegal;
  return retired == 0 ? Verdict::kNoEffect : Verdict::kApplied;
}

Verdict OrderStateMachine::on(const Configure& c, ApplyResult&) {
  configuration_ = c;
  return Verdict::kApplied;
}

Verdict OrderStateMachine::on(const AdvanceTime&, ApplyResult&) {
  return Verdict::kApplied;
}

Verdict OrderStateMachine::on(const RaiseFormat& c, ApplyResult&) {
  BOOKSTORE_CHECK(c.format <= kFormat,
                  "a member must stop before applying an unsupported format: ", c.format);
  if (c.format <= format_) return Verdict::kNoEffect;
  format_ = c.format;
  format_version_ = c.version;
  return Verdict::kApplied;
}

std::optional<OrderSummary> OrderStateMachine::find(const ids::OrderId& id) const {
  if (const Order* found = order(id)) {
    return OrderSummary{found->state, found->reason, found->index, found->clock};
  }
  const auto finished = finished_.find(id);
  if (finished == finished_.end()) return std::nullopt;
  return OrderSummary{finished->second.state, finished->second.reason, finished->second.index};
}

std::vector<ids::OrderId> OrderStateMachine::known_ids() const {
  std::vector<ids::OrderId> ids;
  ids.reserve(orders_.size());
  for (const auto& [id, order] : orders_) ids.push_back(id);
  for (const auto& [accept_before_ms, id] : by_expiry_) ids.push_back(id);
  std::sort(ids.begin(), ids.end());
  return ids;
}

const Order* OrderStateMachine::order(const ids::OrderId& id) const {
  const auto found = orders_.find(id);
  return found == orders_.end() ? nullptr : &found->second;
}

std::vector<ids::OrderId> OrderStateMachine::next_to_begin(size_t count) const {
  const size_t capacity = configuration_.executing_capacity;
  if (executing_.size() >= capacity) return {};
  return queue_.next(std::min({count, kBatchMax, capacity - executing_.size()}));
}

size_t OrderStateMachine::queue_position(const Order& order) const {
  if (order.state != State::kAccepted) return 0;
  return queue_.ahead_of(order.key, order.accepted_index) + 1;
}

base::WallMs OrderStateMachine::accept_before_ms(const ids::OrderId& id) const {
  if (const Order* found = order(id)) return found->accept_before_ms;
  const auto finished = finished_.find(id);
  return finished == finished_.end() ? 0 : finished->second.accept_before_ms;
}

// Extends the retention of the id, because a duplicate Submit with a later accept_before may itself
// be repeated until that time.
void OrderStateMachine::raise_accept_before(const Submit& c) {
  if (Order* order = find_order(c.id)) {
    order->accept_before_ms = std::max(order->accept_before_ms, c.accept_before_ms);
    return;
  }
  Finished& finished = finished_.at(c.id);
  if (c.accept_before_ms <= finished.accept_before_ms) return;
  by_expiry_.erase({finished.accept_before_ms, c.id});
  hash_sum_ -= hash_of(c.id, finished);
  finished.accept_before_ms = c.accept_before_ms;
  hash_sum_ += hash_of(c.id, finished);
  by_expiry_.emplace(finished.accept_before_ms, c.id);
}

Order* OrderStateMachine::find_order(const ids::OrderId& id) {
  const auto found = orders_.find(id);
  if (found == orders_.end()) return nullptr;
  changed_.push_back(&found->second);
  return &found->second;
}

void OrderStateMachine::transition_to(Order& order, State to, std::string reason,
                                      std::string_view clock, ApplyResult& applied) {
  BOOKSTORE_CHECK(orders::is_legal_transition(order.state, to), order.id.value, ": ",
                  base::absl_view(orders::to_text(order.state)), " to ",
                  base::absl_view(orders::to_text(to)));
  if (order.state == State::kExecuting) executing_.erase(order.id);
  if (to == State::kExecuting) executing_.insert(order.id);
  if (!clock.empty()) order.clock = clock;
  // An aborted order keeps its abort reason through later transitions that have no reason.
  if (!reason.empty() || order.decision != Decision::kAbort) order.reason = std::move(reason);
  const State from = std::exchange(order.state, to);
  order.index = applied_index_;
  order.changed_ms = time_ms_;
  if (orders::terminal(to)) {
    order.lines.clear();
    order.lines.shrink_to_fit();
    order.card_token.clear();
  }
  applied.transitions.push_back(
      {order.id, from, to, order.reason, applied_index_, time_ms_, order.clock, order.traceparent});
}

void OrderStateMachine::expire_finished() {
  while (!by_expiry_.empty() && time_ms_ > by_expiry_.begin()->first) {
    const auto finished = finished_.find(by_expiry_.begin()->second);
    hash_sum_ -= hash_of(finished->first, finished->second);
    finished_.erase(finished);
    by_expiry_.erase(by_expiry_.begin());
  }
}

}  // namespace bookstore::order_executor
