#include "bench/checkout/order_account.h"

#include <algorithm>

#include "absl/strings/str_replace.h"
#include "base/status.h"

namespace bookstore::bench {
namespace {

constexpr base::DurationMs kConnectTimeoutMs = 5'000;
constexpr base::DurationMs kStatementTimeoutMs = 900'000;  // A vacuum of millions of orders.

// Names each file after its table or index. A TOAST table and its index share one name.
constexpr char kPrepareSession[] = R"sql(
SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0;
SET enable_seqscan = on; SET work_mem = '128MB';
CREATE TEMP VIEW relation AS
SELECT c.oid, c.relkind, c.reltuples, pg_relation_filenode(c.oid) AS filenode,
       pg_relation_size(c.oid) AS file_bytes, named.system,
       c.relam = (SELECT oid FROM pg_am WHERE amname = 'btree') AS is_btree,
       CASE WHEN named.system THEN '(system catalogs)'
            ELSE coalesce(owner.oid::regclass || ' (TOAST)', c.oid::regclass::text) END AS name,
       coalesce((SELECT option_value::int FROM pg_options_to_table(c.reloptions)
                 WHERE option_name = 'fillfactor'), 100) AS fillfactor
FROM pg_class c LEFT JOIN pg_index i ON i.indexrelid = c.oid
LEFT JOIN pg_class owner ON owner.reltoastrelid = coalesce(i.indrelid, c.oid),
LATERAL (SELECT coalesce(owner.relnamespace, c.relnamespace)::regnamespace::text
                IN ('pg_catalog', 'information_schema') AS system) named
WHERE c.relkind IN ('r', 't', 'i', 'S') AND c.relpersistence = 'p')sql";

constexpr postgres::Statement kKeepWal{
    "SELECT pg_create_physical_replication_slot('bench_' || pg_backend_pid(),"
    "  immediately_reserve => true, temporary => true)"};

constexpr postgres::Statement kFileBytes{
    "SELECT name, sum(file_bytes)::bigint AS bytes FROM pg_temp.relation GROUP BY name"};

// An empty table is not vacuumed, because the planner would then assume that it stays empty.
constexpr postgres::Statement kTablesWithRows{
    "SELECT string_agg(name, ', ') AS tables FROM pg_temp.relation "
    "WHERE relkind = 'r' AND NOT system AND file_bytes > 0"};

// A table's page is reusable in proportion to its free space below the fillfactor, if an average
// row fits there. Of a B-tree, the pages in use count, except for the root and one page of free
// space, which do not depend on the number of orders. Orders add nothing to other kinds of index.
constexpr postgres::Statement kStoredBytes{R"sql(
SELECT name, sum(bytes)::bigint AS bytes FROM (
  SELECT name, file_bytes - (
    WITH page AS (SELECT avail, avail - 8192 * (100 - fillfactor) / 100 AS usable
                  FROM pg_freespace(r.oid))
    SELECT coalesce(sum(usable), 0) * 100.0 / fillfactor FROM page
    WHERE reltuples < 1 OR usable >= (SELECT (file_bytes - sum(avail)) / reltuples FROM page)) bytes
  FROM pg_temp.relation r WHERE relkind IN ('r', 't') AND NOT system
  UNION ALL
  SELECT name, (
    SELECT 8192 * (greatest(internal_pages - 1, 0)
                   + greatest(leaf_pages - 1, leaf_pages * avg_leaf_density / 100))
    FROM pgstatindex(r.oid::regclass) WHERE leaf_pages > 0)
  FROM pg_temp.relation r WHERE is_btree AND NOT system) stored
WHERE bytes IS NOT NULL GROUP BY name)sql"};

// Sums the WAL records between positions $1 and $2. Each record is padded to 8 bytes.
constexpr postgres::Statement kWalAccount{R"sql(
WITH file AS MATERIALIZED (SELECT filenode::text, name FROM pg_temp.relation),
record AS MATERIALIZED (
  SELECT xid::text, resource_manager, record_type, (record_length + 7) / 8 * 8 AS bytes, fpi_length,
         coalesce(name, '(no relation)') AS name
  FROM pg_get_wal_records_info('0/0'::pg_lsn + $1::bigint,
                               least('0/0'::pg_lsn + $2::bigint, pg_current_wal_flush_lsn()))
  LEFT JOIN file ON filenode = split_part(split_part(block_ref, '/', 3), ' ', 1)),
committed AS (
  SELECT string_agg(DISTINCT name, ', ') FILTER (
           WHERE resource_manager LIKE 'Heap%' AND record_type ~ 'INSERT|UPDATE|DELETE'
             AND record_type <> 'LOCK_UPDATED' AND name NOT LIKE '%(TOAST)') AS tables
  FROM record GROUP BY xid HAVING bool_or(record_type = 'COMMIT'))
SELECT 'relation' AS kind, name, sum(bytes) AS total, sum(fpi_length) AS image_bytes
FROM record GROUP BY name
UNION ALL SELECT 'commits', coalesce(tables, '(row locks only)'), count(*), 0
FROM committed GROUP BY tables
UNION ALL SELECT 'checkpoints', '', count(*), 0 FROM record
WHERE record_type = 'CHECKPOINT_ONLINE')sql"};

double per_order(int64_t total, uint64_t orders) {
  return static_cast<double>(total) / static_cast<double>(std::max<uint64_t>(1, orders));
}

}  // namespace

