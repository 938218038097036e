#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "catalogue/files/import_file.h"
#include "catalogue/price.h"
#include "catalogue/tables/table_source.h"
#include "cli/catalogue/import_report_text.h"
#include "cli/commands.h"
#include "cli/operators/record_command.h"
#include "platform/state/install_paths.h"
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
    return exit_error(kExitUsage, "--currency must be an ISO 4217 code such as EUR");
  const auto country = catalogue::read_country(options.country);
  if (!options.country.empty() && !country)
    return exit_error(kExitUsage, "--country must be a two-letter code such as DE");
  catalogue::SourceOptions source{currency.value_or(""), country.value_or(""), clock.wall_ms()};
  for (const std::string& text : options.mapping) {
    const auto mapping = catalogue::read_mapping(text);
    if (!mapping)
      return exit_error(kExitUsage, "--map " + text + ": must have the form COLUMN=FIELD");
    source.mapping.push_back(*mapping);
  }
  return source;
}

absl::StatusOr<base::WallMs> time_of_count(const ImportOptions& options, const base::Clock& clock) {
  if (options.counted_at.empty()) {
    struct stat file {};
    if (stat(options.file.c_str(), &file) != 0) return clock.wall_ms();
    const auto saved_ms =
        base::WallMs{file.st_mtim.tv_sec} * 1'000 + file.st_mtim.tv_nsec / 1'000'000;
    constexpr base::DurationMs kClockSkewMaxMs = 300'000;
    if (saved_ms <= clock.wall_ms() + kClockSkewMaxMs) return saved_ms + kTickMs;
    return exit_error(
        kExitUsage,
        options.file.string() +
            " is dated in the future; give the time of its stock count with --counted-at");
  }
  const auto time_ms = terminal::parse_local_time(options.counted_at);
  if (!time_ms)
    return exit_error(kExitUsage, "--counted-at must be a time such as '2026-03-14 18:00'");
  if (*time_ms > clock.wall_ms())
    return exit_error(kExitUsage, "--counted-at " + options.counted_at + " is in the future");
  return *time_ms;
}

// Returns the target database, embedding precision and multilingual model. With --database, the
// last two can come only from the options, because there is no state folder to read them from.
absl::StatusOr<platform::Endpoints> import_target(const Shop& shop, const ImportOptions& options) {
  platform::Endpoints target;
  target.database = shop.database;
  if (shop.database.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(target, shop.local());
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
  setpriority(PRIO_PROCESS, 0, 19);  // Yields to the shop. The encoding threads inherit this.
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
    record_command(pool.conninfo(), "catalogue.import",
                   catalogue::import_audit_target(options.file.filename().string(), report),
                   report.ok() && report->read_error.empty());
  }
  if (report.ok()) return report;
  return absl::Status(
      report.status().code(),
      options.file.string() + ": " + catalogue::displayable(base::str(report.status().message())));
}

// Returns kExitFailure if a record was rejected or the file could not be read to its end. The valid
// records have still been imported.
int print_import(const Shop& shop, const json::Value& report, const ImportOptions& options,
                 base::WallMs counted_at_ms) {
  terminal::Console console(stdout);
  if (shop.as_json) {
    console.line(json::write(report));
  } else {
    print_import_report(report, options, counted_at_ms, console);
  }
  print_import_warnings(report, options);
  return is_complete_import(report) ? kExitSuccess : kExitFailure;
}

// Imports through the admin API. The suggestions service computes the vectors later.
Outcome upload_catalogue(Shop& shop, const ImportOptions& options,
                         const catalogue::SourceOptions& source, base::WallMs counted_at_ms) {
  constexpr size_t kUploadBytesMax = 4 << 20;  // The admin API's limit.
  if (options.remove_missing)
    return exit_error(kExitUsage, "--only needs --state or --database instead of --url");
  if (std::error_code error;
      std::filesystem::file_size(options.file, error) > kUploadBytesMax && !error)
    return absl::OutOfRangeError("a file above 4 MiB needs --state or --database instead of --url");
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string contents,
                             base::read_file(options.file, kUploadBytesMax));
  std::string path = absl::StrCat("/catalogue/import?dry_run=", options.dry_run ? "true" : "false",
                                  "&recount=", options.recount ? "true" : "false");
  // The API refuses a time in the future, which a new file has because of kTickMs.
  if (counted_at_ms < source.now_ms) absl::StrAppend(&path, "&counted_at_ms=", counted_at_ms);
  path += "&file_name=" + http::percent_encode(options.file.filename().string());
  if (!source.currency.empty()) path += "&currency=" + source.currency;
  if (!source.country.empty()) path += "&country=" + source.country;
  for (const std::string& mapping : options.mapping)
    path += "&map=" + http::percent_encode(mapping);
  BOOKSTORE_ASSIGN_OR_RETURN(AdminClient* const client, shop.admin());
  client->allow_slow_responses();
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value report,
                             body_of(client->upload(path, "application/octet-stream", contents)));
  return print_import(shop, report, options, counted_at_ms);
}

