#include "platform/postgres/database_checks.h"

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "keys/platform_key.h"
#include "platform/state/executor_folders.h"
#include "postgres/decode.h"
#include "postgres/schema_version.h"

namespace bookstore::platform {
namespace {

constexpr base::DurationMs kDatabaseCheckTimeoutMs = 60'000;
constexpr base::DurationMs kHeartbeatWatchMs = 3'000;  // members write one per second

constexpr postgres::Statement kTableExists{"SELECT to_regclass($1) IS NOT NULL AS found"};
constexpr postgres::Statement kStoredKeyCheck{"SELECT value FROM orders.key_check"};
constexpr postgres::Statement kReplaceKeyCheck{"UPDATE orders.key_check SET value = $1"};
constexpr postgres::Statement kAllHeartbeats{
    "SELECT string_agg(id || ':' || heartbeats, ' ' ORDER BY id) AS value FROM executor.member"};
constexpr postgres::Statement kRecentPurchases{
    "SELECT count(*) AS value FROM orders.orders WHERE created_at > now() - interval '24 hours' "
    "AND state NOT IN ('received', 'rejected', 'failed', 'canceled')"};

constexpr char kResetAdvice[] =
    ". If the key is lost, './bookstore up --reset-key' keeps the shop and its orders, but earlier "
    "idempotency keys and customer tokens stop working, so a repeated checkout is charged again";

}  // namespace

absl::StatusOr<std::string> read_if_exists(postgres::Connection& connection, const char* table,
                                           const postgres::Statement& query,
                                           base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const bool exists, postgres::one<bool>(connection.query(kTableExists, {table}, deadline)));
  if (!exists) return "";
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, connection.query(query, {}, deadline));
  if (rows.empty()) return "";
  return postgres::one<std::string>(
      rows, [](const postgres::Row& row) { return std::string(row.raw("value")); });
}

absl::StatusOr<std::string> stored_key_check(postgres::Connection& connection,
                                             base::Deadline deadline) {
  return read_if_exists(connection, "orders.key_check", kStoredKeyCheck, deadline);
}

absl::StatusOr<bool> has_running_executors(postgres::Connection& connection, StopSignal& stop) {
  const auto read_heartbeats = [&] {
    return read_if_exists(connection, "executor.member", kAllHeartbeats,
                          base::Deadline::after(connection.clock(), kDatabaseCheckTimeoutMs));
  };
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string before, read_heartbeats());
  if (before.empty()) return false;
  if (stop.wait_ms(kHeartbeatWatchMs)) return absl::CancelledError("interrupted");
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string after, read_heartbeats());
  return before != after;
}

absl::Status check_embedded_shop(const StateDir& state, const std::string& url,
                                 const base::Clock& clock, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection,
                             postgres::Connection::open(url, clock, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string applied,
                             postgres::applied_schema_checksums(*connection, deadline));
  if (applied.empty()) return absl::OkStatus();
  return postgres::check_schema_checksums(applied, "the database",
                                          "--state " + state.path().string());
}

absl::Status check_external_shop(const StateDir& state, const std::string& url,
                                 const base::Clock& clock, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection,
                             postgres::Connection::open(url, clock, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const bool exists, postgres::one<bool>(connection->query(
                                                    kTableExists, {"orders.orders"}, deadline)));
  BOOKSTORE_RETURN_IF_ERROR(postgres::check_schema_files(*connection, deadline));
  if (exists) return absl::OkStatus();
  return check_no_executor_logs(state, "the external database is empty");
}

absl::Status reset_platform_key(postgres::Connection& connection,
                                const std::filesystem::path& key_file, terminal::Console& console,
                                StopSignal& stop) {
  BOOKSTORE_ASSIGN_OR_RETURN(const bool running, has_running_executors(connection, stop));
  if (running)
    return absl::FailedPreconditionError(
        "the platform key was not reset, because a shop is running on this database; use that "
        "shop's key, or stop all its services first");
  const auto deadline = base::Deadline::after(connection.clock(), kDatabaseCheckTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const std::string purchases,
      read_if_exists(connection, "orders.orders", kRecentPurchases, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const keys::PlatformKey key,
                             keys::load_platform_key(key_file, keys::IfMissing::kCreate));
  BOOKSTORE_RETURN_IF_ERROR(
      connection.query(kReplaceKeyCheck, {keys::key_check_value(key)}, deadline).status());
  console.line(absl::StrCat(
      "the platform key was reset; back up ", key_file.string(),
      " now. Earlier backups still need the old key.\n"
      "  kept: books, stock, orders and payments. Unfinished orders continue, because payment uses "
      "the provider's card tokens.\n"
      "  lost: earlier idempotency keys. A client that repeats an earlier checkout places a new "
      "order and is charged again. Purchases in the last 24 hours: ",
      purchases,
      "; check new orders of these customers for duplicates.\n"
      "  lost: customer tokens. Shoppers can no longer open their earlier orders; operators can.\n"
      "  lost: the fraud counters of cards, which restart from zero."));
  return absl::OkStatus();
}

absl::Status ensure_platform_key(const StateDir& state, const std::string& url, bool reset,
                                 terminal::Console& console, StopSignal& stop) {
  const base::SystemClock clock;
  const auto deadline = base::Deadline::after(clock, kDatabaseCheckTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection,
                             postgres::Connection::open(url, clock, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string stored, stored_key_check(*connection, deadline));
  const bool from_variable = keys::platform_key_is_in_environment();
  const std::string source = from_variable ? keys::kPlatformKeyVariable : state.key_file().string();
  std::error_code ignored;
  const bool missing = !from_variable && !std::filesystem::exists(state.key_file(), ignored);
  if (missing && stored.empty() && !reset)
    BOOKSTORE_RETURN_IF_ERROR(check_no_executor_logs(
        state, "the platform key " + source + " is missing and no shop has used the database"));
  if (missing && !stored.empty()) {
    if (reset) return reset_platform_key(*connection, state.key_file(), console, stop);
    return absl::FailedPreconditionError("the platform key " + source +
                                         " is missing, and the database needs it; copy it there "
                                         "from your key backup, with mode 600" +
                                         kResetAdvice);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const keys::PlatformKey key,
                             keys::load_platform_key(state.key_file(), keys::IfMissing::kCreate));
  if (stored.empty() || stored == keys::key_check_value(key)) {
    if (reset) console.line("the database accepts the key in " + source + "; nothing was reset");
    return absl::OkStatus();
  }
  if (reset) return reset_platform_key(*connection, state.key_file(), console, stop);
  return absl::FailedPreconditionError(
      "the platform key in " + source +
      " is not the key of this database; replace it with the right one from your key backup" +
      kResetAdvice);
}

}  // namespace bookstore::platform
