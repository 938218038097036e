#include <map>

#include "base/check.h"
#include "base/status.h"
#include "causality/vector_clock.h"
#include "orders/rows.h"
#include "orders/store.h"
#include "postgres/decode.h"

namespace bookstore::orders {
namespace {

using postgres::Param;
using postgres::Statement;

// Applies a batch of executor transitions. It notifies for every order in the batch, even if the
// row is already up to date, because a takeover may have written it without NOTIFY (kAccept). A
// transition that skips `accepted` adds two revisions, so that revision 4 means `accepted` for
// every order that was not in review, as in the checkout's response.
constexpr Statement kProject{
    "WITH t AS (SELECT * FROM unnest($1::text[], $2::text[], $3::text[], $4::bigint[], "
    " $6::bytea[]) AS t(order_id, state, reason, index, clock)), "
    "updated AS (UPDATE orders.published_executions o "
    " SET state = t.state, reason = nullif(t.reason, ''), "
    " submit_bytes = NULL, executor_index = t.index, clock = t.clock, updated_at = now(), revision "
    "= o.revision + "
    " CASE WHEN o.state = 'submitting' AND t.state <> 'accepted' THEN 2 ELSE 1 END, "
    " completed_transaction = CASE WHEN t.state = 'completed' "
    "  THEN pg_current_xact_id()::text::bigint END "
    " FROM t WHERE o.order_id = t.order_id AND o.order_id = ANY($1::text[]) "
    " AND o.executor_index < t.index "
    " AND o.state || '>' || t.state = ANY($5::text[]) RETURNING o.order_id, o.state) "
    "SELECT t.order_id, updated.order_id IS NOT NULL AS applied, o.state, "
    " coalesce(o.executor_index, 0) AS executor_index, o.accept_before, "
    " (SELECT pg_notify('orders_completed', '') FROM updated m WHERE m.state = 'completed' LIMIT "
    "1), "
    " pg_notify('order_changed', t.order_id) "
    "FROM t LEFT JOIN updated ON updated.order_id = t.order_id "
    "LEFT JOIN orders.published_executions o "
    "ON o.order_id = t.order_id AND o.order_id = ANY($1::text[])"};

// A row of kProject, with the order's values from before the update.
struct ProjectedRow {
  std::string order_id;
  bool applied = false;
  std::optional<State> state;  // Empty if the order does not exist.
  uint64_t executor_index = 0;
  std::optional<base::WallMs> accept_before_ms;
};
BOOST_DESCRIBE_STRUCT(ProjectedRow, (),
                      (order_id, applied, state, executor_index, accept_before_ms))

constexpr Statement kRecordProjection{"SELECT executor.record_projection($1, $2)"};

// Locks the rows in order id order, so that concurrent projectors cannot deadlock.
constexpr Statement kClocks{
    "SELECT order_id, clock FROM orders.published_executions WHERE order_id = ANY($1::text[]) "
    "ORDER BY order_id FOR UPDATE"};

// Returns the newest transition of each order, keyed by order id.
std::map<std::string, Transition> newest(std::span<const Transition> transitions) {
  std::map<std::string, Transition> by_id;
  for (const Transition& transition : transitions) {
    Transition& kept = by_id[transition.order_id.value];
    if (transition.index >= kept.index) kept = transition;
  }
  return by_id;
}

// Merges two encoded clocks. Returns the row's clock if either is unreadable or the merged clock
// would be too large.
std::string join_clocks(const std::string& row, const std::string& transition) {
  auto known = row.empty() ? causality::VectorClock() : causality::VectorClock::decode(row);
  const auto other = causality::VectorClock::decode(transition);
  if (!known || !other || !known->merge(*other)) return row;
  return known->encode();
}

// Locks the rows and returns their new clocks, by order id.
absl::StatusOr<std::map<std::string, std::string>> joined_clocks(
    postgres::Transaction& transaction, const std::map<std::string, Transition>& by_id) {
  std::vector<std::string> ids;
  ids.reserve(by_id.size());
  for (const auto& [id, transition] : by_id) ids.push_back(id);
  BOOKSTORE_ASSIGN_OR_RETURN(auto clocks,
                             postgres::by_key<std::string>(transaction.query(kClocks, {ids})));
  for (auto& [id, clock] : clocks) clock = join_clocks(clock, by_id.at(id).clock);
  return clocks;
}

// Returns true if the row is terminal after a terminal transition. `row` holds the values from
// before the update.
bool settles(Projection verdict, const ProjectedRow& row) {
  switch (verdict) {
    case Projection::kApply:
    case Projection::kDuplicate:
      return true;
    case Projection::kOlder:
      return terminal(*row.state);
    case Projection::kIllegal:
      break;
  }
  return false;
}

std::vector<Param> projection_params(const std::map<std::string, Transition>& by_id,
                                     std::map<std::string, std::string> joined) {
  std::vector<std::string> ids, states, reasons;
  std::vector<int64_t> indexes;
  std::vector<postgres::Bytes> clocks;
  for (const auto& [id, transition] : by_id) {
    ids.push_back(id);
    states.emplace_back(to_text(transition.state));
    reasons.push_back(transition.reason);
    indexes.push_back(static_cast<int64_t>(transition.index));
    clocks.push_back({std::move(joined[id])});
  }
  const std::vector<std::string> paths(paths_text().begin(), paths_text().end());
  return {ids, states, reasons, indexes, paths, clocks};
}

}  // namespace

absl::StatusOr<ProjectionReport> Store::project(std::span<const Transition> transitions,
                                                base::Deadline deadline,
                                                std::optional<uint64_t> known_projected_index) {
  BOOKSTORE_CHECK(transitions.size() <= kBatchMax, "batch of ", transitions.size());
  ProjectionReport report;
  if (transitions.empty()) return report;
  const auto by_id = newest(transitions);
  std::vector<ProjectedRow> rows;
  BOOKSTORE_RETURN_IF_ERROR(postgres::in_transaction(
      pool_, deadline, [&](postgres::Transaction& transaction) -> absl::Status {
        BOOKSTORE_ASSIGN_OR_RETURN(auto clocks, joined_clocks(transaction, by_id));
        postgres::Batch last = transaction.batch();
        last.add(kProject, projection_params(by_id, std::move(clocks)));
        if (known_projected_index) {
          last.add(kRecordProjection,
                   {*known_projected_index,
                    std::ranges::max(transitions, {}, &Transition::index).index});
        }
        BOOKSTORE_ASSIGN_OR_RETURN(auto results, transaction.commit(std::move(last)));
        BOOKSTORE_ASSIGN_OR_RETURN(rows, postgres::all<ProjectedRow>(results.front()));
        // The result has the rows' values from before the update. If a transition was legal but not
        // applied, the row changed concurrently and the projection must be retried. That is safe
        // because it is idempotent.
        for (const ProjectedRow& row : rows) {
          if (!row.state || row.applied) continue;
          const Transition& transition = by_id.at(row.order_id);
          if (classify_projection({*row.state, row.executor_index},
                                  {transition.state, transition.index}) == Projection::kApply) {
            return absl::AbortedError("an order changed during projection; retry");
          }
        }
        return absl::OkStatus();
      }));
  for (const ProjectedRow& row : rows) {
    if (!row.state) {
      ++report.missing;
      continue;
    }
    const Transition& transition = by_id.at(row.order_id);
    const Projection verdict =
        classify_projection({*row.state, row.executor_index}, {transition.state, transition.index});
    if (terminal(transition.state) && settles(verdict, row)) {
      report.settled.push_back({transition.order_id, row.accept_before_ms.value_or(0)});
    }
    switch (verdict) {
      case Projection::kApply:
        ++report.applied;
        break;
      case Projection::kDuplicate:
        ++report.duplicate;
        break;
      case Projection::kOlder:
        ++report.older;
        break;
      case Projection::kIllegal:
        ++report.illegal;
        break;
    }
  }
  illegal_transitions_ += report.illegal;
  return report;
}

}  // namespace bookstore::orders
