#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "base/file.h"
#include "base/status.h"
#include "catalogue/files/import_file.h"
#include "catalogue/price.h"
#include "cli/catalogue/import_report_text.h"
#include "cli/commands.h"
#include "cli/operators/record_command.h"
#include "postgres/schema_version.h"
#include "suggestions/vectors/vector_loader.h"
#include "terminal/console.h"
#include "terminal/local_time.h"

namespace bookstore::cli {
namespace {

// Formats e.g. "100000 vectors computed by this import in 9 min 10 s (182/s), 340 already computed;
// index built in 40 s".
std::string format_summary(const suggestions::LoadedVectors& loaded) {
  std::string text = std::to_string(loaded.computed) + " vectors computed by this import";
  if (loaded.computed > 0) {
    const auto per_s = loaded.computed * 1'000 /
                       static_cast<uint64_t>(std::max<base::DurationMs>(1, loaded.computed_ms));
    text += " in " + terminal::format_duration(loaded.computed_ms) + " (" + std::to_string(per_s) +
            "/s)";
  }
  text += ", " + std::to_string(loaded.up_to_date) + " already computed";
  if (loaded.indexed) text += "; index built in " + terminal::format_duration(loaded.index_ms);
  return text;
}

// File times are rounded down to the last kernel tick. Adding one tick keeps a sale made just
// before the file was written from appearing to be later.
constexpr base::DurationMs kTickMs = 10;

// Prints a warning to stderr, separate from the report.
void print_warning(const std::string& message) {
  std::fprintf(stderr, "%s\n", message.c_str());
}

absl::StatusOr<catalogue::SourceOptions> import_source_options(const ImportOptions& options,
                                                               const base::Clock& clock) {
  const auto currency = catalogue::read_currency(options.currency);
  if (!options.currency.empty() && !currency)
    return absl::InvalidArgumentError("--currency must be an ISO 4217 code such as EUR");
  const auto country = catalogue::read_country(options.country);
  if (!options.country.empty() && !country)
    return absl::InvalidArgumentError("--country must be a two-letter code such as DE");
  catalogue::SourceOptions source{currency.value_or(""), country.value_or(""), clock.wall_ms()};
  for (const std::string& text : options.mapping) {
    const auto mapping = catalogue::read_mapping(text);
    if (!mapping)
      return absl::InvalidArgumentError("--map " + text + ": must have the form COLUMN=FIELD");
    source.mapping.push_back(*mapping);
  }
  return source;
}

absl::StatusOr<base::WallMs> time_of_count(const ImportOptions& options, const base::Clock& clock) {
  if (options.counted_at.empty()) {
    struct stat file {};
    if (stat(options.file.c_str(), &file) != 0) return clock.wall_ms();
    return base::WallMs{file.st_mtim.tv_sec} * 1'000 + file.st_mtim.tv_nsec / 1'000'000 + kTickMs;
  }
  const auto time_ms = terminal::parse_local_time(options.counted_at);
  if (!time_ms)
    return absl::InvalidArgumentError("--counted-at must be a time such as '2026-03-14 18:00'");
  if (*time_ms > clock.wall_ms())
    return absl::InvalidArgumentError("--counted-at " + options.counted_at + " is in the future");
  return *time_ms;
}

// Returns the target database, embedding precision and multilingual model. With --database, the
// last two can come only from the options, because there is no state folder to read them from.
absl::StatusOr<platform::Endpoints> target(const ImportOptions& options) {
  platform::Endpoints target;
  target.database = options.database;
  if (options.database.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(target,
                               platform::running_endpoints(platform::StateDir(options.state)));
  }
  if (!options.precision.empty()) target.precision = options.precision;
  if (!options.multilingual_model.empty()) target.multilingual_model = options.multilingual_model;
  return target;
}

struct LabelledLoader {
  std::string label;  // Precedes the summary.
  std::unique_ptr<suggestions::VectorLoader> loader;
};

// Loads the models whose vectors this import computes.
absl::StatusOr<std::vector<LabelledLoader>> open_loaders(const ImportOptions& options,
                                                         const platform::Endpoints& target,
                                                         postgres::Pool& pool) {
  std::vector<LabelledLoader> loaders;
  if (options.model.empty() || options.dry_run) return loaders;
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto loader,
      suggestions::VectorLoader::open(
          {.folder = options.model, .own = options.own_model, .precision = target.precision},
          target.database, pool));
  loaders.push_back({"", std::move(loader)});
  if (target.multilingual_model.empty()) return loaders;
  auto multilingual =
      suggestions::VectorLoader::open({.folder = target.multilingual_model,
                                       .precision = target.precision,
                                       .manifest = &embedding::kMultilingualMiniLmL12V2},
                                      target.database, pool);
  if (multilingual.ok())
    loaders.push_back({"multilingual model: ", *std::move(multilingual)});
  else
    print_warning("importing without the multilingual model: " +
                  base::describe(multilingual.status()));
  return loaders;
}

absl::Status compute_import_vectors(const std::vector<LabelledLoader>& loaders,
                                    terminal::Console& console) {
  for (const LabelledLoader& model : loaders) {
    const auto loaded =
        model.loader->run([&](const base::Progress& progress) { console.progress(progress); });
    console.end_progress();
    if (!loaded.ok()) return loaded.status();
    console.line(model.label + format_summary(*loaded));
  }
  return absl::OkStatus();
}

// Imports the file and records that in the audit log. An error names the file.
absl::StatusOr<catalogue::ImportReport> run_import(const ImportOptions& options,
                                                   const catalogue::SourceOptions& source,
                                                   base::WallMs counted_at_ms, postgres::Pool& pool,
                                                   terminal::Console& console) {
  std::ifstream input(options.file, std::ios::binary);
  if (!input) return base::file_error("open", options.file);
  if (input.peek(); input.bad()) return base::file_error("read", options.file);
  std::error_code no_size;
  const uint64_t size_bytes = std::filesystem::file_size(options.file, no_size);
  auto report =
      catalogue::import_file(input, no_size ? 0 : size_bytes, source, pool, pool.clock(),
                             {.counted_at_ms = counted_at_ms,
                              .recount = options.recount,
                              .dry_run = options.dry_run,
                              .remove_missing = options.remove_missing},
                             [&](const base::Progress& progress) { console.progress(progress); });
  console.end_progress();
  if (!options.dry_run) {
    record_command(pool.conninfo(), "catalogue.import", "",
                   report.ok() && report->read_error.empty());
  }
  if (report.ok()) return report;
  return absl::Status(
      report.status().code(),
      options.file.string() + ": " + catalogue::displayable(base::str(report.status().message())));
}

}  // namespace

