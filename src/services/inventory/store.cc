#include "inventory/store.h"

#include <limits>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/status.h"
#include "crash/crash_point.h"
#include "ids/ids.h"
#include "participant/service.h"
#include "postgres/decode.h"

namespace bookstore::inventory {
namespace {

using postgres::Bytes;
using postgres::Param;
using postgres::Row;
using postgres::Statement;
using postgres::Transaction;

constexpr int64_t kQuantityMax = 1'000'000;
constexpr size_t kLinesMax = 100;

// Raises the highest fencing token if the term is new and the caller's cluster is accepted.
// Otherwise it matches no row and takes no lock.
constexpr Statement kRaiseFence{
    "UPDATE inventory.fencing_token SET highest = $1::bigint WHERE highest < $1::bigint "
    "AND cluster_id IN ('', $2::text)"};
constexpr Statement kLockFence{"SELECT highest, cluster_id FROM inventory.fencing_token FOR SHARE"};
constexpr Statement kLockOrders{
    "SELECT order_id, state, reason, book_ids, quantities, clock FROM inventory.participant "
    "WHERE order_id = ANY ($1::text[]) ORDER BY order_id FOR UPDATE"};
// Locks the stock rows for Prepare. A book that is off sale has no free copy.
constexpr Statement kLockStock{R"(
  SELECT book_id,
    coalesce((SELECT 0 FROM inventory.off_sale WHERE book_id = stock.book_id), free) AS free
  FROM inventory.stock WHERE book_id = ANY ($1::text[]) ORDER BY book_id FOR UPDATE)"};
// Locks the stock rows for Commit and Abort: the books of those orders that hold stock.
constexpr Statement kLockHeldStock{
    "SELECT book_id, free FROM inventory.stock WHERE book_id = ANY (ARRAY("
    "  SELECT unnest(book_ids) FROM inventory.participant"
    "  WHERE order_id = ANY ($1::text[]) AND state = 'prepared')) "
    "ORDER BY book_id FOR UPDATE"};
constexpr Statement kUpdateStock{
    "WITH written AS (UPDATE inventory.stock SET held = stock.held + delta.held, sold = stock.sold "
    "+ delta.sold "
    "FROM unnest($1::text[], $2::bigint[], $3::bigint[]) AS delta (book_id, held, sold) "
    "WHERE stock.book_id = delta.book_id AND stock.book_id = ANY($1::text[]) RETURNING 1) "
    "SELECT inventory.check_row_count($4::bigint, count(*)) FROM written"};
// kInsertOrders and kUpdateOrders write state, fencing token and clock of any number of orders in
// one statement, and write nothing if a higher fencing token exists. The last parameter is the
// expected row count; any other count is a serialization failure. The lines of each order are
// passed as array literals.
constexpr Statement kInsertOrders{
    "WITH written AS (INSERT INTO inventory.participant "
    "(order_id, state, reason, fencing_token, book_ids, quantities, clock) "
    "SELECT order_id, state, reason, $1::bigint, book_ids::text[], quantities::bigint[], clock "
    "FROM inventory.fencing_token, unnest($2::text[], $3::text[], $4::text[], $5::text[], "
    " $6::text[], $7::bytea[]) AS made (order_id, state, reason, book_ids, quantities, clock) "
    "WHERE highest <= $1::bigint ORDER BY order_id COLLATE \"C\" RETURNING 1) "
    "SELECT inventory.check_row_count($8::bigint, count(*)) FROM written"};
constexpr Statement kUpdateOrders{
    "WITH written AS (UPDATE inventory.participant AS row SET state = moved.to_state, "
    "fencing_token = $1::bigint,"
    "  clock = moved.clock,"
    // changed_at is the time of the transition, so a retry must not advance it.
    "  changed_at = CASE WHEN row.state = moved.to_state THEN row.changed_at ELSE now() END "
    "FROM inventory.fencing_token, unnest($2::text[], $3::text[], $4::text[], $5::bytea[])"
    "  AS moved (order_id, from_state, to_state, clock) "
    "WHERE row.order_id = moved.order_id AND row.order_id = ANY($2::text[]) "
    "AND row.state = moved.from_state "
    "AND row.fencing_token <= $1::bigint AND highest <= $1::bigint "
    "AND inventory.is_legal_transition(moved.from_state, moved.to_state) RETURNING 1) "
    "SELECT inventory.check_row_count($6::bigint, count(*)) FROM written"};

absl::Status validate_request(Phase phase, uint64_t fence, const std::vector<OrderCall>& orders) {
  std::vector<std::string_view> order_ids;
  order_ids.reserve(orders.size());
  for (const OrderCall& order : orders) order_ids.push_back(order.order_id);
  BOOKSTORE_RETURN_IF_ERROR(participant::validate_call(fence, order_ids));
  if (phase != Phase::kPrepare) return absl::OkStatus();
  for (const OrderCall& order : orders) {
    if (order.lines.empty() || order.lines.size() > kLinesMax) {
      return absl::InvalidArgumentError(
          absl::StrCat("order ", order.order_id, " must have 1 to ", kLinesMax, " lines"));
    }
    for (const Line& line : order.lines) {
      if (!ids::valid_book_id(line.book_id) || line.quantity < 1 || line.quantity > kQuantityMax) {
        return absl::InvalidArgumentError(absl::StrCat(
            "order ", order.order_id, " has a line with an invalid book id or quantity"));
      }
    }
  }
  return absl::OkStatus();
}

void read_order(const Row& row, LockedRows& locked) {
  const std::string order_id = row.text("order_id");
  OrderRow& stored = locked.orders[order_id];
  stored.state = postgres::parsed(row, "state", parse_state);
  stored.reason = row.text("reason");
  stored.clock = postgres::parsed(row, "clock", causality::VectorClock::decode);
  const auto book_ids = row.texts("book_ids");
  const auto quantities = row.int64s("quantities");
  if (quantities.size() != book_ids.size()) row.reject("quantities", "does not match book_ids");
  if (!row.status().ok()) {
    locked.damaged.insert(order_id);
    return;
  }
  for (size_t i = 0; i < book_ids.size(); ++i) stored.lines.push_back({book_ids[i], quantities[i]});
}

absl::StatusOr<LockedRows> lock_rows(Transaction& transaction, Phase phase, int64_t fence,
                                     std::string_view cluster_id,
                                     const std::vector<OrderCall>& orders) {
  std::vector<std::string> order_ids;
  std::set<std::string> book_ids;
  for (const OrderCall& order : orders) {
    order_ids.push_back(order.order_id);
    for (const Line& line : order.lines) book_ids.insert(line.book_id);
  }
  auto batch = transaction.batch();
  batch.add(kRaiseFence, {fence, cluster_id});
  const size_t fence_index = batch.add(kLockFence, {});
  const size_t orders_index = batch.add(kLockOrders, {order_ids});
  const size_t stock_index =
      phase == Phase::kPrepare
          ? batch.add(kLockStock, {std::vector<std::string>(book_ids.begin(), book_ids.end())})
          : batch.add(kLockHeldStock, {order_ids});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(transaction.deadline()));