Outcome import_file(Shop& shop, const ImportOptions& options) {
  const base::SystemClock clock;
  if (access(options.file.c_str(), R_OK) != 0) return base::file_error("open", options.file);
  BOOKSTORE_ASSIGN_OR_RETURN(const base::WallMs counted_at_ms, time_of_count(options, clock));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto source, import_source_options(options, clock));
  if (!shop.url.empty()) return upload_catalogue(shop, options, source, counted_at_ms);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto target, import_target(shop, options));
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  terminal::Console console(shop.as_json ? stderr : stdout);
  BOOKSTORE_ASSIGN_OR_RETURN(const auto loaders, open_loaders(options, target, *pool));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto report,
                             run_import(options, source, counted_at_ms, *pool, console));
  json::Object fields = catalogue::import_report_json(report, options.dry_run, SIZE_MAX);
  if (options.remove_missing) fields["may_lack_books"] = report.source.may_lack_books;
  const int exit_code = print_import(shop, fields, options, counted_at_ms);
  // After the report, because this takes far longer and the books are already on sale.
  if (report.read_error.empty())
    BOOKSTORE_RETURN_IF_ERROR(compute_import_vectors(loaders, console));
  return exit_code;
}

// Returns the field names as indented lines.
std::string field_name_lines() {
  constexpr size_t kWidth = 88;
  std::string lines, line = " ";
  for (const std::string& name : catalogue::table_field_names()) {
    if (line.size() + name.size() > kWidth) lines += std::exchange(line, " ") + "\n";
    line += " " + name;
  }
  return lines + line + "\n";
}

std::string import_help() {
  return R"(The format is recognised from the content:

  ONIX for Books 2.1, 3.0 and 3.1, with reference or short tags
  Exports of Shopify, WooCommerce, Square, Amazon listings, HomeBase and `export`
  Any other table as .xlsx, or as text in UTF-8, UTF-16 or Windows-1252:

  id;isbn;title;author;price;currency;qty
  b-17;0-306-40615-2;The Pocket Atlas;;12,50;EUR;7
  b-18;;Two Rivers;Mara Lind;9,90;EUR;

Columns are matched by name or a common alias, in any order and case. Every row needs id
(or isbn). New books also need title, price and currency (as a column, in the price, or
from --currency). Missing columns and empty cells keep their current values, so a stock
count needs only isbn;qty. --check shows how each column is read, and --map changes it.
The fields are "ignore" and:

)" + field_name_lines() +
         R"(
Stock is the number of copies on hand when the file was written (or at --counted-at),
including those that are sold but not yet shipped. Later shipments and returns adjust it. A
quantity equal to that of the last import never adds copies, so a file can be imported
again. An ONIX feed never changes the stock.

Examples:

  ./bookstore import feed.xml --currency EUR --country DE
  ./bookstore import list.xlsx --check --map 'Our price=price' --map 'Cost=ignore'
  ./bookstore import shelf.csv --counted-at '2026-03-14 18:00'

The exit code is 1 if a record is rejected or the file cannot be read to its end. Each
problem is reported with its line number, and the valid records are imported. Vectors for
search and suggestions are saved as they are computed, so running an interrupted import
again resumes it. With --url, the file is limited to 4 MiB and the shop computes the vectors.
docs/catalogue.md has the details.)";
}

}  // namespace

void add_import(CommandLine& line) {
  auto& options = line.make<ImportOptions>();
  CLI::App* const command = line.add("import", kUsesDatabase | kOrUrl,
                                     [&](Shop& shop) { return import_file(shop, options); });
  command->add_option("file", options.file, "table or ONIX file to import")
      ->required()
      ->type_name("FILE");
  command->add_flag("--check,--dry-run", options.dry_run,
                    "dry run: show the changes without applying them");
  command->add_option("--counted-at", options.counted_at, "time of the stock count")
      ->type_name("TIME");
  command
      ->add_option("--currency", options.currency,
                   "currency of prices without one, and the choice among several, e.g. EUR")
      ->type_name("CODE");
  command
      ->add_option("--country", options.country,
                   "the shop's country, for ONIX prices that differ by country, e.g. DE")
      ->type_name("CODE");
  command->add_option("--map", options.mapping, "read a column as this field; may be repeated")
      ->allow_extra_args(false)
      ->type_name("COLUMN=FIELD");
  command->add_flag("--recount", options.recount,
                    "apply every quantity as a new count, even if unchanged since the last import");
  command->add_flag("--only,--remove-missing", options.remove_missing,
                    "take books that are not in the file off sale, and delete those of them that "
                    "have no copies, edits or uploads");
  command
      ->add_option(
          "--model", options.model,
          "compute the vectors locally, on all cores, with this sentence-transformers model")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command
      ->add_option("--multilingual-model", options.multilingual_model,
                   "also compute this model's vectors (default: the platform's, if any)")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options.own_model, "allow a model other than the pinned one");
  command->add_option("--precision", options.precision, "fp32 or int8 (default: the platform's)")
      ->check(CLI::IsMember({"fp32", "int8"}).description(""));
  command->footer(import_help());
}

}  // namespace bookstore::cli
