#include "inventory/calls.h"

namespace bookstore::inventory {
namespace {

// Records the call's vector clock events (receive, state transition if any, send) in `result`.
void record_events(OrderResult& result, const std::string& host, Phase phase,
                   const OrderCall& order, const OrderRow& stored, const Decision& decision) {
  const std::string method(name_of(phase));
  causality::Recorder recorder(host, stored.clock);
  recorder.receive("recv " + method, order.clock);
  if (decision.next != stored.state) recorder.local(name_of(decision.next));
  result.clock = recorder.send("send " + method + " reply");
  result.events = recorder.events();
}

}  // namespace

std::vector<OrderResult> execute_call(const std::string& host, Phase phase, uint64_t fence,
                                      const std::vector<OrderCall>& orders, LockedRows& locked,
                                      std::vector<RowWrite>& writes) {
  const bool stale = locked.foreign_cluster || fence < locked.highest_fence;
  std::vector<OrderResult> results;
  for (const OrderCall& order : orders) {
    OrderResult& result = results.emplace_back();
    result.order_id = order.order_id;
    if (stale) {
      result.code = ResultCode::kStaleFence;
      continue;
    }
    if (locked.damaged.contains(order.order_id)) {
      result.code = ResultCode::kPending;
      continue;
    }
    OrderRow row = locked.orders[order.order_id];
    const State before = row.state;
    const bool is_new = before == State::kNone;
    if (is_new && phase == Phase::kPrepare) row.lines = merge_lines(order.lines);
    const Decision decision = decide(before, phase, is_new ? locked.stock.shortage(row.lines) : "");
    locked.stock.apply(decision.effect, row.lines);
    result.code = decision.code;
    result.reason = decision.reason.empty() ? row.reason : std::string(decision.reason);
    if (decision.next == State::kNone) continue;
    record_events(result, host, phase, order, row, decision);
    if (is_new) row.reason = decision.reason;
    row.state = decision.next;
    row.clock = result.clock;
    writes.push_back({order.order_id, before, std::move(row)});
  }
  return results;
}

}  // namespace bookstore::inventory