  LockedRows locked;
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_one(results[fence_index], [&](const Row& row) {
    locked.highest_fence = static_cast<uint64_t>(row.int64("highest"));
    locked.foreign_cluster = participant::is_foreign_cluster(row.raw("cluster_id"), cluster_id);
  }));
  postgres::read_each(results[orders_index], [&](const Row& row) {
    read_order(row, locked);
  }).IgnoreError();  // See locked.damaged.
  BOOKSTORE_RETURN_IF_ERROR(postgres::read_each(results[stock_index], [&](const Row& row) {
    locked.stock.add(row.raw("book_id"), row.int64("free"));
  }));
  return locked;
}

// Collects a call's row writes as column arrays, so that all inserts are one statement and all
// updates another.
class OrderWrites {
 public:
  void add(const RowWrite& write) {
    if (write.from != State::kNone) return add_update(write);
    std::vector<std::string_view> book_ids;
    std::vector<int64_t> quantities;
    for (const Line& line : write.row.lines) {
      book_ids.push_back(line.book_id);
      quantities.push_back(line.quantity);
    }
    inserts_.order_ids.push_back(write.order_id);
    inserts_.states.push_back(name_of(write.row.state));
    inserts_.reasons.push_back(write.row.reason);
    inserts_.book_ids.push_back(Param(book_ids).wire());
    inserts_.quantities.push_back(Param(quantities).wire());
    inserts_.clocks.push_back({write.row.clock.encode()});
  }

