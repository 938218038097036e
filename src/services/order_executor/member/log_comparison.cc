#include "order_executor/member/log_comparison.h"

#include <set>

#include "absl/strings/str_cat.h"

namespace bookstore::order_executor {
namespace {

using cluster_record::make_closure;

// A Submit is sent only after its row is durable in the state `submitting`, and COMMIT is decided
// only after inventory has stored its vote.
bool row_covers(const cluster_record::OrderRow& row, const LogSummary::Progress& logged) {
  const bool was_submitted = row.state != State::kReceived && row.state != State::kInReview &&
                             row.state != State::kAwaitingPayment && row.state != State::kRejected;
  return was_submitted && (row.known_to_inventory || !logged.decided_commit);
}

std::string count_with_example(const std::set<ids::OrderId>& ids) {
  return absl::StrCat(ids.size(), ids.size() == 1 ? " order: " : " orders, such as ",
                      ids.begin()->value);
}

}  // namespace

LogSummary summarise(const OrderStateMachine& state_machine) {
  LogSummary summary{.applied_index = state_machine.applied_index()};
  for (const auto& [id, order] : state_machine.orders()) {
    summary.orders.emplace_hint(
        summary.orders.end(), id,
        LogSummary::Progress{orders::terminal(order.state), order.decision == Decision::kCommit});
  }
  return summary;
}

OrderComparison compare_orders(const LogSummary& log,
                               const std::vector<cluster_record::OrderRow>& rows) {
  std::set<ids::OrderId> database_lacks, log_lacks;
  for (const auto& [id, progress] : log.orders) database_lacks.insert(database_lacks.end(), id);
  for (const cluster_record::OrderRow& row : rows) {
    const auto logged = log.orders.find(row.id);
    if (logged != log.orders.end() && row_covers(row, logged->second)) database_lacks.erase(row.id);
    if (row.executor_index == 0 || row.executor_index > log.applied_index) continue;
    // An order is retired only after its row is terminal (F3).
    const bool finished_in_log = logged == log.orders.end() || logged->second.terminal;
    if (orders::terminal(row.state) ? !finished_in_log : logged == log.orders.end()) {
      log_lacks.insert(row.id);
    }
  }
  OrderComparison comparison{.unknown_orders = log_lacks.size()};
  if (!database_lacks.empty()) {
    comparison.closure = make_closure(cluster_record::kDatabaseOlder,
                                      "the database lacks " + count_with_example(database_lacks));
  } else if (!log_lacks.empty()) {
    comparison.closure =
        make_closure(cluster_record::kLogOlder, "the log lacks " + count_with_example(log_lacks));
  }
  return comparison;
}

cluster_record::Closure compare_indexes(uint64_t projected_index, uint64_t known_projected_index,
                                        uint64_t applied_index) {
  const auto evidence = [&](uint64_t log_index) {
    return absl::StrCat("the database is at entry ", projected_index, " and the log at entry ",
                        log_index);
  };
  if (projected_index < known_projected_index) {
    return make_closure(cluster_record::kDatabaseOlder, evidence(applied_index));
  }
  if (projected_index > applied_index) {
    return make_closure(cluster_record::kLogOlder, evidence(applied_index));
  }
  return {};
}

}  // namespace bookstore::order_executor
