#include "order_executor/member/first_state.h"

namespace bookstore::order_executor {
namespace {

Submit submit_of(const cluster_record::OrderRow& row, base::WallMs time_ms) {
  Submit submit{.id = row.id,
                .amount = row.amount,
                .card_token = row.card_token,
                .shipping_class = row.shipping_class,
                .clock = row.clock,
                .accept_before_ms = time_ms};
  for (size_t i = 0; i < row.book_ids.size(); ++i) {
    submit.lines.push_back({row.book_ids[i], static_cast<uint32_t>(row.quantities[i])});
  }
  return submit;
}

}  // namespace

OrderStateMachine first_state(const cluster_record::ClusterRow& cluster,
                              const std::vector<cluster_record::OrderRow>& rows, uint32_t format) {
  OrderStateMachine state(format);
  if (cluster.first_index <= 1) return state;
  const auto apply = [&](uint64_t index, Command command) {
    state.apply(index, {cluster.first_time_ms, std::move(command)});
  };
  apply(1, Configure{.queue_capacity = UINT64_MAX, .executing_capacity = UINT32_MAX});
  for (const cluster_record::OrderRow& row : rows) {
    const uint64_t index = row.executor_index;
    if (index <= state.applied_index() + 1 || index >= cluster.first_index - 1) continue;
    const bool begun = row.state == State::kExecuting;
    apply(begun ? index - 1 : index, submit_of(row, cluster.first_time_ms));
    if (begun) apply(index, Begin{{row.id}});
    if (begun && row.decided_commit) {
      // Without the decision, an operator could abort an order that is being charged (E7).
      apply(index + 1, Decide{row.id, Decision::kCommit, {}, "", ""});
    } else if (begun && !row.reason.empty()) {
      apply(index + 1, Decide{row.id, Decision::kAbort, AbortScope::kBoth, row.reason, ""});
    }
  }
  apply(cluster.first_index, Configure());
  return state;
}

}  // namespace bookstore::order_executor
