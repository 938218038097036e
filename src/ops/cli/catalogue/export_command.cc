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

struct ExportOptions {
  std::filesystem::path file;    // if empty or "-", standard output
  std::filesystem::path backup;  // if set, exported instead of the shop
};

using TextSink = std::function<absl::Status(std::string_view)>;
// Passes the CSV file to the sink in pieces, and returns a description such as "12 books".
using ExportSource = std::function<absl::StatusOr<std::string>(const TextSink&)>;

constexpr base::DurationMs kCatalogueExportTimeoutMs = 3'600'000;

// `name` is the stream's name in errors.
absl::StatusOr<std::string> export_to_stream(const ExportSource& source, FILE* stream,
                                             const std::filesystem::path& name) {
  return source([&](std::string_view text) {
    const bool written =
        std::fwrite(text.data(), 1, text.size(), stream) == text.size() && std::fflush(stream) == 0;
    return written ? absl::OkStatus() : base::file_error("write", name);
  });
}

// Replaces `path` only with a complete export. A device or pipe is written directly.
absl::StatusOr<std::string> export_to_path(const ExportSource& source,
                                           const std::filesystem::path& path) {
  std::error_code ignored;
  const bool direct =
      std::filesystem::is_other(path, ignored) || std::filesystem::is_symlink(path, ignored);
  const std::filesystem::path written = direct ? path.string() : path.string() + ".partial";
  FILE* const stream = std::fopen(written.c_str(), "we");
  if (stream == nullptr) return base::file_error("create", path);
  auto books = export_to_stream(source, stream, path);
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

absl::Status write_export(const ExportOptions& options, const ExportSource& source) {
  if (options.file.empty() || options.file == "-")
    return export_to_stream(source, stdout, "standard output").status();
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string books, export_to_path(source, options.file));
  terminal::Console(stderr).line(books + " written to " + options.file.string());
  return absl::OkStatus();
}

// Progress goes to stderr.
absl::StatusOr<std::string> export_database(const std::string& database, const TextSink& write) {
  const base::SystemClock clock;
  postgres::Pool pool({.conninfo = database, .connections_max = 1}, clock);
  const auto deadline = base::Deadline::after(clock, kCatalogueExportTimeoutMs);
  BOOKSTORE_RETURN_IF_ERROR(mark_unavailable(pool.acquire(deadline).status()));
  terminal::Console console(stderr);
  const auto books = catalogue::export_catalogue(
      pool, deadline,
      [&](std::string_view text) {
        console.end_progress();
        return write(text);
      },
      [&](const base::Progress& progress) {
        if (console.terminal()) console.progress(progress);
      });
  console.end_progress();
  if (!books.ok()) return books.status();
  return std::to_string(*books) + (*books == 1 ? " book" : " books");
}

absl::StatusOr<std::string> download_catalogue(Shop& shop, const TextSink& write) {
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient* const client, shop.admin());
  client->allow_slow_responses();
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, client->get_text("/catalogue/export"));
  BOOKSTORE_RETURN_IF_ERROR(write(text));
  return terminal::format_bytes(text.size());
}

// The schema files are not checked, because this is how a catalogue leaves a refused database.
absl::Status run_export(Shop& shop, const ExportOptions& options) {
  const auto write = [&](const std::string& url) {
    return write_export(options, std::bind_front(export_database, url));
  };
  const platform::StateDir state(shop.state);
  if (options.backup.empty()) {
    if (!shop.url.empty())
      return write_export(options, std::bind_front(download_catalogue, std::ref(shop)));
    if (!shop.database.empty()) return write(shop.database);
    if (const auto running = shop.local(); running.ok()) return write(running->database);
  }
  platform::StopSignal stop;
  terminal::Console console(stderr);
  const BackupContext context{console, stop};
  if (options.backup.empty()) return with_platform_database(state, context, write);
  BOOKSTORE_ASSIGN_OR_RETURN(const BackupManifest manifest, open_backup(options.backup, stop));
  return with_backup_database(options.backup, manifest, context, write);
}

constexpr char kExportHelp[] =
    R"(The file is CSV in UTF-8 with every field of every book, its cover URL and the copies that
are for sale. All rows are from the same moment, and the shop keeps selling meanwhile.

`import` reads the file back without loss. A stock number that you have not edited is not
a new count, so importing the file later does not restore sold copies. With --url, the
file is limited to 32 MiB.

Example:

  ./bookstore export catalogue.csv)";

}  // namespace

void add_export(CommandLine& line) {
  auto& options = line.make<ExportOptions>();
  CLI::App* const command = line.add("export", kState | kDatabase | kOrUrl,
                                     [&](Shop& shop) { return run_export(shop, options); });
  command->add_option("file", options.file, "file to write (default: standard output)")
      ->type_name("FILE.csv");
  command->add_option("--backup", options.backup, "export a folder that 'backup' wrote")
      ->type_name("DIR");
  command->footer(kExportHelp);
}

}  // namespace bookstore::cli
