#include <cstdio>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status.h"
#include "cli/commands.h"
#include "cli/demo/shop_client.h"
#include "cli/operators/record_command.h"
#include "cli/suggestions/study_options.h"
#include "json/json.h"
#include "suggestions/weight_store.h"
#include "terminal/console.h"
#include "terminal/local_time.h"

namespace bookstore::cli {
namespace {

absl::Status weights_show(Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto stored, suggestions::load_weights(*pool, shop.deadline()));
  const suggestions::Weights weights = stored ? stored->weights : suggestions::default_weights();
  terminal::Console console(stdout);
  if (shop.as_json) {
    console.line(json::write(
        json::Object{{"source", stored ? stored->source : "default"},
                     {"stored_at", stored ? json::Value(base::format_rfc3339(stored->stored_at_ms))
                                          : json::Value(nullptr)},
                     {"weights", suggestions::weights_json(weights).at("weights")}}));
    return absl::OkStatus();
  }
  std::vector<std::vector<terminal::Cell>> rows;
  for (size_t i = 0; i < suggestions::kFeatures; ++i) {
    const suggestions::FeatureInfo& feature = suggestions::kFeatureInfo[i];
    rows.push_back({{std::string(feature.name)},
                    {absl::StrFormat("%+.2f", weights[i])},
                    {absl::StrFormat("%+.2f", feature.default_weight)},
                    {std::string(feature.description)}});
  }
  console.line(stored ? absl::StrFormat("Using the weights that '%s' stored on %s.", stored->source,
                                        terminal::format_local_time(stored->stored_at_ms))
                      : "Using the default weights.");
  console.table({"feature", "weight", "default", "meaning"}, rows);
  return absl::OkStatus();
}

absl::Status weights_export(Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto stored, suggestions::load_weights(*pool, shop.deadline()));
  terminal::Console(stdout).line(json::write(
      suggestions::weights_json(stored ? stored->weights : suggestions::default_weights())));
  return absl::OkStatus();
}

absl::Status weights_import(Shop& shop, const std::filesystem::path& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  BOOKSTORE_ASSIGN_OR_RETURN(const auto weights, read_weights_file(file));
  const absl::Status status = suggestions::store_weights(*pool, weights, "import", shop.deadline());
  record_command(pool->conninfo(), "weights.import", "", status.ok());
  return status.ok() ? weights_show(shop) : status;
}

absl::Status weights_reset(Shop& shop) {
  BOOKSTORE_ASSIGN_OR_RETURN(postgres::Pool* const pool, shop.pool());
  const absl::Status status = suggestions::reset_weights(*pool, shop.deadline());
  record_command(pool->conninfo(), "weights.reset", "", status.ok());
  return status.ok() ? weights_show(shop) : status;
}

void add_weights_commands(CommandLine& line, CLI::App* parent) {
  auto& file = line.make<std::filesystem::path>();
  CLI::App* const weights =
      line.add(parent, "weights", "Show, export, import or reset the ranking weights");
  line.add(weights, "show", "List the features and their weights", kUsesDatabase, weights_show);
  line.add(weights, "export", "Print the weights in the format of 'import'", kUsesDatabase,
           weights_export);
  line.add(weights, "import", "Use the weights in a file, without testing them", kUsesDatabase,
           [&](Shop& shop) { return weights_import(shop, file); })
      ->add_option("file", file, "output of 'export'")
      ->required()
      ->type_name("FILE");
  line.add(weights, "reset", "Return to the default weights", kUsesDatabase, weights_reset);
  weights->footer(
      "The weights rank a returning customer's recommendations. A change applies at once.\n"
      "A weights file is {\"version\": 1, \"weights\": {\"co_purchase\": 0.4, …}}, with a number\n"
      "for every feature.\n\n"
      "Example:\n"
      "  ./bookstore suggestions weights export > weights.json");
}

constexpr char kExclusionsPath[] = "/suggestions/exclusions";

Outcome set_excluded(Shop& shop, const std::string& book_id, bool excluded) {
  const std::string path = kExclusionsPath + ("/" + http::percent_encode(book_id));
  BOOKSTORE_RETURN_IF_ERROR((excluded ? shop.post(path) : shop.remove(path)).status());
  return shop.print(
      json::Object{{"book_id", book_id}, {"excluded", excluded}},
      book_id + (excluded ? " is excluded from all suggestions" : " can be suggested"));
}

Outcome print_exclusions(Shop& shop) {
  // The default page is as large as the list can be.
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value page, require_list(shop.get(kExclusionsPath)));
  std::vector<std::vector<terminal::Cell>> rows;
  for (const json::Value& item : page.at("items").as_array()) {
    const std::string title = text_at(item, "/title");
    rows.push_back({{text_at(item, "/book_id")},
                    {title.empty() ? "(not in the catalogue)" : title},
                    {text_at(item, "/excluded_at")}});
  }
  if (shop.as_json || rows.empty()) return shop.print(page, "no book is excluded from suggestions");
  terminal::Console(stdout).table({"book", "title", "excluded at"}, rows);
  return kExitSuccess;
}

void add_exclusion_commands(CommandLine& line, CLI::App* parent) {
  auto& book_id = line.make<std::string>();
  CLI::App* const exclude = line.add(parent, "exclude", "Stop suggesting a book", kUsesApi,
                                     [&](Shop& shop) { return set_excluded(shop, book_id, true); });
  CLI::App* const include =
      line.add(parent, "include", "Suggest an excluded book again", kUsesApi,
               [&](Shop& shop) { return set_excluded(shop, book_id, false); });
  line.add(parent, "excluded", "List the excluded books", kUsesApi, print_exclusions);
  for (CLI::App* const command : {exclude, include})
    command->add_option("book", book_id, "book id")->required()->type_name("ID");
  exclude->footer(
      "The book no longer appears under similar books, at checkout or in a customer's\n"
      "recommendations. Shoppers can still find and buy it. Imports keep the exclusion.\n"
      "Each edition has its own id and is excluded separately.\n\n"
      "Example:\n"
      "  ./bookstore suggestions exclude bk_0042");
  include->footer("Cached lists can omit the book for another minute.");
}

}  // namespace

void add_suggestions(CommandLine& line) {
  CLI::App* const command = line.add("suggestions");
  add_suggestions_fit(line, command);
  add_weights_commands(line, command);
  add_exclusion_commands(line, command);
}

}  // namespace bookstore::cli
