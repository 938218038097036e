#include <unistd.h>

#include <cstdio>

#include "base/file.h"
#include "base/status.h"
#include "catalogue/files/export.h"
#include "cli/commands.h"
#include "cli/recovery/backup_folder.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

constexpr base::DurationMs kCatalogueExportTimeoutMs = 3'600'000;

// `name` is the stream's name in errors. Progress goes to stderr.
absl::StatusOr<uint64_t> export_to_stream(postgres::Pool& pool, FILE* stream,
                                          const std::filesystem::path& name) {
  terminal::Console console(stderr);
  const auto books = catalogue::export_catalogue(
      pool, base::Deadline::after(pool.clock(), kCatalogueExportTimeoutMs),
      [&](std::string_view text) {
        if (stream == stdout) console.end_progress();
        const bool written = std::fwrite(text.data(), 1, text.size(), stream) == text.size() &&
                             std::fflush(stream) == 0;
        return written ? absl::OkStatus() : base::file_error("write", name);
      },
      [&](const base::Progress& progress) {
        if (console.terminal()) console.progress(progress);
      });
  console.end_progress();
  return books;
}

// Replaces `path` only with a complete export. A device or pipe is written directly.
absl::StatusOr<uint64_t> export_to_path(postgres::Pool& pool, const std::filesystem::path& path) {
  std::error_code ignored;
  const bool direct =
      std::filesystem::is_other(path, ignored) || std::filesystem::is_symlink(path, ignored);
  const std::filesystem::path written = direct ? path.string() : path.string() + ".partial";
  FILE* const stream = std::fopen(written.c_str(), "we");
  if (stream == nullptr) return base::file_error("create", path);
  const auto books = export_to_stream(pool, stream, path);
  absl::Status status = books.status();
  if (status.ok() && !direct) {
    status = fsync(fileno(stream)) == 0 ? base::rename_durably(written, path)
                                        : base::file_error("write", path);
  }
  std::fclose(stream);
  if (status.ok()) return books;
  if (!direct) std::filesystem::remove(written, ignored);
  return status;
}

absl::Status export_database(const std::string& database, const ExportOptions& options) {
  const base::SystemClock clock;
  postgres::Pool pool({.conninfo = database, .connections_max = 1}, clock);
  const bool to_stdout = options.file.empty() || options.file == "-";
  const auto books = to_stdout ? export_to_stream(pool, stdout, "standard output")
                               : export_to_path(pool, options.file);
  if (!books.ok()) return books.status();
  if (!to_stdout) {
    terminal::Console(stderr).line(std::to_string(*books) + (*books == 1 ? " book" : " books") +
                                   " written to " + options.file.string());
  }
  return absl::OkStatus();
}

// The schema files are not checked, because this is how a catalogue leaves a refused database.
absl::Status run_export(const ExportOptions& options) {
  const auto write = [&](const std::string& url) { return export_database(url, options); };
  const platform::StateDir state(options.state);
  if (options.backup.empty()) {
    if (!options.database.empty()) return write(options.database);
    if (const auto running = platform::running_endpoints(state); running.ok())
      return write(running->database);
  }
  platform::StopSignal stop;
  terminal::Console console(stderr);
  const BackupContext context{console, stop};
  if (options.backup.empty()) return with_platform_database(state, context, write);
  BOOKSTORE_ASSIGN_OR_RETURN(const BackupManifest manifest, open_backup(options.backup, stop));
  return with_backup_database(options.backup, manifest, context, write);
}

}  // namespace

int export_file(const ExportOptions& options) {
  const absl::Status status = run_export(options);
  return status.ok() ? 0 : terminal::fail(status);
}

}  // namespace bookstore::cli
