#include "cli/catalogue/import_options.h"

#include <CLI/CLI.hpp>
#include <string>
#include <utility>

#include "catalogue/tables/table_source.h"
#include "cli/command_summary.h"
#include "cli/commands.h"
#include "platform/state/install_paths.h"

namespace bookstore::cli {
namespace {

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
Stock is the number of copies on the shelf, including held copies and excluding those of
completed orders. A quantity equal to that of the last import changes nothing, so a file
can safely be imported twice. Any other quantity is a new count; sales since the file was
written (or since --counted-at) are subtracted. An ONIX feed never changes the stock.

Examples:

  ./bookstore import feed.xml --currency EUR --country DE
  ./bookstore import list.xlsx --check --map 'Our price=price' --map 'Cost=ignore'
  ./bookstore import shelf.csv --counted-at '2026-03-14 18:00'

The exit code is 1 if a record is rejected or the file cannot be read to its end. Each
problem is reported with its line number, and the valid records are imported. Vectors for
search and suggestions are saved as they are computed, so running an interrupted import
again resumes it. docs/catalogue.md has the details.)";
}

constexpr char kExportHelp[] =
    R"(The file is CSV in UTF-8 with every field of every book, its cover URL and the copies that
are for sale. All rows are from the same moment, and the shop keeps selling meanwhile.

`import` reads the file back without loss. A stock number that you have not edited is not
a new count, so importing the file later does not restore sold copies.

Example:

  ./bookstore export catalogue.csv)";

}  // namespace

void add_import(CLI::App& app, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<ImportOptions>();
  options->state = platform::default_state_folder();
  CLI::App* const command = app.add_subcommand("import", command_summary("import"));
  command->add_option("file", options->file, "table or ONIX file to import")
      ->required()
      ->type_name("FILE");
  command->add_flag("--check,--dry-run", options->dry_run,
                    "dry run: show the changes without applying them");
  command->add_option("--counted-at", options->counted_at, "time of the stock count")
      ->type_name("TIME");
  command
      ->add_option("--currency", options->currency,
                   "currency of prices without one, and the choice among several, e.g. EUR")
      ->type_name("CODE");
  command
      ->add_option("--country", options->country,
                   "the shop's country, for ONIX prices that differ by country, e.g. DE")
      ->type_name("CODE");
  command->add_option("--map", options->mapping, "read a column as this field; may be repeated")
      ->allow_extra_args(false)
      ->type_name("COLUMN=FIELD");
  command->add_flag("--json", options->as_json, "print the report as JSON");
  command->add_flag("--recount", options->recount,
                    "apply every quantity as a new count, even if unchanged since the last import");
  command->add_flag("--only,--remove-missing", options->remove_missing,
                    "remove books that are not in the file from sale, e.g. the sample books");
  command->add_option("--state", options->state, "state folder of the platform")
      ->capture_default_str()
      ->type_name("DIR");
  command
      ->add_option("--database", options->database,
                   "import into this PostgreSQL database (libpq URL)")
      ->type_name("URL");
  command
      ->add_option(
          "--model", options->model,
          "compute the vectors locally, on all cores, with this sentence-transformers model")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command
      ->add_option("--multilingual-model", options->multilingual_model,
                   "also compute this model's vectors (default: the platform's, if any)")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "allow a model other than the pinned one");
  command->add_option("--precision", options->precision, "fp32 or int8 (default: the platform's)");
  command->callback([=] { *exit_code = import_file(*options); });
  command->footer(import_help());
}

void add_export(CLI::App& app, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<ExportOptions>();
  options->state = platform::default_state_folder();
  CLI::App* const command = app.add_subcommand("export", command_summary("export"));
  command->add_option("file", options->file, "file to write (default: standard output)")
      ->type_name("FILE.csv");
  command->add_option("--state", options->state, "state folder of the platform")
      ->capture_default_str()
      ->type_name("DIR");
  command
      ->add_option("--database", options->database, "export this PostgreSQL database (libpq URL)")
      ->type_name("URL");
  command->add_option("--backup", options->backup, "export a folder that 'backup' wrote")
      ->type_name("DIR");
  command->callback([=] { *exit_code = export_file(*options); });
  command->footer(kExportHelp);
}

}  // namespace bookstore::cli