OrderAccount::Relation OrderAccount::total() const {
  Relation sum;
  for (const auto& [name, relation] : relations) {
    sum.wal_bytes += relation.wal_bytes;
    sum.image_bytes += relation.image_bytes;
    sum.growth_bytes += relation.growth_bytes;
    sum.stored_bytes += relation.stored_bytes;
  }
  return sum;
}

absl::StatusOr<std::string> superuser_url(const platform::Endpoints& endpoints,
                                          const std::string& database) {
  if (endpoints.database_is_external)
    return absl::FailedPreconditionError(
        "the database is external, so the benchmark cannot connect as a superuser");
  return absl::StrReplaceAll(endpoints.database,
                             {{"//bookstore@/bookstore?", "//postgres@/" + database + "?"}});
}

absl::StatusOr<std::unique_ptr<AccountProbe>> AccountProbe::open(
    const platform::Endpoints& endpoints, bool vacuum, const base::Clock& clock) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string url, superuser_url(endpoints, "bookstore"));
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto connection,
      postgres::Connection::open(url, clock, base::Deadline::after(clock, kConnectTimeoutMs)));
  std::unique_ptr<AccountProbe> probe(new AccountProbe(std::move(connection), vacuum));
  BOOKSTORE_RETURN_IF_ERROR(probe->connection_->run(kPrepareSession, probe->deadline()));
  if (vacuum) {
    BOOKSTORE_RETURN_IF_ERROR(probe->connection_->run(
        "CREATE EXTENSION pg_freespacemap; CREATE EXTENSION pgstattuple", probe->deadline()));
    BOOKSTORE_ASSIGN_OR_RETURN(probe->stored_before_, probe->vacuum_and_read_stored());
  }
  return probe;
}

absl::Status AccountProbe::start() {
  BOOKSTORE_RETURN_IF_ERROR(connection_->query(kKeepWal, {}, deadline()).status());
  BOOKSTORE_ASSIGN_OR_RETURN(files_before_, read_sizes(kFileBytes));
  return absl::OkStatus();
}

absl::StatusOr<OrderAccount> AccountProbe::finish(const Run& run) {
  OrderAccount account{.has_stored_bytes = vacuum_};
  BOOKSTORE_ASSIGN_OR_RETURN(const Sizes files, read_sizes(kFileBytes));
  for (const auto& [name, bytes] : files) {
    if (const int64_t growth = bytes - files_before_[name]; growth != 0)
      account.relations[name].growth_bytes = per_order(growth, run.orders);
  }
  BOOKSTORE_RETURN_IF_ERROR(read_wal(run, account));
  if (!vacuum_) return account;
  BOOKSTORE_ASSIGN_OR_RETURN(const Sizes stored, vacuum_and_read_stored());
  for (const auto& [name, bytes] : stored) {
    if (const int64_t growth = bytes - stored_before_[name]; growth != 0)
      account.relations[name].stored_bytes = per_order(growth, run.orders_with_warm_up);
  }
  return account;
}

base::Deadline AccountProbe::deadline() const {
  return base::Deadline::after(connection_->clock(), kStatementTimeoutMs);
}

absl::StatusOr<AccountProbe::Sizes> AccountProbe::read_sizes(const postgres::Statement& query) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, connection_->query(query, {}, deadline()));
  Sizes sizes;
  for (const postgres::Row& row : rows.rows_or_die()) sizes[row.text("name")] = row.int64("bytes");
  return sizes;
}

absl::StatusOr<AccountProbe::Sizes> AccountProbe::vacuum_and_read_stored() {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, connection_->query(kTablesWithRows, {}, deadline()));
  BOOKSTORE_RETURN_IF_ERROR(connection_->run(
      "VACUUM (INDEX_CLEANUP ON, TRUNCATE OFF) " + rows.row_or_die().text("tables"), deadline()));
  return read_sizes(kStoredBytes);
}

absl::Status AccountProbe::read_wal(const Run& run, OrderAccount& account) {
  // The transaction is never committed, so the extension does not remain in the shop's database.
  BOOKSTORE_RETURN_IF_ERROR(
      connection_->run("BEGIN; CREATE EXTENSION IF NOT EXISTS pg_walinspect", deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, connection_->query(kWalAccount, {run.wal_from, run.wal_to}, deadline()));
  for (const postgres::Row& row : rows.rows_or_die()) {
    const std::string kind = row.text("kind"), name = row.text("name");
    if (kind == "relation") {
      account.relations[name].wal_bytes = per_order(row.int64("total"), run.orders);
      account.relations[name].image_bytes = per_order(row.int64("image_bytes"), run.orders);
    } else if (kind == "commits") {
      account.commits[name] = per_order(row.int64("total"), run.orders);
    } else {
      account.checkpoints = row.int64("total");
    }
  }
  return connection_->run("ROLLBACK", deadline());
}

}  // namespace bookstore::bench
