#include "cluster_record/cluster_store.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "base/check.h"
#include "base/enum_names.h"
#include "base/file.h"
#include "base/status.h"
#include "postgres/decode.h"

namespace bookstore::cluster_record {

BOOST_DESCRIBE_STRUCT(ClusterRow, (),
                      (version, id, first_member, expected_voters, first_term, first_index,
                       first_time_ms, projected_index, closed_code))
BOOST_DESCRIBE_STRUCT(MemberRow, (),
                      (id, incarnation, address, heartbeats, term, applied_term, applied_index))

namespace {

using postgres::Row;
using postgres::Statement;

constexpr std::string_view kPhaseNames[] = {"none", "pending", "forming", "active"};
static_assert(base::names_match<Phase>(kPhaseNames));

// A replaced cluster that is cut off from the database may continue for a while. These gaps keep
// its terms and indexes below those of its successor.
constexpr int64_t kTermGap = 1'000;
constexpr int64_t kIndexGap = 1'000'000;

// No election reaches this term. A higher fencing token is wrong, and a new cluster lowers it
// instead of starting above it, which could overflow.
constexpr int64_t kPlausibleTermMax = int64_t{1} << 48;

// An order takes up to three entries in the first state: Submit, Begin and Decide.
constexpr int64_t kIndexesPerOrder = 3;

// The participants accept only this cluster from then on.
constexpr Statement kWriteCluster{
    "WITH written AS (UPDATE executor.cluster SET version = version + 1, id = $2, phase = $3, "
    " first_member = $4, expected_voters = $5 "
    " WHERE version = $1 AND closed_code <> 'reconciling' "
    " RETURNING id) SELECT executor.fence_participants(id) FROM written"};

// The lock waits for a begin_new_cluster() in progress, which deletes all member rows.
constexpr Statement kWriteMember{
    "INSERT INTO executor.member AS m (id, incarnation, address, term, applied_term, applied_index)"
    " SELECT $1, $2, $3, $4, $5, $6 FROM executor.cluster WHERE id = $7 FOR KEY SHARE "
    "ON CONFLICT (id) DO UPDATE SET incarnation = $2, address = $3, term = $4, applied_term = $5, "
    " applied_index = $6, heartbeats = m.heartbeats + 1 WHERE m.incarnation = $8"};

// The data directory is empty unless the connection uses a Unix socket (so the server is on this
// host) and the role may read the setting.
constexpr Statement kReadCluster{
    "SELECT version, id, phase, first_member, expected_voters, first_term, first_index, "
    " first_time_ms, projected_index, closed_code, "
    " clock_timestamp() AS now, "
    " CASE WHEN inet_server_addr() IS NULL THEN "
    "  (SELECT setting FROM pg_settings WHERE name = 'data_directory') END AS data_directory "
    "FROM executor.cluster"};

constexpr Statement kReadMembers{
    "SELECT id, incarnation, address, heartbeats, term, applied_term, applied_index "
    "FROM executor.member ORDER BY id"};

constexpr Statement kReadForComparison{
    "SELECT order_id, state, executor_index, EXISTS (SELECT FROM inventory.published_holds h "
    "  WHERE h.order_id = o.order_id COLLATE \"C\") AS known_to_inventory FROM ("
    " SELECT order_id, state, executor_index FROM orders.published_executions "
    "  WHERE state IN ('accepted', 'executing', 'needs_attention') UNION "
    " SELECT order_id, state, executor_index FROM orders.published_executions "
    "  WHERE order_id = ANY($1::text[])) o"};

constexpr Statement kReadForNewCluster{
    "SELECT order_id, state, executor_index, false AS known_to_inventory, reason, currency, "
    " total_minor, card_token, shipping_class, clock, l.book_ids, l.quantities, "
    " EXISTS (SELECT FROM payment.published_payments p JOIN inventory.published_holds h "
    "  USING (order_id) WHERE p.order_id = o.order_id COLLATE \"C\" "
    "  AND p.state IN ('committing', 'committed') AND h.state IN ('prepared', 'committed')) "
    "  AS decided_commit "
    "FROM orders.published_executions o CROSS JOIN LATERAL (SELECT "
    "  coalesce(array_agg(book_id ORDER BY position), '{}') AS book_ids, "
    "  coalesce(array_agg(quantity::bigint ORDER BY position), '{}') AS quantities "
    "  FROM orders.published_lines WHERE order_id = o.order_id) l "
    "WHERE state IN ('accepted', 'executing') ORDER BY executor_index"};

// The updates wait for every participant transaction, because each one share-locks its fence.
constexpr Statement kFenceParticipants{
    "WITH stock AS (UPDATE inventory.fencing_token SET cluster_id = $1) "
    "UPDATE payment.fencing_token SET cluster_id = $1"};
constexpr Statement kCloseForReconciliation{
    "UPDATE executor.cluster SET closed_code = 'reconciling', version = version + 1"};

constexpr Statement kLowerFencingTokens{"SELECT executor.lower_fencing_tokens($1)"};
constexpr Statement kReadFencingToken{
    "SELECT greatest(i.highest, p.highest) AS highest FROM inventory.fencing_token i, "
    "payment.fencing_token p"};
constexpr Statement kReadId{"SELECT id FROM executor.published_cluster"};

constexpr Statement kLockCluster{"SELECT id FROM executor.cluster FOR UPDATE"};

// Cluster time starts after every stored accept_before, so a delayed Submit of an order that has
// already finished is rejected as expired (docs/protocol.md F4).
constexpr Statement kReadHighest{
    "SELECT (extract(epoch FROM now()))::bigint AS now_s, "
    " greatest(c.first_term, (SELECT highest FROM inventory.fencing_token WHERE highest <= $1), "
    "  (SELECT highest FROM payment.fencing_token WHERE highest <= $1), "
    "  (SELECT max(term) FROM executor.member)) AS term, "
    " greatest(c.first_index, c.projected_index, o.index, "
    "  (SELECT max(applied_index) FROM executor.member)) AS index, "
    " greatest(now(), o.accept_before) + interval '1 millisecond' AS time "
    "FROM executor.cluster c, (SELECT max(executor_index) AS index, "
    " max(accept_before) AS accept_before FROM orders.orders) o"};

struct HighestValues {
  int64_t now_s = 0;
  uint64_t term = 0, index = 0;
  base::WallMs time_ms = 0;
};
BOOST_DESCRIBE_STRUCT(HighestValues, (), (now_s, term, index, time_ms))

// Numbers the unfinished rows from $1 in steps of $2, oldest first. Only an order that is being
// aborted keeps its reason.
constexpr Statement kResubmitOrders{
    "WITH numbered AS (SELECT order_id, row_number() OVER (ORDER BY order_id) AS number, "
    "  CASE WHEN state IN ('executing', 'needs_attention') "
    "    OR order_id IN (SELECT order_id FROM inventory.published_holds) "
    "    OR order_id IN (SELECT order_id FROM payment.published_payments "
    "      WHERE state <> 'prepared') "
    "   THEN 'executing' ELSE 'accepted' END AS next "
    " FROM orders.orders WHERE state IN ('submitting', 'accepted', 'executing', "
    "'needs_attention')) "
    "UPDATE orders.orders o SET state = next, executor_index = $1::bigint + number * $2::bigint, "
    " reason = CASE WHEN state = 'executing' THEN reason END, updated_at = now(), "
    " revision = revision + (state <> next)::int + (state = 'submitting' AND next <> "
    "'accepted')::int "
    "FROM numbered WHERE o.order_id = numbered.order_id "
    " AND state IN ('submitting', 'accepted', 'executing', 'needs_attention') "
    "RETURNING executor_index"};

constexpr Statement kReplaceCluster{
    "WITH members AS (DELETE FROM executor.member) "
    "UPDATE executor.cluster SET version = version + 1, id = $1, phase = 'pending', first_member = "
    "0, "
    " expected_voters = $2, first_term = $3, first_index = $4, "
    " projected_index = $4, first_time_ms = $5, closed_code = ''"};

Record record_of(const Row& row) {
  Record record{.cluster = postgres::as<ClusterRow>(row),
                .now_ms = row.int64("now"),
                .data_directory = std::string(row.raw("data_directory"))};
  record.cluster.phase = static_cast<Phase>(postgres::index_in(row, "phase", kPhaseNames));
  return record;
}

OrderRow order_of(const Row& row, OrderSelection selection) {
  OrderRow order{.id = {row.text("order_id")},
                 .state = postgres::parsed(row, "state", orders::state_from_text,
                                           orders::State::kNeedsAttention),
                 .executor_index = static_cast<uint64_t>(row.int64("executor_index")),
                 .known_to_inventory = row.boolean("known_to_inventory")};
  if (selection != OrderSelection::kForNewCluster) return order;
  order.reason = row.raw("reason");
  order.book_ids = row.texts("book_ids");
  order.quantities = row.int64s("quantities");
  order.amount = {row.text("currency"), row.int64("total_minor")};
  order.card_token = row.raw("card_token");
  order.shipping_class = orders::shipping_class_from_text(row.raw("shipping_class"))
                             .value_or(orders::ShippingClass::kStandard);
  order.clock = row.text("clock");
  order.decided_commit = row.boolean("decided_commit");
  return order;
}

// The folder around the embedded server's data is private to its user, so only that folder itself
// can be examined.
uint64_t free_bytes_in(const std::filesystem::path& data_directory) {
  if (const auto bytes = base::free_space(data_directory)) return *bytes;
  if (errno != EACCES) return UINT64_MAX;
  return base::free_space(data_directory.parent_path()).value_or(UINT64_MAX);
}

void add_writes(const Request& request, postgres::Batch& batch) {
  if (const auto& row = request.cluster) {
    batch.add(kWriteCluster, {row->version, row->id, kPhaseNames[static_cast<int>(row->phase)],
                              row->first_member, row->expected_voters});
  }
  if (const auto& row = request.member) {
    batch.add(kWriteMember, {row->id, row->incarnation, row->address, row->term, row->applied_term,
                             row->applied_index, request.cluster_id, request.expected_incarnation});
  }
}

ClusterId next_id(const std::string& recorded, const NewCluster& known, int64_t now_s,
                  base::Random& random) {
  ClusterId id =
      ClusterId::parse(recorded).value_or(known.newest_id.value_or(ClusterId::create(random, 0)));
  if (known.newest_id && known.newest_id->lineage == id.lineage) {
    id.generation = std::max(id.generation, known.newest_id->generation);
  }
  id.generation = std::max(id.generation + 1, now_s);
  return id;
}

}  // namespace

absl::StatusOr<Record> exchange(postgres::Pool& pool, const Request& request,
                                base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool.acquire(deadline));
  postgres::Batch batch(*lease);
  add_writes(request, batch);
  // The members are read last. A new leader records its term there before it changes anything else,
  // so a deposed leader that sees such a change also sees the term.
  const size_t cluster = batch.add(kReadCluster, {});
  if (request.orders == OrderSelection::kForComparison) {
    batch.add(kReadForComparison, {request.order_ids});
  } else if (request.orders == OrderSelection::kForNewCluster) {
    batch.add(kReadForNewCluster, {});
  }
  const size_t members = batch.add(kReadMembers, {});
  BOOKSTORE_ASSIGN_OR_RETURN(const auto results, batch.run(deadline));
  if (results[cluster].empty()) return absl::DataLossError("the table executor.cluster is empty");

