#include "cli/recovery/backup_command.h"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>

#include "absl/cleanup/cleanup.h"
#include "base/file.h"
#include "base/status.h"
#include "cli/commands.h"
#include "keys/platform_key.h"
#include "platform/options.h"
#include "platform/state/endpoints.h"
#include "postgres/decode.h"
#include "postgres/schema_version.h"

namespace bookstore::cli {
namespace {

namespace fs = std::filesystem;

// now() is the start of the transaction, which precedes its snapshot.
constexpr postgres::Statement kExportSnapshot{
    "SELECT pg_export_snapshot() AS snapshot, date_trunc('milliseconds', now()) AS time, "
    " current_setting('server_version_num')::int / 10000 AS major_version"};

struct ExportedSnapshot {
  std::string snapshot;
  base::WallMs time_ms = 0;
  int major_version = 0;
};
BOOST_DESCRIBE_STRUCT(ExportedSnapshot, (), (snapshot, time_ms, major_version))

// Writes the archive and the manifest of one snapshot to `folder`.
absl::Status write_snapshot(const std::string& url, const fs::path& folder,
                            const BackupContext& context) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto connection, context.connect(url));
  BOOKSTORE_RETURN_IF_ERROR(postgres::check_schema_files(*connection, context.deadline()));
  BOOKSTORE_RETURN_IF_ERROR(
      connection->run("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", context.deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto exported, postgres::one<ExportedSnapshot>(connection->query(
                                                      kExportSnapshot, {}, context.deadline())));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto programs,
                             platform::DumpPrograms::find(exported.major_version, context.stop));
  BackupManifest manifest{.snapshot_time = base::format_rfc3339(exported.time_ms),
                          .postgres_version = programs.major_version()};
  BOOKSTORE_ASSIGN_OR_RETURN(manifest.contents, read_contents(*connection, context.deadline()));
  if (manifest.contents.schema_version == 0)
    return absl::FailedPreconditionError("the database contains no shop; check --database");
  BOOKSTORE_ASSIGN_OR_RETURN(manifest.schema_checksums,
                             postgres::applied_schema_checksums(*connection, context.deadline()));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto selection,
                             platform::DumpPrograms::select(*connection, context.deadline()));
  if (programs.major_version() > exported.major_version)
    context.console.line(absl::StrCat(
        "WARNING: pg_dump is newer than the server, so a restore may need PostgreSQL ",
        programs.major_version(), "; to avoid that, install PostgreSQL ", exported.major_version));
  const fs::path archive = folder / kBackupArchive;
  BOOKSTORE_RETURN_IF_ERROR(
      base::write_file(archive, "", {.mode = 0600}));  // pg_dump keeps the mode
  BOOKSTORE_RETURN_IF_ERROR(
      context.with_progress("dump", manifest.contents.tables, [&](const auto& on_table) {
        return programs.dump(url, exported.snapshot, selection, archive, on_table);
      }));
  BOOKSTORE_ASSIGN_OR_RETURN(manifest.sha256, archive_checksum(folder, context.stop));
  return base::write_file(folder / kBackupManifest, json::write(manifest_json(manifest)) + "\n",
                          {.mode = 0600});
}

absl::StatusOr<BackupManifest> verify_backup(const fs::path& folder, bool quick,
                                             const BackupContext& context) {
  BOOKSTORE_ASSIGN_OR_RETURN(BackupManifest manifest, open_backup(folder, context.stop));
  // A backup that `restore` would refuse must not be reported as verified.
  BOOKSTORE_RETURN_IF_ERROR(check_backup_schema(folder, manifest));
  if (quick) {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto programs,
        platform::DumpPrograms::find(static_cast<int>(manifest.postgres_version), context.stop));
    BOOKSTORE_RETURN_IF_ERROR(context.with_progress(
        "read", manifest.contents.tables,
        [&](const auto& on_table) { return programs.read(folder / kBackupArchive, on_table); }));
    return manifest;
  }
  absl::Status loaded =
      with_backup_database(folder, manifest, context, [](const auto&) { return absl::OkStatus(); });
  if (loaded.ok()) return manifest;
  if (absl::IsCancelled(loaded) || absl::IsDataLoss(loaded)) return loaded;
  return base::annotate(loaded, "the trial restore under /tmp failed (--quick omits it)");
}

