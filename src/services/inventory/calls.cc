#include "inventory/calls.h"

namespace bookstore::inventory {
namespace {

// Records the call's vector clock events (receive, state transition if any, send) in `result`.
void record(OrderAnswer& answer, const std::string& host, Ask ask, const OrderCall& order,
            const OrderRow& known, const Decision& decision) {
  const std::string method(name_of(ask));
  causality::Recorder recorder(host, known.clock);
  recorder.receive("recv " + method, order.clock);
  if (decision.next != known.state) recorder.local(name_of(decision.next));
  answer.clock = recorder.send("send " + method + " reply");
  answer.events = recorder.events();
}

}  // namespace

std::vector<OrderAnswer> answer_call(const std::string& host, Ask ask, uint64_t fence,
                                     const std::vector<OrderCall>& orders, LockedRows& locked,
                                     std::vector<RowWrite>& writes) {
  const bool stale = fence < locked.highest_fence;
  std::vector<OrderAnswer> answers;
  for (const OrderCall& order : orders) {
    OrderAnswer& answer = answers.emplace_back();
    answer.order_id = order.order_id;
    if (stale) {
      answer.answer = Answer::kStaleFence;
      continue;
    }
    OrderRow row = locked.orders[order.order_id];
    const State before = row.state;
    const bool is_new = before == State::kNone;
    if (is_new && ask == Ask::kPrepare) row.lines = merge_lines(order.lines);
    const Decision decision = decide(before, ask, is_new ? locked.stock.shortage(row.lines) : "");
    locked.stock.apply(decision.effect, row.lines);
    answer.answer = decision.answer;
    answer.reason = decision.reason.empty() ? row.reason : std::string(decision.reason);
    if (decision.next == State::kNone) continue;
    record(answer, host, ask, order, row, decision);
    if (is_new) row.reason = decision.reason;
    row.state = decision.next;
    row.clock = answer.clock;
    writes.push_back({order.order_id, before, std::move(row)});
  }
  return answers;
}

}  // namespace bookstore::inventory