  BOOKSTORE_ASSIGN_OR_RETURN(Record record, postgres::one(results[cluster], record_of));
  record.free_bytes = free_bytes_in(record.data_directory);
  BOOKSTORE_ASSIGN_OR_RETURN(record.members, postgres::all<MemberRow>(results[members]));
  if (request.orders == OrderSelection::kNone) return record;
  const absl::Status read = postgres::read_each(results[cluster + 1], [&](const Row& row) {
    record.orders.push_back(order_of(row, request.orders));
  });
  // In a comparison, a damaged order counts as unfinished. A missing one would close checkout.
  if (request.orders == OrderSelection::kForNewCluster) BOOKSTORE_RETURN_IF_ERROR(read);
  return record;
}

base::DurationMs exchange_timeout_ms(const Request& request) {
  if (request.orders == OrderSelection::kForNewCluster) return 30'000;
  // Every exchange commits, which can take several syncs of a slow disk.
  return 5'000 + static_cast<base::DurationMs>(request.order_ids.size() / 10);
}

absl::StatusOr<std::string> read_cluster_id(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kReadId, {}, deadline));
  if (rows.empty()) return absl::DataLossError("the table executor.cluster is empty");
  return postgres::one<std::string>(rows);
}

absl::StatusOr<uint64_t> highest_fencing_token(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kReadFencingToken, {}, deadline));
  if (rows.empty())
    return absl::DataLossError("inventory.fencing_token or payment.fencing_token is empty");
  return postgres::one<uint64_t>(rows);
}

