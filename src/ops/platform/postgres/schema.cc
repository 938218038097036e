#include "platform/postgres/schema.h"

#include "base/status.h"
#include "catalogue/import/samples.h"
#include "catalogue/tables/table_source.h"
#include "platform/state/install_paths.h"
#include "postgres/blockers.h"
#include "postgres/pool.h"
#include "postgres/transaction.h"

namespace bookstore::platform {
namespace {

// Suggestions counts completed orders in the order of their transaction ids, and would never reach
// new ones after a dump was loaded into a server whose ids are lower. Counted orders get the id 0
// and the others 1.
constexpr char kRenumberTransactions[] = R"sql(
DO $$ BEGIN
  PERFORM FROM suggestions.purchase_cursor WHERE pg_snapshot_xmax(pg_current_snapshot())::text::bigint
    <= greatest(transaction, (SELECT max(completed_transaction) FROM orders.orders
                              WHERE state = 'completed')) FOR UPDATE;
  IF FOUND THEN
    UPDATE orders.orders o SET completed_transaction =
      ((o.completed_transaction, o.order_id) > (c.transaction, c.order_id))::int
    FROM suggestions.purchase_cursor c WHERE o.state = 'completed';
    UPDATE suggestions.purchase_cursor SET transaction = 1, order_id = '';
  END IF;
END $$)sql";

absl::Status renumber_transactions(postgres::Connection& connection, base::Deadline deadline) {
  // The transaction lets the update exceed the session's statement timeout.
  BOOKSTORE_ASSIGN_OR_RETURN(auto transaction, postgres::Transaction::begin(connection, deadline));
  BOOKSTORE_RETURN_IF_ERROR(connection.run(kRenumberTransactions, deadline));
  return transaction.commit();
}

}  // namespace

absl::StatusOr<postgres::MigrationReport> migrate_schema(const std::string& url,
                                                         terminal::Console& console,
                                                         const base::Clock& clock) {
  const base::Deadline deadline = base::Deadline::after(clock, kMigrationsTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(auto connection, postgres::Connection::open(url, clock, deadline));
  auto report = migrate_schema(*connection, url, console, postgres::NewerSchema::kReject);
  if (report.ok() && !report->applied.empty())
    console.line("schema      migrated to version " + std::to_string(report->version));
  return report;
}

absl::StatusOr<postgres::MigrationReport> migrate_schema(postgres::Connection& connection,
                                                         const std::string& url,
                                                         terminal::Console& console,
                                                         postgres::NewerSchema newer) {
  const base::Deadline deadline = base::Deadline::after(connection.clock(), kMigrationsTimeoutMs);
  postgres::MigrationReport report;
  const auto migrate = [&]() -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(
        report,
        postgres::migrate(connection, project_root() / "db" / "migrations", deadline, newer));
    return report.newer ? absl::OkStatus() : renumber_transactions(connection, deadline);
  };
  const auto print = [&](const std::string& line) { console.line(line); };
  BOOKSTORE_RETURN_IF_ERROR(postgres::report_blockers(connection, url, print, migrate));
  return report;
}

absl::Status load_sample_catalogue(const std::string& url, terminal::Console& console,
                                   const base::Clock& clock) {
  postgres::Pool pool({.conninfo = url, .connections_max = 1}, clock);
  BOOKSTORE_ASSIGN_OR_RETURN(const int64_t books,
                             catalogue::load_samples(*catalogue::open_sample_table(), pool));
  if (books > 0) console.line("catalogue   " + std::to_string(books) + " sample books");
  return absl::OkStatus();
}

}  // namespace bookstore::platform