  // Writes the order rows and the stock changes, and commits. If a concurrent call has inserted one
  // of the rows, the transaction fails and is retried from the start.
  absl::Status commit(Transaction& transaction, int64_t fence, const Stock& stock) const;

 private:
  void add_update(const RowWrite& write) {
    updates_.order_ids.push_back(write.order_id);
    updates_.from_states.push_back(name_of(write.from));
    updates_.to_states.push_back(name_of(write.row.state));
    updates_.clocks.push_back({write.row.clock.encode()});
  }

  struct {
    std::vector<std::string> order_ids;
    std::vector<std::string_view> states;
    std::vector<std::string> reasons;
    std::vector<std::string> book_ids, quantities;  // Array literals.
    std::vector<Bytes> clocks;
  } inserts_;
  struct {
    std::vector<std::string> order_ids;
    std::vector<std::string_view> from_states, to_states;
    std::vector<Bytes> clocks;
  } updates_;
};

void add_stock_update(postgres::Batch& batch, const Stock& stock) {
  std::vector<std::string> book_ids;
  std::vector<int64_t> held;
  std::vector<int64_t> sold;
  for (const auto& [book_id, delta] : stock.deltas()) {
    book_ids.push_back(book_id);
    held.push_back(delta.held);
    sold.push_back(delta.sold);
  }
  batch.add(kUpdateStock, {book_ids, held, sold, book_ids.size()});
}

constexpr crash::DurableWrite crash_point_of(Phase phase) {
  using crash::DurableWrite;
  if (phase == Phase::kPrepare) return DurableWrite::kHold;
  return phase == Phase::kCommit ? DurableWrite::kConsume : DurableWrite::kRelease;
}

absl::Status OrderWrites::commit(Transaction& transaction, int64_t fence,
                                 const Stock& stock) const {
  auto batch = transaction.batch();
  if (const size_t rows = inserts_.order_ids.size(); rows > 0) {
    batch.add(kInsertOrders, {fence, inserts_.order_ids, inserts_.states, inserts_.reasons,
                              inserts_.book_ids, inserts_.quantities, inserts_.clocks, rows});
  }
  if (const size_t rows = updates_.order_ids.size(); rows > 0) {
    batch.add(kUpdateOrders, {fence, updates_.order_ids, updates_.from_states, updates_.to_states,
                              updates_.clocks, rows});
  }
  if (!stock.deltas().empty()) add_stock_update(batch, stock);
  const absl::Status status = transaction.commit(std::move(batch)).status();
  return absl::IsAlreadyExists(status) ? absl::AbortedError(status.message()) : status;
}

}  // namespace

Store::Store(postgres::Pool& pool, std::string host) : pool_(pool), host_(std::move(host)) {
  BOOKSTORE_CHECK(causality::HostName::of(host_).has_value(), host_);
}

absl::StatusOr<std::vector<OrderResult>> Store::call(Phase phase, uint64_t fence,
                                                     const std::vector<OrderCall>& orders,
                                                     base::Deadline deadline,
                                                     std::string_view cluster_id) {
  BOOKSTORE_RETURN_IF_ERROR(validate_request(phase, fence, orders));
  const auto term = static_cast<int64_t>(fence);
  std::vector<OrderResult> results;
  if (orders.empty()) return results;
  BOOKSTORE_CRASH_BEFORE_ONE(crash_point_of(phase));
  absl::Status status =
      postgres::in_transaction(pool_, deadline, [&](Transaction& transaction) -> absl::Status {
        BOOKSTORE_ASSIGN_OR_RETURN(LockedRows locked,
                                   lock_rows(transaction, phase, term, cluster_id, orders));
        std::vector<RowWrite> rows;
        results = execute_call(host_, phase, fence, orders, locked, rows);
        OrderWrites writes;
        for (const RowWrite& row : rows) writes.add(row);
        return writes.commit(transaction, term, locked.stock);
      });
  if (!status.ok()) return status;
  BOOKSTORE_CRASH_AFTER_ONE(crash_point_of(phase));
  return results;
}

}  // namespace bookstore::inventory