int import_file(const ImportOptions& options) {
  const base::SystemClock clock;
  if (access(options.file.c_str(), R_OK) != 0)
    return terminal::fail(base::file_error("open", options.file));
  const auto counted_at_ms = time_of_count(options, clock);
  if (!counted_at_ms.ok()) return terminal::fail(counted_at_ms.status());
  const auto source = import_source_options(options, clock);
  if (!source.ok()) return terminal::fail(source.status());
  const auto platform = target(options);
  if (!platform.ok()) return terminal::fail(platform.status());
  postgres::Pool pool({.conninfo = platform->database, .connections_max = 2}, clock);
  if (const absl::Status schema = postgres::check_schema_files(pool); !schema.ok())
    return terminal::fail(schema);
  terminal::Console console(options.as_json ? stderr : stdout);
  const auto loaders = open_loaders(options, *platform, pool);
  if (!loaders.ok()) return terminal::fail(loaders.status());
  const auto report = run_import(options, *source, *counted_at_ms, pool, console);
  if (!report.ok()) return terminal::fail(base::str(report.status().message()));
  if (options.as_json) {
    terminal::Console(stdout).line(
        json::write(catalogue::import_report_json(*report, options.dry_run, SIZE_MAX)));
  } else {
    print_import_report(*report, options, *counted_at_ms, console);
  }
  print_import_warnings(*report, options);
  if (!report->read_error.empty()) return 1;
  // After the report, because this takes far longer and the books are already on sale.
  const absl::Status computed = compute_import_vectors(*loaders, console);
  if (!computed.ok()) return terminal::fail(computed);
  return report->complete() ? 0 : 1;
}

}  // namespace bookstore::cli