absl::StatusOr<BackupManifest> create_backup(const BackupOptions& options, const fs::path& folder,
                                             const BackupContext& context) {
  if (options.database.empty())
    BOOKSTORE_RETURN_IF_ERROR(platform::check_folder_schema(platform::StateDir(options.state)));
  std::error_code error;
  if (fs::exists(folder, error) &&
      !(fs::is_directory(folder, error) && fs::is_empty(folder, error)))
    return absl::AlreadyExistsError(folder.string() + " already exists; choose a new folder");
  fs::create_directories(folder.parent_path(), error);
  errno = error.value();
  std::string partial = folder.string() + ".partial-XXXXXX";
  if (error || mkdtemp(partial.data()) == nullptr) return base::file_error("cannot create", folder);
  const absl::Cleanup remove_partial = [&] { fs::remove_all(partial, error); };
  const auto write = [&](const std::string& url) { return write_snapshot(url, partial, context); };
  BOOKSTORE_RETURN_IF_ERROR(
      options.database.empty()
          ? with_platform_database(platform::StateDir(options.state), context, write)
          : write(options.database));
  BOOKSTORE_ASSIGN_OR_RETURN(BackupManifest manifest,
                             verify_backup(partial, options.quick, context));
  BOOKSTORE_RETURN_IF_ERROR(base::rename_durably(partial, folder));
  return manifest;
}

std::string key_backup_advice(const BackupOptions& options, const BackupManifest& manifest) {
  const std::string advice = "The platform key is not in the backup, and 'restore' needs it. ";
  const fs::path file = platform::StateDir(options.state).key_file();
  const auto key = keys::load_platform_key_file(file);
  const std::string& expected = manifest.contents.key_check;
  if (key.ok() && (expected.empty() || keys::key_check_value(*key) == expected))
    return advice + "Back up " + file.string() + " separately.";
  return advice + "It is not in " + file.string() +
         "; back up the orchestrators' --key-file or BOOKSTORE_PLATFORM_KEY separately.";
}

// Inherited by pg_dump and the trial restore, so that they do not delay checkouts. It must be well
// above the niceness of suggestions (platform/service_specs.cc).
constexpr int kBackupNiceness = 19;

constexpr char kBackupFooter[] =
    "Writes one consistent snapshot of the database with pg_dump, whether the shop is selling or\n"
    "stopped, and verifies it by restoring it into a temporary database under /tmp. DIR appears\n"
    "only after that has succeeded, and is never overwritten.\n"
    "The backup contains customer data, but not the platform key: back up platform.key from the\n"
    "state folder separately.\n\n"
    "Examples:\n"
    "  ./bookstore backup /backup/shop-$(date +%F)\n"
    "  ./bookstore backup --verify /backup/shop-2026-12-26";

Outcome backup_main(const Shop& shop, BackupOptions options) {
  options.state = shop.state;
  if (shop.database != platform::kPrivateDatabase) options.database = shop.database;
  [[maybe_unused]] const int niceness = nice(kBackupNiceness);
  platform::StopSignal stop;
  terminal::Console console(shop.as_json ? stderr : stdout);
  const auto manifest = run_backup(options, {console, stop});
  if (!manifest.ok())
    return options.database.empty() ? manifest.status() : mark_unavailable(manifest.status());
  if (shop.as_json) print_json(manifest_json(*manifest));
  return 0;
}

}  // namespace

absl::StatusOr<BackupManifest> run_backup(const BackupOptions& options,
                                          const BackupContext& context) {
  // StateDir resolves links and relative paths; parent_path() then removes a trailing slash.
  const fs::path folder = (platform::StateDir(options.folder).path() / "").parent_path();
  auto manifest = options.verify_only ? verify_backup(folder, options.quick, context)
                                      : create_backup(options, folder, context);
  if (!manifest.ok())
    return base::annotate(manifest.status(),
                          options.verify_only ? "verification failed" : "no backup was written");
  std::error_code ignored;
  context.console.line(
      (options.verify_only ? "Verified " : "Wrote and verified ") + folder.string() + " (" +
      terminal::format_bytes(fs::file_size(folder / kBackupArchive, ignored)) +
      (options.quick ? ", read back without a trial restore)." : ", with a trial restore)."));
  context.console.line(describe_backup(*manifest));
  if (!options.verify_only) context.console.line(key_backup_advice(options, *manifest));
  return manifest;
}

void add_backup(CommandLine& line) {
  auto& options = line.make<BackupOptions>();
  CLI::App* const command =
      line.add("backup", kUsesDatabase, [&](Shop& shop) { return backup_main(shop, options); });
  command->add_option("folder", options.folder, "new folder for the backup")
      ->required()
      ->type_name("DIR");
  command->add_flag("--verify", options.verify_only, "verify the existing backup in DIR")
      ->excludes("--database");
  command->add_flag("--quick", options.quick,
                    "verify by reading the whole archive, without a temporary database");
  command->footer(kBackupFooter);
}

}  // namespace bookstore::cli
