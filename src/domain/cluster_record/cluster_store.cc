#include "cluster_record/cluster_store.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "base/check.h"
#include "base/free_space.h"
#include "base/status.h"

namespace bookstore::cluster_record {
namespace {

using postgres::Row;
using postgres::Statement;

constexpr std::string_view kPhaseNames[] = {"none", "pending", "forming", "active"};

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
    " (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS now_ms, "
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
    " (extract(epoch FROM greatest(now(), o.accept_before)) * 1000)::bigint + 1 AS time_ms "
    "FROM executor.cluster c, (SELECT max(executor_index) AS index, "
    " max(accept_before) AS accept_before FROM orders.orders) o"};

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

uint64_t unsigned_of(const Row& row, std::string_view column) {
  return static_cast<uint64_t>(row.int64(column));
}

ClusterRow cluster_of(const Row& row) {
  const auto phase = std::ranges::find(kPhaseNames, row.raw("phase"));
  return {.version = row.int64("version"),
          .id = row.text("id"),
          .phase = static_cast<Phase>(phase - std::begin(kPhaseNames)),
          .first_member = unsigned_of(row, "first_member"),
          .expected_voters = static_cast<uint32_t>(row.int64("expected_voters")),
          .first_term = unsigned_of(row, "first_term"),
          .first_index = unsigned_of(row, "first_index"),
          .first_time_ms = row.int64("first_time_ms"),
          .projected_index = unsigned_of(row, "projected_index"),
          .closed_code = row.text("closed_code")};
}

MemberRow member_of(const Row& row) {
  return {.id = unsigned_of(row, "id"),
          .incarnation = unsigned_of(row, "incarnation"),
          .address = row.text("address"),
          .heartbeats = unsigned_of(row, "heartbeats"),
          .term = unsigned_of(row, "term"),
          .applied_term = unsigned_of(row, "applied_term"),
          .applied_index = unsigned_of(row, "applied_index")};
}

OrderRow order_of(const Row& row, OrderSelection selection) {
  const auto state = orders::state_from_text(row.raw("state"));
  BOOKSTORE_CHECK(state.has_value(), "the table's constraint allows only known states");
  OrderRow order{.id = {row.text("order_id")},
                 .state = *state,
                 .executor_index = unsigned_of(row, "executor_index"),
                 .known_to_inventory = row.boolean("known_to_inventory")};
  if (selection != OrderSelection::kForNewCluster) return order;
  order.reason = row.raw("reason");
  order.book_ids = row.texts("book_ids");
  order.quantities = row.int64s("quantities");
  order.amount = {row.text("currency"), row.int64("total_minor")};
  order.card_token = row.raw("card_token");
  order.shipping_class = orders::shipping_class_from_text(row.raw("shipping_class"))
                             .value_or(orders::ShippingClass::kStandard);
  order.clock = row.bytes("clock");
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

  const Row row = results[cluster][0];
  Record record{.cluster = cluster_of(row),
                .now_ms = row.int64("now_ms"),
                .data_directory = std::string(row.raw("data_directory"))};
  record.free_bytes = free_bytes_in(record.data_directory);
  for (const Row member : results[members]) record.members.push_back(member_of(member));
  if (request.orders == OrderSelection::kNone) return record;
  for (const Row order : results[cluster + 1]) {
    record.orders.push_back(order_of(order, request.orders));
  }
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
  return rows[0].text("id");
}

absl::StatusOr<uint64_t> highest_fencing_token(postgres::Pool& pool, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kReadFencingToken, {}, deadline));
  if (rows.empty())
    return absl::DataLossError("inventory.fencing_token or payment.fencing_token is empty");
  return unsigned_of(rows[0], "highest");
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
  BOOKSTORE_ASSIGN_OR_RETURN(const auto highest,
                             transaction.query(kReadHighest, {kPlausibleTermMax}));
  const ClusterId id = next_id(locked[0].text("id"), known, highest[0].int64("now_s"), random);
  const uint64_t term = std::max(unsigned_of(highest[0], "term"), known.highest_term) + kTermGap;
  uint64_t index = std::max(unsigned_of(highest[0], "index"), known.highest_index) + kIndexGap;

  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows,
                             transaction.query(kResubmitOrders, {index, kIndexesPerOrder}));
  for (const Row row : rows) index = std::max(index, unsigned_of(row, "executor_index"));
  postgres::Batch batch = transaction.batch();
  batch.add(kReplaceCluster, {id.to_string(), known.expected_voters, term, index + kIndexesPerOrder,
                              highest[0].int64("time_ms")});
  batch.add(kFenceParticipants, {id.to_string()});
  batch.add(kLowerFencingTokens, {term});
  BOOKSTORE_RETURN_IF_ERROR(batch.run(transaction.deadline()).status());
  return id;
}

}  // namespace bookstore::cluster_record