absl::Status fence_cluster(postgres::Pool& pool, base::Deadline deadline) {
  return postgres::in_transaction(pool, deadline, [](postgres::Transaction& transaction) {
    postgres::Batch batch = transaction.batch();
    batch.add(kCloseForReconciliation, {});
    batch.add(kFenceParticipants, {"reconciling"});
    return transaction.commit(std::move(batch)).status();
  });
}

absl::StatusOr<ClusterId> begin_new_cluster(postgres::Transaction& transaction,
                                            const NewCluster& known, base::Random& random) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto locked, transaction.query(kLockCluster));
  if (locked.empty()) return absl::DataLossError("the table executor.cluster is empty");
  BOOKSTORE_RETURN_IF_ERROR(transaction.query(kFenceParticipants, {"reconciling"}).status());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto recorded_id, postgres::one<std::string>(locked));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto highest, postgres::one<HighestValues>(transaction.query(
                                                     kReadHighest, {kPlausibleTermMax})));
  ClusterId id = next_id(recorded_id, known, highest.now_s, random);
  const uint64_t term = std::max(highest.term, known.highest_term) + kTermGap;
  uint64_t index = std::max(highest.index, known.highest_index) + kIndexGap;
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto order_indexes,
      postgres::all<uint64_t>(transaction.query(kResubmitOrders, {index, kIndexesPerOrder})));
  for (const uint64_t order_index : order_indexes) index = std::max(index, order_index);
  postgres::Batch batch = transaction.batch();
  batch.add(kReplaceCluster, {id.to_string(), known.expected_voters, term, index + kIndexesPerOrder,
                              highest.time_ms});
  batch.add(kFenceParticipants, {id.to_string()});
  batch.add(kLowerFencingTokens, {term});
  BOOKSTORE_RETURN_IF_ERROR(batch.run(transaction.deadline()).status());
  return id;
}

}  // namespace bookstore::cluster_record
