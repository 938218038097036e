#include "cli/catalogue/import_options.h"

#include <CLI/CLI.hpp>
#include <string>

#include "catalogue/import/book_csv.h"
#include "cli/command_summary.h"
#include "cli/commands.h"
#include "platform/state/install_paths.h"

namespace bookstore::cli {
namespace {

std::string import_help() {
  return "A table that works:\n\n"
         "  id;isbn;title;author;price;currency;qty\n"
         "  b-17;0-306-40615-2;The Pocket Atlas;;12,50;EUR;7\n"
         "  b-18;;Two Rivers;Mara Lind;9,90;EUR;\n\n"
         "Columns are found by name, in any order and case; others are named and not read. "
         "Needed:\n"
         "id (or isbn), and for new books title, price (or price_minor: 1250 for 12.50) and "
         "currency\n"
         "(or a price that names it, or --currency EUR for all). What a table has no column for, "
         "or leaves empty, stays as it "
         "is;\n"
         "a count of the shelf is two columns: isbn;qty. Each column and its other names:\n" +
         catalogue::BookTable::describe_names() +
         "\nCommas, semicolons or tabs; UTF-8, UTF-16 or Windows-1252. Several authors or "
         "subjects\n"
         "are separated by ';' (in quotes where that separates columns). Languages: en, eng, "
         "English.\n\n"
         "Stock is what stands on the shelf, held copies included, copies of completed orders not. "
         "A\n"
         "number that the book's last import already had changes nothing, so a file can be "
         "imported\n"
         "twice; another one is a new count, less what was sold since the file was written. If "
         "the\n"
         "shelf was counted earlier, say so:\n\n"
         "  ./bookstore import shelf.csv --check --counted-at '2026-03-14 18:00'\n\n"
         "A line that is no book is refused with its number and the reason, and the rest goes in; "
         "the\n"
         "exit code is then 1. The vectors that searches and suggestions need are computed in "
         "steps\n"
         "that are kept: an import that was stopped goes on when it is started again.";
}

}  // namespace

void add_import(CLI::App& app, const std::shared_ptr<int>& exit_code) {
  auto options = std::make_shared<ImportOptions>();
  options->state = platform::default_state_folder();
  CLI::App* const command = app.add_subcommand("import", command_summary("import"));
  command->add_option("file", options->file, "the table, saved as CSV")
      ->required()
      ->type_name("FILE.csv");
  command->add_flag("--check", options->check, "tell what would change, and change nothing");
  command->add_option("--counted-at", options->counted_at, "when the shelf was counted")
      ->type_name("TIME");
  command->add_option("--currency", options->currency, "of prices that name none: EUR")
      ->type_name("CODE");
  command->add_flag("--recount", options->recount,
                    "every number is a new count, also those of the last import");
  command->add_flag("--only", options->only,
                    "sell the books of this table and no others: a first import takes the sample "
                    "books away by it");
  command->add_option("--state", options->state, "where the platform keeps its data")
      ->capture_default_str()
      ->type_name("DIR");
  command->add_option("--database", options->database, "load into this PostgreSQL (libpq URL)")
      ->type_name("URL");
  command
      ->add_option("--model", options->model,
                   "compute the vectors here, on every core (a sentence-transformers folder)")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options->own_model, "the model is not the pinned one");
  command->add_option("--precision", options->precision, "fp32 or int8 (default: the platform's)");
  command->callback([=] { *exit_code = import_file(*options); });
  command->footer(import_help());
}

}  // namespace bookstore::cli
