#include "cli/recovery/backup_folder.h"

#include <fcntl.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/file.h"
#include "base/status.h"
#include "crypto/hash.h"
#include "json/encode.h"
#include "json/field.h"
#include "platform/postgres/database_checks.h"
#include "platform/postgres/temporary_database.h"
#include "platform/state/endpoints.h"
#include "platform/state/original_folder.h"
#include "postgres/decode.h"
#include "postgres/schema_version.h"

namespace bookstore::cli {
namespace {

constexpr int64_t kManifestFormat = 1;
constexpr base::DurationMs kBackupConnectTimeoutMs = 30'000;
constexpr base::DurationMs kBackupStatementTimeoutMs = 6 * 3'600'000;

// Excludes the tables of PostgreSQL and of extensions, which an empty database may have. After
// pg_upgrade, a table and a function can have the same OID.
constexpr postgres::Statement kCountTables{
    "SELECT count(*) AS tables, to_regclass('orders.orders') IS NOT NULL "
    " AND to_regclass('public.schema_migration') IS NOT NULL AS is_shop "
    "FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace "
    "WHERE c.relkind = 'r' AND n.nspname !~ '^(pg_|information_schema$)' "
    "AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid "
    " AND deptype = 'e')"};
constexpr postgres::Statement kNewestMigration{
    "SELECT coalesce(max(version), 0) AS version FROM public.schema_migration"};
constexpr postgres::Statement kStoredClusterId{"SELECT id AS value FROM executor.cluster"};
constexpr postgres::Statement kCountOrdersByState{
    "SELECT state, count(*) AS orders FROM orders.orders GROUP BY state"};

struct TableCount {
  int64_t tables = 0;
  bool is_shop = false;
};
BOOST_DESCRIBE_STRUCT(TableCount, (), (tables, is_shop))

}  // namespace

int64_t DatabaseContents::order_count() const {
  int64_t total = 0;
  for (const auto& [state, count] : orders) total += count;
  return total;
}

json::Object manifest_json(const BackupManifest& manifest) {
  return {{"format", kManifestFormat},
          {"snapshot_time", manifest.snapshot_time},
          {"postgres_version", manifest.postgres_version},
          {"sha256", manifest.sha256},
          {"tables", manifest.contents.tables},
          {"schema_version", manifest.contents.schema_version},
          {"schema_checksums", manifest.schema_checksums},
          {"cluster_id", manifest.contents.cluster_id},
          {"key_check", manifest.contents.key_check},
          {"orders", json::encode(manifest.contents.orders)}};
}

absl::StatusOr<BackupManifest> parse_manifest(std::string_view text) {
  absl::Status damaged = absl::DataLossError("the manifest is damaged; use another backup");
  const auto document = json::parse(text);
  if (!document.ok() || !document->is_object()) return damaged;
  absl::Status error;
  json::Field file(&*document, error);
  const auto number = [](const json::Field& field) { return field.integer(INT64_MIN, INT64_MAX); };
  if (number(file["format"]) > kManifestFormat)
    return absl::FailedPreconditionError("a newer version wrote this backup; use that version");
  BackupManifest manifest{.snapshot_time = file["snapshot_time"].text(),
                          .postgres_version = number(file["postgres_version"]),
                          .sha256 = file["sha256"].text(),
                          .contents = {.tables = number(file["tables"]),
                                       .schema_version = number(file["schema_version"]),
                                       .cluster_id = file["cluster_id"].text(),
                                       .key_check = file["key_check"].text()}};
  if (const json::Field checksums = file["schema_checksums"]; checksums.present())
    manifest.schema_checksums = checksums.text();
  for (const json::Field& count : file["orders"].members())
    manifest.contents.orders[count.key()] = number(count);
  if (!error.ok()) return damaged;
  return manifest;
}

base::Deadline BackupContext::deadline() const {
  return base::Deadline::after(clock, kBackupStatementTimeoutMs);
}

absl::StatusOr<std::unique_ptr<postgres::Connection>> BackupContext::connect(
    const std::string& url) const {
  const auto soon = base::Deadline::after(clock, kBackupConnectTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(auto connection, postgres::Connection::open(url, clock, soon));
  BOOKSTORE_RETURN_IF_ERROR(
      connection->run("SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0; "
                      "SET lock_timeout = '60s'; SET enable_seqscan = on",
                      soon));
  return connection;
}

absl::Status BackupContext::with_progress(
    const std::string& description, int64_t tables,
    const std::function<absl::Status(const platform::DumpPrograms::OnTable&)>& step) const {
  const auto total = static_cast<uint64_t>(std::max<int64_t>(tables, 1));
  const absl::Status status = step([&](int started) {
    // The bar is complete only after the indexes have been built.
    console.progress({description, std::min(static_cast<uint64_t>(started), total - 1), total});
  });
  if (status.ok()) console.progress({description, total, total});
  console.end_progress();
  return status;
}

absl::StatusOr<DatabaseContents> read_contents(postgres::Connection& connection,
                                               base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto count, postgres::one<TableCount>(connection.query(kCountTables, {}, deadline)));
  DatabaseContents contents{.tables = count.tables};
  if (!count.is_shop) return contents;
  BOOKSTORE_ASSIGN_OR_RETURN(contents.schema_version, postgres::one<int64_t>(connection.query(
                                                          kNewestMigration, {}, deadline)));
  BOOKSTORE_ASSIGN_OR_RETURN(
      contents.cluster_id,
      platform::read_if_exists(connection, "executor.cluster", kStoredClusterId, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(contents.key_check, platform::stored_key_check(connection, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, connection.query(kCountOrdersByState, {}, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(contents.orders, postgres::by_key<int64_t>(rows));
  return contents;
}

absl::StatusOr<std::string> archive_checksum(const std::filesystem::path& folder,
                                             platform::StopSignal& stop) {
  const std::filesystem::path archive = folder / kBackupArchive;
  const platform::Fd file(open(archive.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.open()) return base::file_error("cannot read", archive);
  // Drops the cached pages, so that the check reads what the disk has stored.
  posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
  crypto::Sha256 hash;
  std::string buffer(1 << 20, '\0');
  while (!stop.requested()) {
    const ssize_t size = read(file.get(), buffer.data(), buffer.size());
    if (size < 0) return base::file_error("cannot read", archive);
    if (size == 0) return base::to_hex(hash.finish());
    hash.update({buffer.data(), static_cast<size_t>(size)});
  }
  return absl::CancelledError("interrupted");
}

absl::StatusOr<BackupManifest> open_backup(const std::filesystem::path& folder,
                                           platform::StopSignal& stop) {
  const auto text = base::read_file(folder / kBackupManifest);
  if (!text.ok())
    return base::annotate(text.status(), "expected a folder that './bookstore backup' wrote");
  auto manifest = parse_manifest(*text);
  if (!manifest.ok()) return base::annotate(manifest.status(), folder.string());
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string checksum, archive_checksum(folder, stop));
  if (checksum == manifest->sha256) return manifest;
  return absl::DataLossError((folder / kBackupArchive).string() +
                             " is damaged: its checksum differs from the manifest; use another "
                             "backup");
}

absl::Status load_backup(const std::filesystem::path& folder, const BackupManifest& manifest,
                         const std::string& url, const BackupContext& context) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto programs,
      platform::DumpPrograms::find(static_cast<int>(manifest.postgres_version), context.stop));
  BOOKSTORE_RETURN_IF_ERROR(context.with_progress(
      "load", manifest.contents.tables,
      [&](const auto& on_table) { return programs.load(folder / kBackupArchive, url, on_table); }));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, context.connect(url));
  BOOKSTORE_ASSIGN_OR_RETURN(const DatabaseContents loaded,
                             read_contents(*connection, context.deadline()));
  if (loaded == manifest.contents) return absl::OkStatus();
  return absl::DataLossError(absl::StrCat(
      "the loaded database differs from the manifest (", loaded.order_count(), " orders loaded, ",
      manifest.contents.order_count(), " expected); use another backup"));
}

absl::Status check_backup_schema(const std::filesystem::path& folder,
                                 const BackupManifest& manifest) {
  return postgres::check_schema_checksums(manifest.schema_checksums, "the backup",
                                          "--backup " + folder.string());
}

absl::Status with_platform_database(const platform::StateDir& state, const BackupContext& context,
                                    const DatabaseWork& work) {
  const auto endpoints = platform::read_endpoints(state.endpoints());
  if (platform::running_supervisor(state).has_value()) {
    BOOKSTORE_RETURN_IF_ERROR(endpoints.status());
    return work(endpoints->database);
  }
  const std::string external =
      endpoints.ok() && endpoints->database_is_external ? endpoints->database : "";
  if (external.empty() && !platform::has_embedded_database(state))
    return absl::NotFoundError(state.path().string() +
                               " has no database; pass --state DIR or --database URL");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto lock, platform::StateLock::take(state));
  BOOKSTORE_RETURN_IF_ERROR(platform::check_original_folder(state, external, /*moved=*/false));
  if (!external.empty()) return work(external);
  return platform::with_embedded_postgres(
      state, {}, context.stop, [&](const auto& server) { return work(server.shop_url()); });
}

absl::Status with_backup_database(const std::filesystem::path& folder,
                                  const BackupManifest& manifest, const BackupContext& context,
                                  const DatabaseWork& work) {
  return platform::with_temporary_postgres(context.stop, [&](const auto& server) {
    BOOKSTORE_RETURN_IF_ERROR(server.provision(context.clock, context.deadline()));
    BOOKSTORE_RETURN_IF_ERROR(load_backup(folder, manifest, server.shop_url(), context));
    return work(server.shop_url());
  });
}

std::string describe_backup(const BackupManifest& manifest) {
  return absl::StrCat("The backup holds the orders accepted before ", manifest.snapshot_time, " (",
                      manifest.contents.order_count(), " in all states) and no later ones.");
}

}  // namespace bookstore::cli
